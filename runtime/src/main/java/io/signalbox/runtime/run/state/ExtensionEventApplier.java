package io.signalbox.runtime.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import java.time.Instant;
import java.util.Optional;

/** Applies extension events to the run state. All methods are pure and total. */
final class ExtensionEventApplier {
  private ExtensionEventApplier() {}

  static RunState extend(RunState state, RunEvent.TaskExtended event) {
    TaskExecution execution = state.get(event.id());
    StepCursor emptyCursor = StepCursor.start("", execution.input());
    return state.put(
        execution.withExtensions(
            event.extensions(),
            new TaskState.Extending(execution.work(), Optional.empty(), emptyCursor)));
  }

  static RunState begin(RunState state, RunEvent.ExtensionStarted event) {
    TaskExecution execution = state.get(event.id());
    TaskState.Extending work = (TaskState.Extending) execution.work();
    JsonNode value =
        work.result().map(TaskState.Extending.Result::output).orElse(execution.input());
    return state.put(
        execution.with(
            new TaskState.Extending(
                work.inner(), work.result(), StepCursor.start(event.steps(), value))));
  }

  static RunState enter(RunState state, RunEvent.TaskEntered event, Instant at) {
    TaskExecution execution = state.get(event.id());
    TaskState inner = ((TaskState.Extending) execution.work()).inner();
    return state.put(
        execution.with(
            inner instanceof TaskState.Trying work
                ? new TaskState.Trying(
                    work.retries(),
                    work.backoff(),
                    work.handling(),
                    at,
                    work.cursor(),
                    work.until())
                : inner));
  }

  static RunState returned(RunState state, RunEvent.TaskReturned event) {
    TaskExecution execution = state.get(event.id());
    JsonNode output = event.result().orElseGet(() -> storedOutput(execution));
    return state.put(
        execution.with(
            new TaskState.Extending(
                new TaskState.Fresh(),
                Optional.of(new TaskState.Extending.Result(output, event.then())),
                StepCursor.start("", output))));
  }

  /** Returns the raw output that the state already holds, which events therefore omit. */
  static JsonNode storedOutput(TaskExecution execution) {
    return switch (execution.work()) {
      case TaskState.Returned(Outcome.Succeeded ok) -> ok.result();
      case TaskState.Extending work ->
          work.result().map(TaskState.Extending.Result::output).orElse(execution.input());
      case TaskState.Consuming work -> ListenEventApplier.output(work);
      case TaskState.Mapping work -> MapEventApplier.output(work);
      case TaskState _ -> execution.input(); // The input passes through as the output.
    };
  }
}
