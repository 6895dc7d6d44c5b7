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
final class Rounds {
  private final Map<String, Question> open = new LinkedHashMap<>();
  private int number;
  private Optional<JsonNode> finished = Optional.empty();

  private record Question(ObjectNode request, ActorRef<ClientReply> asker) {}

  void ask(String key, String method, JsonNode params, ActorRef<ClientReply> asker) {
    ObjectNode request = Json.object().put("method", method);
    request.set("params", params.isObject() ? params : Json.object());
    open.put(key, new Question(request, asker));
  }

  /** Delivers the responses to open requests and ignores all others. */
  void answer(JsonNode responses) {
    for (var response : responses.properties()) {
      Question question = open.remove(response.getKey());
      if (question != null) {
        question.asker().tell(new ClientReply(Optional.of(response.getValue()), Optional.empty()));
      }
    }
  }

  void forget(String key) {
    open.remove(key);
  }

  boolean waiting() {
    return !open.isEmpty();
  }

  /** Returns the run ID and the round number, so that a state cannot be used twice. */
  String state(String run) {
    return run + "~" + number;
  }

  ObjectNode required(String run) {
    number++;
    Map<String, ObjectNode> requests = new LinkedHashMap<>();
    open.forEach((key, question) -> requests.put(key, question.request()));
    return Modern.inputRequired(state(run), requests);
  }

  /** Stores a response that arrived while no client was connected. */
  void keep(JsonNode response) {
    finished = Optional.of(response);
  }

  Optional<JsonNode> finished() {
    return finished;
  }
}
