package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.run.Usage;
import java.util.List;
import java.util.Set;

/**
 * The model {@code a2a/TOOL}, which makes an agent a proxy for a remote agent. It passes the
 * message to that tool, so that the call is checked by policies and journalled like any other, and
 * it replies with the result.
 */
final class A2aProxyModel implements ModelClient {
  private static final Usage NO_TOKENS = new Usage(1, 0, 0, 0);

  @Override
  public ModelAnswer generate(ModelRequest request) {
    ObjectNode metadata =
        Json.object().put("provider", "a2a").put("model", request.model()).put("scripted", false);
    JsonNode result = request.scriptInputs().path("result");
    return switch (request.messages().getLast()) {
      case PromptMessage.User it when result.isMissingNode() ->
          new ModelAnswer.ToolCalls(
              "",
              List.of(
                  new ModelAnswer.Call(
                      "", request.model(), Json.object().put("message", it.text()))),
              metadata,
              NO_TOKENS);
      case PromptMessage.Tool it when it.failed() ->
          new ModelAnswer.Failed(422, "The remote agent gave no answer: " + result.asText());
      case PromptMessage.Tool _
          when !Set.of("completed", "input-required").contains(result.path("state").asText()) ->
          new ModelAnswer.Failed(422, "The remote agent has not done its task: " + result);
      case PromptMessage.User _, PromptMessage.Tool _, PromptMessage.Agent _ ->
          new ModelAnswer.Text(
              result.path("message").asText().isEmpty()
                  ? result.path("data").toString()
                  : result.path("message").asText(),
              metadata,
              NO_TOKENS);
    };
  }
}
