package io.signalbox.runtime.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds a run's event batches, numbered consecutively and one second apart. */
final class RunEventBatchBuilder {
  static final RunId RUN = new RunId("default", "r1");
  static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");
  static final JsonNode NOTHING = NullNode.getInstance();

  private final List<RunEventBatch> all = new ArrayList<>();
  private long seq = 1;

  RunEventBatchBuilder turn(RunStatus status, RunEvent... facts) {
    all.add(
        new RunEventBatch(
            seq, BEGIN.plusSeconds(all.size()), "", List.of(facts), status, Optional.empty()));
    for (RunEvent fact : facts) {
      seq += fact.sequenceCount();
    }
    return this;
  }

  List<RunEventBatch> all() {
    return all;
  }

  RunProjection projected() {
    RunProjection run = RunProjection.empty(RUN);
    for (RunEventBatch turn : all) {
      run = run.apply(turn);
    }
    return run;
  }

  RunViewRow line() {
    return projected().row().orElseThrow();
  }

  /** What became of this approval. */
  ApprovalView approval(String id) {
    return Optional.ofNullable(projected().approvals().get(id)).orElseThrow();
  }

  static RunEvent started() {
    return new RunEvent.RunStarted(
        new WorkflowRef("shop", "order", "1.0.0"),
        "digest",
        Json.object().put("pet", "cat"),
        Optional.empty(),
        Map.of("team", "Blue"),
        "user:ada",
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  static RunEvent task(long id, long parent, String pointer) {
    return new RunEvent.TaskStarted(
        id,
        parent,
        pointer,
        RunEvent.Shape.LEAF,
        Optional.of(Json.object().put("in", 1)),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  static RunEvent completed(long id, String pointer) {
    return new RunEvent.TaskCompleted(
        id, pointer, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
  }

  static RunEvent called(long id, String pointer, String key, int attempt, CallKind kind) {
    Optional<ToolDefinition> tool =
        kind == CallKind.TOOL
            ? Optional.of(
                new ToolDefinition(
                    "jira.create",
                    "builtin",
                    "long",
                    NOTHING,
                    Optional.empty(),
                    ToolRisk.WRITE,
                    OnUnknownOutcome.PROBE,
                    Duration.ofSeconds(5),
                    List.of(),
                    NOTHING))
            : Optional.empty();
    return new RunEvent.CallDispatched(
        id,
        pointer,
        key,
        attempt,
        kind,
        "target",
        NOTHING,
        tool,
        OnUnknownOutcome.PROBE,
        BEGIN.plusSeconds(60),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  static RunEvent settled(long id, String pointer, String key, Outcome outcome) {
    return new RunEvent.CallSettled(id, pointer, key, outcome, "answer");
  }

  static Outcome succeeded(long tokens) {
    return new Outcome.Succeeded(NOTHING, new Usage(1, tokens, tokens, tokens));
  }

  static RunEvent wanted(long id, long parent, String tool) {
    return new RunEvent.ToolRequested(
        id,
        parent,
        "/do/0/ask",
        new SessionId("default", "agent", "s1"),
        "call-1",
        tool,
        NOTHING,
        "agent lists it",
        Optional.empty());
  }

  static RunEvent asked(long id, String pointer, String approval) {
    return new RunEvent.ApprovalRequested(
        id,
        pointer,
        approval,
        "Ship it?",
        NOTHING,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        "user:ada",
        List.of("role:officer"),
        1,
        Optional.empty(),
        List.of(),
        List.of(),
        Optional.empty(),
        Optional.empty());
  }

  static RunEvent decided(long id, String pointer, String approval, String decision) {
    ApprovalView.Vote vote =
        new ApprovalView.Vote(
            decision,
            "user:bob",
            Optional.empty(),
            BEGIN,
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    return new RunEvent.ApprovalDecided(id, pointer, approval, vote, true, Optional.empty());
  }

  static WorkflowError error(String pointer) {
    return WorkflowError.standard("runtime", 500, "Broken", "it broke", pointer);
  }
}
