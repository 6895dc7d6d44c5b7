package io.signalbox.engine.run.interpreter.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.policy.delegation.ModelCallPermissionCheck;
import io.signalbox.engine.policy.delegation.ModelCallPermissionCheck.Result;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.interpreter.decision.FreezeRules;
import io.signalbox.engine.run.job.JobTaintFacts;
import io.signalbox.engine.run.state.JobActions;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.job.CallerAction;
import io.signalbox.protocol.quota.ModelPayer;
import io.signalbox.protocol.run.ParentRun;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.transcript.TranscriptAnalyzer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Starts the model calls that a workflow or a job makes directly. A call that was in flight during
 * a crash is made again.
 */
public record ModelCallHandler(CallRefuser refuser, CallSender calls) {
  public void begin(TaskExecution execution, JsonNode with) {
    CallJudge judge = calls.gate().judge();
    switch (judge.checkModel(execution, with)) {
      case Result.Allowed(String target) ->
          calls.dispatch(execution, CallKind.MODEL, target, with, OnUnknownOutcome.IDEMPOTENT);
      case Result.Denied(String permission) ->
          refuser.refuse(execution, judge.modelRefusal(permission, with.path("model").asText()));
    }
  }

  /**
   * Returns the arguments for the executor. The run sets the model and the payer, even if an
   * approver edited the arguments.
   */
  public static JsonNode executorArguments(
      RunEvent.CallDispatched call, RunState state, TenantRules rules) {
    RunStartInfo startInfo = state.startInfo();
    ObjectNode arguments = Json.object().put("model", call.target());
    arguments.set("request", call.arguments().path("request"));
    JobTaintFacts.forModelCall(call.id(), state, rules)
        .ifPresent(it -> arguments.set(TranscriptAnalyzer.JobFacts.FIELD, Json.tree(it)));
    JobActions.declared(state)
        .forEach(it -> arguments.withArrayProperty(CallerAction.NAMES_FIELD).add(it));
    var origin =
        new MessageOrigin(
            FreezeRules.namespaces(startInfo),
            startInfo.startedBy(),
            startInfo.parent().flatMap(ParentRun::root),
            Optional.empty(),
            startInfo.replay().map(ReplayMode::modelTarget),
            Optional.of(payer(call, startInfo, rules)),
            Optional.empty());
    return arguments.set("origin", Json.tree(origin));
  }

  /** A run can call the models of all of a person's teams, and each team pays for its own. */
  private static Owner payer(
      RunEvent.CallDispatched call, RunStartInfo startInfo, TenantRules rules) {
    Owner owner = startInfo.owner();
    Teams teams = rules.accessRules().roles().teams();
    if (!owner.isPerson() || teams.defined().isEmpty()) {
      return owner;
    }
    Set<String> listing = teams.of(owner.principal(), Set.of());
    Set<String> memberOf = new LinkedHashSet<>();
    var caller = startInfo.caller().filter(it -> it.id().equals(owner.principal()));
    caller.flatMap(Caller::roles).orElse(Set.of()).stream()
        .sorted()
        .forEach(role -> teams.findByRole(role).ifPresent(it -> memberOf.add(it.name())));
    // The teams that only a group gives come first.
    memberOf.removeAll(listing);
    memberOf.addAll(listing);
    List<String> meanings =
        ModelCallPermissionCheck.meanings(
            rules.modelRoutes().keySet(), call.target(), call.arguments().path("request"));
    return ModelPayer.findOtherTeam(teams, owner, memberOf, call.target(), meanings)
        .map(
            team ->
                new Owner(owner.principal(), Optional.of(team), owner.endUser(), owner.causedBy()))
        .orElse(owner);
  }
}
