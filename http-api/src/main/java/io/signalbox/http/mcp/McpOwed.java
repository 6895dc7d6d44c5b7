package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.wire.Call;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.access.AccessCommand.Reply;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.mcp.McpPins;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Tracks calls that were answered before they finished because a person had to decide. A client
 * without task support can only repeat the call, and then receives the result of the first call
 * once.
 */
record McpOwed(Rooms rooms) {
  /** Finds the run whose result is pending for this caller and call. */
  CompletionStage<Optional<String>> find(Call call, JsonNode params) {
    return rooms
        .access()
        .ask(
            Reply.Owed.class,
            to -> new AccessCommand.FindOwed(call.tenant(), key(call, params), to))
        .thenApply(Reply.Owed::run);
  }

  /** Records that the caller was asked to come back for the run's result. */
  CompletionStage<?> owe(Call call, JsonNode params, String run) {
    return rooms
        .access()
        .ask(
            Reply.Owed.class,
            to -> new AccessCommand.Owe(call.tenant(), key(call, params), run, to));
  }

  /** Marks the result as delivered, and returns whether it was still pending. */
  CompletionStage<Boolean> pay(Call call, String run) {
    return rooms
        .access()
        .ask(Reply.Owed.class, to -> new AccessCommand.PayOwed(call.tenant(), run, to))
        .thenApply(it -> it.run().isPresent());
  }

  private static String key(Call call, JsonNode params) {
    ObjectNode made = Json.object().put("by", call.by().id());
    made.put("for", call.by().onBehalfOf().map(Caller.Behalf::id).orElse(""));
    made.put("tool", params.path("name").asText());
    JsonNode arguments = params.path("arguments");
    made.set("arguments", arguments.isObject() ? arguments : Json.object());
    return McpPins.digest(made);
  }
}
