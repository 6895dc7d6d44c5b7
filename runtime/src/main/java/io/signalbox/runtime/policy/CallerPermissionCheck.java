package io.signalbox.runtime.policy;

import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.tool.InternalTools;
import java.util.Optional;
import java.util.Set;

/**
 * Lets an agent use a tool only if the principal that started the run may use it. If that principal
 * acted on behalf of another, both need the permission. A workflow's own tasks are exempt, because
 * its author was allowed to deploy them.
 */
final class CallerPermissionCheck implements PolicyCheck {
  @Override
  public PolicyCheckResult evaluate(PolicyRequest request) {
    Caller caller = request.run().startedBy();
    Optional<Set<String>> roles = caller.roles();
    boolean direct = request.run().workflow().namespace().equals(MessageOrigin.SYSTEM_NAMESPACE);
    if (roles.isEmpty()
        || (request.requester() instanceof PolicyRequest.Requester.Workflow && !direct)) {
      return PolicyCheckResult.NONE;
    }
    if (request.definition().filter(InternalTools::sendsMessage).isPresent()) {
      // The receiver's own calls are checked against the same caller.
      return PolicyCheckResult.NONE;
    }
    TenantRoles tenantRoles = request.rules().accessRules().roles();
    String permission = "tool:" + request.tool() + ":call";
    Permissions rights = tenantRoles.rights(tenantRoles.rolesOf(caller.id(), roles.get()));
    if (!isPermitted(rights, request, permission, direct)) {
      return refuse(caller.id(), permission);
    }
    Optional<Caller.Behalf> behalf = caller.behalf();
    if (behalf.isPresent()
        && !isPermitted(
            tenantRoles.rights(tenantRoles.rolesOf(behalf.get().id(), behalf.get().roles())),
            request,
            permission,
            direct)) {
      return refuse(behalf.get().id(), permission);
    }
    return PolicyCheckResult.NONE;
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
