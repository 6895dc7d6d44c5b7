package io.signalbox.engine.run.interpreter;

import static io.signalbox.engine.run.interpreter.MigrationDifference.differs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.definition.ChangedWrites;
import io.signalbox.engine.definition.JsonHashes;
import io.signalbox.engine.definition.RejectionRule;
import io.signalbox.engine.run.state.RepairState;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.approval.ApprovalPreview;
import io.signalbox.protocol.approval.ApprovalTerms;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.ApprovalRenewal;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.RunEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Determines which of a run's approvals a migration must request again, and before which writes.
 */
record RenewalPlanner(ApprovalHistory approvals, WorkflowDefinition was, WorkflowDefinition now) {
  private static final String RULE = HoldReason.REPAIR_RULE_PREFIX + "changed-write:";
  private static final int MAX_RENEWALS = 20;

  /** Returns the reason why asking again cannot make up for the new version, if it cannot. */
  Optional<MigrationDifference> findObstacle(RunState state) {
    for (RunEvent.ApprovalRequested it : approvals.open()) {
      if (isChanged(it.task())) {
        return differs(
            it.task(), "an open approval", "another request. Migrate once it is decided");
      }
    }
    for (RunEvent.ApprovalRequested it : approvals.grants()) {
      if (computesOtherTerms(it.task())) {
        return differs(
            it.task(),
            "a granted approval",
            "another expression decides who approves. Fork the run from before this task");
      }
    }
    String before = "more than " + MAX_RENEWALS + " different approvals";
    String after = "each would be requested again. Start a new run";
    return plan(state).size() > MAX_RENEWALS ? differs("/do", before, after) : Optional.empty();
  }

  /** Returns all renewals after the migration, including those of earlier migrations. */
  List<ApprovalRenewal> plan(RunState state) {
    List<ApprovalRenewal> all = new ArrayList<>(RepairState.of(state).renewals());
    List<RunEvent.ApprovalRequested> requests = new ArrayList<>(approvals.grants());
    // An open request that shows the planned call would be approved for the old one.
    approvals.open().stream().filter(RenewalPlanner::showsCall).forEach(requests::add);
    var writes = new ChangedWrites(was, now);
    List<String> changed =
        requests.isEmpty() && approvals.granted().isEmpty() ? List.of() : writes.changed();
    for (RunEvent.ApprovalRequested it : requests) {
      String terms =
          JsonHashes.of(Json.tree(List.of(it.approvers(), it.quorum()))).substring(7, 23);
      List<String> tasks = isChanged(it.task()) ? writes.all() : changed;
      all.add(new ApprovalRenewal(RULE + terms + it.task(), request(it), tasks));
    }
    approvals.approvingChildren().forEach(it -> ofChild(it, changed).forEach(all::add));
    all.removeIf(it -> it.tasks().isEmpty());
    Map<String, ApprovalRenewal> byRule = new LinkedHashMap<>();
    all.forEach(it -> byRule.merge(it.rule(), it, (old, next) -> next.plus(old.tasks())));
    return List.copyOf(byRule.values());
  }

  private static boolean showsCall(RunEvent.ApprovalRequested request) {
    var data = request.terms().flatMap(ApprovalPreview::read).flatMap(ApprovalPreview::data);
    return data.filter(it -> it.has("plannedCall")).isPresent();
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
        changed.stream().filter(it -> !approvals.callersOf(child).contains(it)).toList();
    return ApprovalHistory.approvingTasks(child)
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
