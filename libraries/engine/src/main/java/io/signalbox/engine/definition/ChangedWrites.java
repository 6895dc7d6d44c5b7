package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.jq.FieldTracker.Places;
import io.signalbox.protocol.definition.CatchClause;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Compares two versions of a workflow, and finds the tasks whose writes may differ. A write may
 * differ if its own call has changed, or a task that leads to it, or data that it uses.
 */
public record ChangedWrites(WorkflowDefinition was, WorkflowDefinition now) {
  /** Beyond this number of changed tasks, every write counts as changed. */
  private static final int MAX_CHANGES = 50;

  private static final List<String> SHARED_PARTS =
      List.of("/input/from", "/evaluate", "/use/extensions", "/use/authentications");

  /** An expression that only reads the run's input, a secret or the item of a loop. */
  private static final Pattern FIXED_VALUE =
      Pattern.compile(
          "\\$\\{\\s*\\$(?!(?:context|input|output|task|compensated|workflow\\.definition)\\b)[\\w.]+\\s*}");

  /** Returns the pointers of all tasks of the new version that may write. */
  public List<String> all() {
    return writesAmong(now.steps().values().stream());
  }

  /** Returns the pointers of those whose write may differ. */
  public List<String> changed() {
    List<WorkflowStep> changed =
        now.steps().values().stream()
            .filter(
                it ->
                    differs(it, ChangedWrites::work)
                        || differs(it, ChangedWrites::flow)
                        || differs(it, ChangedWrites::output))
            .toList();
    return changed.size() > MAX_CHANGES
            || !now.steps().keySet().containsAll(was.steps().keySet())
            || SHARED_PARTS.stream()
                .anyMatch(it -> !was.source().at(it).equals(now.source().at(it)))
        ? all()
        : writesAmong(changed.stream().flatMap(this::affectedBy));
  }

  private Stream<WorkflowStep> affectedBy(WorkflowStep step) {
    Stream<WorkflowStep> following = DecisionFlow.of(now, step, Places.ROOT).later().stream();
    Stream<WorkflowStep> compensations =
        now.steps().values().stream()
            .filter(it -> it.pointer().contains("/metadata/signalbox/compensate/"));
    List<WorkflowStep> later = Stream.concat(following, compensations).toList();
    boolean changesFlow = differs(step, ChangedWrites::flow);
    boolean changesWork = changesFlow || differs(step, ChangedWrites::work);
    boolean changesPath =
        changesFlow
            || later.stream().anyMatch(ChangedWrites::branches)
            || now.source().has("evaluate");
    return Stream.concat(
        now.steps().values().stream()
            .filter(it -> changesWork && (it.pointer() + "/").startsWith(step.pointer() + "/")),
        later.stream().filter(it -> changesPath || usesData(it)));
  }

  private static List<String> writesAmong(Stream<WorkflowStep> steps) {
    var writes = steps.filter(it -> RejectionRule.mayWrite(it, _ -> Optional.empty()));
    return writes.map(WorkflowStep::pointer).distinct().sorted().toList();
  }

  private boolean differs(WorkflowStep step, Function<WorkflowStep, List<?>> part) {
    WorkflowStep before = was.steps().get(step.pointer());
    return before == null || !part.apply(before).equals(part.apply(step));
  }

  /** Returns what a task itself does, without its subtasks. */
  private static List<?> work(WorkflowStep step) {
    Object own =
        switch (step.task()) {
          case WorkflowTask.Do _, WorkflowTask.Try _, WorkflowTask.Wait _ -> "";
          case WorkflowTask.For it -> List.of(it.each(), it.at(), it.in(), it.whilst());
          case WorkflowTask.Mapping it -> List.of(it.each(), it.at(), it.in(), it.onFailure());
          case WorkflowTask.Fork it -> it.compete();
          case WorkflowTask.Listen it ->
              List.of(
                  it.to(),
                  it.read(),
                  it.foreach().map(each -> List.of(each.item(), each.outputAs(), each.exportAs())));
          case WorkflowTask.Set _,
              WorkflowTask.Switch _,
              WorkflowTask.Raise _,
              WorkflowTask.Emit _,
              WorkflowTask.Call _,
              WorkflowTask.Compensate _ ->
              step.task();
        };
    return List.of(own, step.inputFrom(), step.source().path("input"));
  }

  /** Returns what decides whether, and how often, other tasks run. */
  private static List<?> flow(WorkflowStep step) {
    Object errors =
        step.task() instanceof WorkflowTask.Try(var _, CatchClause it)
            ? List.of(it.with(), it.when(), it.exceptWhen(), it.retry())
            : step.source().path("raise");
    boolean isApproval = RejectionRule.isApproval(step);
    JsonNode cases = step.source().path("switch");
    return List.of(step.task().getClass(), isApproval, step.when(), step.then(), cases, errors);
  }

  private static List<?> output(WorkflowStep step) {
    JsonNode source = step.source();
    return List.of(step.outputAs(), step.exportAs(), source.path("output"), source.path("export"));
  }

  private static boolean branches(WorkflowStep step) {
    return step.when().isPresent()
        || step.task() instanceof WorkflowTask.Switch
        || step.task() instanceof WorkflowTask.For
        || step.task() instanceof WorkflowTask.Mapping;
  }

  private static boolean usesData(WorkflowStep step) {
    return step.task() instanceof WorkflowTask.Call it
        ? usesData(it.with())
        : step.task() instanceof WorkflowTask.Emit emit && usesData(emit.event());
  }

  /** A brace begins an expression, or a variable of a URI template. */
  private static boolean usesData(JsonNode template) {
    return FIXED_VALUE.matcher(template.asText()).replaceAll("").contains("{")
        || template.propertyStream().anyMatch(it -> it.getKey().contains("{"))
        || template.valueStream().anyMatch(ChangedWrites::usesData);
  }
}
