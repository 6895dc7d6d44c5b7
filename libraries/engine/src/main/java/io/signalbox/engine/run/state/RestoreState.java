package io.signalbox.engine.run.state;

import io.signalbox.protocol.mcp.McpToolMetadata;
import io.signalbox.protocol.run.CallTimeline;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RestoreDoubt;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * What a run knows about a restore of its database: which of its writes the original may have made
 * after the backup, and under which keys. It is folded from the run's events. All methods are pure.
 *
 * @param foundAt when the copy was found. No earlier restore concerns the run.
 * @param since a time before the backup, if the run knows one
 * @param cleared by execution, the history number after which its subtasks are not in doubt
 * @param doubted the executions whose calls have got an unknown outcome, and whether the restore is
 *     the only reason. After a release, these are the calls that still have to be sent.
 */
public record RestoreState(
    Stage stage,
    Instant foundAt,
    Optional<Instant> since,
    Compensations compensations,
    OriginalKeys keys,
    Map<Long, Long> cleared,
    Map<Long, Boolean> doubted) {

  /** How a run stands to the latest restore. */
  public enum Stage {
    IN_DOUBT,
    RELEASED,
    /** The run is a fork, which is new work from the time {@code foundAt}. */
    FORKED
  }

  /** The writes that wait for a person as compensations, even after a release. */
  public enum Compensations {
    NONE,
    /** Those of the run's compensations. */
    OWN,
    /** All, because another run's compensation has started this run. */
    WHOLE_RUN
  }

  public RestoreState {
    cleared = Map.copyOf(cleared);
    doubted = persistent(doubted);
  }

  private static PMap<Long, Boolean> persistent(Map<Long, Boolean> map) {
    return map instanceof PMap<Long, Boolean> it ? it : HashTreePMap.from(map);
  }

  public static Optional<RestoreState> of(RunState state) {
    return state.begun().flatMap(RunStartInfo::restore);
  }

  /** Returns the idempotency key under which the call with this key is sent. */
  public static String sentKey(RunState state, String key) {
    return of(state).map(it -> it.keys.translate(key)).orElse(key);
  }

  /** Returns whether a release of the copy sends a call for which the run waits. */
  public static boolean awaitsRelease(RunState state) {
    return state.phase() instanceof RunPhase.Running
        && of(state).filter(it -> !it.doubted.isEmpty()).isPresent();
  }

  /** Returns the doubt about the work that an execution does under this key, if there is one. */
  public static Optional<RestoreDoubt> findDoubt(
      RunState state, TaskExecution execution, String key) {
    RestoreState restore = of(state).orElse(null);
    if (restore == null || restore.cleared.containsKey(execution.id())) {
      return Optional.empty();
    }
    List<TaskExecution> lineage = state.lineage(execution).toList();
    if (restore.compensations == Compensations.WHOLE_RUN
        || lineage.stream().anyMatch(it -> it.work() instanceof TaskState.Undo)) {
      return Optional.of(RestoreDoubt.COMPENSATION)
          .filter(_ -> restore.compensations != Compensations.NONE);
    }
    if (restore.stage != Stage.IN_DOUBT
        || lineage.stream().anyMatch(it -> restore.followsAbsentWrite(state, it))) {
      return Optional.empty();
    }
    // A try of the original may have made the call again, under a new key.
    boolean isKnown =
        restore.keys.isKnown(key)
            && lineage.stream().noneMatch(it -> it.work() instanceof TaskState.Trying);
    return Optional.of(isKnown ? RestoreDoubt.SAME_KEYS : RestoreDoubt.OTHER_KEYS);
  }

  /** The original may have caught the error of a write that did not happen. */
  private boolean followsAbsentWrite(RunState state, TaskExecution execution) {
    return cleared.getOrDefault(execution.parent(), Long.MAX_VALUE) < execution.id()
        && !execution.task().startsWith(state.get(execution.parent()).task() + "/catch/");
  }

  /** Returns whether an original that went on has begun the task with this key too. */
  public static boolean isOnOriginalCourse(RunState state, String key) {
    return of(state).filter(it -> it.keys.isKnown(key)).isPresent();
  }

  /** Returns whether the call got this key before the backup, so that the original has it too. */
  public static boolean isCertain(RunState state, String key) {
    return of(state).filter(it -> it.keys.isCertain(key)).isPresent();
  }

  /** Returns whether the original may have made the waiting call under another key than this. */
  public static boolean isKeyUnknown(RunState state, String key) {
    RestoreState restore = of(state).orElse(null);
    return restore != null
        && state.live().values().stream()
            .filter(
                it ->
                    it.work().sentCall() instanceof TaskState.Calling call
                        && call.key().equals(key))
            .map(
                it ->
                    it.work() instanceof TaskState.Abandoned abandoned
                        ? Optional.of(RestoreDoubt.OTHER_KEYS)
                            .filter(_ -> restore.doubted.containsKey(abandoned.id()))
                        : findDoubt(state, it, key))
            .flatMap(Optional::stream)
            .anyMatch(it -> it != RestoreDoubt.SAME_KEYS || !restore.keys.isCertain(key));
  }

  /** Returns what the executor of a call must know about the restore. */
  public static Optional<Perform.Restored> describe(RunState state, long id, String key) {
    boolean isInDoubt =
        Optional.ofNullable(state.live().get(id))
            .flatMap(it -> findDoubt(state, it, key))
            .isPresent();
    return of(state)
        .map(it -> new Perform.Restored(it.keys.translate(key), isInDoubt, it.since))
        .filter(it -> it.inDoubt() || !it.key().equals(key));
  }

  /** Returns the time until which the call's last request, or the original's, may be in transit. */
  public static Optional<Instant> sentUntil(
      RunState state, TaskExecution execution, TaskState.Calling call) {
    if (findDoubt(state, execution, call.key()).isEmpty() || call.tool().isEmpty()) {
      return call.sentUntil();
    }
    RestoreState restore = of(state).orElseThrow();
    Duration lease = McpToolMetadata.maxDuration(call.tool().get());
    boolean isUnsent = restore.doubted.getOrDefault(execution.id(), false);
    return Stream.concat(
            Stream.of(restore.foundAt.plus(lease)),
            call.sentUntil().filter(_ -> !isUnsent).stream())
        .max(Comparator.naturalOrder());
  }

  /** Returns the state of a fork, which only keeps the keys of the calls that it continues. */
  static RestoreState ofFork(RunState source, Instant at) {
    OriginalKeys keys = of(source).map(RestoreState::keys).orElse(OriginalKeys.NONE);
    return new RestoreState(
        Stage.FORKED, at, Optional.empty(), Compensations.NONE, keys, Map.of(), Map.of());
  }

  /** Updates the record in the state that an event has led to. */
  static RunState follow(RunState before, RunEvent event, RunState after) {
    Optional<RestoreState> current =
        event instanceof RunEvent.RunRestored it
            ? Optional.of(begin(before, it))
            : of(after).filter(it -> it.stage != Stage.FORKED);
    return current
        .map(it -> it.after(before, event, after))
        .map(it -> after.with(after.startInfo().withRestore(it)))
        .orElse(after);
  }

  private static RestoreState begin(RunState state, RunEvent.RunRestored event) {
    Optional<RestoreState> earlier = of(state);
    boolean undoes =
        event.doubt() == RestoreDoubt.COMPENSATION
            || earlier.filter(it -> it.compensations == Compensations.WHOLE_RUN).isPresent();
    Optional<Instant> oldestTask =
        state.live().values().stream()
            .filter(it -> it.children().isEmpty())
            .map(TaskExecution::startedAt)
            .min(Comparator.naturalOrder())
            .filter(it -> it.isBefore(event.foundAt()));
    return new RestoreState(
        Stage.IN_DOUBT,
        event.foundAt(),
        earlier
            .filter(it -> it.stage == Stage.IN_DOUBT)
            .map(RestoreState::since)
            .orElse(oldestTask),
        undoes ? Compensations.WHOLE_RUN : Compensations.OWN,
        OriginalKeys.of(state, event, earlier.map(RestoreState::keys)),
        Map.of(),
        Map.of());
  }

  private RestoreState after(RunState before, RunEvent event, RunState after) {
    boolean isReleased = stage == Stage.RELEASED || event instanceof RunEvent.RunReleased;
    OriginalKeys next = keys.after(before, event, after, isReleased);
    if (event instanceof RunEvent.DoubtEnded it) {
      boolean isUnsent = doubted.getOrDefault(it.id(), true);
      next = next.afterAbsence(it.id(), before.nextSeq(), isUnsent, isReleased);
      Map<Long, Long> more = new HashMap<>(cleared);
      more.keySet().removeIf(id -> !after.live().containsKey(id));
      Stream.concat(Stream.of(it.id()), it.within().stream())
          .forEach(id -> more.putIfAbsent(id, before.nextSeq()));
      return new RestoreState(
          stage, foundAt, since, compensations, next, more, persistent(doubted).minus(it.id()));
    }
    if (event instanceof RunEvent.RunReleased it) {
      Compensations held = it.holdsCompensations() ? compensations : Compensations.NONE;
      Map<Long, Boolean> due = new HashMap<>(doubted);
      due.keySet().removeIf(id -> !isSentByRelease(after, id));
      return new RestoreState(Stage.RELEASED, foundAt, since, held, next, cleared, due);
    }
    Map<Long, Boolean> calls =
        CallTimeline.callId(event).map(id -> doubtedAfter(id, event, after)).orElse(doubted);
    return new RestoreState(stage, foundAt, since, compensations, next, cleared, calls);
  }

  /** A call that was in flight at the backup goes on only if its own policy settles it. */
  private boolean isSentByRelease(RunState state, long id) {
    TaskExecution execution = state.live().get(id);
    return execution != null
        && execution.work() instanceof TaskState.Calling call
        && call.stage() == TaskState.Stage.ASKING
        && !findDoubt(state, execution, call.key()).equals(Optional.of(RestoreDoubt.COMPENSATION))
        && (doubted.getOrDefault(id, false)
            || call.onUnknownOutcome() == OnUnknownOutcome.IDEMPOTENT
            || call.onUnknownOutcome() == OnUnknownOutcome.PROBE);
  }

  private Map<Long, Boolean> doubtedAfter(long id, RunEvent event, RunState after) {
    PMap<Long, Boolean> calls = persistent(doubted);
    Optional<TaskState.Calling> call = CallEventApplier.currentCall(after, id);
    if (stage == Stage.RELEASED || call.isEmpty()) {
      boolean isAbandoned =
          AbandonedCalls.all(after).anyMatch(it -> AbandonedCalls.of(it).id() == id);
      return isAbandoned && stage == Stage.IN_DOUBT ? calls : calls.minus(id);
    }
    return switch (event) {
      case RunEvent.CallDispatched it when it.standsForOriginal() ->
          calls.plus(id, call.get().doubts() == 0);
      case RunEvent.CallDispatched _ when calls.containsKey(id) -> calls.plus(id, false);
      case RunEvent.CallUnknown it when it.followsRestore() && !calls.containsKey(id) ->
          calls.plus(id, false);
      default -> calls;
    };
  }
}
