package io.signalbox.engine.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import io.signalbox.engine.definition.RejectionRule;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.RunEvent;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The approvals that a run's own tasks and its child workflows have granted. Unlike the approval of
 * a tool call, such an approval is bound to no arguments, so it covers only the data and the
 * definition with which it was requested. Not thread-safe.
 */
public final class ApprovalHistory {
  private final Set<String> requested = new LinkedHashSet<>();
  private final Map<Long, RunEvent.ApprovalRequested> open = new TreeMap<>();

  /** The latest granted request of each task and each set of approvers. */
  private final Map<List<?>, RunEvent.ApprovalRequested> grants = new LinkedHashMap<>();

  private final Multimap<String, String> tasksByChildDigest = LinkedHashMultimap.create();
  private final Map<String, WorkflowDefinition> children = new LinkedHashMap<>();

  /**
   * Returns the first task of a definition that requests an approval. A question grants nothing.
   */
  static Optional<String> findApprovalTask(WorkflowDefinition definition) {
    return definition.steps().values().stream()
        .filter(it -> grantsApproval(it) || it.source().path("with").has("approval"))
        .map(WorkflowStep::pointer)
        .min(Comparator.naturalOrder());
  }

  private static boolean grantsApproval(WorkflowStep step) {
    return RejectionRule.isApproval(step) && !RejectionRule.isQuestion(step);
  }

  /**
   * Returns the tasks of a child that may grant an approval. Its own children are unknown here, so
   * each counts.
   */
  static Stream<WorkflowStep> approvingTasks(WorkflowDefinition child) {
    return child.steps().values().stream()
        .filter(
            it ->
                grantsApproval(it)
                    || (it.task() instanceof WorkflowTask.Call call
                        && call.kind() == CallKind.WORKFLOW));
  }

  public void apply(RunEvent event) {
    switch (event) {
      case RunEvent.ApprovalRequested it when HoldReason.of(it) == HoldReason.Review.TASK -> {
        requested.add(it.task());
        open.put(it.id(), it);
      }
      case RunEvent.ApprovalDecided it when it.vote().decision().equals("approve") ->
          Optional.ofNullable(open.get(it.id()))
              .ifPresent(own -> grants.put(List.of(it.task(), own.approvers(), own.quorum()), own));
      case RunEvent.TaskCompleted it -> open.remove(it.id());
      case RunEvent.TaskFaulted it -> open.remove(it.id());
      case RunEvent.TaskCancelled it -> open.remove(it.id());
      case RunEvent.ChildPinned it -> tasksByChildDigest.put(it.digest(), it.task());
      // The run began again with another input.
      case RunEvent.RunForked it when it.value().isPresent() ->
          Stream.of(requested, open(), grants(), tasksByChildDigest.values())
              .forEach(Collection::clear);
      default -> {} // No other event asks for an approval or grants one.
    }
  }

  /**
   * Returns the digests of the child workflows, each of which must be passed to {@link #addChild}.
   */
  public List<String> children() {
    return List.copyOf(tasksByChildDigest.keySet());
  }

  public void addChild(WorkflowDefinition child) {
    approvingTasks(child).findAny().ifPresent(_ -> children.put(child.digest(), child));
  }

  Collection<RunEvent.ApprovalRequested> open() {
    return open.values();
  }

  Collection<RunEvent.ApprovalRequested> grants() {
    return grants.values();
  }

  Collection<WorkflowDefinition> approvingChildren() {
    return children.values();
  }

  Collection<String> callersOf(WorkflowDefinition child) {
    return tasksByChildDigest.get(child.digest());
  }

  /** Returns a task whose approval was, or may have been, granted. */
  public Optional<String> granted() {
    return grants().stream()
        .map(RunEvent.ApprovalRequested::task)
        .reduce((_, later) -> later)
        .or(() -> approvingChildren().stream().flatMap(it -> callersOf(it).stream()).findFirst());
  }

  /** Returns the task whose approval the other definition would use for something else, if any. */
  Optional<String> findReused(WorkflowDefinition was, WorkflowDefinition now) {
    boolean hasSameTasks =
        Stream.of("do", "use", "input")
            .allMatch(it -> was.source().path(it).equals(now.source().path(it)));
    Optional<String> granted = granted().filter(_ -> !hasSameTasks);
    Predicate<String> isChanged = it -> !source(was, it).equals(source(now, it));
    return granted.or(() -> requested.stream().filter(isChanged).findFirst());
  }

  private static Optional<JsonNode> source(WorkflowDefinition definition, String task) {
    return Optional.ofNullable(definition.steps().get(task)).map(WorkflowStep::source);
  }
}
