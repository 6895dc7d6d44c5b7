package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.jq.FieldTracker;
import io.signalbox.jq.FieldTracker.Places;
import io.signalbox.protocol.definition.FlowDirective;
import io.signalbox.protocol.definition.StepList;
import io.signalbox.protocol.definition.SubscriptionIterator;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowExtension;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What a workflow can do with the decision or the edit that one of its tasks returns, on any path
 * through the definition. It follows the data through inputs, outputs, the context and variables.
 *
 * @param isRead whether an expression, a schema or the receiver of a call can read the decision
 * @param isReturned whether the workflow's output can contain the decision
 * @param later the steps that can run after the task or beside it
 */
public record DecisionFlow(boolean isRead, boolean isReturned, List<WorkflowStep> later) {
  private static final String DECISION = "decision";
  private static final int MAX_VISITS = 50_000;

  public DecisionFlow {
    later = List.copyOf(later);
  }

  /** Follows the output of an approval, which lies at these places in the task's raw output. */
  public static DecisionFlow of(WorkflowDefinition definition, WorkflowStep source, Places places) {
    // The reason is the answer to a question.
    return of(
        definition,
        source,
        places,
        RejectionRule.isQuestion(source)
            ? Set.of(DECISION, "decisions", "reason")
            : Set.of(DECISION, "decisions"));
  }

  /** Follows these fields of the object at these places. */
  public static DecisionFlow of(
      WorkflowDefinition definition, WorkflowStep source, Places places, Set<String> fields) {
    Walker walker = new Walker(definition, source, places, fields);
    Data end;
    do {
      walker.hasChanged = false;
      var rootScope = new Scope("", Map.of());
      end = walker.list(definition.root(), Data.BEFORE, rootScope).plus(walker.known("end"));
    } while (walker.hasChanged && walker.visits < MAX_VISITS);
    Map<String, Places> variables = Map.of("context", end.context(), "output", end.value());
    Places output = walker.transform(definition.outputAs(), end.value(), variables);
    // An unfinished analysis must assume that any step follows.
    var laterSteps =
        (walker.visits < MAX_VISITS ? walker.later : new TreeMap<>(definition.steps())).values();
    return new DecisionFlow(walker.tracker.isRead(), !output.isEmpty(), List.copyOf(laterSteps));
  }

  /** Where the decision may be at one point of the workflow, if that can follow the decision. */
  private record Data(boolean isLater, Places value, Places context) {
    static final Data BEFORE = new Data(false, Places.NOWHERE, Places.NOWHERE);

    Data plus(Data other) {
      return new Data(
          isLater || other.isLater, value.plus(other.value), context.plus(other.context));
    }

    Data with(Places other) {
      return new Data(isLater, other, context);
    }
  }

  /** The variables of a step. Within an extension, {@code extended} is the step that it extends. */
  private record Scope(String extended, Map<String, Places> variables) {
    Scope with(String name, Places value) {
      Map<String, Places> more = new HashMap<>(variables);
      more.put(name, value);
      return new Scope(extended, more);
    }

    Scope withTask(String field, Places value) {
      boolean isOwnInput = extended.isEmpty() && field.equals("input");
      Places kept = isOwnInput ? Places.NOWHERE : variables.getOrDefault("task", Places.NOWHERE);
      return with(field, value).with("task", kept.plus(value.under(field)));
    }
  }

  /** Walks the definition. What it knows about each point only grows, so repeated walks settle. */
  private static final class Walker {
    private final WorkflowDefinition definition;
    private final WorkflowStep source;
    private final Places places;
    private final FieldTracker tracker;
    private final Map<String, Data> points = new HashMap<>();
    private final Map<String, WorkflowStep> later = new LinkedHashMap<>();
    private boolean hasChanged;
    private int visits;

    /** What the steps of the current composite task have left in the context at any time. */
    private Data passed = Data.BEFORE;

    Walker(WorkflowDefinition definition, WorkflowStep source, Places places, Set<String> fields) {
      this.definition = definition;
      this.source = source;
      this.places = places;
      tracker = new FieldTracker(fields);
    }

