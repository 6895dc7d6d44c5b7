package io.signalbox.runtime.run.state;

import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A write that its policy has ended with an unknown outcome. Nothing waits for it, but its run
 * remembers it, so that a late success is still recorded. All methods are pure.
 *
 * @param id the task execution that made the call
 */
public record GivenUpCall(long id, String task, String key) {

  /** A run remembers only this many of the newest. */
  static final int MAX_CALLS = 100;

  /** Returns the call with this key, unless it has been settled since. */
  public static Optional<GivenUpCall> find(RunState state, String key) {
    return all(state).filter(it -> it.key.equals(key)).findFirst();
  }

  /** Remembers or forgets a call, given the state before the event. */
  static RunState onSettled(RunState state, RunEvent.CallSettled event) {
    boolean isGivenUp =
        event.outcome() instanceof Outcome.Unknown
            && (AbandonedCalls.find(state, event.key()).isPresent()
                || CallEventApplier.currentCall(state, event.id())
                    .filter(CallSideEffects::writes)
                    .isPresent());
    if (!isGivenUp && find(state, event.key()).isEmpty()) {
      return state;
    }
    Stream<GivenUpCall> added =
        isGivenUp
            ? Stream.of(new GivenUpCall(event.id(), event.task(), event.key()))
            : Stream.empty();
    Stream<GivenUpCall> others = all(state).filter(it -> !it.key.equals(event.key()));
    return state.with(
        state.startInfo().withGivenUp(Stream.concat(added, others).limit(MAX_CALLS).toList()));
  }

  private static Stream<GivenUpCall> all(RunState state) {
    return state.begun().flatMap(RunStartInfo::givenUp).stream().flatMap(List::stream);
  }
}
