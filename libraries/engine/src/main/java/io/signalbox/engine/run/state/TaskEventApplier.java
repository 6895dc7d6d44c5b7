package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.protocol.definition.FlowDirective;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Applies task events to the run state. All methods are pure and total. */
public final class TaskEventApplier {
  private TaskEventApplier() {}

  static RunState begin(RunState state, RunEvent.RunStarted event, Instant at) {
    JsonNode value = event.value().orElse(event.input());
    var work = new TaskState.Sequence(StepCursor.start("/do", value));
    TaskExecution root =
        TaskExecution.create(
            RunState.ROOT, 0, "", value, at, event.deadline(), Optional.empty(), work);
    RunStartInfo startInfo =
        new RunStartInfo(
            event.workflow(),
            event.digest(),
            event.input(),
            event.labels(),
            event.startedBy(),
            at,
            event.deadline(),
            event.parent(),
            event.secretTag(),
            Optional.empty(),
            event.caller(),
            event.trace(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            RunSafeguards.atStart(event),
            Optional.empty(),
            Optional.empty());
    return state.withPhase(new RunPhase.Running()).with(startInfo).put(root);
  }

  static RunState start(RunState state, RunEvent.TaskStarted event, Instant at) {
    TaskExecution parent = state.get(event.parent());
    JsonNode raw = nextInput(parent);
    JsonNode input = event.input().orElse(raw);
    StepCursor body = StepCursor.start(event.task() + "/do", input);
    TaskState work =
        switch (event.shape()) {
          case LEAF -> new TaskState.Fresh();
          case SEQUENCE -> new TaskState.Sequence(body);
          case LOOP -> new TaskState.Loop(event.items().orElse(NullNode.getInstance()), -1, body);
          case FORK -> TaskState.Forking.NONE;
          case MAP, COLLECT -> MapEventApplier.initialState(event);
          case COMPENSATE -> new TaskState.Undoing(0, 0);
          case TRY -> {
            StepCursor cursor = StepCursor.start(event.task() + "/try", input);
            yield new TaskState.Trying(
                0, Optional.empty(), Optional.empty(), at, cursor, Optional.empty());
          }
        };
    TaskExecution started =
        new TaskExecution(
            event.id(),
            event.parent(),
            event.task(),
            input,
            at,
            event.deadline(),
            Collections.emptySortedSet(),
            Optional.empty(),
            work,
            event.input().isPresent() ? Optional.of(raw) : Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            CallState.REQUESTED,
            0,
            Optional.empty(),
            0);
    return moveCursor(state.add(started), event.parent(), event.task());
  }

  /** Returns the input of the next subtask. */
  public static JsonNode nextInput(TaskExecution parent) {
    return parent.work().stepCursor().map(StepCursor::value).orElse(parent.input());
  }

  static RunState moveCursor(RunState state, long parent, String step) {
    TaskExecution execution = state.get(parent);
    var moved = execution.work().stepCursor().map(it -> execution.work().withCursor(it.at(step)));
    return moved.map(work -> state.put(execution.with(work))).orElse(state);
  }

  static RunState complete(RunState state, RunEvent.TaskCompleted event) {
    TaskExecution execution = state.get(event.id());
    JsonNode output = event.output().orElseGet(() -> storedOutput(execution));
    RunState registered = state;
    if (event.compensable().isPresent()) {
      registered = SagaEventApplier.register(state, execution, output, event.compensable().get());
    }
    RunState removed = registered.without(event.id());
    RunState next =
        completeStep(removed, execution.parent(), event.task(), Optional.of(output), event.then());
    return event.context().map(next::with).orElse(next);
  }

  /**
   * Marks the step as completed in its parent. Without an output, the step's input passes through.
   */
  static RunState completeStep(
      RunState state,
      long parent,
      String step,
      Optional<JsonNode> output,
      Optional<FlowDirective> then) {
    TaskExecution execution = state.live().get(parent);
    if (execution == null) {
      return state;
    }
    if (execution.work() instanceof TaskState.Forking fork) {
      return state.put(execution.with(fork.plus(step, output.orElse(execution.input()))));
    }
    return execution
        .work()
        .stepCursor()
        .map(cursor -> cursor.at(step).settle(output.orElse(cursor.value()), then))
        .map(cursor -> state.put(execution.with(execution.work().withCursor(cursor))))
        .orElse(state);
  }

  static RunState iterate(RunState state, RunEvent.IterationStarted event) {
    TaskExecution execution = state.get(event.id());
    if (execution.work() instanceof TaskState.Consuming work) {
      return state.put(execution.with(ListenEventApplier.startNextEvent(work, event.index())));
    }
    TaskState.Loop loop = (TaskState.Loop) execution.work();
    StepCursor cursor = StepCursor.start(loop.cursor().steps(), loop.cursor().value());
    return state.put(execution.with(new TaskState.Loop(loop.items(), event.index(), cursor)));
  }

  /** Tells each enclosing try that a task has received data, which its retry may not get again. */
  static RunState noteAnswer(RunState state, RunEvent event) {
    long id =
        switch (event) {
          case RunEvent.CallSettled it when it.outcome() instanceof Outcome.Succeeded -> it.id();
          case RunEvent.ApprovalDecided it -> it.id();
          case RunEvent.EventReceived it -> it.id();
          case RunEvent.ErrorCaught it -> it.id();
          default -> 0;
        };
    TaskExecution at = state.live().get(id);
    if (at == null
        || at.work().callWait().isPresent()
        || at.work() instanceof TaskState.Fresh
        || PlanningCalls.isFactLookup(at)) {
      return state; // Neither a vote on a call nor a fact gives another task any data.
    }
    RunState next = state;
    for (; at != null; at = state.live().get(at.parent())) {
      next = at.work() instanceof TaskState.Trying ? next.put(at.withAnswered(id)) : next;
    }
    return next;
  }

  static RunState caught(RunState state, RunEvent.ErrorCaught event) {
    TaskExecution execution = state.get(event.id());
    TaskState.Trying work = (TaskState.Trying) execution.work();
    StepCursor cursor = StepCursor.start(event.task() + "/catch/do", execution.input());
    var error = Optional.of(event.error());
    var catching =
        new TaskState.Trying(
            work.retries(), Optional.empty(), error, work.since(), cursor, Optional.empty());
    return state.put(execution.with(catching));
  }

  static RunState scheduleRetry(RunState state, RunEvent.RetryScheduled event) {
    TaskExecution execution = state.get(event.id());
    TaskState.Trying work = (TaskState.Trying) execution.work();
    StepCursor cursor = StepCursor.start(work.cursor().steps(), execution.input());
    var retryAt = Optional.of(event.at());
    var retrying =
        new TaskState.Trying(
            event.attempt(), retryAt, Optional.empty(), work.since(), cursor, Optional.empty());
    return state.put(execution.with(retrying));
  }

  static RunState retry(RunState state, RunEvent.TaskRetried event) {
    TaskExecution execution = state.get(event.id());
    TaskState.Trying work = (TaskState.Trying) execution.work();
    return state.put(execution.with(work.attempting(work.cursor(), event.until())));
  }

  // The events of extensions

  static RunState extend(RunState state, RunEvent.TaskExtended event) {
    TaskExecution execution = state.get(event.id());
    StepCursor emptyCursor = StepCursor.start("", execution.input());
    return state.put(
        execution.withExtensions(
            event.extensions(),
            new TaskState.Extending(execution.work(), Optional.empty(), emptyCursor)));
  }

  static RunState beginExtension(RunState state, RunEvent.ExtensionStarted event) {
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
            inner instanceof TaskState.Trying work ? work.withTimes(at, work.until()) : inner));
  }

  static RunState returned(RunState state, RunEvent.TaskReturned event) {
    TaskExecution execution = state.get(event.id());
    JsonNode output = event.result().orElseGet(() -> storedOutput(execution));
    var result = Optional.of(new TaskState.Extending.Result(output, event.then()));
    var work = new TaskState.Extending(new TaskState.Fresh(), result, StepCursor.start("", output));
    return state.put(execution.with(work));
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
