package io.signalbox.http.runs;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.text.credential.PlainCredentials;

/**
 * Handles credentials that a workflow or crew holds in plain text. The DSL allows them, so they
 * cause a warning, and only callers who may write the workflow see them.
 */
public final class WorkflowCredentials {
  private static final String WARNING =
      "holds a credential in plain text, which is stored in the definition and in the journal of"
          + " each run; declare it under use.secrets and refer to it as ${ $secrets.NAME }";

  private WorkflowCredentials() {}

  /** Returns the definition as this caller may see it. */
  public static JsonNode visibleDefinition(ApiCall call, CatalogResource workflow) {
    return mayRead(call, workflow.namespace())
        ? workflow.body()
        : PlainCredentials.maskSettings(workflow.body());
  }

  static boolean mayRead(ApiCall call, String namespace) {
    return call.caller().rights().allowsIn(namespace, "workflow:write");
  }

  /** Adds a warning to the response for each credential in the definition. */
  public static ObjectNode addWarnings(JsonNode definition, ObjectNode response) {
    addWarnings(
        JsonPointer.empty(), definition, PlainCredentials.maskSettings(definition), response);
    return response;
  }

  private static void addWarnings(
      JsonPointer at, JsonNode value, JsonNode masked, ObjectNode response) {
    if (value.isObject()) {
      value.forEachEntry(
          (name, it) -> addWarnings(at.appendProperty(name), it, masked.path(name), response));
    } else if (value.isArray()) {
      for (int i = 0; i < value.size(); i++) {
        addWarnings(at.appendIndex(i), value.get(i), masked.path(i), response);
      }
    } else if (!value.equals(masked)) {
      response
          .withArrayProperty(WorkflowWarnings.FIELD)
          .add(Json.tree(new ValidationError(at.toString(), WARNING)));
    }
  }
}
