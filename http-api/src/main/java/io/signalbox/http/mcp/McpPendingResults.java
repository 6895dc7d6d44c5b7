package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.mcp.McpPins;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Tracks calls that were answered before they finished because a person had to decide. A client
 * without task support can only repeat the call, and then receives the result of the first call
 * once.
 */
record McpPendingResults(ModuleClients modules) {
  /** Finds the run whose result is pending for this caller and call. */
  CompletionStage<Optional<String>> find(ApiCall call, JsonNode params) {
    return modules.access().pendingResults().find(call.tenant(), key(call, params));
  }

  /** Records that the caller was asked to come back for the run's result. */
  CompletionStage<?> markPending(ApiCall call, JsonNode params, String run) {
    return modules.access().pendingResults().markPending(call.tenant(), key(call, params), run);
  }

  /** Marks the result as delivered. */
  CompletionStage<?> markDelivered(ApiCall call, String run) {
    return modules.access().pendingResults().markDelivered(call.tenant(), run);
  }

  private static String key(ApiCall call, JsonNode params) {
    ObjectNode identity = Json.object().put("by", OwnedNames.key(call.caller().owner()));
    identity.put("for", call.caller().onBehalfOf().map(Caller.Behalf::id).orElse(""));
    identity.put("tool", params.path("name").asText());
    JsonNode arguments = params.path("arguments");
    identity.set("arguments", arguments.isObject() ? arguments : Json.object());
    return McpPins.digest(identity);
  }
}
