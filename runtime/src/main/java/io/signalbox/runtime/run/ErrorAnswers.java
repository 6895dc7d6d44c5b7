package io.signalbox.runtime.run;

import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.OnUnknownOutcome;

/**
 * Handles responses that do not show whether the call took effect, such as a 502 or an unusable
 * result. The call's unknown-outcome policy decides. If an HTTP or process call declares no policy,
 * the response becomes an ordinary error that the workflow may catch.
 */
final class ErrorAnswers {
  private final Deciding turn;

  ErrorAnswers(Deciding turn) {
    this.turn = turn;
  }

  void heard(Activation a, Work.Calling call, Outcome.Unknown unknown) {
    OnUnknownOutcome policy = call.onUnknownOutcome();
    if (policy == OnUnknownOutcome.FAIL || forTheModel(call, unknown)) {
      tell(a, call, unknown);
      String why = "the outcome is unknown: " + unknown.detail();
      turn.calls.settle(
          a,
          call,
          new Outcome.Unknown(why, unknown.answer(), unknown.repeats())
              .withCode(unknown.errorCode()),
          "policy");
    } else if (unknown.repeats() && policy == OnUnknownOutcome.IDEMPOTENT) {
      turn.unknowns.ask(a, call.key(), unknown.detail(), unknown.errorCode());
    } else if (unknown.repeats() || unknown.answer().isEmpty()) {
      turn.unknowns.lost(a, call, unknown.detail(), unknown.errorCode());
    } else if (declaresNothing(a, call)) {
      tell(a, call, unknown);
      Outcome.Failed said = unknown.answer().get();
      turn.faults.raise(turn.state().get(a.id()), turn.error(a, said), said.retryAfter());
    } else if (call.doubts() > 0 && policy == OnUnknownOutcome.IDEMPOTENT) {
      turn.unknowns.later(a, call, unknown.answer().get());
    } else {
      turn.unknowns.lost(a, call, unknown.detail(), unknown.errorCode());
    }
  }

  private void tell(Activation a, Work.Calling call, Outcome.Unknown unknown) {
    turn.record(
        new Fact.CallUnknown(
            a.id(),
            a.task(),
            call.key(),
            OnUnknownOutcome.FAIL,
            unknown.detail(),
            unknown.errorCode().asField()));
  }

  /**
   * An MCP server's error is meant for the caller, so that it can correct the call. No person is
   * asked first, unless an operator configured that for the tool.
   */
  private static boolean forTheModel(Work.Calling call, Outcome.Unknown unknown) {
    return unknown.answer().isPresent()
        && call.onUnknownOutcome() == OnUnknownOutcome.ASK
        && call.tool()
            .filter(it -> it.kind().equals("mcp") && !it.config().path("asks").asBoolean(false))
            .isPresent();
  }

  private boolean declaresNothing(Activation a, Work.Calling call) {
    return switch (call.kind()) {
      case HTTP, OPENAPI, PROCESS, A2A -> turn.web.declared(a).isMissingNode();
      case TOOL, AGENT, APPROVAL, WORKFLOW, MODEL, JOB -> false;
    };
  }
}
