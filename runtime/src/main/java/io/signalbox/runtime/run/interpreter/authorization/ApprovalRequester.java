package io.signalbox.runtime.run.interpreter.authorization;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.approval.ApprovalPolicy;
import io.signalbox.protocol.approval.ApprovalPreview;
import io.signalbox.protocol.approval.ApprovalTerms;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.ApprovalView.Escalation;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.TaskCall;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.definition.EditableData;
import io.signalbox.runtime.definition.JsonHashes;
import io.signalbox.runtime.policy.PolicyCheckResult;
import io.signalbox.runtime.policy.PolicyDecision;
import io.signalbox.runtime.run.interpreter.decision.DecisionContext;
import io.signalbox.runtime.run.state.RunStartInfo;
import io.signalbox.runtime.run.state.TaskExecution;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Requests the approval of a task or a tool call, and determines who is asked. */
public record ApprovalRequester(DecisionContext context) {
  /** Starts a {@code call: approval} task. */
  public void requestForTask(TaskExecution execution, JsonNode with) {
    UnaryOperator<ApprovalTerms> addPreview =
        it -> new ApprovalPreviewer(context).addTo(it, execution);
    request(execution, with, EditableData.read(with), "workflow-definition", addPreview);
  }

  /** Asks whether the task of a repaired run may write, with the arguments of an approval task. */
  public void requestForRepair(
      TaskExecution execution, JsonNode with, String rule, ApprovalPreview preview) {
    request(execution, with, Optional.empty(), rule, preview::storeIn);
  }

  private void request(
      TaskExecution execution,
      JsonNode with,
      Optional<EditableData> editable,
      String rule,
      UnaryOperator<ApprovalTerms> addPreview) {

    // A question grants no permission, so the principal that started the run may answer it.
    boolean isQuestion = with.path("question").asBoolean(false);
    List<Escalation> steps = new ArrayList<>();
    for (JsonNode step : with.path("escalate")) {
      steps.add(
          new Escalation(
              context.now().plus(context.durationFromNow(step.path("after"))),
              withOwnerLeads(texts(step.path("to"))),
              Optional.of(texts(step.path("notify")))));
    }
    List<String> neverBy = texts(with.path("neverBy"));
    context.record(
        new RunEvent.ApprovalRequested(
            execution.id(),
            execution.task(),
            context.keyOf(execution),
            with.path("title").asText("Approval of " + execution.task()),
            with.path("details").isMissingNode() ? Json.object() : with.path("details"),
            Optional.empty(),
            editable.map(EditableData::data),
            editable.map(it -> JsonHashes.of(it.data())),
            Optional.empty(),
            isQuestion ? "run:" + context.run().id() : context.requester(),
            approvers(texts(with.path("approvers"))),
            Math.max(1, with.path("quorum").asInt(1)),
            with.hasNonNull("expires")
                ? Optional.of(context.now().plus(context.durationFromNow(with.get("expires"))))
                : Optional.empty(),
            steps,
            texts(with.path("notify")),
            Optional.of(
                addPreview.apply(
                    new ApprovalTerms(
                        List.of(rule),
                        List.of(),
                        with.path("reasonRequired").asBoolean(isQuestion),
                        isQuestion ? neverBy : excludedApprovers(neverBy),
                        with.path("delegable").asBoolean(true),
                        Optional.empty(),
                        editable.map(EditableData::schema))))));
  }

  /**
   * While teams are separated, a request that names nobody asks the team's leads and the
   * administrators.
   */
  public List<String> approvers(List<String> named) {
    Teams teams = context.rules().accessRules().roles().teams();
    if (!named.isEmpty() || !teams.separated()) {
      return withOwnerLeads(named);
    }
    Stream<String> leads =
        context.state().startInfo().owner().team().map(teams.defined()::get).stream()
            .flatMap(it -> it.leads().stream().sorted());
    return Stream.concat(leads, Stream.of("role:" + Role.ADMIN)).toList();
  }

