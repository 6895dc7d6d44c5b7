package io.signalbox.engine.run.interpreter.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;
import io.signalbox.engine.definition.JsonHashes;
import io.signalbox.engine.policy.PolicyCheckResult.RequireApproval;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.policy.SteeredCallConfirmation;
import io.signalbox.engine.policy.condition.PolicySet;
import io.signalbox.engine.policy.delegation.ModelCallPermissionCheck;
import io.signalbox.engine.run.interpreter.authorization.ApprovedTools;
import io.signalbox.engine.run.interpreter.authorization.CurrentConditions;
import io.signalbox.engine.run.interpreter.authorization.FactSupplier;
import io.signalbox.engine.run.interpreter.authorization.PseudonymRestorer;
import io.signalbox.engine.run.interpreter.authorization.ToolCallAuthorizer;
import io.signalbox.engine.run.interpreter.decision.AccountSelector;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.RunCallers;
import io.signalbox.engine.run.interpreter.decision.WorkflowSecretAccess;
import io.signalbox.engine.run.state.AttemptHistory;
import io.signalbox.engine.run.state.CallApprovals;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.engine.run.state.PlanningCalls;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunWaits;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.action.Action;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.CallWait;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.TaskCall;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides a call for the {@link CallGate}: with its final arguments, the current rules and the
 * approvals that are bound to those arguments. It runs before every attempt.
 */
public record CallJudge(DecisionContext context, ToolCallAuthorizer policies) {

  /**
   * A decision and what it is about.
   *
   * @param arguments the arguments as the rules and the approvers see them
   * @param granted the rules whose approval is still valid
   */
  record Judgement(PolicyDecision decision, JsonNode arguments, Set<String> granted) {}

  /**
   * Returns the call as it would be sent. A new call has its values already, but an edit or a call
   * that release 0.7 has journalled may have pseudonyms.
   */
  OutgoingCall restore(TaskExecution execution, OutgoingCall call) {
    return restorer(execution, call)
        .map(it -> call.withArguments(it.restore(call.arguments())))
        .orElse(call);
  }

  private Optional<PseudonymRestorer> restorer(TaskExecution execution, OutgoingCall call) {
    boolean isRefused =
        call.decision().filter(PolicyDecision.Refused.class::isInstance).isPresent();
    return isRefused || isAnswer(execution, call)
        ? Optional.empty()
        : PseudonymRestorer.of(context, execution, call.kind(), call.target());
  }

  /** Returns the decision, or nothing if no rule restricts such a call. */
  Optional<Judgement> decide(TaskExecution execution, OutgoingCall call) {
    Optional<PolicyDecision.Refused> unrestored =
        restorer(execution, call).flatMap(it -> it.findRefusal(call.arguments()));
    if (unrestored.isPresent()) {
      return Optional.of(new Judgement(unrestored.get(), call.arguments(), Set.of()));
    }
    if (context.isReplay() && call.attempts() > 0) {
      return Optional.empty(); // The recording has already decided the call's approvals.
    }
    return switch (call.kind()) {
      case TOOL ->
          isAnswer(execution, call)
              ? Optional.empty()
              : Optional.of(
                  decideTool(execution, call.target(), call.arguments(), call.decision()));
      case HTTP, OPENAPI, A2A, PROCESS -> decideTask(execution, call);
      case AGENT ->
          execution.asked().isEmpty() ? decideDirectMessage(call) : decideDelegation(execution);
      case WORKFLOW -> decideDelegation(execution);
      case MODEL -> decideModel(execution, call);
      case APPROVAL, JOB -> Optional.empty();
    };
  }

  /** A client's result only passes guardrails, and a replayed job's agent only answers. */
  private boolean isAnswer(TaskExecution execution, OutgoingCall call) {
    return call.tool().filter(it -> it.kind().equals(ClientTool.ANSWER_KIND)).isPresent()
        || (context.isReplay()
            && call.decision().isEmpty()
            && call.tool().isEmpty()
            && JobEventApplier.delivery(execution).isPresent());
  }

