package io.signalbox.http.rest.owner;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Ownership;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The forms that ownership has in responses and in resource files. All methods are pure. */
public final class OwnershipJson {

  /** The field of a definition that holds its ownership. */
  public static final String FIELD = "ownership";

  /** The field that only the form of responses has. */
  static final String ACCESS = "access";

  /** The fields that a caller needs in order to use a definition. */
  private static final List<String> INTERFACE =
      List.of(
          "name",
          "namespace",
          "version",
          "digest",
          "createdAt",
          "updatedAt",
          "description",
          "role",
          "goal",
          "outputSchema",
          "kind",
          "parameters",
          "result",
          "risk",
          "timeout",
          "onUnknownOutcome",
          "approvers",
          "approvalNeed",
          "missingCredentials",
          "documentCount",
          "passageCount",
          "failedCount",
          "definition");

  private OwnershipJson() {}

  static ObjectNode toJson(Ownership ownership, AccessLevel level) {
    ObjectNode json = Json.object();
    if (level == AccessLevel.FULL) {
      json.put("principal", ownership.owner().principal());
    }
    ownership.owner().team().ifPresent(it -> json.put("team", it));
    return json.put("shared", ownership.shared())
        .put(ACCESS, level == AccessLevel.FULL ? "change" : "use");
  }

  /** Adds the ownership to a response, and removes all that the caller may not read. */
  static void addTo(ObjectNode response, Ownership ownership, AccessLevel level) {
    if (level != AccessLevel.FULL) {
      response.retain(INTERFACE);
      if (response.get("definition") instanceof ObjectNode workflow) {
        response.set("definition", interfaceOf(workflow));
      }
    }
    response.set(FIELD, toJson(ownership, level));
  }

  private static ObjectNode interfaceOf(ObjectNode workflow) {
    ObjectNode shown = Json.object();
    for (var it : workflow.path("document").properties()) {
      if (Set.of("dsl", "namespace", "name", "version", "title", "summary").contains(it.getKey())) {
        shown.withObjectProperty("document").set(it.getKey(), it.getValue());
      }
    }
    for (String side : List.of("input", "output")) {
      Optional<JsonNode> schema = workflow.path(side).optional("schema");
      schema.ifPresent(it -> shown.putObject(side).set("schema", it));
    }
    return shown;
  }

  /** Returns the reason why files do not hold the definition in this response. */
  public static Optional<String> leftOut(JsonNode response) {
    return Optional.of("shared by its owners")
        .filter(_ -> response.path(FIELD).path(ACCESS).asText().equals("use"));
  }

  /**
   * Returns the spec with the response's ownership, unless applying it would have that result
   * anyway.
   */
  public static ObjectNode addToSpec(ObjectNode spec, JsonNode response) {
    spec.remove(FIELD);
    if (response.path(FIELD) instanceof ObjectNode it) {
      boolean isOfAdministrators =
          it.path("principal").asText().equals(Owner.ADMINISTRATORS.principal());
      if (it.has("team") || it.path("shared").asBoolean() != isOfAdministrators) {
        spec.set(FIELD, it.deepCopy().retain("team", "shared"));
      }
    }
    return spec;
  }

  /** Returns a stored spec with only those fields of its ownership that a file sets. */
  public static ObjectNode comparableTo(ObjectNode stored, ObjectNode file) {
    ObjectNode copy = stored.deepCopy();
    JsonNode ownership =
        Objects.requireNonNullElse(copy.remove(FIELD), Json.object().put("shared", true));
    file.path(FIELD)
        .fieldNames()
        .forEachRemaining(it -> copy.withObjectProperty(FIELD).set(it, ownership.get(it)));
    return copy;
  }
}
