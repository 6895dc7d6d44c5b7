package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.definition.FlowDirective;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.runtime.run.state.TaskExecution;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Starts tasks that have no subtasks. */
final class LeafTaskHandler {
  private final DecisionContext context;

  LeafTaskHandler(DecisionContext context) {
    this.context = context;
  }

  void begin(TaskExecution execution) {
    Map<String, JsonNode> variables =
        ExpressionVariables.of(context.run, context.definition, context.state(), execution);
    try {
      switch (context.step(execution.task()).task()) {
        case WorkflowTask.Set task ->
            complete(
                execution,
                Expressions.evaluateTemplate(task.value(), execution.input(), variables));
        case WorkflowTask.Switch task -> choose(execution, task, variables);
        case WorkflowTask.Raise task -> raise(execution, task, variables);
        case WorkflowTask.Wait task ->
            startWait(execution, context.duration(task.duration(), execution.input(), variables));
        case WorkflowTask.Emit task ->
            context.record(
                new RunEvent.EventEmitted(
                    execution.id(),
                    execution.task(),
                    RunCallers.audience(context)
                        .address(
                            CloudEventBuilder.build(
                                context.run, execution, task, variables, context.now))));
        case WorkflowTask.Listen _ when context.replays.isActive() ->
            context.replays.refuseToListen(execution);
        case WorkflowTask.Listen task -> context.listeners.begin(execution, task, variables);
        case WorkflowTask.Call task -> context.calls.begin(execution, task, variables);
        case WorkflowTask.Do _,
            WorkflowTask.For _,
            WorkflowTask.Fork _,
            WorkflowTask.Try _,
            WorkflowTask.Mapping _,
            WorkflowTask.Compensate _ ->
            // The task was recorded as a leaf because it could not start. Its fault is already
            // recorded.
            context.faults.raise(
                execution,
                context.faults.runtimeError("The task could not be started.", execution.task()),
                Optional.empty());
      }
    } catch (ExpressionException | IllegalArgumentException e) {
      context.faults.raise(
          execution, context.toWorkflowError(e, execution.task()), Optional.empty());
    }
  }

  private void complete(TaskExecution execution, JsonNode output) {
    context.complete(execution, output, false, Optional.empty());
  }

  private void choose(
      TaskExecution execution, WorkflowTask.Switch task, Map<String, JsonNode> variables) {
    Optional<FlowDirective> then =
        ControlFlowEvaluator.selectCase(task, execution.input(), variables);
    context.complete(execution, execution.input(), false, then);
  }

  private void raise(
      TaskExecution execution, WorkflowTask.Raise task, Map<String, JsonNode> variables) {
    JsonNode error = Expressions.evaluateTemplate(task.error(), execution.input(), variables);
    Optional<String> detail =
        error.hasNonNull("detail") ? Optional.of(error.get("detail").asText()) : Optional.empty();
    context.faults.raise(
        execution,
        new WorkflowError(
                error.path("type").asText("about:blank"),
                error.path("status").asInt(500),
                error.path("title").asText("Error"),
                detail,
                error.path("instance").asText(execution.task()))
            .withCode(ErrorCode.ERROR_RAISED),
        Optional.empty());
  }

  private void startWait(TaskExecution execution, Duration duration) {
    context.record(
        new RunEvent.WaitStarted(execution.id(), execution.task(), context.now.plus(duration)));
  }
}