  private Judgement decideTool(
      TaskExecution execution, String name, JsonNode arguments, Optional<PolicyDecision> first) {
    if (first.isPresent()) {
      return new Judgement(first.get(), arguments, Set.of());
    }
    if (PlanningCalls.isFactLookup(execution)) {
      return new Judgement(policies.decideFactLookup(name, arguments), arguments, Set.of());
    }
    Set<String> granted =
        new TreeSet<>(granted(execution, name, policies.findTool(execution, name), arguments));
    List<RequireApproval> kept = new ArrayList<>();
    for (JsonNode later :
        execution.work().callWait().map(CallWait::later).orElseGet(Json::object)) {
      var approval = Json.fromTree(later, RequireApproval.class);
      Optional<String> rule = SteeredCallConfirmation.ruleOf(approval);
      if (rule.isEmpty() || !granted.contains(RunEvent.CallHeld.CONFIRMATION_RULE)) {
        kept.add(approval);
      } else if (policies.mayConfirm(execution, name, rule.get())) {
        granted.add(rule.get());
      } else {
        String reason = "the rules changed during the wait, so the call must be requested again";
        return new Judgement(new PolicyDecision.Refused(rule.get(), reason), arguments, granted);
      }
    }
    PolicyDecision decision =
        execution.asked().isPresent()
                || RunCallers.reaches(context, execution, context.rules().reach().idOfTool(name))
            ? policies.decideAgain(execution, name, arguments, granted)
            : new PolicyDecision.Refused("tool-known", "there is no tool named " + name);
    return new Judgement(
        decision.requiring(except(kept, decision.approvals()), List.of()), arguments, granted);
  }

  private Optional<Judgement> decideTask(TaskExecution execution, OutgoingCall call) {
    Optional<PolicyDecision.Refused> refusal =
        new WorkflowSecretAccess(context.definition(), context.rules())
            .findRefusal(call.arguments());
    if (refusal.isEmpty()
        && !context.rules().hasSafeDefaults()
        && context.rules().accessRules().policies().all().isEmpty()
        && AttemptHistory.of(context.state()).binding().isEmpty()
        && AttemptHistory.of(context.state()).decisions().isEmpty()) {
      return Optional.empty();
    }
    String name = new TaskCall(call.kind(), call.target(), call.onUnknownOutcome()).name();
    Set<String> granted = granted(execution, name, Optional.empty(), call.arguments());
    PolicyDecision decision =
        refusal.isPresent()
            ? refusal.get()
            : policies.decideTaskCall(execution, name, call.arguments(), granted);
    if (execution.work() instanceof TaskState.Fresh && call.continuation().isEmpty()) {
      policies.recordDecision(execution, "", name, call.arguments(), decision);
    }
    return Optional.of(new Judgement(decision, call.arguments(), granted));
  }

  /**
   * A message or a crew's run that has waited is decided as the tool call that requested it. A
   * one-way message can no longer ask anybody, so it is checked when its hold ends.
   */
  private Optional<Judgement> decideDelegation(TaskExecution execution) {
    boolean hasWaited =
        execution
            .work()
            .callWait()
            .filter(it -> it.reason() != HoldReason.Review.POLICY)
            // The tool call has just been decided with its facts.
            .filter(it -> it.reason() != HoldReason.Delay.FACTS || it.kind() != CallKind.TOOL)
            .isPresent();
    return execution
        .asked()
        .filter(_ -> hasWaited && !context.isReplay() && !RunWaits.isOneWay(execution))
        .filter(_ -> !policies.agent(execution).isEmpty())
        .map(
            it ->
                decideTool(
                    execution, it.tool(), it.edited().orElse(it.arguments()), Optional.empty()));
  }

  /**
   * Refuses the message of a caller that started {@code ask-agent} itself and may not message the
   * agent. For a child run, the parent has made this check.
   */
  private Optional<Judgement> decideDirectMessage(OutgoingCall call) {
    RunStartInfo startInfo = context.state().startInfo();
    if (!startInfo.isBuiltIn() || startInfo.parent().isPresent()) {
      return Optional.empty();
    }
    String permission = CrewAgent.messagePermission(call.target());
    var rights = RunCallers.starter(context).rights(context.rules().accessRules().roles());
    if (rights.isEmpty() || CrewAgent.mayMessage(rights.get(), call.target())) {
      return Optional.empty();
    }
    String reason = startInfo.startedBy() + " lacks the permission " + permission;
    var refused = new PolicyDecision.Refused("permission:" + permission, reason);
    return Optional.of(new Judgement(refused, call.arguments(), Set.of()));
  }

  /** A model call was checked when it began, and its caller may have lost the permission since. */
  private Optional<Judgement> decideModel(TaskExecution execution, OutgoingCall call) {
    return !(execution.work() instanceof TaskState.Fresh)
            && !PlanningCalls.isPlanning(execution)
            && checkModel(execution, call.arguments())
                instanceof ModelCallPermissionCheck.Result.Denied(String permission)
        ? Optional.of(
            new Judgement(modelRefusal(permission, call.target()), call.arguments(), Set.of()))
        : Optional.empty();
  }