    Data known(String point) {
      return points.getOrDefault(point, Data.BEFORE);
    }

    private Data reach(String point, Data data) {
      Data all = known(point).plus(data);
      hasChanged |= !all.equals(known(point));
      points.put(point, all);
      return all;
    }

    Data list(StepList steps, Data input, Scope scope) {
      Data next = input;
      Data exit = Data.BEFORE;
      for (WorkflowStep step : steps.list()) {
        Data before = reach(scope.extended() + step.pointer(), next);
        Data after = step(step, before, scope);
        next = step.when().isPresent() ? before : Data.BEFORE;
        for (FlowDirective directive : directives(step)) {
          switch (directive) {
            case FlowDirective.Continue _ -> next = next.plus(after);
            case FlowDirective.Exit _ -> exit = exit.plus(after);
            case FlowDirective.End _ -> reach("end", after);
            case FlowDirective.Goto(String name) -> {
              Optional<WorkflowStep> target = steps.findByName(name);
              target.ifPresent(it -> reach(scope.extended() + it.pointer(), after));
              exit = target.isPresent() ? exit : exit.plus(after);
            }
          }
        }
      }
      return exit.plus(next);
    }

    private static List<FlowDirective> directives(WorkflowStep step) {
      List<WorkflowTask.Case> cases =
          step.task() instanceof WorkflowTask.Switch it ? it.cases() : List.of();
      boolean hasDefault = cases.stream().anyMatch(it -> it.when().isEmpty());
      Stream<FlowDirective> caseFlows = cases.stream().map(WorkflowTask.Case::then);
      return Stream.concat(caseFlows, Stream.of(step.then()).filter(_ -> !hasDefault)).toList();
    }

    private Data step(WorkflowStep step, Data raw, Scope outer) {
      if (++visits >= MAX_VISITS) {
        return raw;
      }
      Scope start = outer.with("context", raw.context()).withTask("input", raw.value());
      test(step.when(), raw.value(), start);
      validate(step, "input", raw.value());
      Places input = transform(step.inputFrom(), raw.value(), start.variables());
      Data entered = extend(step, WorkflowExtension::before, raw.with(input), start);
      if (entered.isLater()) {
        later.put(step.pointer(), step);
      }
      Scope own = start.with("input", input).with("context", entered.context());
      Data enclosing = passed;
      passed = entered.with(Places.NOWHERE);
      Data result = task(step, entered, own);
      if (step.pointer().equals(source.pointer())) {
        result = new Data(true, places, result.context());
      }
      Scope ended = own.withTask("output", result.value());
      result = extend(step, WorkflowExtension::after, result, ended);
      ended = ended.with("context", result.context());
      Places output = transform(step.outputAs(), result.value(), ended.variables());
      validate(step, "output", output);
      Map<String, Places> variables = ended.with("output", output).variables();
      Places context =
          step.exportAs().map(it -> tracker.filter(it, output, variables)).orElse(result.context());
      validate(step, "export", context);
      Data after = new Data(result.isLater(), output, context);
      Data inside = passed.plus(after.with(Places.NOWHERE));
      step.beyond().compensation().ifPresent(it -> list(it, Data.BEFORE, outer));
      passed = enclosing.plus(inside);
      return after;
    }

