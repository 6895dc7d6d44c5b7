package io.signalbox.runtime.run.interpreter;

import io.signalbox.jq.Expressions;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.catalog.TenantRules;
import io.signalbox.runtime.run.state.RunPhase;
import io.signalbox.runtime.run.state.RunState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Decides how a run reacts to an input. It is a pure function of definition, rules, state, input
 * and time. It reads no clock or network, and never throws because of a definition or a caller.
 */
public final class RunInterpreter {
  private final Bounds bounds;
  private final Predicate<String> secretExists;

  /**
   * The limits of one run.
   *
   * @param eventsPerBatch the number of events after which a batch ends and the run continues in
   *     the next, so that an endless loop can be stopped between batches
   * @param httpTimeout the timeout of a plain {@code call: http}
   * @param eventsPerListen the maximum number of events that one listen task consumes
   * @param eventsQueued the maximum number of events queued for one listen task; further ones are
   *     deferred
   * @param nesting the maximum nesting depth of {@code run: workflow}
   * @param processTimeout the timeout of a shell command, script or container, unless its task has
   *     a shorter one
   * @param beyond the limits of the DSL extensions
   */
  public record Bounds(
      int eventsPerBatch,
      Duration httpTimeout,
      int attempts,
      int toolCallsPerMessage,
      int eventsPerListen,
      int eventsQueued,
      int nesting,
      Duration processTimeout,
      RunLimits limits,
      DslExtensionLimits beyond) {
    public static final Bounds STANDARD = new Bounds(1000, Duration.ofSeconds(30), 10, 200);

    /** Uses the default limits for the DSL extensions. */
    public Bounds(
        int eventsPerBatch,
        Duration httpTimeout,
        int attempts,
        int toolCallsPerMessage,
        int eventsPerListen,
        int eventsQueued,
        int nesting,
        Duration processTimeout,
        RunLimits limits) {
      this(
          eventsPerBatch,
          httpTimeout,
          attempts,
          toolCallsPerMessage,
          eventsPerListen,
          eventsQueued,
          nesting,
          processTimeout,
          limits,
          DslExtensionLimits.STANDARD);
    }

    /** Uses the defaults for all other limits. */
    public Bounds(int eventsPerBatch, Duration httpTimeout, int attempts, int toolCallsPerMessage) {
      this(
          eventsPerBatch,
          httpTimeout,
          attempts,
          toolCallsPerMessage,
          10_000,
          1000,
          10,
          Duration.ofSeconds(60),
          RunLimits.STANDARD);
    }
  }

  /** The events to journal, and possibly a refusal for the caller. */
  public record Decision(
      List<RunEvent> events,
      Optional<Refusal> refusal,
      boolean unfinished,
      Optional<JobAnswer> jobAnswer) {
    public Decision {
      events = List.copyOf(events);
    }

    /** Creates a decision that answers no request to a job. */
    public Decision(List<RunEvent> events, Optional<Refusal> refusal, boolean unfinished) {
      this(events, refusal, unfinished, Optional.empty());
    }

    Decision answering(JobAnswer answer) {
      return new Decision(events, refusal, unfinished, Optional.of(answer));
    }

    static Decision refused(Refusal refusal) {
      return new Decision(List.of(), Optional.of(refusal), false);
    }
  }

  /**
   * Creates an interpreter with these limits.
   *
   * @param secretExists tests whether a secret of this name currently exists
   */
  public RunInterpreter(Bounds bounds, Predicate<String> secretExists) {
    this.bounds = bounds;
    this.secretExists = secretExists;
  }

  public Bounds bounds() {
    return bounds;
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
   * Decides like the other overload, but can end the batch early.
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
    return Expressions.withNow(
        now,
        () -> {
          try {
            return dispatch(run, definition, rules, state, input, now, shouldYield);
          } catch (StackOverflowError _) {
            // Deciding is pure, so the unfinished decision has left nothing behind.
            return onStackOverflow(
                new DecisionContext(
                    run, definition, rules, bounds, secretExists, state, now, () -> true),
                input);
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
            || input instanceof RunInput.JobRequested;
    return fromCaller || !(context.state().phase() instanceof RunPhase.Running)
        ? Decision.refused(RefusalException.invalid(reason).refusal())
        : context.faults.onLimitExceeded(reason);
  }

  private Decision dispatch(
      RunId run,
      WorkflowDefinition definition,
      TenantRules rules,
      RunState state,
      RunInput input,
      Instant now,
      BooleanSupplier shouldYield) {
    Optional<ReplayMode> replay =
        input instanceof RunInput.Start start && state.begun().isEmpty()
            ? start.command().replay()
            : state.replay();
    DecisionContext context =
        new DecisionContext(
            run,
            definition,
            ReplayRules.of(rules, replay),
            bounds,
            secretExists,
            state,
            now,
            shouldYield);
    FreezeRules.applyFreezes(context);
    return switch (input) {
      case RunInput.Start start -> start(context, start);
      case RunInput.RowsLost lost -> {
        RunControlHandler.suspendAfterLoss(context, lost);
        yield context.runScheduled();
      }
      case RunInput.Control control -> RunControlHandler.decide(context, control);
      case RunInput.Performed performed -> context.calls.onOutcome(performed);
      case RunInput.GuardrailFindings findings -> context.guards.onFindings(findings);
      case RunInput.Delivered delivered -> context.listeners.onDelivered(delivered);
      case RunInput.Decided decided -> context.voting.onDecision(decided);
      case RunInput.Handled handled -> context.voting.onAction(handled);
      case RunInput.Resolved resolved -> context.unknownOutcomes.onResolved(resolved);
      case RunInput.ToolRequested wanted -> context.calls.onToolRequest(wanted);
      case RunInput.Forked fork -> new RunForkHandler(context).onForked(fork);
      case RunInput.ChildFound fork -> context.children.onWorkflowFound(fork);
      case RunInput.ChildStopped stopped -> context.children.onChildGone(stopped);
      case RunInput.MemoryExceeded exceeded -> context.faults.onMemoryExceeded(exceeded);
      case RunInput.JobRequested requested -> context.jobs.onRequest(requested);
      case RunInput.Tick _ -> context.timers.tick();
      case RunInput.Recovered recovered ->
          context.unknownOutcomes.onRecovered(recovered.inFlight());
    };
  }

  private static Decision start(DecisionContext context, RunInput.Start start) {
    if (!(context.state().phase() instanceof RunPhase.Unstarted)) {
      return Decision.refused(
          new Refusal.Conflict("A run with this id was started before.")
              .withCode(ErrorCode.RUN_ALREADY_EXISTS));
    }
    context.begin(start.command(), start.tag(), start.inherited());
    start.lost().ifPresent(lost -> RunControlHandler.suspendAfterLoss(context, lost));
    FreezeRules.applyFreezes(context);
    return context.runScheduled();
  }
}
