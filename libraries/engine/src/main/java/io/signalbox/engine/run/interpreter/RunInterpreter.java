package io.signalbox.engine.run.interpreter;

import io.signalbox.engine.policy.delegation.AdoptionRules;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.action.ActionLedger;
import io.signalbox.engine.run.interpreter.call.AbandonedCallHandler;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.FreezeRules;
import io.signalbox.engine.run.interpreter.decision.JobAnswer;
import io.signalbox.engine.run.interpreter.decision.ReplayRules;
import io.signalbox.engine.run.interpreter.decision.RestoreRules;
import io.signalbox.engine.run.interpreter.decision.RunBounds;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.interpreter.tool.JobLeaseHandler;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.run.RunEvent;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides how a run reacts to an input. It is a pure function of definition, rules, state, input
 * and time. It reads no clock or network, and never throws because of a definition or a caller.
 *
 * @param secretExists tests whether a secret of this name currently exists
 * @param pseudonyms finds the value that the run has stored for a pseudonym
 * @param formatLevel returns the newest format that a decision may store
 */
public record RunInterpreter(
    RunBounds bounds,
    Predicate<String> secretExists,
    Function<String, Optional<String>> pseudonyms,
    IntSupplier formatLevel) {

  /** Creates an interpreter that may store every format, and knows the value of no pseudonym. */
  public RunInterpreter(RunBounds bounds, Predicate<String> secretExists) {
    this(bounds, secretExists, _ -> Optional.empty(), () -> Integer.MAX_VALUE);
  }

  /** Returns a copy that stores no format above the current level. */
  public RunInterpreter atLevel(IntSupplier level) {
    return new RunInterpreter(bounds, secretExists, pseudonyms, level);
  }

  /** Returns a copy for a run that has these values behind its pseudonyms. */
  public RunInterpreter withPseudonyms(Function<String, Optional<String>> values) {
    return new RunInterpreter(bounds, secretExists, values, formatLevel);
  }

  /** The events to journal, their heap size, the state after them, and possibly a refusal. */
  public record Decision(
      List<RunEvent> events,
      long bytes,
      RunState state,
      Optional<Refusal> refusal,
      boolean unfinished,
      Optional<JobAnswer> jobAnswer) {
    public Decision {
      events = List.copyOf(events);
    }

    Decision followedBy(Decision next) {
      return new Decision(
          Stream.concat(events.stream(), next.events.stream()).toList(),
          bytes + next.bytes,
          next.state,
          next.refusal,
          next.unfinished,
          next.jobAnswer);
    }

    static Decision refused(RunState unchanged, Refusal refusal) {
      return new Decision(List.of(), 0, unchanged, Optional.of(refusal), false, Optional.empty());
    }
  }

  public Decision decide(
      RunId run,
      WorkflowDefinition definition,
      TenantRules rules,
      RunState state,
      RunInput input,
      Instant now) {
    return decide(run, definition, rules, state, input, now, () -> false);
  }

  /**
   * Decides as if no action had been made before.
   *
   * @param shouldYield whether the remaining work should continue in the next batch
   */
  public Decision decide(
      RunId run,
      WorkflowDefinition definition,
      TenantRules rules,
      RunState state,
      RunInput input,
      Instant now,
      BooleanSupplier shouldYield) {
    var actions = new ActionLedger(run.id(), ActionLedger.Facts.NONE);
    return decide(run, definition, rules, state, input, now, shouldYield, actions);
  }

  /**
   * Decides with the earlier actions that the ledger knows, and adds the decision's claims to it. A
   * decision that has used the ledger holds only once those claims are stored.
   */
  public Decision decide(
      RunId run,
      WorkflowDefinition definition,
      TenantRules rules,
      RunState state,
      RunInput input,
      Instant now,
      BooleanSupplier shouldYield,
      ActionLedger actions) {
    if (input instanceof RunInput.Resolved && isNothingToResolveYet(rules, state)) {
      return resolveNextWrite(run, definition, rules, state, input, now, actions);
    }
    return decide(run, definition, rules, state, input, now, shouldYield, actions, _ -> {});
  }

  private static boolean isNothingToResolveYet(TenantRules rules, RunState state) {
    return rules.limits().findCopyFreeze().isPresent()
        && state.phase() instanceof RunPhase.Running
        && state.live().values().stream()
            .noneMatch(
                it ->
                    it.work().sentCall() instanceof TaskState.Calling call
                        && call.stage() == TaskState.Stage.ASKING);
  }

  /**
   * Takes a run of a frozen copy to its next write and resolves that, if nothing has to be sent.
   */
  private Decision resolveNextWrite(
      RunId run,
      WorkflowDefinition definition,
      TenantRules rules,
      RunState state,
      RunInput input,
      Instant now,
      ActionLedger actions) {
    TenantRules resumed = rules.afterResume();
    Function<ActionLedger, Optional<Decision>> attempt =
        ledger -> {
          var tick = new RunInput.Tick();
          Consumer<DecisionContext> withhold = DecisionContext::withholdWrites;
          Decision ahead =
              decide(run, definition, resumed, state, tick, now, () -> false, ledger, withhold);
          if (isNothingToResolveYet(rules, ahead.state())
              || ahead.events().stream().anyMatch(RunInterpreter::needsResume)) {
            return Optional.empty();
          }
          Decision last =
              decide(
                  run, definition, rules, ahead.state(), input, now, () -> false, ledger, _ -> {});
          return Optional.of(
              last.refusal().map(it -> Decision.refused(state, it)).orElse(ahead.followedBy(last)));
        };
    // The first attempt has a ledger of its own, so that a refusal claims no action.
    return attempt
        .apply(new ActionLedger(run.id(), ActionLedger.Facts.NONE))
        .flatMap(it -> it.refusal().isPresent() ? Optional.of(it) : attempt.apply(actions))
        .orElseGet(
            () ->
                Decision.refused(
                    state,
                    new Refusal.Conflict(
                            "The database is a frozen copy, and this run has no write that is due and could be resolved. Run `signalbox server resume`, and resolve the write when the run has reached it.")
                        .withCode(ErrorCode.RUN_STATE_CONFLICT)));
  }

  /**
   * Returns whether the event sends something or gives work up, which a frozen copy must not do.
   */
  private static boolean needsResume(RunEvent event) {
    return (event instanceof RunEvent.CallDispatched it && !it.standsForOriginal())
        || event instanceof RunEvent.CallProbed
        || event instanceof RunEvent.EventEmitted
        || event instanceof RunEvent.ApprovalExpired
        || event instanceof RunEvent.TaskFaulted
        || event instanceof RunEvent.TaskCancelled
        || event instanceof RunEvent.RunFaulted
        || event instanceof RunEvent.RunCompleted;
  }

  private Decision decide(
      RunId run,
      WorkflowDefinition definition,
      TenantRules rules,
      RunState state,
      RunInput input,
      Instant now,
      BooleanSupplier shouldYield,
      ActionLedger actions,
      Consumer<DecisionContext> prepare) {
    TenantRules own =
        ReplayRules.of(
            rules,
            input instanceof RunInput.Start start && state.begun().isEmpty()
                ? start.command().replay()
                : state.replay());
    WorkflowDefinition limited =
        state.begun().filter(RunStartInfo::predatesSafeDefaults).isPresent()
            ? definition
            : AdoptionRules.limit(definition, rules.accessRules().roles());
    int level = formatLevel.getAsInt();
    BiFunction<TenantRules, BooleanSupplier, DecisionContext> contexts =
        (it, yields) ->
            new DecisionContext(
                run,
                limited,
                it,
                bounds,
                secretExists,
                pseudonyms,
                level,
                state,
                now,
                yields,
                actions);
    return Expressions.withNow(
        now,
        () -> {
          try {
            DecisionContext context = contexts.apply(own, shouldYield);
            prepare.accept(context);
            return dispatch(context, input);
          } catch (StackOverflowError _) {
            // Deciding is pure, so the unfinished decision has left nothing behind.
            return onStackOverflow(contexts.apply(rules, () -> true), input);
          }
        });
  }

  /** Refuses a caller's input. Any other input would be sent again, so it faults the run. */
  private static Decision onStackOverflow(DecisionContext context, RunInput input) {
    String reason = "A value is nested too deeply to be processed. Use fewer levels.";
    boolean fromCaller =
        input instanceof RunInput.Control
            || input instanceof RunInput.Decided
            || input instanceof RunInput.Handled
            || input instanceof RunInput.Resolved
            || input instanceof RunInput.Answered
            || input instanceof RunInput.JobRequested;
    if (fromCaller || !(context.state().phase() instanceof RunPhase.Running)) {
      return Decision.refused(context.state(), RefusalException.invalid(reason).refusal());
    }
    RunInputRouter router = RunInputRouter.create(context);
    router.faults().onLimitExceeded(reason);
    return advance(context, router.scheduler());
  }

  private static Decision dispatch(DecisionContext context, RunInput input) {
    RunState before = context.state();
    new RestoreRules(context).applyTo(input);
    FreezeRules.applyFreezes(context);
    RunInputRouter router = RunInputRouter.create(context);
    Optional<Refusal> refusal = router.route(input);
    if (refusal.isPresent()) {
      return Decision.refused(before, refusal.get());
    }
    // A fork, a retry and a resumption make the run go on, which a freeze must hold too.
    FreezeRules.applyFreezes(context);
    boolean wasPaused =
        before.phase() instanceof RunPhase.Suspended
            || before.phase() instanceof RunPhase.Frozen
            || before.phase() instanceof RunPhase.Queued;
    if (input instanceof RunInput.Forked
        || (wasPaused && context.state().phase() instanceof RunPhase.Running)) {
      router.heldCalls().recorder().discardFacts(Set.of());
    }
    router.unknownOutcomes().sendReleased();
    return advance(context, router.scheduler());
  }

  private static Decision advance(DecisionContext context, TaskScheduler scheduler) {
    boolean finished = scheduler.advanceAll();
    new AbandonedCallHandler(context).onDue();
    if (finished && context.hasScheduled()) {
      finished = scheduler.advanceAll();
    }
    new JobLeaseHandler(context).offerIfReady();
    List<RunEvent> events = context.events();
    context.actions().add(events, context.now());
    return new Decision(
        events,
        context.bytes(),
        context.journalledState(),
        Optional.empty(),
        !finished,
        context.jobAnswer());
  }
}
