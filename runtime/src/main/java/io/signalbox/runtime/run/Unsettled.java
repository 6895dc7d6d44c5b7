package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * A call whose task was abandoned before its outcome was known, or a child run whose failure
 * faulted its parent. The enclosing task execution keeps it, so that the same call continues under
 * its key when the task runs again. All methods are pure.
 *
 * @param id the id of the task execution that made the call
 * @param result the result that arrived after the task was abandoned
 */
public record Unsettled(long id, String task, Work.Calling call, Optional<JsonNode> result) {

  // Retaining calls

  /** Moves the unsettled calls of abandoned executions to the parent of the first one. */
  static RunState kept(RunState before, List<Activation> gone, RunState rest) {
    Activation around = rest.live().get(gone.getFirst().parent());
    if (around == null) {
      return rest;
    }
    PMap<String, Unsettled> open = HashTreePMap.empty();
    for (Activation a : gone.reversed()) {
      open = open.plusAll(a.open());
      Optional<Unsettled> own = own(before, a);
      if (own.isPresent()) {
        open = open.plus(place(before, a), own.get());
      }
    }
    return open.isEmpty() ? rest : rest.put(around.opening(around.open().plusAll(open)));
  }

  private static Optional<Unsettled> own(RunState s, Activation a) {
    Optional<Work.Calling> call =
        switch (a.work()) {
          case Work.Calling w when !w.kind().durable() -> Optional.of(w);
          case Work.Held w -> Optional.of(CallFacts.sent(w));
          case Work.Approving w -> GuardHolds.doubted(s, w.approval());
          case Work.Calling _, Work.Fresh _, Work.Returned _, Work.Waiting _ -> Optional.empty();
          case Work.Sequence _, Work.Loop _, Work.Trying _, Work.Forking _ -> Optional.empty();
          case Work.Mapping _, Work.Item _, Work.Undoing _, Work.Undo _ -> Optional.empty();
          case Work.Listening _, Work.Consuming _, Work.Emitting _ -> Optional.empty();
          case Work.Extending _, Work.Leaving _ -> Optional.empty();
        };
    return call.filter(
            w ->
                a.asked().isEmpty()
                    && w.doubts() > 0
                    && w.onUnknownOutcome() != OnUnknownOutcome.FAIL
                    && UnknownOutcomes.matters(w))
        .map(w -> new Unsettled(a.id(), a.task(), w, Optional.empty()));
  }

  /** Retains a faulted child run, so that it can continue if its parent faults and is retried. */
  static RunState failed(RunState s, Activation a, Work.Calling call, Outcome outcome) {
    Activation around = s.live().get(a.parent());
    boolean faulted =
        outcome instanceof Outcome.Failed f
            && f.error().isPresent()
            && ChildFacts.awaited(call).isPresent();
    return faulted && around != null
        ? s.put(
            around.opening(
                around
                    .open()
                    .plus(place(s, a), new Unsettled(a.id(), a.task(), call, Optional.empty()))))
        : s;
  }

  /**
   * Returns a task's position, which is its JSON pointer and the indexes of the enclosing
   * iterations and items.
   */
  private static String place(RunState s, Activation a) {
    StringBuilder place = new StringBuilder(a.task());
    for (Activation at = s.live().get(a.parent()); at != null; at = s.live().get(at.parent())) {
      if (at.work() instanceof Work.Loop loop) {
        place.append('#').append(loop.index());
      } else if (at.work() instanceof Work.Item item) {
        place.append('#').append(item.index());
      } else if (at.work() instanceof Work.Consuming events) {
        place.append('#').append(events.index());
      }
    }
    return place.toString();
  }

  // Finding calls

  /** Returns the unsettled call at this execution's position, if any. */
  static Optional<Unsettled> at(RunState s, Activation a) {
    Activation keeper = keeper(s, a);
    return keeper == null ? Optional.empty() : Optional.ofNullable(keeper.open().get(place(s, a)));
  }

  private static @Nullable Activation keeper(RunState s, Activation a) {
    if (a.asked().isPresent()) {
      return null;
    }
    for (Activation at = s.live().get(a.parent()); at != null; at = s.live().get(at.parent())) {
      if (!at.open().isEmpty() && at.open().containsKey(place(s, a))) {
        return at;
      }
    }
    return null;
  }

  static Optional<Unsettled> of(RunState s, String key) {
    return s.live().values().stream()
        .flatMap(a -> a.open().values().stream())
        .filter(it -> it.call().key().equals(key))
        .findFirst();
  }

  // Updating calls

  /**
   * Removes the entry once the task has reached the same point again. If it resumes the same call,
   * the deadlines of the enclosing tasks up to the retried one are lifted, so that the call has the
   * time it needs.
   */
  static RunState over(RunState s, long id, Optional<String> key) {
    Activation a = s.live().get(id);
    Activation keeper = a == null ? null : keeper(s, a);
    if (a == null || keeper == null) {
      return s;
    }
    String place = place(s, a);
    boolean same =
        key.equals(Optional.ofNullable(keeper.open().get(place)).map(it -> it.call().key()));
    RunState next = s.put(keeper.opening(keeper.open().minus(place)));
    if (!same) {
      return next;
    }
    for (Activation at = a; at.id() != keeper.id(); at = next.get(at.parent())) {
      next = next.put(next.get(at.id()).moved(at.parent(), Optional.empty(), at.work()));
    }
    Activation around = next.get(keeper.id());
    return around.work() instanceof Work.Trying w
        ? next.put(around.with(w.timed(w.since(), Optional.empty())))
        : next;
  }

  /** Applies a late outcome of a call whose task was abandoned. */
  static RunState settled(RunState s, Fact.CallSettled f) {
    return each(
        s,
        it -> !it.call().key().equals(f.key()) || f.outcome() instanceof Outcome.Succeeded,
        it ->
            it.call().key().equals(f.key()) && f.outcome() instanceof Outcome.Succeeded ok
                ? new Unsettled(it.id(), it.task(), it.call(), Optional.of(ok.result()))
                : it);
  }

  /**
   * A person who retries a run is assumed to have checked, so calls that would need a resolution
   * are sent again.
   */
  static RunState looked(RunState s) {
    return each(
        s,
        _ -> true,
        it ->
            it.call().onUnknownOutcome() == OnUnknownOutcome.ASK
                ? new Unsettled(it.id(), it.task(), it.call().doubted(0), it.result())
                : it);
  }

  /** Forgets the child runs of a try whose body restarts, so that they restart too. */
  static Activation repeated(Activation trying) {
    return trying.opening(
        only(trying.open(), it -> it.call().kind() != CallKind.WORKFLOW, UnaryOperator.identity()));
  }

  private static RunState each(
      RunState s, Predicate<Unsettled> stays, UnaryOperator<Unsettled> change) {
    RunState next = s;
    for (Activation a : s.live().values()) {
      if (!a.open().isEmpty()) {
        next = next.put(a.opening(only(a.open(), stays, change)));
      }
    }
    return next;
  }

  private static PMap<String, Unsettled> only(
      PMap<String, Unsettled> open, Predicate<Unsettled> stays, UnaryOperator<Unsettled> change) {
    PMap<String, Unsettled> next = open;
    for (Map.Entry<String, Unsettled> it : new ArrayList<>(open.entrySet())) {
      next =
          stays.test(it.getValue())
              ? next.plus(it.getKey(), change.apply(it.getValue()))
              : next.minus(it.getKey());
    }
    return next;
  }
}
