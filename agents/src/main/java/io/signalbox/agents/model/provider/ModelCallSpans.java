package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.trace.SpanContent;
import io.signalbox.agents.trace.SpanContentGate;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import kamon.Kamon;
import kamon.trace.Span;

/**
 * Records a model call as a child of the current span, following OpenTelemetry's conventions for
 * generative AI.
 */
final class ModelCallSpans {
  private ModelCallSpans() {}

  static Span start(
      String operation, String provider, String model, Duration duration, ModelAnswer answer) {
    Span span =
        Kamon.clientSpanBuilder(operation + " " + model, "signalbox.model")
            .doNotTrackMetrics()
            .tag("gen_ai.operation.name", operation)
            .tag("gen_ai.provider.name", provider)
            .tag("gen_ai.request.model", model)
            .tag("gen_ai.usage.input_tokens", answer.usage().inputTokens())
            .tag("gen_ai.usage.output_tokens", answer.usage().outputTokens())
            .start(Instant.now().minus(duration));
    return answer instanceof ModelAnswer.Failed it
        ? span.tag("error.type", String.valueOf(it.status())).fail("")
        : span;
  }

  static void recordAgentCall(
      String provider, ModelRequest request, Duration duration, ModelAnswer answer) {
    Instant now = Instant.now();
    Span span =
        start("chat", provider, request.model(), duration, answer)
            .trackMetrics()
            .tag("gen_ai.request.max_tokens", request.agent().limits().maxOutputTokens());
    SpanContentGate.finish(span, now, () -> addContent(span, request, answer));
  }

  private static void addContent(Span span, ModelRequest request, ModelAnswer answer) {
    SpanContent.tag(
        span,
        "gen_ai.system_instructions",
        () -> message("system", request.system(), List.of()).path("parts"));
    SpanContent.tag(
        span,
        "gen_ai.input.messages",
        () -> Json.tree(request.messages().stream().map(ModelCallSpans::message).toList()));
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
