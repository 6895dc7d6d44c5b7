package io.signalbox.a2a.wire;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Translates between Agent2Agent 0.3 and 1.0 (appendix A of 1.0). User content in {@code data} and
 * {@code metadata} is left unchanged. All methods are pure.
 */
public final class A2aLegacyTranslator {
  public static final String VERSION = "0.3";

  private static final Map<String, String> KINDS =
      Map.of(
          "task",
          "task",
          "message",
          "message",
          "status-update",
          "statusUpdate",
          "artifact-update",
          "artifactUpdate");
  private static final Map<String, String> FILE =
      Map.of("bytes", "raw", "uri", "url", "name", "filename", "mimeType", "mediaType");
  private static final String CONFIG = "pushNotificationConfig";
  private static final String NEW_CONFIG = "taskPushNotificationConfig";

  private A2aLegacyTranslator() {}

  /** Returns whether a 1.0 method wraps its result in a member that names the result's type. */
  private static boolean wrapsResult(String method) {
    return method.startsWith("Send") || method.equals("SubscribeToTask");
  }

  /** Converts 0.3 parameters to those of the given 1.0 method. */
  public static JsonNode readParams(String method, JsonNode params) {
    JsonNode read = walk(params.deepCopy(), A2aLegacyTranslator::upgrade);
    if (read instanceof ObjectNode it && method.contains("Push") && !method.startsWith("Create")) {
      move(it, "id", it, "taskId");
      move(it, CONFIG + "Id", it, "id");
    }
    return read;
  }

  /** Converts parameters of the given 1.0 method to 0.3. */
  public static JsonNode writeParams(String method, JsonNode params) {
    JsonNode written = walk(params.deepCopy(), A2aLegacyTranslator::downgrade);
    if (written instanceof ObjectNode it
        && method.contains("Push")
        && !method.startsWith("Create")) {
      move(it, "id", it, CONFIG + "Id");
      move(it, "taskId", it, "id");
    }
    return written;
  }

  /** Converts a 0.3 result or event to that of the given 1.0 method. */
  public static JsonNode readResult(String method, JsonNode result) {
    JsonNode read = walk(result.deepCopy(), A2aLegacyTranslator::upgrade);
    if (!wrapsResult(method)) {
      return read.isArray() ? Json.object().set("configs", read) : read;
    }
    String fallback = result.has("parts") ? "message" : "task";
    return Json.object().set(KINDS.getOrDefault(result.path("kind").asText(), fallback), read);
  }

  /** Converts a result or event of the given 1.0 method to 0.3. */
  public static JsonNode writeResult(String method, JsonNode result) {
    JsonNode written = walk(result.deepCopy(), A2aLegacyTranslator::downgrade);
    return method.startsWith("Delete")
        ? NullNode.getInstance()
        : wrapsResult(method)
            ? written.valueStream().findFirst().orElse(written)
            : written.has("configs") ? written.get("configs") : written;
  }

  private static JsonNode walk(JsonNode node, Consumer<ObjectNode> change) {
    if (node instanceof ObjectNode it) {
      Set<String> opaque = Set.of("data", "metadata", "securitySchemes", "skills");
      it.propertyStream()
          .filter(field -> !opaque.contains(field.getKey()))
          .forEach(field -> walk(field.getValue(), change));
      change.accept(it);
    } else {
      node.forEach(it -> walk(it, change));
    }
    return node;
  }

  private static void upgrade(ObjectNode it) {
    it.remove(List.of("kind", "final"));
    for (var field : Map.of("role", "ROLE_", "state", A2a.STATE).entrySet()) {
      it.optional(field.getKey())
          .map(word -> word.asText().toUpperCase(Locale.ROOT).replace('-', '_'))
          .ifPresent(word -> it.put(field.getKey(), field.getValue() + word));
    }
    if (it.remove("file") instanceof ObjectNode file) {
      FILE.forEach((from, to) -> move(file, from, it, to));
    }
    Optional.ofNullable(it.remove("blocking"))
        .ifPresent(blocks -> it.put("returnImmediately", !blocks.asBoolean(true)));
    Optional.ofNullable(it.remove("schemes"))
        .ifPresent(schemes -> it.put("scheme", schemes.path(0).asText()));
    if (it.remove(CONFIG) instanceof ObjectNode config) {
      it.setAll(it.has("taskId") ? config : Json.object().<ObjectNode>set(NEW_CONFIG, config));
    }
  }

  private static void downgrade(ObjectNode it) {
    Stream.of("role", "state")
        .filter(it::has)
        .forEach(name -> it.put(name, toLegacyEnum(it.get(name).asText())));
    it.path("parts").forEach(A2aLegacyTranslator::toLegacyPart);
    if (it.has("parts") && it.has("role")) {
      it.put("kind", "message");
    } else if (it.has("artifact")) {
      it.put("kind", "artifact-update");
    } else if (it.path("status").isObject() && it.has("id")) {
      it.put("kind", "task");
    } else if (it.path("status").isObject()) {
      it.put("kind", "status-update")
          .put("final", !Set.of("working", "submitted").contains(it.at("/status/state").asText()));
    } else if (it.has("url") && it.has("taskId")) {
      ObjectNode config = it.deepCopy().without("taskId");
      it.retain("taskId").set(CONFIG, config);
    }
    Optional.ofNullable(it.remove("returnImmediately"))
        .ifPresent(now -> it.put("blocking", !now.asBoolean()));
    Optional.ofNullable(it.remove("scheme"))
        .ifPresent(scheme -> it.putArray("schemes").add(scheme));
    move(it, NEW_CONFIG, it, CONFIG);
  }

  /** Returns the 0.3 spelling of a role or state, such as {@code input-required}. */
  public static String toLegacyEnum(String word) {
    return word.replaceFirst("^(ROLE_|" + A2a.STATE + ")", "")
        .toLowerCase(Locale.ROOT)
        .replace('_', '-');
  }

  private static void toLegacyPart(JsonNode part) {
    if (part instanceof ObjectNode it) {
      ObjectNode file = Json.object();
      FILE.forEach((to, from) -> move(it, from, file, to));
      if (it.has("text")) {
        it.put("kind", "text");
      } else if (it.has("data")) {
        it.put("kind", "data").set("data", A2a.data(Json.MAPPER.createArrayNode().add(it)));
      } else {
        it.put("kind", "file").set("file", file);
      }
    }
  }

  private static void move(ObjectNode from, String name, ObjectNode to, String newName) {
    Optional.ofNullable(from.remove(name)).ifPresent(it -> to.set(newName, it));
  }
}
