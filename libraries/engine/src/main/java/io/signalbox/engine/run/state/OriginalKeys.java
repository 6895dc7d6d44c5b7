package io.signalbox.engine.run.state;

import com.google.common.primitives.Longs;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.run.CallTimeline;
import io.signalbox.protocol.run.RestoreDoubt;
import io.signalbox.protocol.run.RunEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the idempotency keys that the original of a restored run has used. A key counts the run's
 * events, so the events that a restore adds are left out. That gives the original's key as long as
 * the run has only one course, which it has through a sequence of calls, timers and single votes.
 * Off that course, a key could be the original's for another write, which the service would then
 * ignore. So the keys move to a range that the original has not used. All methods are pure.
 *
 * @param run the run whose keys these are
 * @param shifts the numbers of added events, in ascending order
 * @param offsets the starts of the ranges of keys, in ascending order
 * @param unusedRange the start of the range for this restore
 * @param certainBefore the first history number after the backup. The original may have had events
 *     that the copy cannot know, such as a repeated request, so later keys are only probable.
 * @param knownBefore the first history number at which the run may have left the original's course
 * @param branches the tasks whose course depends on data
 * @param hasNewData whether the run has data that the original may not have had
 */
public record OriginalKeys(
    String run,
    List<Shift> shifts,
    List<Shift> offsets,
    long unusedRange,
    long certainBefore,
    long knownBefore,
    Set<String> branches,
    boolean hasNewData) {
  static final OriginalKeys NONE =
      new OriginalKeys("", List.of(), List.of(), 0, 0, 0, Set.of(), false);

  /** Each second has a range of this size, which is more than the events of a run. */
  private static final long RANGE = 1_000_000;

  /** Beyond this number, all events count again, and the keys are no longer known. */
  private static final int MAX_SHIFTS = 1_000;

  /** The keys from this history number on are moved by so much. */
  public record Shift(long from, long by) {}

  public OriginalKeys {
    shifts = List.copyOf(shifts);
    offsets = List.copyOf(offsets);
    branches = Set.copyOf(branches);
  }

  /** Begins with the state of the backup. The keys that an earlier copy has sent stay the same. */
  static OriginalKeys of(
      RunState state, RunEvent.RunRestored event, Optional<OriginalKeys> earlier) {
    Optional<OriginalKeys> own = earlier.filter(it -> it.run.equals(event.run()));
    long knownBefore =
        event.doubt() != RestoreDoubt.SAME_KEYS
            ? 0
            : hasOneCourse(state) ? Long.MAX_VALUE : state.nextSeq();
    return new OriginalKeys(
        event.run(),
        own.map(OriginalKeys::shifts).orElse(List.of()),
        own.map(OriginalKeys::offsets).orElse(List.of()),
        event.foundAt().getEpochSecond() * RANGE,
        Math.min(state.nextSeq(), own.map(OriginalKeys::certainBefore).orElse(Long.MAX_VALUE)),
        Math.min(knownBefore, own.map(OriginalKeys::knownBefore).orElse(Long.MAX_VALUE)),
        Set.copyOf(event.branches()),
        event.dataMayDiffer() || own.filter(OriginalKeys::hasNewData).isPresent());
  }

  private static boolean hasOneCourse(RunState state) {
    return state.phase() instanceof RunPhase.Running
        && state.live().values().stream()
            .map(TaskExecution::work)
            .allMatch(
                work ->
                    switch (work) {
                      case TaskState.Calling it -> it.doubts() == 0 && isSingleStep(it.kind());
                      case TaskState.Consuming it -> it.seen().isEmpty();
                      case TaskState.Fresh _, TaskState.Sequence _, TaskState.Loop _ -> true;
                      case TaskState.Waiting _, TaskState.Approving _, TaskState.Listening _ ->
                          true;
                      case TaskState.Extending _, TaskState.Emitting _, TaskState.Returned _ ->
                          true;
                      case TaskState.Forking _, TaskState.Mapping _, TaskState.Item _ -> false;
                      case TaskState.Trying _, TaskState.Held _, TaskState.Leaving _ -> false;
                      case TaskState.Undoing _, TaskState.Undo _ -> false;
                    });
  }

  private static boolean isSingleStep(CallKind kind) {
    return kind != CallKind.AGENT && kind != CallKind.JOB;
  }

  /** Returns the key under which a call is sent. */
  String translate(String key) {
    return numberOf(key).map(it -> run + "-" + (it - at(shifts, it) + at(offsets, it))).orElse(key);
  }

  /** Returns whether the call got its key before the backup. */
  boolean isCertain(String key) {
    return numberOf(key).filter(it -> it < certainBefore).isPresent();
  }

  /** Returns whether the translated key is at least probably the original's for this call. */
  boolean isKnown(String key) {
    return numberOf(key).filter(it -> it < knownBefore).isPresent();
  }

  private Optional<Long> numberOf(String key) {
    return key.startsWith(run + "-")
        ? Optional.ofNullable(Longs.tryParse(key.substring(run.length() + 1)))
        : Optional.empty();
  }

  private static long at(List<Shift> shifts, long number) {
    return shifts.reversed().stream()
        .filter(it -> it.from() <= number)
        .findFirst()
        .map(Shift::by)
        .orElse(0L);
  }

  /** Returns the keys after an event, which has led from one state to the other. */
  OriginalKeys after(RunState before, RunEvent event, RunState after, boolean isReleased) {
    long seq = before.nextSeq();
    long range = isReleased ? 0 : unusedRange;
    if (isAdded(before, event) && shifts.size() < MAX_SHIFTS && !isJob(before)) {
      List<Shift> next = new ArrayList<>(shifts);
      next.removeIf(it -> it.from() == seq); // No task has begun since the previous event.
      next.add(new Shift(seq + 1, at(shifts, seq) + 1));
      return new OriginalKeys(
          run, next, offsets, unusedRange, certainBefore, knownBefore, branches, hasNewData);
    }
    boolean isKnown = !isAdded(before, event) && isPredictable(event, after);
    boolean moves = (!isKnown || knownBefore <= seq) && at(offsets, seq) != range;
    return new OriginalKeys(
        run,
        shifts,
        moves
            ? Stream.concat(offsets.stream(), Stream.of(new Shift(seq, range))).toList()
            : offsets,
        unusedRange,
        certainBefore,
        isKnown ? knownBefore : Math.min(knownBefore, seq),
        branches,
        hasNewData || bringsData(before, event));
  }

  /**
   * Returns the keys once a write is known not to have happened. The original has then taken
   * another course, on which it may have used the write's probable key and the later ones.
   *
   * @param isUnsent whether the copy has not sent the write, so that its key can still change
   */
  OriginalKeys afterAbsence(long id, long seq, boolean isUnsent, boolean isReleased) {
    List<Shift> next = new ArrayList<>(offsets);
    if (isUnsent && id >= certainBefore && at(offsets, id) != unusedRange) {
      next.add(new Shift(id, unusedRange));
      next.add(new Shift(id + 1, at(offsets, id + 1)));
    }
    if (!isReleased && at(offsets, seq) != unusedRange) {
      next.add(new Shift(seq, unusedRange));
    }
    next.sort(Comparator.comparingLong(Shift::from));
    return new OriginalKeys(
        run, shifts, next, unusedRange, certainBefore, knownBefore, branches, hasNewData);
  }

  /** The requests of a job's caller decide its keys, so those of the original are not known. */
  private static boolean isJob(RunState state) {
    return state.startInfo().isBuiltIn(JobRequest.JOB);
  }

  /** The original is taken to have had one dispatch and one answer for each call. */
  private static boolean isAdded(RunState before, RunEvent event) {
    return switch (event) {
      case RunEvent.OfRestore _ -> true;
      case RunEvent.CallDispatched _,
          RunEvent.CallUnknown _,
          RunEvent.CallProbed _,
          RunEvent.CallResolved _,
          RunEvent.CallHeld _,
          RunEvent.CallJudged _,
          RunEvent.GrantUsed _ ->
          CallTimeline.callId(event)
              .flatMap(id -> CallEventApplier.currentCall(before, id))
              .filter(it -> it.attempt() > 0 && !it.kind().durable())
              .filter(it -> it.tool().filter(ClientTool::runsInClient).isEmpty())
              .isPresent();
      default -> false;
    };
  }

  /**
   * Returns whether an original that went on has had this event too. Unlisted events may differ.
   */
  private boolean isPredictable(RunEvent event, RunState after) {
    return switch (event) {
      case RunEvent.TaskStarted it ->
          switch (it.shape()) {
            case LEAF, SEQUENCE, LOOP -> !mayBranch(it.task());
            case FORK, TRY, MAP, COLLECT, COMPENSATE -> false;
          };
      case RunEvent.TaskSkipped it -> !mayBranch(it.task());
      case RunEvent.IterationStarted it -> !mayBranch(it.task());
      case RunEvent.TaskCompleted it -> !mayBranch(it.task());
      case RunEvent.CallDispatched it -> isSingleStep(it.kind());
      case RunEvent.ApprovalRequested it -> it.keptVoters().isEmpty();
      case RunEvent.ApprovalDecided it ->
          it.settled() && it.vote().decision().equals("approve") && it.arguments().isEmpty();
      case RunEvent.EventReceived it ->
          !(after.get(it.id()).work() instanceof TaskState.Consuming work) || work.closed();
      case RunEvent.CallSettled _, RunEvent.CallJudged _, RunEvent.ChildPinned _ -> true;
      case RunEvent.WaitStarted _, RunEvent.ListenStarted _, RunEvent.EventEmitted _ -> true;
      case RunEvent.TaskEntered _, RunEvent.TaskReturned _, RunEvent.RunLabelled _ -> true;
      case RunEvent.TaskExtended _, RunEvent.ExtensionStarted _ -> !hasNewData;
      default -> false;
    };
  }

  private boolean mayBranch(String task) {
    return hasNewData && branches.contains(task);
  }

  /** Only the answer to a repeated write is the one that the original got. */
  private static boolean bringsData(RunState before, RunEvent event) {
    return event instanceof RunEvent.EventReceived
        || (event instanceof RunEvent.CallSettled it
            && CallEventApplier.currentCall(before, it.id())
                .filter(call -> !CallSideEffects.writes(call) || !it.settledBy().equals("answer"))
                .isPresent());
  }
}
