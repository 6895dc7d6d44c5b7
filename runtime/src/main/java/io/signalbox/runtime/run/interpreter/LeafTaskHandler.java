package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.definition.FlowDirective;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.runtime.run.interpreter.decision.DecisionContext;
import io.signalbox.runtime.run.interpreter.decision.RunCallers;
import io.signalbox.runtime.run.interpreter.decision.WorkflowErrors;
import io.signalbox.runtime.run.interpreter.task.CloudEventBuilder;
import io.signalbox.runtime.run.interpreter.task.ControlFlowEvaluator;
import io.signalbox.runtime.run.interpreter.task.ListenHandler;
import io.signalbox.runtime.run.interpreter.task.TaskCompleter;
import io.signalbox.runtime.run.interpreter.tool.ReplayHandler;
import io.signalbox.runtime.run.state.TaskExecution;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Starts tasks that have no subtasks. */
record LeafTaskHandler(
    DecisionContext context,
    TaskCompleter completer,
    ListenHandler listeners,
    ReplayHandler replays,
    CallTaskHandler callTasks) {
  void begin(TaskExecution execution) {
    Map<String, JsonNode> variables = context.variables(execution);
    try {
      switch (context.step(execution.task()).task()) {
        case WorkflowTask.Set task ->
            completer.complete(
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
                                context.run(), execution, task, variables, context.now()))));
        case WorkflowTask.Listen _ when context.isReplay() -> replays.refuseToListen(execution);
        case WorkflowTask.Listen task -> listeners.begin(execution, task, variables);
        case WorkflowTask.Call task -> callTasks.begin(execution, task, variables);
        case WorkflowTask.Do _,
            WorkflowTask.For _,
            WorkflowTask.Fork _,
            WorkflowTask.Try _,
            WorkflowTask.Mapping _,
            WorkflowTask.Compensate _ ->
            // The task was recorded as a leaf because it could not start. Its fault is already
            // recorded.
            completer.fail(
                execution,
                WorkflowErrors.runtime("The task could not be started.", execution.task()));
      }
    } catch (ExpressionException | IllegalArgumentException e) {
      completer.fail(execution, e);
    }
  }

  private void choose(
      TaskExecution execution, WorkflowTask.Switch task, Map<String, JsonNode> variables) {
    Optional<FlowDirective> then =
        ControlFlowEvaluator.selectCase(task, execution.input(), variables);
    completer.complete(execution, execution.input(), false, then);
  }

  private void raise(
      TaskExecution execution, WorkflowTask.Raise task, Map<String, JsonNode> variables) {
    JsonNode error = Expressions.evaluateTemplate(task.error(), execution.input(), variables);
    Optional<String> detail =
        error.hasNonNull("detail") ? Optional.of(error.get("detail").asText()) : Optional.empty();
    completer.fail(
        execution,
        new WorkflowError(
                error.path("type").asText("about:blank"),
                error.path("status").asInt(500),
                error.path("title").asText("Error"),
                detail,
                error.path("instance").asText(execution.task()))
            .withCode(ErrorCode.ERROR_RAISED));
  }

  private void startWait(TaskExecution execution, Duration duration) {
    context.record(
        new RunEvent.WaitStarted(execution.id(), execution.task(), context.now().plus(duration)));
  }
}
