package io.signalbox.runtime.modelcall.standalone;

import io.signalbox.engine.policy.delegation.ModelCallPermissionCheck;
import io.signalbox.engine.policy.delegation.ModelCallPermissionCheck.Result;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.effect.RunEffectDeriver;
import io.signalbox.engine.run.interpreter.LoggedCallHistory;
import io.signalbox.engine.run.interpreter.decision.FreezeRules;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.ChildRunEventApplier;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.calllog.CallEnd;
import io.signalbox.protocol.calllog.CallStart;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.local.LocalCallReport;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides a model call without a run exactly as its run of {@code ask-model} would. All methods are
 * pure.
 *
 * @param state the state of that run once it has dispatched the call
 * @param perform the request for the executor
 */
record DirectCallDecider(CallStart start, RunState state, Perform perform) {

  /** The end of a call as the log records it, and the outcome for its client. */
  record Conclusion(CallEnd end, Outcome forClient) {}

  /** Authorizes a call, or returns empty if a run must refuse it or hold it for a freeze. */
  static Optional<DirectCallDecider> authorize(CallStart asked, TenantRules rules) {
    var rights = asked.caller().rights(rules.accessRules().roles());
    var routes = rules.modelRoutes().keySet();
    ModelApi api = asked.request().api();
    Result permission =
        rights
            .map(it -> ModelCallPermissionCheck.checkModel(it, routes, asked.model(), api))
            .orElseGet(() -> new Result.Allowed(asked.model()));
    if (!(permission instanceof Result.Allowed(String target))) {
      return Optional.empty();
    }
    CallStart start = asked.withTarget(target);
    RunEventBatch first = LoggedCallHistory.started(start);
    RunState state = RunState.UNSTARTED.after(first);
    if (FreezeRules.findFreeze(rules, state.startInfo()).isPresent()) {
      return Optional.empty();
    }
    RunEffect send =
        RunEffectDeriver.of(start.run(), rules, first.facts(), RunState.UNSTARTED, state)
            .getFirst();
    return Optional.of(new DirectCallDecider(start, state, ((RunEffect.SendCall) send).perform()));
  }

  /**
   * Decides the executor's answer, or returns empty if the call must wait.
   *
   * @param interpreter returns the events with which the run would react to an input
   */
  Optional<Conclusion> conclude(
      RunCommand.Performed answer,
      TenantRules rules,
      Instant now,
      Function<RunInput, List<RunEvent>> interpreter) {
    if (answer.outcome() instanceof Outcome.Succeeded ok
        && answer.guarded().isEmpty()
        && !ok.result().has(LocalCallReport.FIELD)
        && FreezeRules.findFreeze(rules, state.startInfo()).isEmpty()) {
      return Optional.of(new Conclusion(CallEnd.of(now, ok), ok));
    }
    // A run would send a call with an unknown outcome again, but this call's client has left.
    Outcome outcome =
        answer.outcome() instanceof Outcome.Unknown it
            ? failure(it.detail(), it.errorCode())
            : answer.outcome();
    List<RunEvent> events =
        interpreter.apply(
            new RunInput.Performed(
                answer.key(), answer.attempt(), outcome, answer.guarded(), Optional.empty()));
    return findOutcome(events, now).map(it -> new Conclusion(toEnd(events, now), it));
  }

  /** Concludes a call that a principal has cancelled. Its response reaches no client. */
  Conclusion cancel(RunEvent.RunCancelled cancelled, Instant now) {
    Outcome outcome = findOutcome(List.of(cancelled), now).orElseThrow();
    return new Conclusion(
        new CallEnd(now, outcome, List.of(), Optional.of(cancelled), false), outcome);
  }

  /** Returns the end of a call that a run takes over. Its outcome counts if the run never does. */
  static CallEnd handedOver(Instant now) {
    Outcome outcome =
        failure("The call had to wait, but no run has taken it over.", ErrorCode.UNAVAILABLE);
    return new CallEnd(now, outcome, List.of(), Optional.empty(), true);
  }

  static Outcome failure(String detail, ErrorCode code) {
    return new Outcome.Failed("communication", 503, detail, Optional.empty()).withCode(code);
  }

  private Optional<Outcome> findOutcome(List<RunEvent> events, Instant now) {
    RunState after = state;
    for (RunEvent event : events) {
      after = after.after(event, now);
    }
    return ChildRunEventApplier.outcome(RunViews.view(start.run(), after, 1));
  }

  private static CallEnd toEnd(List<RunEvent> events, Instant now) {
    List<RunEvent> decisions =
        events.stream().takeWhile(it -> !(it instanceof RunEvent.CallSettled)).toList();
    RunEvent.CallSettled settled = (RunEvent.CallSettled) events.get(decisions.size());
    return new CallEnd(now, settled.outcome(), decisions, Optional.empty(), false);
  }
}
