package io.signalbox.incidents.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.state.RunKey;
import io.signalbox.incidents.diagnosis.RunDiagnoser.WaitAnalyzer.Wait;
import io.signalbox.incidents.diagnosis.RunDiagnosis.Alike;
import io.signalbox.incidents.diagnosis.RunDiagnosis.Cause;
import io.signalbox.incidents.diagnosis.RunDiagnosis.Difference;
import io.signalbox.incidents.diagnosis.RunDiagnosis.Kind;
import io.signalbox.incidents.diagnosis.RunDiagnosis.Link;
import io.signalbox.incidents.diagnosis.RunDiagnosis.State;
import io.signalbox.protocol.account.ConsentWait;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.CallTimeline.Call;
import io.signalbox.protocol.run.CallTimeline.Recorded;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.view.AffectedRun;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Explains why a run failed or what it waits for. */
public final class RunDiagnoser {
  static final int MAX_CAUSES = 10;

  private RunDiagnoser() {}

  /**
   * Returns the diagnosis of a run.
   *
   * @param definition the deployed workflow definition; a missing node if it is unknown
   */
  public static RunDiagnosis diagnose(
      String run, DiagnosisHistory history, JsonNode definition, Alike similar, Instant now) {
    Optional<RunDiagnosis> ofWholeRun =
        diagnoseQueued(history).or(() -> TaskDiagnoser.diagnose(run, history, now));
    if (ofWholeRun.isPresent()) {
      return ofWholeRun.get();
    }
    List<Wait> waits = WaitAnalyzer.analyze(run, history, now);
    boolean isStuck = !waits.isEmpty() && waits.getFirst().stuck();
    List<Finding> waiting = waits.stream().map(Wait::toFinding).toList();
    CrewStopFinder crewStops = new CrewStopFinder(history, definition);
    // A run that still compensates has failed already.
    if (history.faulted.isPresent()) {
      var error = history.faulted.get();
      List<Finding> findings =
          crewStops
              .explain(error)
              .map(it -> Stream.concat(Stream.of(it), findSurvived(history)).toList())
              .orElseGet(() -> RootCauseAnalyzer.analyze(history, definition, error));
      boolean awaitsRestored =
          history.executions().stream().anyMatch(RunDiagnoser::isRestoredWrite);
      List<Finding> questions = history.status.ended() || awaitsRestored ? waiting : List.of();
      List<Cause> causes =
          causes(findings, Stream.concat(questions.stream(), findUnfinished(history)).toList());
      List<Link> chain = chain(causes);
      String description = "the run failed: " + DiagnosisMessages.describe(error.event());
      chain.add(new Link(error.seq(), "", description));
      RetryAdvice next =
          questions.isEmpty()
              ? RetryAdvice.of(history, findings.getFirst())
              : new RetryAdvice(questions.getFirst().remedy(), Optional.empty());
      String advice =
          next.text().replace("`signalbox runs retry RUN", "`signalbox runs retry " + run);
      return new RunDiagnosis(
          State.FAILED, causes, chain, List.of(), similar, advice, next.from(), List.of());
    }
    List<Finding> failures = new ArrayList<>(FailedCallFinder.find(history.executions(), false));
    failures.addAll(crewStops.findCompleted());
    if (waits.isEmpty() && failures.isEmpty()) {
      return healthy(history);
    }
    boolean needsNoAction = waits.isEmpty() || waits.getFirst().isPassive();
    List<Cause> causes = causes(waiting, failures);
    if (history.findUnfinishedJob().isPresent()) {
      return diagnosis(
          State.STUCK,
          causes,
          "Start the agent again with the same job name, which resumes the job. Cancel the run if the work is no longer wanted.");
    }
    String remedy = (needsNoAction && !failures.isEmpty() ? failures : waiting).getFirst().remedy();
    return diagnosis(
        waits.isEmpty() ? State.DEGRADED : isStuck ? State.STUCK : State.WAITING, causes, remedy);
  }

  private static boolean isRestoredWrite(TaskRecord task) {
    return task.isOpen()
        && task.isIn(CallState.UNKNOWN)
        && task.last(RunEvent.CallUnknown.class)
            .filter(it -> it.event().followsRestore())
            .isPresent();
  }

