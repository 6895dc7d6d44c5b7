package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.Step;
import io.signalbox.runtime.expression.ExpressionFailed;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.pcollections.PMap;

/**
 * Adjusts the deadlines of a run that continues after a pause or a fault. Timers and approvals wait
 * for a wall-clock time, so they are not moved.
 */
final class Deadlines {
  private Deadlines() {}

  /** Returns the deadlines with which a faulted run continues, counted from now. */
  static Map<Long, Instant> anew(Deciding turn) {
    Map<Long, Instant> deadlines = new HashMap<>();
    for (Activation a : turn.state().live().values()) {
      limit(turn, a).ifPresent(limit -> deadlines.put(a.id(), turn.now.plus(limit)));
    }
    return deadlines;
  }

  private static Optional<Duration> limit(Deciding turn, Activation a) {
    Optional<JsonNode> declared =
        a.id() == RunState.ROOT
            ? turn.definition.timeout()
            : Optional.ofNullable(turn.definition.steps().get(a.task())).flatMap(Step::timeout);
    try {
      return declared.map(
          it -> turn.duration(it, a.input(), Scope.of(turn.run, turn.definition, turn.state(), a)));
    } catch (ExpressionFailed | IllegalArgumentException e) {
      return a.deadline()
          .map(at -> Duration.between(a.startedAt(), at)); // Fall back to the previous duration.
    }
  }

  /** Shifts the deadlines so that each has as much time left as when the run paused. */
  static RunState moved(RunState s, Optional<Instant> since, Instant at) {
    if (since.isEmpty()) {
      return s;
    }
    Duration still = Duration.between(since.get(), at);
    return each(
        s,
        a ->
            a.moved(
                a.parent(),
                a.deadline().map(it -> it.plus(still)),
                a.work() instanceof Work.Trying w
                    ? w.timed(w.since().plus(still), w.until().map(it -> it.plus(still)))
                    : a.work()));
  }

  /** Replaces the deadlines. The total retry time of each try restarts as well. */
  static RunState set(RunState s, Map<Long, Instant> deadlines, Instant at) {
    return each(
        s,
        a ->
            a.moved(
                a.parent(),
                Optional.ofNullable(deadlines.get(a.id())),
                a.work() instanceof Work.Trying w ? w.timed(at, Optional.empty()) : a.work()));
  }

  private static RunState each(RunState s, UnaryOperator<Activation> change) {
    PMap<Long, Activation> live = s.live();
    for (Activation a : s.live().values()) {
      live = live.plus(a.id(), change.apply(a));
    }
    return s.holding(live);
  }
}
