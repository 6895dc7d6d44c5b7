package io.signalbox.engine.run.state;

import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A write that its policy has ended with an unknown outcome. Nothing waits for it, but its run
 * remembers it, so that a late answer is still recorded. All methods are pure.
 *
 * @param id the task execution that made the call
 * @param attempt the only attempt that may have taken effect, or 0 if there can be several
 */
public record GivenUpCall(long id, String task, String key, int attempt) {

  /** A run remembers only this many of the newest. */
  static final int MAX_CALLS = 100;

  /** Returns the call with this key, unless it has been settled since. */
  public static Optional<GivenUpCall> find(RunState state, String key) {
    Optional<List<GivenUpCall>> calls = state.begun().flatMap(RunStartInfo::givenUp);
    return calls.flatMap(all -> all.stream().filter(it -> it.key.equals(key)).findFirst());
  }

  /** Returns the call with this key if it is in doubt, and only a retry would continue it. */
  public static Optional<GivenUpCall> findResumable(RunState state, String key) {
    return AttemptHistory.of(state)
        .all()
        .filter(
            it ->
                it.hasKey(key) && it.open().isPresent() && it.outcome() instanceof Outcome.Unknown)
        .filter(_ -> AbandonedCalls.find(state, key).isEmpty())
        .findFirst()
        .map(it -> new GivenUpCall(it.order(), it.call().task(), key, 0));
  }

  /** Remembers or forgets a call, given the state before the event. */
  static RunState onSettled(RunState state, RunEvent.CallSettled event) {
    Optional<GivenUpCall> added =
        Optional.of(event)
            .filter(it -> it.outcome() instanceof Outcome.Unknown)
            .flatMap(
                it ->
                    AbandonedCalls.find(state, it.key())
                        .map(kept -> AbandonedCalls.of(kept).call())
                        .or(() -> CallEventApplier.currentCall(state, it.id())))
            .filter(CallSideEffects::writes)
            .map(
                it ->
                    new GivenUpCall(
                        event.id(),
                        event.task(),
                        event.key(),
                        it.onUnknownOutcome() == OnUnknownOutcome.FAIL ? it.attempt() : 0));
    if (added.isEmpty() && find(state, event.key()).isEmpty()) {
      return state;
    }
    Stream<GivenUpCall> others = all(state).filter(it -> !it.key.equals(event.key()));
    return state.with(
        state
            .startInfo()
            .withGivenUp(Stream.concat(added.stream(), others).limit(MAX_CALLS).toList()));
  }

  private static Stream<GivenUpCall> all(RunState state) {
    return state.begun().flatMap(RunStartInfo::givenUp).stream().flatMap(List::stream);
  }
}
