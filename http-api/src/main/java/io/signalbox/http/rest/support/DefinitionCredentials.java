package io.signalbox.http.rest.support;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.text.credential.PlainCredentials;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Keeps credentials out of definitions. A request with a credential in plain text is refused, and
 * one that an earlier version stored is masked in responses. A masked value that is sent back
 * stands for the stored one, as long as the definition sends it to the same place.
 */
public final class DefinitionCredentials {
  /** The fields of each kind that may hold a credential under a name that tells what it is. */
  private static final Map<String, List<String>> SETTINGS =
      Map.of(
          "tool",
          List.of("config"),
          "mcp-server",
          List.of("headers", "env", "args", "authentication"));

  /** The fields of each kind that may hold a credential within their text. */
  private static final Map<String, List<String>> TEXTS =
      Map.of(
          "tool",
          List.of("description"),
          "mcp-server",
          List.of("url", "command", "description", "trouble"),
          "agent",
          List.of("role", "goal", "instructions"),
          "channel",
          List.of("config"),
          "openapi-service",
          List.of("url", "baseUrl", "description"),
          "knowledge",
          List.of("urls", "sources", "documents"));

  private static final List<String> DESTINATIONS =
      List.of("/kind", "/connector", "/command", "/url", "/config/url", "/config/probe/url");
  private static final Pattern ORIGIN = Pattern.compile("\\w+://[^/?#]*");

  private DefinitionCredentials() {}

  /** Returns a copy of a definition of this kind in which credentials are masked. */
  public static ObjectNode mask(String kind, ObjectNode definition) {
    ObjectNode copy = Json.object().setAll(definition);
    SETTINGS.getOrDefault(kind, List.of()).stream()
        .filter(copy::has)
        .forEach(it -> copy.set(it, PlainCredentials.maskSettings(copy.get(it))));
    Function<TextNode, JsonNode> maskText =
        it -> TextNode.valueOf(PlainCredentials.maskText(it.asText()));
    TEXTS.getOrDefault(kind, List.of()).stream()
        .filter(copy::has)
        .forEach(it -> copy.set(it, Json.mapTexts(copy.get(it), maskText)));
    return copy;
  }

  /**
   * Returns the definition with the stored values in place of masked ones.
   *
   * @param findStored is called only if the definition has a masked value
   */
  public static JsonNode accept(
      String kind, JsonNode sent, Supplier<Optional<JsonNode>> findStored) {
    if (!(sent instanceof ObjectNode definition) || !TEXTS.containsKey(kind)) {
      return sent;
    }
    Optional<JsonNode> stored =
        sent.toString().contains(PlainCredentials.MASK) ? findStored.get() : Optional.empty();
    return accept(kind, definition, (ObjectNode) stored.orElseGet(Json::object));
  }

  /** Returns the definition with the stored values in place of masked ones, or fails with 422. */
  public static JsonNode accept(String kind, ObjectNode sent, ObjectNode stored) {
    JsonNode masked = mask(kind, sent);
    JsonNode shown = mask(kind, stored);
    List<ValidationError> errors = new ArrayList<>();
    List<String> restored = new ArrayList<>();
    BiFunction<String, JsonNode, JsonNode> restore =
        (pointer, value) -> {
          if (value.asText().contains(PlainCredentials.MASK)) {
            Optional<JsonNode> original =
                findOriginal(JsonPointer.compile(pointer), value, shown, stored);
            if (original.isPresent()) {
              restored.add(pointer);
              return original.get();
            }
            String message = "is masked, but is not the stored value; " + remedy(kind);
            errors.add(new ValidationError(pointer, message));
          } else if (!masked.at(pointer).equals(value)) {
            errors.add(
                new ValidationError(pointer, "holds a credential in plain text; " + remedy(kind)));
          }
          return value;
        };
    JsonNode accepted = mapValues(sent, "", restore);
    if (DESTINATIONS.stream()
        .anyMatch(it -> !origin(accepted.at(it)).equals(origin(stored.at(it))))) {
      String message = "is masked, and a stored credential cannot go to another destination; ";
      restored.forEach(it -> errors.add(new ValidationError(it, message + remedy(kind))));
    }
    if (!errors.isEmpty()) {
      throw ProblemException.invalid("A definition must not contain credentials.", errors);
    }
    return accepted;
  }

  /** An element of an array may have moved, so its siblings are searched as well. */
  private static Optional<JsonNode> findOriginal(
      JsonPointer pointer, JsonNode value, JsonNode shown, JsonNode stored) {
    JsonPointer parent = pointer.head();
    int siblings = shown.at(parent).isArray() ? shown.at(parent).size() : 0;
    return Stream.concat(
            Stream.of(pointer), IntStream.range(0, siblings).mapToObj(parent::appendIndex))
        .filter(it -> shown.at(it).equals(value))
        .findFirst()
        .map(stored::at);
  }

  private static String origin(JsonNode destination) {
    Matcher origin = ORIGIN.matcher(destination.asText(""));
    return origin.lookingAt() ? origin.group() : destination.asText("");
  }

  private static String remedy(String kind) {
    return switch (kind) {
      case "tool" ->
          "store it with PUT /v1/secrets/NAME and set config.credential to {secret: NAME}, or"
              + " configure it as signalbox.agents.tools.credentials.NAME { origin = ..., value = ... },"
              + " with header = Authorization for a header or query = api_key for a query parameter,"
              + " and set config.credential to NAME";
      case "mcp-server" -> "name the credential's secret under 'secrets' instead";
      case "openapi-service" -> "name it under 'secret', or upload the document";
      default -> "remove the credential";
    };
  }

  /** Copies a tree, replacing each scalar by a function of its JSON pointer and its value. */
  private static JsonNode mapValues(
      JsonNode node, String pointer, BiFunction<String, JsonNode, JsonNode> replace) {
    if (node.isObject()) {
      ObjectNode copy = Json.object();
      for (var field : node.properties()) {
        String step = field.getKey().replace("~", "~0").replace("/", "~1");
        copy.set(field.getKey(), mapValues(field.getValue(), pointer + "/" + step, replace));
      }
      return copy;
    }
    if (node.isArray()) {
      ArrayNode copy = Json.object().arrayNode();
      node.forEach(it -> copy.add(mapValues(it, pointer + "/" + copy.size(), replace)));
      return copy;
    }
    return replace.apply(pointer, node);
  }
}
