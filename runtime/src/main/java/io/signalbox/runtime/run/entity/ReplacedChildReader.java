package io.signalbox.runtime.run.entity;

import io.signalbox.engine.run.interpreter.WriteHistory;
import io.signalbox.engine.run.state.AbandonedCalls;
import io.signalbox.engine.run.state.ChildRunCall;
import io.signalbox.engine.run.state.ReceivedEvents;
import io.signalbox.engine.run.state.ReplacedChildRuns;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.InheritedCalls;
import io.signalbox.protocol.run.ParentRun;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.StartRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Reads the calls of the child run that a new child replaces, off the actor's thread. */
record ReplacedChildReader(RunId run, RunDependencies dependencies) {
  /** The parent cancels the old child and starts the new one at almost the same time. */
  private static final int MAX_READS = 3;

  private static final long READ_DELAY_MILLIS = 200;

  /**
   * The result of a read.
   *
   * @param ended false if the replaced child can still make calls, so that the new one must wait
   * @param calls absent if no earlier child has started, or if it was erased or deleted
   */
  record Predecessor(boolean ended, Optional<InheritedCalls> calls) {}

  CompletionStage<Predecessor> read(StartRun order) {
    return read(order.replaces().orElse(List.of()), order, 1);
  }

  private CompletionStage<Predecessor> read(List<String> ids, StartRun order, int reads) {
    if (ids.isEmpty()) {
      return CompletableFuture.completedStage(new Predecessor(true, Optional.empty()));
    }
    var replay = new ChildReplay();
    var delayed = CompletableFuture.delayedExecutor(READ_DELAY_MILLIS, TimeUnit.MILLISECONDS);
    return dependencies
        .journal()
        .read(new RunId(run.tenant(), ids.getFirst()), 1, replay::apply)
        .thenCompose(
            _ -> {
              Optional<Predecessor> found = replay.toPredecessor(ids.getFirst(), order);
              if (found.isEmpty()) {
                return read(ids.subList(1, ids.size()), order, reads);
              }
              return !found.get().ended() && reads < MAX_READS
                  ? CompletableFuture.runAsync(() -> {}, delayed)
                      .thenCompose(_ -> read(ids, order, reads + 1))
                  : CompletableFuture.completedStage(found.get());
            });
  }

  /**
   * Returns the ancestor in which another child has taken over this run's work, if there is one.
   */
  CompletionStage<Optional<String>> findReplacer(String child, Optional<ParentRun> parent) {
    if (parent.isEmpty()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    String id = parent.get().run();
    List<ParentRun> above = new ArrayList<>();
    List<String> replaced = new ArrayList<>();
    Predicate<RunEventBatch> collect =
        batch -> {
          for (RunEvent event : batch.facts()) {
            if (event instanceof RunEvent.RunStarted it) {
              it.parent().ifPresent(above::add);
            } else if (event instanceof RunEvent.CallDispatched it
                && it.kind() == CallKind.WORKFLOW) {
              replaced.addAll(ChildRunCall.repairedRuns(it.arguments()));
            }
          }
          return true;
        };
    return dependencies
        .journal()
        .read(new RunId(run.tenant(), id), 1, collect)
        .thenCompose(
            _ ->
                replaced.contains(child)
                    ? CompletableFuture.completedStage(Optional.of(id))
                    : findReplacer(id, above.stream().filter(ParentRun::awaited).findFirst()));
  }

  /** Replays a journal and keeps the last state before the end of the run removed its calls. */
  static final class ChildReplay {
    private final WriteHistory writes = new WriteHistory();
    private boolean isRemoved;
    private RunState state = RunState.UNSTARTED;
    private RunState last = RunState.UNSTARTED;

    /** Whether the run has more than its start and a cancellation that overtook it. */
    private boolean hasWorked;

    boolean apply(RunEventBatch batch) {
      if (batch.firstSeq() != state.nextSeq() && state.begun().isEmpty()) {
        isRemoved = true;
        return false; // The first rows were in an archive that was removed.
      }
      for (RunEvent event : batch.facts()) {
        hasWorked |=
            event instanceof RunEvent.TaskStarted
                || (event instanceof RunEvent.RunStarted it && it.inherited().isPresent());
        writes.apply(event, batch.at());
        state = writes.state();
        if (state.live().containsKey(RunState.ROOT)) {
          last = state;
        } else if (event instanceof RunEvent.CallSettled) {
          last = last.after(event, batch.at()); // The successor needs a late outcome too.
        }
      }
      return true;
    }

    /** Is empty if the child never started, or if its id belongs to an unrelated run. */
    Optional<Predecessor> toPredecessor(String id, StartRun order) {
      Optional<Predecessor> found = withAgentCalls(id, order.parent().flatMap(ParentRun::root));
      boolean isGone = isRemoved || state.phase() instanceof RunPhase.Deleted;
      if (!order.keepsWrites() || (found.isEmpty() && !isGone)) {
        return found;
      }
      // The answer to a write that is still in flight spares a person a question.
      boolean ended =
          found.map(Predecessor::ended).orElse(true) && AbandonedCalls.inFlight(state).isEmpty();
      InheritedCalls calls =
          found
              .flatMap(Predecessor::calls)
              .orElseGet(() -> ReplacedChildRuns.export(id, RunState.UNSTARTED));
      var kept =
          calls.keeping(
              writes.forSuccessor(id, order.digest()), ReceivedEvents.forSuccessor(state));
      return Optional.of(new Predecessor(ended, Optional.of(kept)));
    }

    private Optional<Predecessor> withAgentCalls(String id, Optional<String> root) {
      if (!state.begun().flatMap(RunStartInfo::parent).flatMap(ParentRun::root).equals(root)
          || (!hasWorked && RunViews.status(state) == RunStatus.CANCELLED)) {
        return Optional.empty();
      }
      boolean ended = RunViews.status(state).ended();
      boolean isReadable = ended && !(state.phase() instanceof RunPhase.Erased);
      Optional<InheritedCalls> exported =
          isReadable ? Optional.of(ReplacedChildRuns.export(id, last)) : Optional.empty();
      return Optional.of(new Predecessor(ended, exported));
    }
  }
}