  /** Returns the failed calls after which the run went on. */
  private static Stream<Finding> findSurvived(DiagnosisHistory history) {
    var survived = history.executions().stream().filter(it -> it.error.isEmpty()).toList();
    return FailedCallFinder.find(survived, true).stream();
  }

  private static Optional<RunDiagnosis> diagnoseQueued(DiagnosisHistory history) {
    return history
        .queueWait()
        .map(
            wait -> {
              long seq = history.events().reduce((_, later) -> later).orElseThrow().seq();
              var cause = new Cause("", seq, Kind.OTHER, "the run waits behind " + wait.what());
              String next =
                  "It begins when the runs ahead have ended. Run `signalbox runs why %s` to see what the next one waits for."
                      .formatted(wait.id().orElseThrow());
              return diagnosis(State.WAITING, List.of(cause), next);
            });
  }

  private static Stream<Finding> findUnfinished(DiagnosisHistory history) {
    return history.unfinishedCompensations().stream()
        .flatMap(
            it ->
                history
                    .findLast(task -> task.task.equals(it.task()) && task.error.isPresent())
                    .stream())
        .distinct()
        .map(
            task -> {
              Recorded<WorkflowError> error = task.error.orElseThrow();
              String why = "a compensation failed: " + DiagnosisMessages.describe(error.event());
              return new Finding(new Cause(task.task, error.seq(), Kind.OTHER, why));
            });
  }

  /** Joins two lists of findings, and lists each event once. */
  private static List<Cause> causes(List<Finding> first, List<Finding> second) {
    List<Long> known = first.stream().map(it -> it.cause().seq()).toList();
    var added = second.stream().filter(it -> !known.contains(it.cause().seq()));
    return Stream.concat(first.stream(), added).map(Finding::cause).limit(MAX_CAUSES).toList();
  }

  /** Returns the diagnosis of an unfinished run while the database is a frozen copy. */
  static RunDiagnosis diagnoseFrozenCopy(String run, DiagnosisHistory history, Instant now) {
    String why = "the database is a frozen copy, so the run sends nothing";
    var frozen = new Finding(new Cause("", 1, Kind.FROZEN, why));
    var waits = WaitAnalyzer.analyze(run, history, now).stream().map(Wait::toFinding).toList();
    String next =
        "If the copy replaces its original, an operator runs `signalbox server resume`. If the run's next write is due and has already happened, you can record that now with `signalbox runs resolve %s succeeded --reason \"I checked it.\"`."
            .formatted(run);
    return diagnosis(State.STUCK, causes(List.of(frozen), waits), next);
  }

  /** Returns the diagnosis of a run that lost rows in a database failover. */
  public static RunDiagnosis diagnoseLoss(AffectedRun run) {
    List<Cause> causes = List.of(new Cause("", 0, Kind.LOST_DATABASE, run.explanation()));
    String next =
        run.cause().equals("gap")
            ? "The run cannot continue, because its journal has a gap. Start a new run if needed."
            : run.storedRows() == 0
                ? "The whole run was lost. If it is started again under this ID, it begins suspended."
                : "Resume or cancel the run if it is suspended.";
    String advice =
        "Check in the external systems which calls took effect. `signalbox problems affected` lists them. "
            + next;
    return diagnosis(State.STUCK, causes, advice);
  }

  static RunDiagnosis diagnosis(State state, List<Cause> causes, String next) {
    return new RunDiagnosis(
        state, causes, chain(causes), List.of(), Alike.NONE, next, Optional.empty(), List.of());
  }

