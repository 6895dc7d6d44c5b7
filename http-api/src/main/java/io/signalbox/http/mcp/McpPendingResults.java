package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.mcp.McpPins;
import io.signalbox.protocol.run.RunView;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Tracks calls that were answered before they finished because a person had to decide. A client
 * without task support can only repeat the call, and then receives the result of the first call
 * once.
 */
record McpPendingResults(ModuleClients modules) {
  private static final Duration FRESH = Duration.ofMinutes(15);

  /** Finds the run whose result is pending for this caller and call. */
  CompletionStage<Optional<String>> find(McpCall request) {
    return modules.access().pendingResults().find(request.call().tenant(), key(request));
  }

  /** Records that the caller was asked to come back for the run's result. */
  CompletionStage<?> markPending(McpCall request, String run) {
    return modules
        .access()
        .pendingResults()
        .markPending(request.call().tenant(), key(request), run);
  }

  /** Marks the result as delivered. */
  CompletionStage<?> markDelivered(ApiCall call, String run) {
    return modules.access().pendingResults().markDelivered(call.tenant(), run);
  }

  /** Returns whether a run ended so long ago that the same call may be meant as a new one. */
  static boolean isStale(RunView run, Instant now) {
    return run.endedAt().filter(it -> it.plus(FRESH).isBefore(now)).isPresent();
  }

  /** Tells the caller if a response has an old result, so that a new call is not lost unnoticed. */
  static JsonNode noteIfStale(JsonNode response, RunView run, Instant now) {
    JsonNode copy = response.deepCopy();
    if (isStale(run, now) && copy.at("/result/content") instanceof ArrayNode content) {
      String note =
          "This is the result of your earlier call, which ended at %s. Nothing was sent now. Calling again makes a new call."
              .formatted(run.endedAt().orElseThrow());
      content.addObject().put("type", "text").put("text", note);
    }
    return copy;
  }

  private static String key(McpCall request) {
    ApiCall call = request.call();
    JsonNode params = request.params();
    ObjectNode identity = Json.object().put("by", OwnedNames.key(call.caller().owner()));
    identity.put("for", call.caller().onBehalfOf().map(Caller.Behalf::id).orElse(""));
    identity.put("tool", params.path("name").asText());
    JsonNode arguments = params.path("arguments");
    identity.set("arguments", arguments.isObject() ? arguments : Json.object());
    if (!request.isToolCall()) {
      // Only the name of a tool has been made independent of the address.
      identity
          .put(request.method(), params.path("uri").asText())
          .set("address", Json.tree(call.path()));
    }
    return McpPins.digest(identity);
  }
}
