package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.mcp.McpSessionCommand.ClientReply;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Tracks the requests that servers make during a request of the stateless revision. They are
 * returned as the request's result, and answered when the client repeats the request.
 */
final class McpInputRounds {
  private final Map<String, InputRequest> open = new LinkedHashMap<>();
  private int round;
  private Optional<JsonNode> storedResponse = Optional.empty();

  private record InputRequest(ObjectNode request, ActorRef<ClientReply> replyTo) {}

  void add(String key, String method, JsonNode params, ActorRef<ClientReply> replyTo) {
    ObjectNode request = Json.object().put("method", method);
    request.set("params", params.isObject() ? params : Json.object());
    open.put(key, new InputRequest(request, replyTo));
  }

  /** Delivers the responses to open requests and ignores all others. */
  void deliverResponses(JsonNode responses) {
    for (var response : responses.properties()) {
      InputRequest inputRequest = open.remove(response.getKey());
      if (inputRequest != null) {
        inputRequest
            .replyTo()
            .tell(new ClientReply(Optional.of(response.getValue()), Optional.empty()));
      }
    }
  }

  void remove(String key) {
    open.remove(key);
  }

  boolean hasOpenRequests() {
    return !open.isEmpty();
  }

  /** Returns the run ID and the round number, so that a state cannot be used twice. */
  String requestState(String run) {
    return run + "~" + round;
  }

  ObjectNode nextInputRequired(String run) {
    round++;
    Map<String, ObjectNode> requests = new LinkedHashMap<>();
    open.forEach((key, inputRequest) -> requests.put(key, inputRequest.request()));
    return McpStatelessProtocol.inputRequired(requestState(run), requests);
  }

  /** Stores a response that arrived while no client was connected. */
  void storeResponse(JsonNode response) {
    storedResponse = Optional.of(response);
  }

  Optional<JsonNode> storedResponse() {
    return storedResponse;
  }
}