  private static RunDiagnosis healthy(DiagnosisHistory history) {
    String next =
        history.status == RunStatus.COMPLETED
            ? "No action is needed. The run completed."
            : history.stopped.map(Recorded::event).orElse(null) instanceof RunEvent.RunCancelled it
                ? "No action is needed: "
                    + it.by()
                    + " cancelled it."
                    + it.reason()
                        .filter(_ -> it.by().equals(RunKey.ACTOR))
                        .map(" "::concat)
                        .orElse("")
                : "No action is needed. The run is in progress.";
    String recovery = " Every call that failed was made again and succeeded.";
    String recovered = FailedCallFinder.hasAny(history.executions()) ? recovery : "";
    var refusal = history.findLast(it -> it.hasApproval("rejected") || it.hasApproval("expired"));
    String refused = "";
    if (refusal.isPresent()) {
      TaskRecord task = refusal.get();
      boolean isExpired = task.hasApproval("expired");
      String cause = isExpired ? DiagnosisMessages.expired(task) : DiagnosisMessages.rejected(task);
      refused = "The workflow went on after " + cause + (cause.endsWith(".") ? " " : ". ");
    }
    return diagnosis(State.WELL, List.of(), refused + next + recovered);
  }

  /** Orders the causes chronologically. */
  private static List<Link> chain(List<Cause> causes) {
    List<Link> chain = new ArrayList<>();
    causes.stream()
        .sorted(Comparator.comparingLong(Cause::seq))
        .forEach(it -> chain.add(new Link(it.seq(), it.task(), it.why())));
    return chain;
  }

  /**
   * Returns the differences from a successful run.
   *
   * @param baseline that run's event batches; at least the first, those that record a tool, and the
   *     last ones that name the task
   */
  public static List<Difference> compare(
      DiagnosisHistory history, List<RunEventBatch> baseline, String task) {
    return RunComparison.compare(history, RunBaseline.of(baseline, task), task);
  }

  /** Finds what a run waits for, and since when. */
  static final class WaitAnalyzer {
    /**
     * A response that is this late will not arrive, because the gateway should have noticed by now.
     */
    private static final Duration OVERDUE = Duration.ofMinutes(5);

    /**
     * One thing that the run waits for.
     *
     * @param stuck whether a person has to intervene
     * @param remedy replaces the usual remedy for the kind of the cause
     */
    record Wait(Cause cause, boolean stuck, Optional<String> remedy) {
      Wait withRemedy(String text) {
        return new Wait(cause, stuck, Optional.of(text));
      }

      boolean isPassive() {
        return !stuck && remedy.isEmpty() && RunDiagnosis.PASSIVE_KINDS.contains(cause.kind());
      }

      Finding toFinding() {
        return remedy.map(it -> new Finding(cause, it)).orElseGet(() -> new Finding(cause));
      }
    }

    /** Returns the waits, first those that need a person, and then the oldest. */
    static List<Wait> analyze(String run, DiagnosisHistory history, Instant now) {
      List<Wait> waits = new ArrayList<>();
      history.abandonedQuestions().forEach(it -> waits.add(awaitingResolution(run, it, false)));
      if (history.status.ended()) {
        return waits;
      }
      history.stopped.ifPresent(it -> waits.add(stopped(it)));
      List<Wait> queued = new ArrayList<>();
      for (TaskRecord it : history.executions()) {
        if (it.isOpen() && it.children.stream().noneMatch(TaskRecord::isOpen)) {
          findWait(run, it, now).ifPresent(awaitsEarlierWrite(it) ? queued::add : waits::add);
        }
      }
      waits.sort(
          Comparator.comparing((Wait it) -> !it.stuck())
              .thenComparing(it -> it.cause().kind() != Kind.APPROVAL)
              .thenComparingLong(it -> it.cause().seq()));
      // A queued write only follows from another wait, which has the remedy.
      waits.addAll(queued);
      return waits;
    }

    private static boolean awaitsEarlierWrite(TaskRecord task) {
      return task.isIn(CallState.HELD)
          && task.last(RunEvent.CallHeld.class)
              .filter(it -> HoldReason.of(it.event()) == HoldReason.Delay.ORDER)
              .isPresent();
    }

    private static Wait stopped(Recorded<RunEvent> event) {
      return switch (event.event()) {
        case RunEvent.RunFrozen it ->
            stuck("", event, Kind.FROZEN, it.scope() + " is frozen: " + it.reason());
        case RunEvent.RunSuspended it ->
            stuck(
                "",
                event,
                Kind.SUSPENDED,
                it.by() + " suspended it" + it.reason().map(reason -> ": " + reason).orElse(""));
        default -> stuck("", event, Kind.OTHER, "the run was stopped");
      };
    }

