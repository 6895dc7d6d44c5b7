package io.signalbox.runtime.view;

import io.signalbox.engine.run.state.ApprovalEventApplier;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.account.ConsentWait;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.CallTimeline;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.ListenMatch;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.view.RunViewRow.Hold;
import io.signalbox.runtime.view.RunViewRow.Open;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The view state of one run, which is updated with each event batch.
 *
 * @param row absent before the first batch
 * @param approvals by id; those that were open before and those changed since
 * @param samples those of the latest batch
 * @param votes those cast since the state was loaded, in their order
 */
public record RunProjection(
    RunId run,
    Optional<RunViewRow> row,
    Map<String, ApprovalView> approvals,
    List<CallSample> samples,
    List<RunEvent.ApprovalDecided> votes) {
  public RunProjection {
    approvals = Map.copyOf(approvals);
  }

  public static RunProjection empty(RunId run) {
    return new RunProjection(run, Optional.empty(), Map.of(), List.of(), List.of());
  }

  /** Returns the state after one more event batch of this run. */
  public RunProjection apply(RunEventBatch batch) {
    RunViewRow before = row.orElseGet(() -> initialRow(batch));
    OpenTaskTracker tasks = new OpenTaskTracker(before.open());
    Map<String, ApprovalView> updatedApprovals = new HashMap<>(approvals);
    boolean notCopied = batch.copiedFrom().isEmpty();
    List<CallSample> sampled = new ArrayList<>();
    List<RunEvent.ApprovalDecided> cast = new ArrayList<>(votes);
    for (RunEvent event : batch.facts()) {
      tasks.apply(event);
      if (notCopied) {
        tasks.sample(event, batch.at(), before).ifPresent(sampled::add);
        if (event instanceof RunEvent.ApprovalRequested it && it.keptVoters().isEmpty()) {
          updatedApprovals.put(
              it.approvalId(), ApprovalEventApplier.requested(it, run.id(), batch.at()));
        } else if (event instanceof RunEvent.OfApproval it) {
          updatedApprovals.computeIfPresent(
              it.approvalId(), (_, view) -> ApprovalEventApplier.apply(view, it));
        }
        if (event instanceof RunEvent.ApprovalDecided it
            && updatedApprovals.containsKey(it.approvalId())) {
          cast.add(it);
        }
        CallSample.ofDecision(event, batch.at(), updatedApprovals).ifPresent(sampled::add);
      }
      before = before.apply(event);
    }
    if (!updatedApprovals.isEmpty()) {
      withdrawUnused(tasks, updatedApprovals);
    }
    boolean ended = batch.status().ended();
    RunViewRow updated =
        new RunViewRow(
            run,
            before.workflow(),
            before.digest(),
            batch.status(),
            before.labels(),
            before.startedAt(),
            ended ? before.endedAt().or(() -> Optional.of(batch.at())) : Optional.empty(),
            before.hidden(),
            tasks.open(),
            before.owner());
    return new RunProjection(run, Optional.of(updated), updatedApprovals, sampled, cast);
  }

  private RunViewRow initialRow(RunEventBatch batch) {
    if (!batch.facts().isEmpty() && batch.facts().getFirst() instanceof RunEvent.RunStarted start) {
      return new RunViewRow(
          run,
          start.workflow(),
          start.digest(),
          batch.status(),
          start.labels(),
          batch.at(),
          Optional.empty(),
          start.hidden(),
          Map.of(),
          Optional.of(start.owner()));
    }
    throw new ViewConsistencyException(
        "the first event batch of run " + run + " does not begin with its start");
  }

  /** Withdraws the open approvals that no task execution waits for any more. */
  private static void withdrawUnused(
      OpenTaskTracker tasks, Map<String, ApprovalView> updatedApprovals) {
    var holds = tasks.open().values().stream().flatMap(open -> open.hold().stream());
    Set<String> awaited =
        holds.flatMap(hold -> hold.approval().stream()).collect(Collectors.toSet());
    updatedApprovals.replaceAll(
        (id, view) ->
            view.status().equals("open") && !awaited.contains(id)
                ? ApprovalEventApplier.withStatus(view, "withdrawn")
                : view);
  }

  /** Tracks from a run's events which task executions are open and what each waits for. */
  private static final class OpenTaskTracker {
    /** Prefixes the key in the hold of a call that waits for a person after its task has ended. */
    private static final String ABANDONED = "abandoned:";

    private final Map<Long, Open> open;
    private boolean hasAbandoned;

    OpenTaskTracker(Map<Long, Open> open) {
      this.open = new HashMap<>(open);
      this.hasAbandoned = open.values().stream().anyMatch(OpenTaskTracker::isAbandoned);
    }

    Map<Long, Open> open() {
      return open;
    }

    void apply(RunEvent event) {
      // A retry takes over an abandoned call under another number.
      switch (event) {
        case RunEvent.CallHeld it -> closeAbandoned(it.key());
        case RunEvent.CallDispatched it -> closeAbandoned(it.key());
        case RunEvent.CallSettled it -> closeAbandoned(it.key());
        default -> {}
      }
      switch (event) {
        case RunEvent.TaskStarted it -> open.put(it.id(), new Open(it.parent(), Optional.empty()));
        case RunEvent.ToolRequested it ->
            open.put(it.id(), new Open(it.parent(), Optional.empty()));
        case RunEvent.ToolRefused it when it.local().isPresent() -> open.remove(it.id());
        case RunEvent.CallJudged it when it.local().isPresent() && it.verdict().equals("allowed") ->
            open.remove(it.id());
        case RunEvent.JobAsked it -> open.put(it.id(), new Open(it.parent(), Optional.empty()));
        case RunEvent.WaitStarted it -> hold(it.id(), "timer", it.task(), Optional.empty());
        case RunEvent.RetryScheduled it -> hold(it.id(), "timer", it.task(), Optional.empty());
        case RunEvent.ListenStarted it -> hold(it.id(), "event", it.task(), Optional.empty());
        case RunEvent.CallUnknown it -> onUnknownOutcome(it);
        case RunEvent.ApprovalRequested it ->
            hold(it.id(), "approval", it.task(), Optional.of(it.approvalId()));
        case RunEvent.CallHeld it
            when HoldReason.of(it) == HoldReason.Delay.FACTS && it.until().isEmpty() ->
            release(it.id());
        case RunEvent.CallHeld it when ConsentWait.parse(it.rule()).isPresent() -> {
          var agent = it.tool().flatMap(ActingAccount::of).flatMap(ActingAccount::agent);
          var rule = Optional.of(it.rule());
          hold(
              it.id(),
              new Hold(ConsentWait.KIND, it.task(), rule, Optional.of(it.target()), agent, false));
        }
        case RunEvent.CallHeld it -> {
          String kind = RunEvent.CallHeld.kind(it.rule(), it.until());
          hold(it.id(), kind, it.task(), Optional.of(it.rule()));
        }
        case RunEvent.RunFrozen _, RunEvent.RunThawed _, RunEvent.OfKey _ -> {}
        case RunEvent.OfRestore _ -> {}
        case RunEvent.ChildPinned it -> hold(it.id(), "run", it.task(), Optional.empty());
        case RunEvent.ApprovalDecided it when it.settled() -> release(it.id());

        case RunEvent.ApprovalExpired it -> release(it.id());
        case RunEvent.TaskRetried it -> release(it.id());
        case RunEvent.TaskReturned it -> release(it.id());
        case RunEvent.EventReceived it when it.heard().map(ListenMatch::last).orElse(true) ->
            release(it.id());
        case RunEvent.EventProcessed it when it.last() -> release(it.id());
        case RunEvent.EventReceived _, RunEvent.EventProcessed _ -> {}
        case RunEvent.CallDispatched it -> release(it.id());
        case RunEvent.CallProbed it -> release(it.id());
        case RunEvent.CallSettled it -> release(it.id());
        case RunEvent.CallResolved _ -> {} // The next event settles the call or sends it again.
        case RunEvent.CallAnswered it -> release(it.id());
        case RunEvent.ItemStarted it -> open.put(it.id(), new Open(it.parent(), Optional.empty()));
        // A compensation has no parent, because it outlives the task that started it when the whole
        // run is compensated.
        case RunEvent.CompensationStarted it -> open.put(it.id(), new Open(0, Optional.empty()));
        case RunEvent.ItemCompleted it -> close(it.id());
        case RunEvent.ItemFaulted it -> close(it.id());
        case RunEvent.CompensationCompleted it -> close(it.id());
        case RunEvent.CompensationFaulted it -> close(it.id());
        case RunEvent.TaskCompleted it -> close(it.id());
        case RunEvent.TaskCancelled it -> close(it.id());
        case RunEvent.TaskFaulted it -> close(it.id());
        case RunEvent.RunFaulted _ ->
            open.replaceAll(
                (_, it) -> isAbandoned(it) ? it : new Open(it.parent(), Optional.empty()));
        case RunEvent.RunCancelled _, RunEvent.RunCompleted _ ->
            open.values().removeIf(it -> !isAbandoned(it));
        case RunEvent.RunForked _ -> open.values().removeIf(OpenTaskTracker::isAbandoned);
        case RunEvent.RunDeleted _, RunEvent.RunErased _ -> open.clear();
        case RunEvent.RunStarted _ -> open.clear();
        case RunEvent.RunSuspended _,
            RunEvent.RunResumed _,
            RunEvent.RunRetried _,
            RunEvent.TaskSkipped _,
            RunEvent.TaskExtended _,
            RunEvent.ExtensionStarted _,
            RunEvent.TaskEntered _,
            RunEvent.IterationStarted _,
            RunEvent.ErrorCaught _,
            RunEvent.EventEmitted _,
            RunEvent.ChildReleased _,
            RunEvent.ToolRefused _,
            RunEvent.CallJudged _,
            RunEvent.CallGuarded _,
            RunEvent.JobRecalled _,
            RunEvent.OfJobLease _,
            RunEvent.CallLeased _,
            RunEvent.ReplayStarted _,
            RunEvent.CallReplayed _,
            RunEvent.RunLabelled _,
            RunEvent.RunCompensating _,
            RunEvent.CompensationDeferred _,
            RunEvent.CompensationRegistered _,
            RunEvent.CompensationsReopened _,
            RunEvent.RunMigrated _,
            RunEvent.GrantUsed _,
            RunEvent.OfApproval _ -> {}
      }
      if (event instanceof RunEvent.CallHeld held
          && HoldReason.of(held) == HoldReason.Delay.FACTS) {
        open.computeIfPresent(
            held.id(), (_, it) -> new Open(it.parent(), it.hold(), it.call(), true));
      }
    }

    /** Notes the start of the event's call, and returns the event's sample. */
    Optional<CallSample> sample(RunEvent event, Instant at, RunViewRow run) {
      long id = CallTimeline.callId(event).orElse(0L);
      Optional<CallSample.Start> known = Optional.ofNullable(open.get(id)).flatMap(Open::call);
      Optional<CallSample.Start> next = CallSample.startAfter(known, event, at, run);
      open.computeIfPresent(id, (_, it) -> new Open(it.parent(), it.hold(), next, it.readsFacts()));
      return CallSample.of(known, event, at, run);
    }

    private void onUnknownOutcome(RunEvent.CallUnknown it) {
      hasAbandoned |= !open.containsKey(it.id());
      switch (it.policy()) {
        case ASK -> {
          var abandoned = Optional.of(ABANDONED + it.key()).filter(_ -> !open.containsKey(it.id()));
          boolean restored = it.errorCode() == ErrorCode.RESTORED;
          hold(
              it.id(),
              new Hold(
                  "outcome", it.task(), abandoned, Optional.empty(), Optional.empty(), restored));
        }
        case IDEMPOTENT, PROBE, FAIL -> release(it.id());
      }
    }

    private static boolean isAbandoned(Open task) {
      return task.hold().flatMap(Hold::approval).filter(it -> it.startsWith(ABANDONED)).isPresent();
    }

    private void closeAbandoned(String key) {
      if (hasAbandoned) {
        Optional<String> subject = Optional.of(ABANDONED + key);
        open.values().removeIf(it -> it.hold().flatMap(Hold::approval).equals(subject));
      }
    }

    private void hold(long id, String kind, String task, Optional<String> approval) {
      hold(id, new Hold(kind, task, approval, Optional.empty(), Optional.empty(), false));
    }

    private void hold(long id, Hold hold) {
      Open previous = open.getOrDefault(id, new Open(0, Optional.empty()));
      open.put(id, new Open(previous.parent(), Optional.of(hold), previous.call()));
    }

    private void release(long id) {
      open.computeIfPresent(
          id, (_, previous) -> new Open(previous.parent(), Optional.empty(), previous.call()));
    }

    private void close(long id) {
      subtree(id).forEach(open::remove);
    }

    /** Returns the task execution and all its descendants. */
    private Set<Long> subtree(long id) {
      Set<Long> subtree = new HashSet<>(Set.of(id));
      boolean grown = true;
      while (grown) {
        grown = false;
        for (Map.Entry<Long, Open> other : open.entrySet()) {
          grown |= subtree.contains(other.getValue().parent()) && subtree.add(other.getKey());
        }
      }
      return subtree;
    }
  }
}