  /** In a tenant's workflow, the permissions that limit a model call are those of its author. */
  ModelCallPermissionCheck.Result checkModel(TaskExecution execution, JsonNode with) {
    String model = with.path("model").asText();
    Optional<Permissions> rights =
        context.state().startInfo().isBuiltIn()
            ? RunCallers.of(context, execution).rights(context.rules().accessRules().roles())
            : context.definition().delegated();
    if (rights.isEmpty()) {
      return new ModelCallPermissionCheck.Result.Allowed(model);
    }
    var routes = context.rules().modelRoutes().keySet();
    return ModelCallPermissionCheck.check(rights.get(), routes, model, with.path("request"));
  }

  PolicyDecision.Refused modelRefusal(String permission, String model) {
    return new PolicyDecision.Refused(
        "permission:" + permission,
        "%s lacks the permission %s, which this call of %s requires"
            .formatted(context.state().startInfo().startedBy(), permission, model));
  }

  /**
   * Returns the approved rules whose present conditions the votes on these arguments meet, and
   * whose facts have not changed.
   */
  private Set<String> granted(
      TaskExecution execution, String name, Optional<ToolDefinition> tool, JsonNode arguments) {
    CallApprovals approvals = CallApprovals.of(execution);
    // The run adds its own arguments to the approved call of a built-in tool.
    if (tool.filter(InternalTools::isInternal).isEmpty()
        && approvals
            .argumentsHash()
            .filter(it -> !it.equals(JsonHashes.of(arguments)))
            .isPresent()) {
      return Set.of();
    }
    Set<String> changed =
        policies
            .facts(execution, name, arguments)
            .filter(_ -> !approvals.rules().isEmpty())
            .map(it -> it.findChanged(approvals.facts()))
            .orElse(Set.of());
    return new CurrentConditions(context, execution, tool)
        .stillMet(Sets.difference(approvals.rules().keySet(), changed), approvals);
  }

  /** Returns the facts of a call that has been judged, if any policy has facts. */
  Optional<FactSupplier> facts(TaskExecution execution, OutgoingCall call, Judgement judgement) {
    Optional<String> name =
        switch (call.kind()) {
          case TOOL -> Optional.of(call.target()).filter(it -> !it.isEmpty());
          case HTTP, OPENAPI, A2A, PROCESS ->
              Optional.of(new TaskCall(call.kind(), call.target(), call.onUnknownOutcome()).name());
          case AGENT, WORKFLOW -> execution.asked().map(TaskExecution.ToolCallOrigin::tool);
          case MODEL, APPROVAL, JOB -> Optional.empty();
        };
    return name.flatMap(it -> policies.facts(execution, it, judgement.arguments()));
  }

  /** Returns those of the approvals that depend on what the requester has read or missed. */
  List<RequireApproval> notFoundLater(
      TaskExecution execution, String tool, Judgement judgement, List<RequireApproval> approvals) {
    boolean mayRepeat = approvals.stream().anyMatch(it -> it.rule().equals(Action.UNREPORTED_RULE));
    if (approvals.isEmpty() || (policies.agent(execution).isEmpty() && !mayRepeat)) {
      return List.of();
    }
    PolicySet all = context.rules().accessRules().policies();
    return except(
        approvals.stream().filter(it -> !all.readsFacts(it.rule())).toList(),
        policies
            .decideAgain(execution, tool, judgement.arguments(), judgement.granted())
            .approvals());
  }

  static List<RequireApproval> except(List<RequireApproval> all, List<RequireApproval> others) {
    return all.stream()
        .filter(it -> others.stream().noneMatch(other -> other.rule().equals(it.rule())))
        .toList();
  }

  /** Refuses an approved call whose tool or account is no longer the one that was approved. */
  Optional<PolicyDecision.Refused> checkUnchanged(TaskExecution execution, ToolDefinition tool) {
    Optional<ActingAccount> account;
    boolean hasChanged;
    if (execution.work() instanceof TaskState.Approving(ApprovalView approval)) {
      account = ActingAccount.of(approval);
      hasChanged = ApprovedTools.hasChanged(approval, tool);
    } else if (execution.work() instanceof TaskState.Held held) {
      account = held.tool().flatMap(ActingAccount::of).filter(it -> !it.approvedBy().isEmpty());
      // Release 0.5 did not record whether an agent's call that reached a limit had been approved.
      boolean mayBeApproved =
          held.cleared().isPresent()
              || !CallApprovals.of(execution).rules().isEmpty()
              || (held.granted().isEmpty() && held.attempt() > 0 && execution.asked().isPresent());
      hasChanged =
          mayBeApproved && held.tool().filter(it -> ApprovedTools.hasChanged(it, tool)).isPresent();
    } else {
      return Optional.empty();
    }
    return ApprovedTools.checkAccount(account, new AccountSelector(context, execution).select(tool))
        .or(() -> Optional.of(ApprovedTools.refusal(tool.name())).filter(_ -> hasChanged));
  }
}