    private static Optional<Wait> findWait(String run, TaskRecord it, Instant now) {
      if (it.call.isPresent()) {
        return findWait(run, it, it.call.get(), now);
      }
      if (it.retry.isPresent()) {
        RunEvent.RetryScheduled retry = it.retry.get().event();
        Kind kind = ErrorClassifier.classify(it, retry.error());
        String lastError = DiagnosisMessages.describe(retry.error());
        String reason = "it is tried again at %s after: %s".formatted(retry.at(), lastError);
        return Optional.of(waiting(it.task, it.retry.get(), kind, reason));
      }
      return it.waitingFor.map(event -> simpleWait(it, event));
    }

    private static Optional<Wait> findWait(String run, TaskRecord it, Call call, Instant now) {
      Optional<Recorded<RunEvent.CallHeld>> held = call.last(RunEvent.CallHeld.class);
      Optional<Recorded<RunEvent.ApprovalRequested>> approval =
          call.last(RunEvent.ApprovalRequested.class).filter(_ -> call.hasApproval("open"));
      return switch (call.state()) {
        // The latest event says what the call waits for.
        case AWAITING_DECISION, HELD, WITH_CLIENT, UNKNOWN, RESULT_HELD -> {
          Optional<Recorded<RunEvent.CallUnknown>> question =
              call.last(RunEvent.CallUnknown.class)
                  .filter(unknown -> unknown.event().policy() == OnUnknownOutcome.ASK);
          yield Stream.of(
                  question.map(_ -> awaitingResolution(run, it, true)),
                  held.map(event -> held(it, event)),
                  approval.map(event -> awaitingApproval(it, event)))
              .flatMap(Optional::stream)
              .max(Comparator.comparingLong(wait -> wait.cause().seq()));
        }
        case SENT, RESENT ->
            call.last(RunEvent.ChildPinned.class)
                .map(
                    child ->
                        waiting(
                            it.task,
                            child,
                            Kind.CHILD_RUN,
                            "it waits for run " + child.event().run()))
                .or(() -> findOverdue(it, now))
                .or(() -> findRestartLoop(it, call))
                .or(() -> findLongAction(it, call, now));
        case REQUESTED, SUCCEEDED, FAILED, DENIED, REJECTED, EXPIRED, WITHDRAWN -> Optional.empty();
      };
    }

    private static Wait awaitingResolution(String run, TaskRecord it, boolean canResend) {
      var unknown = it.last(RunEvent.CallUnknown.class).orElseThrow();
      String reason =
          "it is unknown whether " + it.name() + " took effect: " + unknown.event().why();
      boolean isAction = it.last(RunEvent.CallLeased.class).isPresent();
      String key = unknown.event().key();
      String remedy =
          unknown.event().followsRestore() && canResend
              ? DiagnosisMessages.resolutionAfterRestore(run, key)
              : DiagnosisMessages.resolution(run, key, isAction, canResend);
      return stuck(it.task, unknown, ErrorClassifier.classifyUnknownOutcome(it), reason)
          .withRemedy(remedy);
    }

    /** Reports a running action that was interrupted twice. Once is an ordinary recovery. */
    private static Optional<Wait> findRestartLoop(TaskRecord it, Call call) {
      var leases = call.all(RunEvent.CallLeased.class);
      long starts = leases.filter(lease -> lease.event().arguments().isPresent()).count();
      String reason = "%s has begun %d times without a result: ".formatted(it.name(), starts);
      return call.last(RunEvent.CallUnknown.class)
          .filter(_ -> starts > 2)
          .map(last -> waiting(it.task, last, Kind.UNKNOWN_OUTCOME, reason + last.event().why()))
          .map(wait -> wait.withRemedy(DiagnosisMessages.CHECK_AGENT));
    }

    /** A function that hangs renews its lease like one that works. */
    private static Optional<Wait> findLongAction(TaskRecord it, Call call, Instant now) {
      String remedy =
          "If the function hangs, stop its process. A person is then asked whether it took effect.";
      return call.all(RunEvent.CallLeased.class)
          .filter(lease -> lease.event().arguments().isPresent())
          .reduce((_, later) -> later)
          .filter(start -> start.at().plus(Duration.ofMinutes(1)).isBefore(now))
          .map(
              start ->
                  waiting(
                      it.task,
                      start,
                      Kind.OTHER,
                      "the function " + it.name() + " is still running"))
          .map(wait -> wait.withRemedy(remedy));
    }

