package io.signalbox.runtime.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.run.Usage;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * Adds the model calls that an agent made for one message as spans under the call that sent the
 * message.
 */
final class ModelSpanBuilder {
  private final Map<Integer, RunSpan> calls = new HashMap<>();
  private final String key;
  private final RunSpan agent;

  ModelSpanBuilder(String key, RunSpan agent) {
    this.key = key;
    this.agent = agent;
  }

  void apply(SessionEventBatch batch) {
    for (SessionEvent event : batch.facts()) {
      if (event.key().equals(key)) {
        apply(event, batch.at());
      }
    }
  }

  private void apply(SessionEvent event, Instant at) {
    switch (event) {
      case SessionEvent.ModelAsked it -> {
        ObjectNode attributes = spanFor(it.call(), at).attributes();
        it.purpose().ifPresent(purpose -> attributes.put("purpose", purpose));
        if (it.again()) {
          attributes.put("repeated", attributes.path("repeated").asInt() + 1);
        }
      }
      case SessionEvent.Undelivered it -> agent.attributes().put("undelivered", it.why());
      case SessionEvent.Steered it -> agent.attributes().put("steeredBy", it.by());
      case SessionEvent.Concluded _, SessionEvent.Continued _ -> {}
      case SessionEvent.ModelReplied it -> onReply(spanFor(it.call(), at), it.answer(), at);
      case SessionEvent.MessageReceived it -> agent.attributes().put("model", it.agent().model());
      case SessionEvent.ToolSettled _, SessionEvent.Replied _ -> {}
      case SessionEvent.Abandoned _, SessionEvent.SessionErased _ -> {}
      case SessionEvent.WaitStarted _,
          SessionEvent.WaitSettled _,
          SessionEvent.WaitEnded _,
          SessionEvent.Interrupted _ -> {}
    }
  }

  private RunSpan spanFor(int number, Instant at) {
    return calls.computeIfAbsent(
        number,
        _ -> {
          String name = agent.attributes().path("model").asText("model");
          return agent.addChild(new RunSpan(key + "/" + number, "model", name, "", at));
        });
  }

  private static void onReply(RunSpan span, ModelAnswer answer, Instant at) {
    switch (answer) {
      case ModelAnswer.Text text -> end(span, text.metadata(), text.usage(), at);
      case ModelAnswer.ToolCalls toolCalls -> {
        span.attributes().put("toolCalls", toolCalls.calls().size());
        end(span, toolCalls.metadata(), toolCalls.usage(), at);
      }
      case ModelAnswer.Failed failed -> {
        span.attributes().put("error", failed.status() + ": " + failed.detail());
        span.addUsage(failed.usage());
        span.end(at, "faulted");
      }
    }
  }

  private static void end(RunSpan span, JsonNode metadata, Usage usage, Instant at) {
    span.attributes().set("metadata", metadata);
    span.addUsage(usage);
    span.end(at, "completed");
  }
}
