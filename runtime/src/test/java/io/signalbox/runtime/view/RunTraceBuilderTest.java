package io.signalbox.runtime.view;

import static io.signalbox.runtime.view.RunEventBatchBuilder.called;
import static io.signalbox.runtime.view.RunEventBatchBuilder.completed;
import static io.signalbox.runtime.view.RunEventBatchBuilder.settled;
import static io.signalbox.runtime.view.RunEventBatchBuilder.started;
import static io.signalbox.runtime.view.RunEventBatchBuilder.succeeded;
import static io.signalbox.runtime.view.RunEventBatchBuilder.task;
import static io.signalbox.runtime.view.RunEventBatchBuilder.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RunTraceBuilderTest {
  private static final String ASK = "/do/0/ask";

  @Test
  void anAgentsToolCallsAreChildrenOfItsSpanAndTheirUsageAddsUp() {
    RunEventBatchBuilder turns =
        new RunEventBatchBuilder()
            .turn(
                RunStatus.RUNNING,
                started(),
                task(2, 1, ASK),
                called(2, ASK, "r1-2", 1, CallKind.AGENT))
            .turn(
                RunStatus.RUNNING,
                wanted(5, 2, "jira.create"),
                called(5, ASK, "r1-5", 1, CallKind.TOOL))
            .turn(RunStatus.RUNNING, settled(5, ASK, "r1-5", succeeded(1)))
            .turn(
                RunStatus.COMPLETED,
                settled(2, ASK, "r1-2", succeeded(10)),
                completed(2, ASK),
                new RunEvent.RunCompleted(RunEventBatchBuilder.NOTHING));
    JsonNode root = trace(turns, false);
    assertThat(root.path("name").textValue()).isEqualTo("shop/order");
    assertThat(root.path("status").textValue()).isEqualTo("completed");
    assertThat(root.path("duration").textValue()).isEqualTo("PT3S");
    assertThat(root.at("/usage/inputTokens").longValue()).isEqualTo(11);
    JsonNode agent = root.at("/children/0/children/0");
    assertThat(agent.path("kind").textValue()).isEqualTo("agent");
    JsonNode tool = agent.at("/children/0");
    assertThat(tool.path("name").textValue()).isEqualTo("jira.create");
    assertThat(tool.path("duration").textValue()).isEqualTo("PT1S");
    assertThat(tool.at("/attributes/key").textValue()).isEqualTo("r1-5");
    assertThat(tool.path("children")).isEmpty();
  }

  @Test
  void aCallSentAgainIsOneSpanWithItsAttemptsAndProbes() {
    RunEventBatchBuilder turns =
        new RunEventBatchBuilder()
            .turn(
                RunStatus.RUNNING,
                started(),
                task(2, 1, ASK),
                called(2, ASK, "r1-2", 1, CallKind.TOOL))
            .turn(
                RunStatus.RUNNING,
                new RunEvent.CallUnknown(2, ASK, "r1-2", OnUnknownOutcome.PROBE, "node lost"),
                new RunEvent.CallProbed(2, ASK, "r1-2", 1, RunEventBatchBuilder.BEGIN))
            .turn(RunStatus.RUNNING, called(2, ASK, "r1-2", 2, CallKind.TOOL));
    JsonNode call = trace(turns, true).at("/children/0/children/0");
    assertThat(call.path("attempts").intValue()).isEqualTo(2);
    assertThat(call.at("/attributes/probes").intValue()).isEqualTo(1);
    assertThat(call.path("status").textValue()).isEqualTo("running");
    assertThat(call.has("end")).isFalse();
  }

  @Test
  void aTraceThatLeavesSomethingOutSaysSo() {
    RunEventBatchBuilder turns = new RunEventBatchBuilder().turn(RunStatus.RUNNING, started());
    assertThat(trace(turns, true).path("truncated").booleanValue()).isTrue();
    assertThat(trace(turns, false).has("truncated")).isFalse();
  }

  @Test
  void modelCallsAreChildrenOfTheAgentsSpanAndCountOnce() {
    RunEventBatchBuilder turns =
        new RunEventBatchBuilder()
            .turn(
                RunStatus.RUNNING,
                started(),
                task(2, 1, ASK),
                called(2, ASK, "r1-2", 1, CallKind.AGENT));
    RunTraceBuilder trace = trace(turns);
    assertThat(trace.messages())
        .containsExactly(Map.entry("r1-2", new SessionId("default", "target", "r1-2")));
    Usage usage = new Usage(1, 7, 3, 1);
    ModelAnswer text = new ModelAnswer.Text("fine", RunEventBatchBuilder.NOTHING, usage);
    trace.addModelSpans(
        "r1-2",
        List.of(
            said(1, new SessionEvent.ModelAsked("r1-2", 1, Optional.empty(), false)),
            said(3, new SessionEvent.ModelReplied("r1-2", 1, text)),
            said(4, new SessionEvent.ModelAsked("another", 1, Optional.empty(), false))));
    JsonNode root = trace.toJson(false);
    JsonNode agent = root.at("/children/0/children/0");
    assertThat(agent.path("children")).hasSize(1);
    assertThat(agent.at("/children/0/kind").textValue()).isEqualTo("model");
    assertThat(agent.at("/children/0/duration").textValue()).isEqualTo("PT2S");
    assertThat(root.at("/usage/inputTokens").longValue()).isEqualTo(7);
    turns.turn(
        RunStatus.RUNNING,
        settled(2, ASK, "r1-2", new Outcome.Succeeded(RunEventBatchBuilder.NOTHING, usage)));
    RunTraceBuilder settled = trace(turns);
    settled.addModelSpans("r1-2", List.of(said(3, new SessionEvent.ModelReplied("r1-2", 1, text))));
    assertThat(settled.toJson(false).at("/usage/inputTokens").longValue()).isEqualTo(7);
  }

  private static SessionEventBatch said(int second, SessionEvent fact) {
    return new SessionEventBatch(
        RunEventBatchBuilder.BEGIN.plusSeconds(second), "", List.of(fact), true);
  }

  private static JsonNode trace(RunEventBatchBuilder turns, boolean cut) {
    return trace(turns).toJson(cut);
  }

  private static RunTraceBuilder trace(RunEventBatchBuilder turns) {
    RunTraceBuilder trace = new RunTraceBuilder(RunEventBatchBuilder.RUN, turns.all().getFirst());
    turns.all().forEach(trace::apply);
    return trace;
  }
}