    private Data task(WorkflowStep step, Data input, Scope scope) {
      Places value = input.value();
      Data without = input.with(Places.NOWHERE);
      String again = scope.extended() + step.pointer() + " again";
      return switch (step.task()) {
        case WorkflowTask.Do it -> list(it.body(), input, scope);
        case WorkflowTask.Set it ->
            input.with(tracker.template(it.value(), value, scope.variables()));
        case WorkflowTask.Switch it -> {
          it.cases().forEach(option -> test(option.when(), value, scope));
          yield input;
        }
        case WorkflowTask.For it -> {
          Data each = reach(again, input);
          Scope body =
              scope.with(it.each(), item(it.in(), value, scope)).with("context", each.context());
          test(it.whilst(), each.value(), body);
          yield reach(again, list(it.body(), each, body));
        }
        case WorkflowTask.Mapping it -> {
          Places item = item(it.in(), value, scope);
          Data itemInput = input.with(value.plus(item)).plus(known(again));
          Places each = list(it.body(), itemInput, scope.with(it.each(), item)).value();
          Places collected =
              it.onFailure() == WorkflowTask.OnFailure.COLLECT ? each.under("output") : each;
          yield reach(again, passed).with(collected.inArray());
        }
        case WorkflowTask.Fork it -> {
          Places all = Places.NOWHERE;
          for (int i = 0; i < it.branches().size(); i++) {
            StepList branch = new StepList(step.pointer(), List.of(it.branches().get(i)));
            Places each = list(branch, input.plus(known(again)), scope).value();
            all = all.plus(it.compete() ? each : each.under(Integer.toString(i)));
          }
          yield reach(again, passed).with(all);
        }
        case WorkflowTask.Try it -> {
          Data done = list(it.body(), input.plus(known(again)), scope);
          Data failed = passed.with(value);
          Scope caught = scope.with("context", failed.context());
          test(it.caught().when(), value, caught);
          test(it.caught().exceptWhen(), value, caught);
          it.caught().retry().ifPresent(_ -> reach(again, failed));
          yield done.plus(
              it.caught().handler().map(steps -> list(steps, failed, scope)).orElse(failed));
        }
        case WorkflowTask.Listen it -> {
          send(step.source().path("listen"), value, scope);
          yield it.foreach().map(each -> consume(each, again, without, scope)).orElse(without);
        }
        case WorkflowTask.Call it -> {
          send(it.with(), value, scope);
          tracker.uriTemplates(it.with(), value);
          yield it.with().path("await").asBoolean(true) ? without : input;
        }
        case WorkflowTask.Emit it -> {
          send(it.event(), value, scope);
          yield without;
        }
        case WorkflowTask.Raise it -> {
          send(it.error(), value, scope);
          yield Data.BEFORE;
        }
        case WorkflowTask.Wait it -> {
          send(it.duration(), value, scope);
          yield input;
        }
        case WorkflowTask.Compensate _ -> without;
      };
    }

    private Data consume(SubscriptionIterator each, String again, Data input, Scope scope) {
      Data start = reach(again, input);
      Data done = each.body().map(it -> list(it, start, scope)).orElse(start);
      Scope ended = scope.with("context", done.context());
      Places output =
          transform(each.outputAs(), done.value(), ended.with("output", done.value()).variables());
      Places context =
          each.exportAs()
              .map(it -> tracker.filter(it, output, ended.with("output", output).variables()))
              .orElse(done.context());
      return reach(again, new Data(done.isLater(), Places.NOWHERE, context)).with(output.inArray());
    }

    private Data extend(
        WorkflowStep step,
        Function<WorkflowExtension, Optional<StepList>> part,
        Data data,
        Scope scope) {
      Data result = data;
      for (WorkflowExtension extension : definition.extensions()) {
        Optional<StepList> steps = part.apply(extension);
        if (scope.extended().isEmpty()
            && steps.isPresent()
            && extension.extendsKind(TaskKinds.of(step.source()))) {
          test(extension.when(), scope.variables().getOrDefault("input", Places.NOWHERE), scope);
          Data extended = list(steps.get(), result, new Scope(step.pointer(), scope.variables()));
          result = result.plus(extended.with(Places.NOWHERE));
        }
      }
      return result;
    }

    Places transform(Optional<JsonNode> filter, Places value, Map<String, Places> variables) {
      return filter.map(it -> tracker.filter(it, value, variables)).orElse(value);
    }

    private Places item(String items, Places value, Scope scope) {
      return tracker.element(tracker.expression(items, value, scope.variables()));
    }

    private void test(Optional<String> condition, Places value, Scope scope) {
      condition.ifPresent(it -> tracker.expression(it, value, scope.variables()));
    }

    private void send(JsonNode template, Places value, Scope scope) {
      tracker.read(tracker.template(template, value, scope.variables()));
    }

    private void validate(WorkflowStep step, String section, Places value) {
      if (step.source().path(section).path("schema").findValue(DECISION) != null) {
        tracker.check(value, DECISION);
      }
    }
  }
}
