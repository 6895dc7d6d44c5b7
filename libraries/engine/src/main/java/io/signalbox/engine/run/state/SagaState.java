package io.signalbox.engine.run.state;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.RunView.FailedCompensation;
import io.signalbox.protocol.run.WorkflowError;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.pcollections.ConsPStack;
import org.pcollections.PStack;

/**
 * The compensations that a run has registered and executed.
 *
 * @param kept the compensable tasks, most recent first
 * @param cause present once the whole run is being compensated
 * @param interrupted the tasks that ended early and may have to be compensated, oldest first
 * @param unfinished the tasks of the latest failures, whose compensations a retry can continue
 */
public record SagaState(
    List<CompensableTask> kept,
    Optional<Cause> cause,
    int completed,
    List<FailedCompensation> failures,
    List<InterruptedTask> interrupted,
    List<CompensableTask> unfinished) {
  public static final SagaState EMPTY =
      new SagaState(List.of(), Optional.empty(), 0, List.of(), List.of(), List.of());

  public SagaState {
    // A persistent stack makes each addition take constant time.
    kept = kept instanceof PStack<CompensableTask> p ? p : ConsPStack.from(kept);
    failures = List.copyOf(failures);
    // A snapshot of release 0.7 is read before it is ignored.
    interrupted = List.copyOf(Objects.requireNonNullElse(interrupted, List.of()));
    unfinished = List.copyOf(Objects.requireNonNullElse(unfinished, List.of()));
  }

  /** The reason for compensating a run, which is an error or a cancellation. */
  public record Cause(
      Optional<WorkflowError> error, Optional<String> by, Optional<String> reason) {}

  private PStack<CompensableTask> stack() {
    return (PStack<CompensableTask>) kept;
  }

  SagaState register(CompensableTask task) {
    return new SagaState(stack().plus(task), cause, completed, failures, interrupted, unfinished);
  }

  /** Returns the tasks that came after the late call, and are therefore undone before it. */
  List<CompensableTask> after(InterruptedTask late) {
    List<CompensableTask> all = new ArrayList<>(kept);
    int position = all.size();
    while (position > 0
        && all.get(position - 1).id() < late.id()
        && !late.within().contains(all.get(position - 1).id())) {
      position--;
    }
    return all.subList(0, position);
  }

  SagaState registerLate(InterruptedTask late, List<CompensableTask> tasks) {
    List<CompensableTask> all = new ArrayList<>(kept);
    all.addAll(after(late).size(), tasks);
    return new SagaState(all, cause, completed, failures, interrupted, unfinished);
  }

  SagaState unregister(CompensableTask entry) {
    return new SagaState(stack().minus(entry), cause, completed, failures, interrupted, unfinished);
  }

  SagaState withCause(Cause newCause) {
    return new SagaState(kept, Optional.of(newCause), completed, failures, interrupted, unfinished);
  }

  SagaState withCompleted() {
    return new SagaState(kept, cause, completed + 1, failures, interrupted, unfinished);
  }

  SagaState withFailure(FailedCompensation failure) {
    List<FailedCompensation> more = new ArrayList<>(failures);
    more.add(failure);
    return new SagaState(kept, cause, completed, more, interrupted, unfinished);
  }

  SagaState withUnfinished(Stream<CompensableTask> tasks) {
    return new SagaState(kept, cause, completed, failures, interrupted, tasks.toList());
  }

  /** Returns the failures of the compensations that a retry can continue. */
  public List<FailedCompensation> unfinishedFailures() {
    return failures.subList(failures.size() - unfinished.size(), failures.size());
  }

  /** Forgets so many of the latest failures, and registers their tasks again in the same order. */
  SagaState reopen(int count) {
    var due = unfinished.subList(unfinished.size() - count, unfinished.size());
    var earlier = failures.subList(0, failures.size() - count);
    return new SagaState(
        Stream.concat(due.stream(), kept.stream()).toList(),
        cause,
        completed,
        earlier,
        interrupted,
        List.of());
  }

  /**
   * Returns whether a retry of the run would only continue its failed compensations. A run that has
   * raised an error after a compensate task would otherwise only raise it again.
   */
  public static boolean isUnfinished(RunState state) {
    return state.phase() instanceof RunPhase.Faulted fault
        && !state.saga().unfinished.isEmpty()
        && state.replay().isEmpty()
        && (state.saga().cause.isPresent() || fault.error().errorCode() == ErrorCode.ERROR_RAISED);
  }

  SagaState withInterrupted(Stream<InterruptedTask> tasks) {
    return new SagaState(kept, cause, completed, failures, tasks.toList(), unfinished);
  }

  /** Returns whether a compensation depends on the outcome of the call with this key. */
  public boolean awaits(String key) {
    return interrupted.stream().anyMatch(it -> it.work().key().equals(key));
  }
}
