package io.signalbox.engine.run.interpreter.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.SecretBindings;
import io.signalbox.engine.run.interpreter.decision.WorkflowErrors;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.definition.FlowDirective;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.definition.WorkflowTask.OnFailure;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEvent.Shape;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Starts or skips a task: it evaluates the condition, the input, the timeout and the items. */
public record TaskStarter(
    DecisionContext context, CompensationHandler compensations, TaskCompleter completer) {
  void start(TaskExecution parent, WorkflowStep step, JsonNode raw) {
    Map<String, JsonNode> variables =
        context.variables().forStartingTask(parent, step, raw, context.now());
    try {
      if (step.when().isPresent() && !Expressions.isTrue(step.when().get(), raw, variables)) {
        // A task's flow directive only applies if the task was executed.
        FlowDirective next = new FlowDirective.Continue();
        context.record(new RunEvent.TaskSkipped(parent.id(), step.pointer(), Optional.of(next)));
        completer.continueParent(parent.id(), next, raw);
        return;
      }
      if (shapeOf(step.task()) == Shape.LEAF && !context.definition().secrets().isEmpty()) {
        SecretBindings.require(step, context::hasSecret);
      }
      if (!step.isGiven()) {
        context.validateSchema(step.pointer(), "input", raw);
      }
      Optional<JsonNode> input =
          step.inputFrom().map(from -> Expressions.evaluateFilter(from, raw, variables));
      JsonNode effectiveInput = input.orElse(raw);
      if (step.isGiven()) {
        context.validateSchema(step.pointer(), "input", effectiveInput);
      }
      variables.put("input", effectiveInput);
      Optional<Instant> deadline =
          step.timeout()
              .map(timeout -> context.duration(timeout, effectiveInput, variables))
              .map(context.now()::plus);
      Optional<JsonNode> items = Optional.empty();
      if (step.task() instanceof WorkflowTask.For loop) {
        items = Optional.of(checkLoopSize(items("for", loop.in(), effectiveInput, variables)));
      } else if (step.task() instanceof WorkflowTask.Mapping map) {
        items = Optional.of(checkMapSize(items("map", map.in(), effectiveInput, variables)));
      }
      compensations.requireCapacity(step);
      List<String> applicable =
          ExtensionSelector.applicableTo(context.definition(), step, variables);
      long id = context.nextSeq();
      Shape shape = shapeOf(step.task());
      var index = itemIndex(context.state(), parent);
      context.record(
          new RunEvent.TaskStarted(
              id, parent.id(), step.pointer(), shape, input, items, deadline, index));
      if (!applicable.isEmpty()) {
        context.record(new RunEvent.TaskExtended(id, step.pointer(), applicable));
      }
      context.schedule(id);
    } catch (ExpressionException | IllegalArgumentException e) {
      long id = context.nextSeq();
      context.record(
          new RunEvent.TaskStarted(
              id,
              parent.id(),
              step.pointer(),
              Shape.LEAF,
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty()));
      completer.fail(context.state().get(id), WorkflowErrors.of(e, step.pointer()));
    }
  }

  private static JsonNode items(
      String taskKind, String in, JsonNode input, Map<String, JsonNode> variables) {
    JsonNode items = Expressions.evaluateExpression(in, input, variables);
    if (!items.isArray()) {
      throw new IllegalArgumentException(
          taskKind + ".in must give an array, but " + in + " gave " + items.getNodeType());
    }
    return items;
  }

  private JsonNode checkLoopSize(JsonNode items) {
    int max = context.bounds().limits().loopItems();
    if (items.size() > max) {
      throw new IllegalArgumentException(
          "for.in gave %d items, more than %d (signalbox.runtime.runs.loop-items)"
              .formatted(items.size(), max));
    }
    return items;
  }

  private JsonNode checkMapSize(JsonNode items) {
    int max = context.bounds().beyond().mapItems();
    if (items.size() > max) {
      throw new IllegalArgumentException(
          "map.in gave %d items; a map goes over at most %d (signalbox.runtime.runs.extensions.map-items)"
              .formatted(items.size(), max));
    }
    return items;
  }

  private static Shape shapeOf(WorkflowTask task) {
    return switch (task) {
      case WorkflowTask.Do _ -> Shape.SEQUENCE;
      case WorkflowTask.For _ -> Shape.LOOP;
      case WorkflowTask.Fork _ -> Shape.FORK;
      case WorkflowTask.Try _ -> Shape.TRY;
      case WorkflowTask.Mapping map when map.onFailure() == OnFailure.COLLECT -> Shape.COLLECT;
      case WorkflowTask.Mapping _ -> Shape.MAP;
      case WorkflowTask.Compensate _ -> Shape.COMPENSATE;
      case WorkflowTask.Set _, WorkflowTask.Switch _, WorkflowTask.Raise _, WorkflowTask.Wait _ ->
          Shape.LEAF;
      case WorkflowTask.Emit _, WorkflowTask.Listen _, WorkflowTask.Call _ -> Shape.LEAF;
    };
  }

  /** Returns the index of the map item that encloses the execution, if any. */
  private static Optional<Integer> itemIndex(RunState state, TaskExecution execution) {
    for (TaskExecution current = execution;
        current != null;
        current = state.live().get(current.parent())) {
      if (current.work() instanceof TaskState.Item item) {
        return Optional.of(item.index());
      }
    }
    return Optional.empty();
  }
}
