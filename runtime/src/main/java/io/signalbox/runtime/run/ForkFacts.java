package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.RunView.ForkedFrom;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.pcollections.PMap;

/**
 * Applies the event that turns a copied run into an independent fork. All methods are pure and
 * total.
 */
final class ForkFacts {
  private ForkFacts() {}

  /**
   * Forks the state. Earlier compensations stay with the source run, and a paused or faulted run
   * continues. Deadlines and timers have as much time left as they had at the copied batch.
   */
  static RunState fork(RunState s, Fact.RunForked f, Instant at) {
    Duration later = f.since().map(since -> Duration.between(since, at)).orElse(Duration.ZERO);
    Begun begun = s.began();
    RunState next =
        s.in(new Phase.Running())
            .with(
                new Begun(
                    f.workflow(),
                    f.digest(),
                    f.input().orElse(begun.input()),
                    begun.labels(),
                    f.by(),
                    begun.at(),
                    begun.deadline().map(deadline -> deadline.plus(later)),
                    Optional.empty(), // A fork has no parent.
                    begun.secretTag(),
                    Optional.of(new ForkedFrom(f.run(), f.atSeq())),
                    f.caller(),
                    Optional.empty(),
                    begun.spoken()))
            .with(Saga.NOTHING)
            .holding(later(s.live(), later));
    RunState flowing = f.value().map(value -> flow(next, value)).orElse(next);
    return f.context().map(flowing::with).orElse(flowing);
  }

  private static PMap<Long, Activation> later(PMap<Long, Activation> live, Duration later) {
    PMap<Long, Activation> moved = live;
    for (Activation a : live.values()) {
      if (a.work() instanceof Work.Leaving) {
        moved = moved.minus(a.id()); // This child run belongs to the source run.
        continue;
      }
      moved =
          moved.plus(
              a.id(),
              a.moved(
                  a.parent(),
                  a.deadline().map(deadline -> deadline.plus(later)),
                  later(a.work(), later)));
    }
    return moved;
  }

  private static Work later(Work work, Duration later) {
    if (work instanceof Work.Waiting w) {
      return new Work.Waiting(w.until().plus(later));
    }
    return work instanceof Work.Trying w
        ? new Work.Trying(
            w.retries(),
            w.backoff().map(at -> at.plus(later)),
            w.handling(),
            w.since().plus(later),
            w.cursor(),
            w.until().map(at -> at.plus(later)))
        : work;
  }

  /** Replaces the input of the run's first task. */
  private static RunState flow(RunState s, JsonNode value) {
    Activation root = s.get(RunState.ROOT);
    return s.put(root.taking(value, new Work.Sequence(Cursor.start("/do", value))));
  }
}
