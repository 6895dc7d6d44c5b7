package io.signalbox.protocol.run;

import io.signalbox.protocol.local.LocalCallFacts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Follows the {@link CallState} of each call of a run, and keeps no content. The history, the
 * trace, the audit search and the {@link CallTimeline} all take their states from it. It is not
 * thread-safe.
 */
public final class CallStateTracker {

  private final long firstSeq;
  private final Consumer<String> onUnlisted;
  private final Map<Long, CallState> states = new HashMap<>();
  private final Map<String, Set<Long>> sentByKey = new HashMap<>();

  private CallStateTracker(long firstSeq, Consumer<String> onUnlisted) {
    this.firstSeq = firstSeq;
    this.onUnlisted = onUnlisted;
  }

  /** Returns a tracker of the calls that begin at this history number or later. */
  public static CallStateTracker from(long firstSeq) {
    return new CallStateTracker(firstSeq, _ -> {});
  }

  /** Returns a tracker of a whole run that reports each transition which the table lacks. */
  public static CallStateTracker checking(Consumer<String> onUnlisted) {
    return new CallStateTracker(1, onUnlisted);
  }

  /** Applies the run's next event, and returns the calls that it concerns. */
  public List<Long> add(RunEvent event) {
    Optional<Long> found = CallTimeline.callId(event).filter(this::covers);
    if (found.isEmpty() || (!states.containsKey(found.get()) && CallState.endsTask(event))) {
      return List.of();
    }
    long id = found.get();
    List<Long> calls = new ArrayList<>(List.of(id));
    if (event instanceof RunEvent.CallDispatched it) {
      sentByKey.computeIfAbsent(it.key(), _ -> new TreeSet<>()).add(id);
    } else if (event instanceof RunEvent.CallSettled it) {
      // A task that runs again continues a call under its key, and so settles the earlier one too.
      sentByKey.getOrDefault(it.key(), Set.of()).stream()
          .filter(earlier -> earlier != id && states.get(earlier) == CallState.UNKNOWN)
          .forEach(calls::add);
    }
    calls.forEach(it -> advance(it, event));
    return calls;
  }

  private void advance(long id, RunEvent event) {
    CallState state = states.getOrDefault(id, CallState.REQUESTED);
    Optional<CallState> next = state.findNext(event);
    if (next.isEmpty()) {
      onUnlisted.accept(
          "CallState lists no transition from %s by %s (call %d)."
              .formatted(state, event.getClass().getSimpleName(), id));
    }
    states.put(id, next.orElse(state));
  }

  /** Returns whether the tracker sees all events of the call of this task execution. */
  public boolean covers(long id) {
    return id >= firstSeq;
  }

  /** Returns the state of the call of this task execution. */
  public Optional<CallState> find(long id) {
    return Optional.ofNullable(states.get(id));
  }

  /** Returns the state of the call that an event concerns. A client's report is no call. */
  public Optional<CallState> find(RunEvent event) {
    return event instanceof RunEvent.CallJudged it && it.verdict().equals(LocalCallFacts.REPORTED)
        ? Optional.empty()
        : CallTimeline.callId(event).flatMap(this::find);
  }
}
