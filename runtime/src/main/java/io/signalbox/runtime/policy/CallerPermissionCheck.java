package io.signalbox.runtime.policy;

import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.tool.InternalTools;

/**
 * Lets an agent use a tool only if the principal that started the run may use it, within the scopes
 * of its credential. If that principal acted on behalf of another, both need the permission. A
 * workflow's own tasks are exempt, because they act with the rights of its author.
 */
final class CallerPermissionCheck implements PolicyCheck {
  @Override
  public PolicyCheckResult evaluate(PolicyRequest request) {
    Caller caller = request.run().startedBy();

    boolean direct = request.run().workflow().namespace().equals(MessageOrigin.SYSTEM_NAMESPACE);
    if (request.requester() instanceof PolicyRequest.Requester.Workflow && !direct) {
      return PolicyCheckResult.NONE;
    }
    if (request.definition().filter(InternalTools::sendsMessage).isPresent()) {
      // The receiver's own calls are checked against the same caller.
      return PolicyCheckResult.NONE;
    }
    if (request.definition().filter(ClientTool::runsInClient).isPresent()) {
      // The caller runs the tool itself.
      return PolicyCheckResult.NONE;
    }
    if (request.tool().equals(InternalTools.WITHDRAW)
        && request.definition().filter(InternalTools::isInternal).isPresent()) {
      // The run limits this call to the waits of the caller's own chat.
      return PolicyCheckResult.NONE;
    }
    if (isLentByAgent(request, direct)) {
      return PolicyCheckResult.NONE;
    }
    if (request.requester() instanceof PolicyRequest.Requester.Agent
        && request.definition().filter(InternalTools::usesMemory).isPresent()) {
      // The run limits these calls to the scopes of the agent's definition and of the caller's key.
      return PolicyCheckResult.NONE;
    }
    TenantRoles tenantRoles = request.rules().accessRules().roles();
    if (request.requester() instanceof PolicyRequest.Requester.Agent(String agent)
        && CrewAgent.isCrew(agent)) {
      return caller.rights(tenantRoles).filter(it -> !CrewAgent.mayMessage(it, agent)).isEmpty()
          ? PolicyCheckResult.NONE
          : refuse(caller.id(), CrewAgent.messagePermission(agent));
    }
    String permission = "tool:" + request.tool() + ":call";
    if (caller
        .rights(tenantRoles)
        .filter(it -> !isPermitted(it, request, permission, direct))
        .isEmpty()) {
      return PolicyCheckResult.NONE;
    }
    return refuse(
        caller
            .behalf()
            .filter(it -> !isPermitted(it.rights(tenantRoles), request, permission, direct))
            .map(Caller.Behalf::id)
            .orElse(caller.id()),
        permission);
  }

  /** A team that shares an agent lets other teams use its own tools through that agent. */
  private static boolean isLentByAgent(PolicyRequest request, boolean direct) {
    Caller caller = request.run().startedBy();
    Teams teams = request.rules().accessRules().roles().teams();
    return request.requester() instanceof PolicyRequest.Requester.Agent(String agent)
        && request.rules().reach().lends(agent, request.tool())
        && caller.behalf().isEmpty()
        && caller
            .roles()
            .map(all -> all.stream().anyMatch(it -> teams.findByRole(it).isPresent()))
            .orElse(true)
        && caller
            .scopes()
            .map(it -> isPermitted(it, request, "tool:" + request.tool() + ":call", direct))
            .orElse(true);
  }

  /** The gateway's built-in one-task workflows belong to none of the tenant's namespaces. */
  private static boolean isPermitted(
      Permissions rights, PolicyRequest request, String permission, boolean direct) {
    return direct
        ? rights.allowsInAnyNamespace(permission)
        : rights.allowsIn(request.run().workflow().namespace(), permission);
  }

  private static PolicyCheckResult refuse(String principal, String permission) {
    return new PolicyCheckResult.Refuse(
        "permission:" + permission, principal + " may not " + permission);
  }
}