  /** Names the paying team's leads in place of the placeholder, or else the administrators. */
  private List<String> withOwnerLeads(List<String> named) {
    if (!named.contains(Teams.OWNER_LEADS)) {
      return named;
    }
    Teams teams = context.rules().accessRules().roles().teams();
    Optional<String> team = context.state().startInfo().owner().team();
    String role =
        team.map(teams.defined()::get)
            .filter(it -> !it.leads().isEmpty())
            .map(it -> Teams.leadRoleOf(it.name()))
            .orElse(Role.ADMIN);
    return named.stream()
        .map(it -> it.equals(Teams.OWNER_LEADS) ? "role:" + role : it)
        .distinct()
        .toList();
  }

  /**
   * Returns the excluded approvers. A principal that the caller acts for counts as a requester too.
   */
  private List<String> excludedApprovers(List<String> others) {
    var behalf = context.state().begun().flatMap(RunStartInfo::caller).flatMap(Caller::behalf);
    return Stream.concat(others.stream(), behalf.stream().map(Caller.Behalf::id))
        .distinct()
        .toList();
  }

  private static List<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).toList();
  }

  /** Requests one approval for these rules, and shows the further details with it. */
  public void requestForCall(
      TaskExecution execution,
      ToolDefinition tool,
      JsonNode arguments,
      String agent,
      List<PolicyCheckResult.RequireApproval> approvals,
      Set<String> granted,
      ObjectNode furtherDetails) {
    ApprovalPolicy policy = tool.approval().orElse(ApprovalPolicy.PLAIN);
    ObjectNode details = details(tool, agent, approvals).setAll(furtherDetails);
    new UserRequestRecorder(context).recordIn(details, execution, tool);
    if (policy.repairArguments()) {
      HeldArgumentCheck.describeErrors(tool.parameters(), arguments)
          .ifPresent(it -> details.put(ApprovalView.ARGUMENT_ERRORS_FIELD, it));
    }
    String target =
        TaskCall.find(Optional.of(tool.name()), details).map(TaskCall::target).orElse(tool.name());
    context.record(
        new RunEvent.ApprovalRequested(
            execution.id(),
            execution.task(),
            context.keyOf(execution),
            "Call " + target,
            details,
            Optional.of(tool.name()),
            Optional.of(arguments),
            Optional.of(JsonHashes.of(arguments)),
            Optional.of(tool.risk().text()),
            context.requester(),
            approvers(approvals.getFirst().approvers()),
            policy.quorum(),
            policy.expires().map(context.now()::plus),
            policy.escalate().stream()
                .map(
                    step ->
                        new Escalation(
                            context.now().plus(step.after()),
                            withOwnerLeads(step.to()),
                            Optional.of(step.channels())))
                .toList(),
            policy.channels(),
            Optional.of(
                new ApprovalTerms(
                    approvals.stream().map(PolicyCheckResult.RequireApproval::rule).toList(),
                    List.copyOf(granted),
                    policy.reasonRequired(),
                    excludedApprovers(policy.excludeOwner() ? owners(agent) : List.of()),
                    policy.delegable(),
                    Optional.of(reasons(approvals)),
                    Optional.empty()))));
  }

  private List<String> owners(String agent) {
    return Optional.ofNullable(context.rules().agents().get(agent))
        .flatMap(AgentDefinition::owner)
        .stream()
        .toList();
  }

  private static JsonNode reasons(List<PolicyCheckResult.RequireApproval> approvals) {
    var reasons = Json.object();
    approvals.forEach(it -> reasons.put(it.rule(), it.reason()));
    return reasons;
  }

  private static ObjectNode details(
      ToolDefinition tool, String agent, List<PolicyCheckResult.RequireApproval> approvals) {
    var details = Json.object().put("description", tool.description());
    details.set("reasons", PolicyDecision.reasons(approvals));
    ApprovedTools.recordIn(details, tool);
    return agent.isEmpty() ? details : details.put("agent", agent);
  }
}
