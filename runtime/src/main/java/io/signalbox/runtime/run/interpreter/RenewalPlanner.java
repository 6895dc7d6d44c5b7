package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.approval.ApprovalPreview;
import io.signalbox.protocol.approval.ApprovalTerms;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.ApprovalRenewal;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.definition.ChangedWrites;
import io.signalbox.runtime.definition.JsonHashes;
import io.signalbox.runtime.definition.RejectionRule;
import io.signalbox.runtime.run.state.RepairState;
import io.signalbox.runtime.run.state.RunState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Determines which of a run's approvals a migration must request again, and before which writes.
 * Not thread-safe.
 */
final class RenewalPlanner {
  private static final String RULE = RepairState.RULE_PREFIX + "changed-write:";
  private static final int MAX_RENEWALS = 20;

  private final WorkflowDefinition was;
  private final WorkflowDefinition now;
  private final Map<Long, RunEvent.ApprovalRequested> open = new TreeMap<>();

  /** The latest granted request of each task and each set of approvers. */
  private final Map<List<?>, RunEvent.ApprovalRequested> granted = new LinkedHashMap<>();

  private final Map<String, Set<String>> tasksByChild = new HashMap<>();
  private final Map<String, WorkflowDefinition> children = new TreeMap<>();

  RenewalPlanner(WorkflowDefinition was, WorkflowDefinition now) {
    this.was = was;
    this.now = now;
  }

  void apply(RunEvent event) {
    switch (event) {
      case RunEvent.ApprovalRequested it when ApprovalHistory.isOfApprovalTask(it) ->
          open.put(it.id(), it);
      case RunEvent.ApprovalDecided it when it.vote().decision().equals("approve") ->
          Optional.ofNullable(open.get(it.id()))
              .ifPresent(
                  request ->
                      granted.put(
                          List.of(it.task(), request.approvers(), request.quorum()), request));
      case RunEvent.TaskCompleted it -> open.remove(it.id());
      case RunEvent.TaskFaulted it -> open.remove(it.id());
      case RunEvent.TaskCancelled it -> open.remove(it.id());
      case RunEvent.ChildPinned it ->
          tasksByChild.computeIfAbsent(it.digest(), _ -> new HashSet<>()).add(it.task());
      default -> {} // No other event asks for an approval or grants one.
    }
  }

  void addChild(WorkflowDefinition child) {
    children.put(child.digest(), child);
  }

  /** Returns the reason why asking again cannot make up for the new version, if it cannot. */
  Optional<MigrationChecker.Difference> findObstacle(RunState state) {
    return Stream.of(
            open.values().stream()
                .filter(it -> isChanged(it.task()))
                .map(
                    it ->
                        new MigrationChecker.Difference(
                            it.task(),
                            "an open approval",
                            "another request. Migrate once it is decided")),
            granted.values().stream()
                .filter(it -> computesOtherTerms(it.task()))
                .map(
                    it ->
                        new MigrationChecker.Difference(
                            it.task(),
                            "a granted approval",
                            "another expression decides who approves. Fork the run from before this task")),
            plan(state).stream()
                .skip(MAX_RENEWALS)
                .map(
                    it ->
                        new MigrationChecker.Difference(
                            it.tasks().getFirst(),
                            "more than " + MAX_RENEWALS + " different approvals",
                            "each would be requested again. Start a new run")))
        .flatMap(it -> it)
        .findFirst();
  }