    private static Optional<Wait> findOverdue(TaskRecord it, Instant now) {
      String reason = "the call to " + it.name() + " never reported an outcome";
      if (it.calls(CallKind.AGENT)) {
        Instant lastSign =
            it.children.isEmpty()
                ? it.startedAt
                : it.children.getLast().last(RunEvent.class).map(Recorded::at).orElse(it.startedAt);
        var dispatched = it.last(RunEvent.CallDispatched.class);
        var overdue = dispatched.filter(_ -> lastSign.plus(OVERDUE).isBefore(now));
        return overdue.map(
            call -> {
              String silence = it.name() + " has not replied; its session may be busy or paused";
              return waiting(it.task, call, Kind.OTHER, silence);
            });
      }
      return it.last(RunEvent.CallDispatched.class)
          .filter(call -> !call.event().kind().durable())
          .filter(call -> call.event().leaseUntil().plus(OVERDUE).isBefore(now))
          .map(call -> stuck(it.task, call, Kind.LOST_NODE, reason));
    }

    private static Wait held(TaskRecord it, Recorded<RunEvent.CallHeld> held) {
      String why = held.event().why();
      return switch (HoldReason.of(held.event())) {
        case FREEZE -> stuck(it.task, held, Kind.FROZEN, why);
        case CONSENT -> {
          ConsentWait wait = ConsentWait.parse(held.event().rule()).orElseThrow();
          String reason = wait.principal() + " must connect an account of " + wait.server();
          yield stuck(it.task, held, Kind.CONNECTION, reason);
        }
        case CONFIRMATION, CLIENT -> waiting(it.task, held, Kind.EVENT, why);
        case CALLER ->
            waiting(it.task, held, Kind.EVENT, why).withRemedy(DiagnosisMessages.START_AGENT);
        case JOB_EVIDENCE, ORDER, FACTS, REPLAY, SERVICE -> waiting(it.task, held, Kind.TIMER, why);
        case LIMIT -> waiting(it.task, held, Kind.BUDGET, why);
        case UNKNOWN_OUTCOME ->
            waiting(it.task, held, ErrorClassifier.classifyUnknownOutcome(it), why);
      };
    }

    private static Wait awaitingApproval(
        TaskRecord it, Recorded<RunEvent.ApprovalRequested> approval) {
      String approvers = String.join(" or ", approval.event().approvers());
      String deadline = approval.event().expires().map(at -> " until " + toSeconds(at)).orElse("");
      String reason =
          "“%s” waits for %s%s".formatted(DiagnosisMessages.title(it), approvers, deadline);
      Wait wait = waiting(it.task, approval, Kind.APPROVAL, reason);
      return DiagnosisMessages.remedyAfterEdit(approval.event())
          .or(() -> DiagnosisMessages.remedyForRepeat(approval.event()))
          .map(wait::withRemedy)
          .orElse(wait);
    }

    private static Wait simpleWait(TaskRecord it, Recorded<RunEvent> event) {
      return switch (event.event()) {
        case RunEvent.WaitStarted wait ->
            waiting(it.task, event, Kind.TIMER, "it waits until " + toSeconds(wait.until()));
        default -> waiting(it.task, event, Kind.EVENT, "it waits for an event");
      };
    }

    private static Instant toSeconds(Instant at) {
      return at.truncatedTo(ChronoUnit.SECONDS);
    }

    private static Wait stuck(String task, Recorded<?> since, Kind kind, String reason) {
      return new Wait(cause(task, since, kind, reason), true, Optional.empty());
    }

    private static Wait waiting(String task, Recorded<?> since, Kind kind, String reason) {
      return new Wait(cause(task, since, kind, reason), false, Optional.empty());
    }

    private static Cause cause(String task, Recorded<?> since, Kind kind, String reason) {
      String why = DiagnosisMessages.truncate(reason) + " (since " + toSeconds(since.at()) + ")";
      return new Cause(task, since.seq(), kind, why);
    }
  }
}
