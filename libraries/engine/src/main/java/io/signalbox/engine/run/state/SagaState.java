package io.signalbox.engine.run.state;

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
 */
public record SagaState(
    List<CompensableTask> kept,
    Optional<Cause> cause,
    int completed,
    List<FailedCompensation> failures,
    List<InterruptedTask> interrupted) {
  public static final SagaState EMPTY =
      new SagaState(List.of(), Optional.empty(), 0, List.of(), List.of());

  public SagaState {
    // A persistent stack makes each addition take constant time.
    kept = kept instanceof PStack<CompensableTask> p ? p : ConsPStack.from(kept);
    failures = List.copyOf(failures);
    // A snapshot of release 0.7 is read before it is ignored.
    interrupted = List.copyOf(Objects.requireNonNullElse(interrupted, List.of()));
  }

  /** The reason for compensating a run, which is an error or a cancellation. */
  public record Cause(
      Optional<WorkflowError> error, Optional<String> by, Optional<String> reason) {}

  private PStack<CompensableTask> stack() {
    return (PStack<CompensableTask>) kept;
  }

  SagaState register(CompensableTask task) {
    return new SagaState(stack().plus(task), cause, completed, failures, interrupted);
  }

  SagaState unregister(CompensableTask entry) {
    return new SagaState(stack().minus(entry), cause, completed, failures, interrupted);
  }

  SagaState withCause(Cause newCause) {
    return new SagaState(kept, Optional.of(newCause), completed, failures, interrupted);
  }

  SagaState withCompleted() {
    return new SagaState(kept, cause, completed + 1, failures, interrupted);
  }

  SagaState withFailure(FailedCompensation failure) {
    List<FailedCompensation> more = new ArrayList<>(failures);
    more.add(failure);
    return new SagaState(kept, cause, completed, more, interrupted);
  }

  SagaState withInterrupted(Stream<InterruptedTask> tasks) {
    return new SagaState(kept, cause, completed, failures, tasks.toList());
  }

  /** Returns whether a compensation depends on the outcome of the call with this key. */
  public boolean awaits(String key) {
    return interrupted.stream().anyMatch(it -> it.work().key().equals(key));
  }
}
