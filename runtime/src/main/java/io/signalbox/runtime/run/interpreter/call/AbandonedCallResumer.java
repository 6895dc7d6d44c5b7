package io.signalbox.runtime.run.interpreter.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.FlowDirective;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.run.interpreter.agent.AgentRetryHandler;
import io.signalbox.runtime.run.interpreter.decision.DecisionContext;
import io.signalbox.runtime.run.interpreter.decision.RunInput;
import io.signalbox.runtime.run.interpreter.task.TaskCompleter;
import io.signalbox.runtime.run.state.ChildRunCall;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import io.signalbox.runtime.run.state.UnsettledCall;
import java.time.Duration;
import java.util.Optional;

/**
 * Resumes an abandoned call when its task runs again. The call may have taken effect, so its policy
 * settles it first. It is not made again under a new key.
 */
public record AbandonedCallResumer(
    DecisionContext context,
    TaskCompleter completer,
    AgentRetryHandler agentRetries,
    CallRecorder recorder,
    CallGate gate) {
  /**
   * Resumes an earlier call if it matches the one that the task is about to make, and returns
   * whether it did.
   */
  boolean tryResume(TaskExecution execution, CallKind kind, String target, JsonNode arguments) {
    if (execution.asked().isPresent()) {
      Optional<TaskState.Calling> open =
          agentRetries.findOpen(execution, arguments).filter(it -> canResume(it, kind, target));
      open.ifPresent(
          it ->
              resume(
                  execution,
                  new UnsettledCall(
                      execution.id(), execution.task(), it, Optional.empty(), false)));
      return open.isPresent();
    }
    Optional<UnsettledCall> found =
        UnsettledCall.find(context.state(), execution)
            .filter(it -> canResume(it.call(), kind, target))
            .filter(it -> isSameCall(kind, it.call().arguments(), arguments));
    found.ifPresent(it -> resume(execution, it));
    return found.isPresent();
  }

  /** A fork never continues a child of its source run. */
  private boolean canResume(TaskState.Calling call, CallKind kind, String target) {
    return call.kind() == kind
        && call.target().equals(target)
        && (kind != CallKind.WORKFLOW
            || call.key().substring(0, call.key().lastIndexOf('-')).equals(context.run().id()));
  }

  private void resume(TaskExecution execution, UnsettledCall unsettled) {
    TaskState.Calling call = unsettled.call();
    if (unsettled.result().isPresent()) {
      completer.complete(execution, unsettled.result().get());
    } else if (call.kind() == CallKind.WORKFLOW) {
      gate.resend(execution, call, "the run was retried, and its child run with it");
    } else if (call.stage() == TaskState.Stage.TOLD && execution.asked().isEmpty()) {
      gate.resend(execution, call, "the workflow retried it");
    } else {
      recorder.holdUnknown(
          execution, call, "its task was cancelled before the outcome was known", Duration.ZERO);
      context.schedule(execution.id());
    }
  }

  /**
   * Arguments may contain the current time. If the workflow has no jumps, the call is the same even
   * with other arguments.
   */
  private boolean isSameCall(CallKind kind, JsonNode before, JsonNode now) {
    return kind == CallKind.WORKFLOW
        ? ChildRunCall.read(before).input().equals(ChildRunCall.read(now).input())
        : before.equals(now)
            || context.definition().steps().values().stream().noneMatch(this::jumps);
  }

  private boolean jumps(WorkflowStep step) {
    return step.then() instanceof FlowDirective.Goto
        || (step.task() instanceof WorkflowTask.Switch choice
            && choice.cases().stream().anyMatch(it -> it.then() instanceof FlowDirective.Goto));
  }

  /** Records a late answer to an abandoned call, which is used if the task runs again. */
  public void onLateOutcome(RunInput.Performed answer) {
    Optional<UnsettledCall> unsettled = UnsettledCall.findByKey(context.state(), answer.key());
    if (unsettled.isEmpty()
        || unsettled.get().call().kind() == CallKind.WORKFLOW
        || answer.guardrailReport().isPresent()) {
      return;
    }
    TaskState.Calling call = unsettled.get().call();
    boolean conclusive =
        switch (answer.outcome()) {
          case Outcome.Succeeded _ -> true;
          // A failure is only conclusive if no other attempt may have taken effect.
          case Outcome.Failed failure ->
              call.doubts() <= 1
                  && answer.attempt() == call.attempt()
                  && !AmbiguousOutcomes.isInconclusive(failure);
          case Outcome.Unknown _, Outcome.Absent _ -> false;
        };
    if (conclusive) {
      UnsettledCall it = unsettled.get();
      context.record(
          new RunEvent.CallSettled(it.id(), it.task(), answer.key(), answer.outcome(), "answer"));
    }
  }
}