  /** Returns all renewals after the migration, including those of earlier migrations. */
  List<ApprovalRenewal> plan(RunState state) {
    var writes = new ChangedWrites(was, now);
    List<String> changed =
        open.isEmpty() && granted.isEmpty() && children.isEmpty() ? List.of() : writes.changed();
    // An open request that shows the planned call would be approved for the old one.
    Stream<ApprovalRenewal> own =
        Stream.concat(
                granted.values().stream(), open.values().stream().filter(RenewalPlanner::showsCall))
            .map(
                it ->
                    new ApprovalRenewal(
                        RULE
                            + JsonHashes.of(Json.tree(List.of(it.approvers(), it.quorum())))
                                .substring(7, 23)
                            + it.task(),
                        request(it),
                        isChanged(it.task()) ? writes.all() : changed));
    Map<String, ApprovalRenewal> all = new LinkedHashMap<>();
    Stream.of(
            RepairState.of(state).renewals().stream(),
            own,
            children.values().stream().flatMap(it -> ofChild(it, changed)))
        .flatMap(it -> it)
        .filter(it -> !it.tasks().isEmpty())
        .forEach(
            it ->
                all.merge(
                    it.rule(),
                    it,
                    (old, next) ->
                        new ApprovalRenewal(
                            next.rule(),
                            next.request(),
                            Stream.concat(old.tasks().stream(), next.tasks().stream()).toList())));
    return List.copyOf(all.values());
  }

  private static boolean showsCall(RunEvent.ApprovalRequested request) {
    return request
        .terms()
        .flatMap(ApprovalPreview::read)
        .flatMap(ApprovalPreview::data)
        .filter(it -> it.has("plannedCall"))
        .isPresent();
  }

  /** Returns the request as it was made, with the values that the new version writes out. */
  private JsonNode request(RunEvent.ApprovalRequested made) {
    ApprovalTerms terms = made.terms().orElse(ApprovalTerms.NONE);
    ObjectNode request = Json.object().put("title", made.title()).put("quorum", made.quorum());
    request.put("reasonRequired", terms.reasonRequired()).put("delegable", terms.delegable());
    request.set("details", made.details());
    request.set("approvers", Json.tree(made.approvers()));
    request.set("notify", Json.tree(made.channels()));
    request.set("neverBy", Json.tree(terms.neverBy()));
    return withLiterals(request, arguments(now, made.task()));
  }

  /** The administrators stand in for approvers whom a child computes, or who decide below it. */
  private Stream<ApprovalRenewal> ofChild(WorkflowDefinition child, List<String> changed) {
    // A new child requests its own approvals.
    List<String> tasks =
        changed.stream()
            .filter(it -> !tasksByChild.getOrDefault(child.digest(), Set.of()).contains(it))
            .toList();
    return child.steps().values().stream()
        .filter(
            it ->
                RejectionRule.isApproval(it)
                    ? !RejectionRule.isQuestion(it)
                    : it.task() instanceof WorkflowTask.Call call
                        && call.kind() == CallKind.WORKFLOW)
        .map(it -> RejectionRule.isApproval(it) ? it.pointer() : "")
        .sorted()
        .map(
            it -> {
              ObjectNode request =
                  Json.object().put("title", "Continue after the workflow " + child.ref().name());
              request.putArray("approvers").add("role:" + Role.ADMIN);
              return new ApprovalRenewal(
                  RULE + child.digest() + it, withLiterals(request, arguments(child, it)), tasks);
            });
  }

  private static JsonNode withLiterals(ObjectNode request, JsonNode arguments) {
    arguments
        .propertyStream()
        .filter(it -> !isComputed(it.getValue()))
        .forEach(it -> request.set(it.getKey(), it.getValue()));
    return request.without("question");
  }

  private boolean isChanged(String task) {
    return !arguments(was, task).equals(arguments(now, task));
  }

  private boolean computesOtherTerms(String task) {
    return Stream.of("approvers", "quorum", "neverBy")
        .anyMatch(
            it ->
                isComputed(arguments(now, task).path(it))
                    && !arguments(now, task).path(it).equals(arguments(was, task).path(it)));
  }

  private static boolean isComputed(JsonNode value) {
    return value.toString().contains("${");
  }

  private static JsonNode arguments(WorkflowDefinition definition, String task) {
    WorkflowStep step = definition.steps().get(task);
    return step != null && step.task() instanceof WorkflowTask.Call call
        ? call.with()
        : Json.object();
  }
}
