package io.signalbox.engine.run.state;

import io.signalbox.protocol.run.RunView.FailedCompensation;
import io.signalbox.protocol.run.WorkflowError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pcollections.ConsPStack;
import org.pcollections.PStack;

/**
 * The compensations that a run has registered and executed.
 *
 * @param kept the compensable tasks, most recent first
 * @param cause present once the whole run is being compensated
 */
public record SagaState(
    List<CompensableTask> kept,
    Optional<Cause> cause,
    int completed,
    List<FailedCompensation> failures) {
  public static final SagaState EMPTY = new SagaState(List.of(), Optional.empty(), 0, List.of());

  public SagaState {
    // A persistent stack makes each addition take constant time.
    kept = kept instanceof PStack<CompensableTask> p ? p : ConsPStack.from(kept);
    failures = List.copyOf(failures);
  }

  /** The reason for compensating a run, which is an error or a cancellation. */
  public record Cause(
      Optional<WorkflowError> error, Optional<String> by, Optional<String> reason) {}

  private PStack<CompensableTask> stack() {
    return (PStack<CompensableTask>) kept;
  }

  SagaState register(CompensableTask task) {
    return new SagaState(stack().plus(task), cause, completed, failures);
  }

  SagaState unregister(CompensableTask entry) {
    return new SagaState(stack().minus(entry), cause, completed, failures);
  }

  SagaState withCause(Cause newCause) {
    return new SagaState(kept, Optional.of(newCause), completed, failures);
  }

  SagaState withCompleted() {
    return new SagaState(kept, cause, completed + 1, failures);
  }

  SagaState withFailure(FailedCompensation failure) {
    List<FailedCompensation> more = new ArrayList<>(failures);
    more.add(failure);
    return new SagaState(kept, cause, completed, more);
  }
}
