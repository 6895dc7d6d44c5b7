package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.run.state.RepairState;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The approvals that a run's own tasks and its child workflows have granted. Unlike the approval of
 * a tool call, such an approval is bound to no arguments, so it covers only the data and the
 * definition with which it was requested. Not thread-safe.
 */
public final class ApprovalHistory {
  private final Set<String> requested = new LinkedHashSet<>();
  private final Map<String, String> tasksByChildDigest = new LinkedHashMap<>();
  private Optional<String> granted = Optional.empty();

  /**
   * Returns the first task of a definition that requests an approval. A question grants nothing.
   */
  static Optional<String> findApprovalTask(WorkflowDefinition definition) {
    return findCall(
        definition,
        it -> it.kind() == CallKind.APPROVAL && !it.with().path("question").booleanValue());
  }

  private static Optional<String> findCall(
      WorkflowDefinition definition, Predicate<WorkflowTask.Call> isWanted) {
    return definition.steps().values().stream()
        .filter(step -> step.task() instanceof WorkflowTask.Call call && isWanted.test(call))
        .map(WorkflowStep::pointer)
        .min(Comparator.naturalOrder());
  }

  static boolean isOfApprovalTask(RunEvent.ApprovalRequested request) {
    return request.tool().isEmpty()
        && !request.requestedBy().startsWith("run:")
        && RepairState.ruleOf(request.terms()).isEmpty();
  }

  public void apply(RunEvent event) {
    if (event instanceof RunEvent.ApprovalRequested it && isOfApprovalTask(it)) {
      requested.add(it.task());
    } else if (event instanceof RunEvent.ApprovalDecided it
        && requested.contains(it.task())
        && it.vote().decision().equals("approve")) {
      granted = Optional.of(it.task());
    } else if (event instanceof RunEvent.ChildPinned it) {
      tasksByChildDigest.putIfAbsent(it.digest(), it.task());
    } else if (event instanceof RunEvent.RunForked it && it.value().isPresent()) {
      // The run began again with another input.
      requested.clear();
      tasksByChildDigest.clear();
      granted = Optional.empty();
    }
  }

  /**
   * Returns the digests of the child workflows, each of which must be passed to {@link #addChild}.
   */
  public List<String> children() {
    return List.copyOf(tasksByChildDigest.keySet());
  }

  /** The child's own children are unknown here, so a child that has any counts as an approval. */
  public void addChild(WorkflowDefinition child) {
    if (findApprovalTask(child)
        .or(() -> findCall(child, it -> it.kind() == CallKind.WORKFLOW))
        .isPresent()) {
      granted = granted.or(() -> Optional.ofNullable(tasksByChildDigest.get(child.digest())));
    }
  }

  /** Returns a task whose approval was, or may have been, granted. */
  public Optional<String> granted() {
    return granted;
  }

  /** Returns the task whose approval the other definition would use for something else, if any. */
  Optional<String> findReused(WorkflowDefinition was, WorkflowDefinition now) {
    boolean hasSameTasks =
        Stream.of("do", "use", "input")
            .allMatch(it -> was.source().path(it).equals(now.source().path(it)));
    return granted
        .filter(_ -> !hasSameTasks)
        .or(
            () ->
                requested.stream()
                    .filter(it -> !source(was, it).equals(source(now, it)))
                    .findFirst());
  }

  private static Optional<JsonNode> source(WorkflowDefinition definition, String task) {
    return Optional.ofNullable(definition.steps().get(task)).map(WorkflowStep::source);
  }
}
