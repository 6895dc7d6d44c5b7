package io.signalbox.http.rest.connection;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.rest.resource.ResourceAccess;
import io.signalbox.http.rest.resource.ResourceContext;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.connection.SecretOrigins;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.run.SecretMarker;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/** Secrets, whose values can be written but never read. No error repeats a value. */
public record SecretKind(ConnectionDirectory directory) implements ResourceKind<SecretKind.Spec> {
  /**
   * A secret as it is written. Absent origins leave the stored ones, so a rotation keeps the
   * binding.
   */
  public record Spec(SecretValue value, Optional<List<String>> origins) {}

  private static final int MAX_ORIGINS = 32;
  private static final int MIN_LENGTH = 4;
  private static final int MAX_BYTES = 64 * 1024;
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  @Override
  public String name() {
    return StoredSecret.KIND;
  }

  @Override
  public String path() {
    return "/v1/secrets";
  }

  @Override
  public ResourceAccess access() {
    return ResourceAccess.ADMIN_ONLY;
  }

  @Override
  public boolean hasConfidentialBody() {
    return true;
  }

  @Override
  public Spec parse(String name, JsonFieldReader fields) {
    fields.ignore("source", "shadowed");
    if (!SecretMarker.NAME.matcher(name).matches() || name.equals(SecretMarker.AUTHORIZATION)) {
      fields.addError(
          "name", "must be 1 to 63 letters, digits, '_' and '-', and not 'authorization'");
    }
    String text =
        fields
            .any("value")
            .filter(JsonNode::isObject)
            .map(JsonNode::toString)
            .orElseGet(() -> normalize(fields.requiredText("value")));
    if (text.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
      fields.addError("value", "must have at most " + MAX_BYTES + " bytes");
    } else if (!text.isEmpty() && values(text).anyMatch(it -> it.length() < MIN_LENGTH)) {
      fields.addError(
          "value",
          "must have at least 4 characters, also in each field, so that responses can be masked");
    }
    return new Spec(new SecretValue(text), fields.any("origins").map(_ -> parseOrigins(fields)));
  }

  private static List<String> parseOrigins(JsonFieldReader fields) {
    List<String> texts = fields.texts("origins");
    List<String> origins = texts.stream().flatMap(it -> SecretOrigins.parse(it).stream()).toList();
    if (origins.size() < texts.size() || origins.size() > MAX_ORIGINS) {
      fields.addError(
          "origins",
          "must list at most %d origins without a path, such as https://api.example.com or smtp://mail.example.com:587"
              .formatted(MAX_ORIGINS));
    }
    return origins.stream().distinct().sorted().toList();
  }

  /** Removes what editors and shells add to a value: a byte order mark and final line breaks. */
  private static String normalize(String text) {
    String plain = text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    String trimmed = plain.replaceFirst("[\\r\\n]{1,8}\\z", "");
    return trimmed.isEmpty() ? text : trimmed;
  }

  private static Stream<String> values(String text) {
    try {
      JsonNode json = Json.MAPPER.readTree(text);
      return json.isObject() && !json.isEmpty()
          ? json.valueStream().map(it -> it.isTextual() ? it.textValue() : it.toString())
          : Stream.of(text);
    } catch (JsonProcessingException _) {
      return Stream.of(text);
    }
  }

  @Override
  public CompletionStage<?> beforeStore(ResourceContext context, String name, Spec value) {
    return Blocking.runOnVirtualThread(
        () -> {
          if (directory.isConfiguredSecret(name)) {
            throw ProblemException.conflict(
                "The secret '%s' is defined in the gateway's settings, environment or folder of secrets, which take precedence. Change it there, or choose another name."
                    .formatted(name));
          }
          return name;
        });
  }

  @Override
  public CatalogCommand storeCommand(
      String tenant, String name, Spec value, ActorRef<CatalogReply> replyTo) {
    return new CatalogCommand.PutSecret(tenant, name, value.value(), value.origins(), replyTo);
  }

  @Override
  public ObjectNode toJson(CatalogResource stored) {
    ObjectNode json =
        Json.object()
            .put("name", stored.name())
            .put("source", "api")
            .put("version", stored.version())
            .put("createdAt", stored.createdAt().toString());
    return stored.body().has("origins") ? json.set("origins", stored.body().get("origins")) : json;
  }

  @Override
  public CompletionStage<List<ObjectNode>> configured() {
    return Blocking.runOnVirtualThread(
        () ->
            directory.configuredSecrets().stream()
                .map(it -> Json.object().put("name", it).put("source", "file"))
                .toList());
  }
}
