package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.model.provider.PromptMessage;
import io.signalbox.agents.trace.SpanContent;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import java.util.List;
import kamon.trace.Span;

/** Adds an agent's prompt and answer to a span, in the form of OpenTelemetry's conventions. */
final class AgentSpanContent {
  private AgentSpanContent() {}

  static void add(Span span, ModelRequest request, ModelAnswer answer) {
    SpanContent.tag(
        span,
        "gen_ai.system_instructions",
        () -> message("system", request.system(), List.of()).path("parts"));
    SpanContent.tag(
        span,
        "gen_ai.input.messages",
        () -> Json.tree(request.messages().stream().map(AgentSpanContent::message).toList()));
    switch (answer) {
      case ModelAnswer.Text it ->
          recordOutput(span, it.content(), List.of(), it.declined() ? "content_filter" : "stop");
      case ModelAnswer.ToolCalls it -> recordOutput(span, it.content(), it.calls(), "tool_call");
      case ModelAnswer.Failed _ -> {}
    }
  }

  private static void recordOutput(
      Span span, String text, List<ModelAnswer.Call> calls, String reason) {
    SpanContent.tag(
        span,
        "gen_ai.output.messages",
        () -> Json.tree(List.of(message("assistant", text, calls).put("finish_reason", reason))));
  }

  private static ObjectNode message(PromptMessage line) {
    return switch (line) {
      case PromptMessage.User it -> message("user", it.text(), List.of());
      case PromptMessage.Agent it -> message("assistant", it.text(), it.calls());
      case PromptMessage.Tool it -> {
        ObjectNode message = Json.object().put("role", "tool");
        message
            .putArray("parts")
            .addObject()
            .put("type", "tool_call_response")
            .put("id", it.callId())
            .put("response", it.textWithNotice());
        yield message;
      }
    };
  }

  private static ObjectNode message(String role, String text, List<ModelAnswer.Call> calls) {
    ObjectNode message = Json.object().put("role", role);
    ArrayNode parts = message.putArray("parts");
    if (!text.isEmpty()) {
      parts.addObject().put("type", "text").put("content", text);
    }
    for (ModelAnswer.Call call : calls) {
      parts
          .addObject()
          .put("type", "tool_call")
          .put("id", call.id())
          .put("name", call.tool())
          .set("arguments", call.arguments());
    }
    return message;
  }
}
