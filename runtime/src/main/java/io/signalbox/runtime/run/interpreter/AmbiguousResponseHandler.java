package io.signalbox.runtime.run.interpreter;

import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;

/**
 * Handles responses that do not show whether the call took effect, such as a 502 or an unusable
 * result. The call's unknown-outcome policy decides. If an HTTP or process call declares no policy,
 * the response becomes an ordinary error that the workflow may catch.
 */
final class AmbiguousResponseHandler {
  private final DecisionContext context;

  AmbiguousResponseHandler(DecisionContext context) {
    this.context = context;
  }

  void onResponse(TaskExecution execution, TaskState.Calling call, Outcome.Unknown unknown) {
    OnUnknownOutcome policy = call.onUnknownOutcome();
    if (policy == OnUnknownOutcome.FAIL || isToolErrorForModel(call, unknown)) {
      recordUnknown(execution, call, unknown);
      String reason = "the outcome is unknown: " + unknown.detail();
      context.calls.settle(
          execution,
          call,
          new Outcome.Unknown(reason, unknown.answer(), unknown.repeats())
              .withCode(unknown.errorCode()),
          "policy");
    } else if (unknown.repeats() && policy == OnUnknownOutcome.IDEMPOTENT) {
      context.unknownOutcomes.referToPerson(
          execution, call.key(), unknown.detail(), unknown.errorCode());
    } else if (unknown.repeats() || unknown.answer().isEmpty()) {
      context.unknownOutcomes.onResponseLost(
          execution, call, unknown.detail(), unknown.errorCode());
    } else if (hasNoDeclaredPolicy(execution, call)) {
      recordUnknown(execution, call, unknown);
      Outcome.Failed failure = unknown.answer().get();
      context.faults.raise(
          context.state().get(execution.id()),
          context.error(execution, failure),
          failure.retryAfter());
    } else if (call.doubts() > 0 && policy == OnUnknownOutcome.IDEMPOTENT) {
      context.unknownOutcomes.retryLater(execution, call, unknown.answer().get());
    } else {
      context.unknownOutcomes.onResponseLost(
          execution, call, unknown.detail(), unknown.errorCode());
    }
  }

  private void recordUnknown(
      TaskExecution execution, TaskState.Calling call, Outcome.Unknown unknown) {
    context.record(
        new RunEvent.CallUnknown(
            execution.id(),
            execution.task(),
            call.key(),
            OnUnknownOutcome.FAIL,
            unknown.detail(),
            unknown.errorCode().asField()));
  }

  /**
   * An MCP server's error is meant for the caller, so that it can correct the call. No person is
   * asked first, unless an operator configured that for the tool.
   */
  private static boolean isToolErrorForModel(TaskState.Calling call, Outcome.Unknown unknown) {
    return unknown.answer().isPresent()
        && call.onUnknownOutcome() == OnUnknownOutcome.ASK
        && call.tool()
            .filter(it -> it.kind().equals("mcp") && !it.config().path("asks").asBoolean(false))
            .isPresent();
  }

  private boolean hasNoDeclaredPolicy(TaskExecution execution, TaskState.Calling call) {
    return switch (call.kind()) {
      case HTTP, OPENAPI, PROCESS, A2A ->
          context.httpCalls.declaredPolicy(execution).isMissingNode();
      case TOOL, AGENT, APPROVAL, WORKFLOW, MODEL, JOB -> false;
    };
  }
}
