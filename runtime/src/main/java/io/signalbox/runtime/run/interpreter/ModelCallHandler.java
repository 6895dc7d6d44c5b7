package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.ParentRun;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.runtime.policy.PolicyDecision;
import io.signalbox.runtime.run.state.RunStartInfo;
import io.signalbox.runtime.run.state.TaskExecution;
import java.util.List;
import java.util.Optional;

/**
 * Starts the model calls that a workflow or a job makes directly. A call that was in flight during
 * a crash is made again.
 */
public final class ModelCallHandler {
  private ModelCallHandler() {}

  static void begin(DecisionContext context, TaskExecution execution, JsonNode with) {
    RunStartInfo startInfo = context.state().startInfo();
    String model = with.path("model").asText();
    TenantRoles tenantRoles = context.rules.accessRules().roles();
    boolean denied =
        startInfo.workflow().namespace().equals(MessageOrigin.SYSTEM_NAMESPACE)
            && startInfo
                .caller()
                .flatMap(Caller::roles)
                .filter(
                    roles ->
                        !tenantRoles
                            .rights(tenantRoles.rolesOf(startInfo.startedBy(), roles))
                            .allowsInAnyNamespace(ChatFormat.permission(model)))
                .isPresent();
    if (denied) {
      context.approvals.refuse(
          execution,
          new PolicyDecision.Refused(
              "permission:" + ChatFormat.permission(model),
              ChatFormat.routeRequiredMessage(model)
                  .orElseGet(
                      () ->
                          "%s lacks the permission %s, which is required to call %s"
                              .formatted(
                                  startInfo.startedBy(), ChatFormat.permission(model), model)),
              List.of()));
    } else {
      context.calls.dispatch(
          execution, CallKind.MODEL, model, with, Optional.empty(), OnUnknownOutcome.IDEMPOTENT);
    }
  }

  /**
   * Returns the arguments for the executor. The run sets the model and the payer, even if an
   * approver edited the arguments.
   */
  public static JsonNode executorArguments(RunEvent.CallDispatched call, RunStartInfo startInfo) {
    ObjectNode arguments = Json.object().put("model", call.target());
    arguments.set("request", call.arguments().path("request"));
    return arguments.set(
        "origin",
        Json.tree(
            new MessageOrigin(
                FreezeRules.namespaces(startInfo),
                startInfo.startedBy(),
                startInfo.parent().flatMap(ParentRun::root),
                Optional.empty())));
  }
}
