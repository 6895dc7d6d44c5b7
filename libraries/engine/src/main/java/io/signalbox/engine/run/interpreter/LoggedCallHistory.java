package io.signalbox.engine.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.interpreter.decision.WorkflowErrors;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.calllog.CallEnd;
import io.signalbox.protocol.calllog.CallStart;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Renders a logged call as the events that its run of {@code ask-model} would have journalled. It
 * is pure, and reads no rules, so a call's history never changes.
 */
public final class LoggedCallHistory {

  /** The workflow of every logged call. */
  public static final WorkflowRef WORKFLOW =
      new WorkflowRef(MessageOrigin.SYSTEM_NAMESPACE, "ask-model", "1.0.0");

  private static final String DIGEST =
      "sha256:b8003cfe28984dc5f869a27bb43f79be82c90f7d095e0548694bd0636131c16b";
  private static final String TASK = "/do/0/ask";
  private static final long EXECUTION = 2;
  private static final Duration LEASE = ChatFormat.MAX_CALL_DURATION.plusSeconds(5);
  private static final String CANCELLED = "the run was cancelled";

  private LoggedCallHistory() {}

  /** Returns the batch of the call's start, and that of its end if it has ended. */
  public static List<RunEventBatch> of(LoggedCall call) {
    RunEventBatch first = started(call.start());
    return call.end()
        .map(end -> List.of(first, ended(keyOf(call.start()), first, end)))
        .orElse(List.of(first));
  }

  /** Returns the batch that starts the run and dispatches its call. */
  public static RunEventBatch started(CallStart start) {
    JsonNode input =
        Json.object().put("model", start.model()).set("request", start.reference().toRequest());
    List<RunEvent> events =
        List.of(
            new RunEvent.RunStarted(
                WORKFLOW,
                DIGEST,
                input,
                Optional.empty(),
                Map.of(),
                start.caller().id(),
                true,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(start.caller()),
                start.trace(),
                Optional.empty()),
            new RunEvent.TaskStarted(
                EXECUTION,
                RunState.ROOT,
                TASK,
                RunEvent.Shape.LEAF,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()),
            new RunEvent.CallDispatched(
                EXECUTION,
                TASK,
                keyOf(start),
                1,
                CallKind.MODEL,
                start.target(),
                input,
                Optional.empty(),
                OnUnknownOutcome.IDEMPOTENT,
                start.at().plus(LEASE),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
    return new RunEventBatch(1, start.at(), "", events, RunStatus.RUNNING, Optional.empty());
  }

  /** Returns whether a batch came from {@link #started}. A run's own start has a due time. */
  public static boolean isRenderedStart(RunEventBatch batch) {
    return batch.due().isEmpty()
        && batch.facts().getFirst() instanceof RunEvent.RunStarted start
        && start.workflow().equals(WORKFLOW)
        && batch.facts().getLast() instanceof RunEvent.CallDispatched;
  }

  /** Returns the status of the run after this end. */
  public static RunStatus statusAfter(CallEnd end) {
    if (end.cancelled().isPresent()) {
      return RunStatus.CANCELLED;
    }
    return end.outcome() instanceof Outcome.Succeeded ? RunStatus.COMPLETED : RunStatus.FAULTED;
  }

  private static RunEventBatch ended(String key, RunEventBatch first, CallEnd end) {
    List<RunEvent> events = new ArrayList<>(end.decisions());
    events.addAll(
        end.cancelled()
            .map(it -> cancellation(key, it))
            .orElseGet(() -> settlement(key, first, end.outcome())));
    long nextSeq =
        first.firstSeq() + first.facts().stream().mapToInt(RunEvent::sequenceCount).sum();
    return new RunEventBatch(nextSeq, end.at(), "", events, statusAfter(end), Optional.empty());
  }

  private static List<RunEvent> cancellation(String key, RunEvent.RunCancelled cancelled) {
    String reason = CANCELLED + " while the call was in flight";
    return List.of(
        new RunEvent.CallUnknown(EXECUTION, TASK, key, OnUnknownOutcome.IDEMPOTENT, reason),
        new RunEvent.TaskCancelled(EXECUTION, TASK, CANCELLED),
        cancelled);
  }

  private static List<RunEvent> settlement(String key, RunEventBatch first, Outcome outcome) {
    RunEvent settled =
        new RunEvent.CallSettled(EXECUTION, TASK, key, outcome, CallKind.MODEL.text());
    return switch (outcome) {
      case Outcome.Succeeded ok ->
          List.of(
              settled,
              new RunEvent.TaskCompleted(
                  EXECUTION,
                  TASK,
                  Optional.empty(),
                  Optional.empty(),
                  Optional.empty(),
                  Optional.empty()),
              new RunEvent.RunCompleted(ok.result()));
      case Outcome.Failed failure ->
          fault(
              settled, WorkflowErrors.of(RunState.UNSTARTED.after(first).get(EXECUTION), failure));
      case Outcome.Unknown unknown ->
          fault(
              settled,
              WorkflowErrors.runtime(unknown.detail(), TASK).withCode(unknown.errorCode()));
      case Outcome.Absent _ -> fault(settled, WorkflowErrors.runtime("nothing was sent", TASK));
    };
  }

  private static List<RunEvent> fault(RunEvent settled, WorkflowError error) {
    return List.of(
        settled, new RunEvent.TaskFaulted(EXECUTION, TASK, error), new RunEvent.RunFaulted(error));
  }

  private static String keyOf(CallStart start) {
    return start.run().id() + "-" + EXECUTION;
  }
}
