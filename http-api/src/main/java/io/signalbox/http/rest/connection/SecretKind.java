package io.signalbox.http.rest.connection;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.rest.access.LeadAccess;
import io.signalbox.http.rest.resource.ResourceAccess;
import io.signalbox.http.rest.resource.ResourceContext;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.connection.SecretOrigins;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.run.PublicSecretFields;
import io.signalbox.protocol.run.SecretMarker;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Secrets, whose values can be written but never read. No error repeats a value. */
public record SecretKind(ConnectionDirectory directory) implements ResourceKind<SecretKind.Spec> {
  /**
   * A secret as it is written. Absent origins leave the stored ones, so a rotation keeps the
   * binding.
   *
   * @param value is absent if the body is the response to a GET, which has none
   */
  public record Spec(Optional<SecretValue> value, Optional<List<String>> origins) {}

  private static final int MAX_ORIGINS = 32;
  private static final int MAX_PER_TEAM = 50;
  private static final int MIN_LENGTH = 4;
  private static final int MAX_BYTES = 64 * 1024;
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  @Override
  public Identity identity() {
    return new Identity(StoredSecret.KIND, "/v1/secrets", ResourceAccess.ADMIN_OR_LEAD);
  }

  private void checkChangeByLead(ResourceContext context, String name) {
    if (!Teams.leadsTeamOfSecret(name, context.call().caller())) {
      throw LeadAccess.refuse(
          context.call(),
          "A lead may store only secrets named team-TEAM--NAME for a team that it leads, and not '%s'."
              .formatted(name));
    }
    long others =
        ownNames(context).stream()
            .filter(
                it -> !it.equals(name) && StoredSecret.teamOf(it).equals(StoredSecret.teamOf(name)))
            .count();
    if (others >= MAX_PER_TEAM) {
      String message = "A lead may store at most %d secrets for a team.".formatted(MAX_PER_TEAM);
      throw LeadAccess.refuse(context.call(), message);
    }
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
    boolean isResponse = fields.any("value").isEmpty() && fields.any("version").isPresent();
    Optional<SecretValue> value = isResponse ? Optional.empty() : Optional.of(parseValue(fields));
    return new Spec(value, fields.any("origins").map(_ -> parseOrigins(fields)));
  }

  private static SecretValue parseValue(JsonFieldReader fields) {
    Optional<String> json = fields.any("value").filter(JsonNode::isObject).map(JsonNode::toString);
    String text = json.orElseGet(() -> normalize(fields.requiredText("value")));
    if (text.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
      fields.addError("value", "must have at most " + MAX_BYTES + " bytes");
    } else if (!text.isEmpty() && hasShortValue(fieldsOf(text))) {
      fields.addError(
          "value",
          "must have at least 4 characters, also in each confidential field, so that responses can be masked");
    }
    return new SecretValue(text);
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

  private static boolean hasShortValue(Map<String, String> secret) {
    return secret.entrySet().stream()
        .filter(it -> !PublicSecretFields.isPublic(secret, it.getKey()))
        .anyMatch(it -> it.getValue().length() < MIN_LENGTH);
  }

  private static Map<String, String> fieldsOf(String text) {
    try {
      JsonNode json = Json.MAPPER.readTree(text);
      return json.isObject() && !json.isEmpty()
          ? json.propertyStream()
              .collect(
                  Collectors.toMap(
                      Map.Entry::getKey,
                      it ->
                          it.getValue().isTextual()
                              ? it.getValue().textValue()
                              : it.getValue().toString()))
          : Map.of("", text);
    } catch (JsonProcessingException _) {
      return Map.of("", text);
    }
  }

  @Override
  public Catalog.Saved store(ResourceContext context, String name, Spec secret) {
    if (context.call().isLimitedToOwn()) {
      checkChangeByLead(context, name);
    }
    if (directory.isConfiguredSecret(name)) {
      throw ProblemException.conflict(
          "The secret '%s' is defined in the gateway's settings, environment or folder of secrets, which take precedence. Change it there, or choose another name."
              .formatted(name));
    }
    if (secret.value().isEmpty()) {
      CatalogResource stored = requireUnchanged(context, name, secret);
      Precondition.current().check(name(), () -> Optional.of(stored.etag()));
      return new Catalog.Saved(stored, false);
    }
    SecretValue value = secret.value().get();
    return context.save(
        catalog -> catalog.putSecret(context.tenant(), name, value, secret.origins()));
  }

  /** Only a caller who knows a value may change the origins to which it is sent. */
  private CatalogResource requireUnchanged(ResourceContext context, String name, Spec secret) {
    Function<CatalogResource, List<String>> origins =
        it -> JsonFieldReader.of(it.body()).texts("origins");
    List<ValidationError> errors = List.of(new ValidationError("/value", "is required"));
    return findIfExists(context, name)
        .filter(it -> secret.origins().map(origins.apply(it)::equals).orElse(true))
        .orElseThrow(() -> ProblemException.invalid("/value is required", errors));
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
  public List<ObjectNode> configured() {
    return directory.configuredSecrets().stream()
        .map(it -> Json.object().put("name", it).put("source", "file"))
        .toList();
  }
}
