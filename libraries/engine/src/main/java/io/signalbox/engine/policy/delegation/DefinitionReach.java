package io.signalbox.engine.policy.delegation;

import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.access.Membership;
import io.signalbox.protocol.access.Ownership;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.catalog.DefinitionOwners;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.reference.ReferenceExtractor;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.tool.InternalTools;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which definitions a run may use while teams are separated. An agent or a workflow uses
 * what its own team may use, whoever started it. The built-in workflows use what their caller may
 * use. A definition that is out of reach is treated as missing. All methods are pure.
 */
public record DefinitionReach(DefinitionOwners owners, TenantRoles tenantRoles) {

  /** Returns the definition that a tool's name stands for. */
  public ResourceId idOfTool(String name) {
    ResourceId tool = new ResourceId(ResourceId.TOOL, name);
    return name.startsWith(InternalTools.CREW) && owners.find(tool).isEmpty()
        ? new ResourceId(ResourceId.CREW, name.substring(InternalTools.CREW.length()))
        : tool;
  }

  /**
   * Returns whether an entry in an agent's definition reaches the target. A pattern never matches
   * what another team merely shares, so that no team can slip a definition into another's agent.
   *
   * @param entry a name or a pattern that matches the target's name
   */
  public boolean ofAgent(String agent, String entry, ResourceId target) {

    if (!owners.teams().separated()) {
      return true;
    }
    Ownership own = owners.ownershipOf(new ResourceId(ResourceId.AGENT, agent));
    Visibility visibility = Visibility.ofTeam(own.owner());
    if (!entry.contains("*")) {
      return own.isOfAdministrators() || owners.allowsUse(visibility, target);
    }
    return owners.accessOf(visibility, target) == AccessLevel.FULL
        || owners.isGranted(visibility, target)
        || owners.ownershipOf(target).equals(Ownership.ADMINISTRATORS);
  }

  /** Returns whether one of the agent's tools names the tool and reaches it. */
  public boolean offers(AgentDefinition agent, String tool) {
    return agent.tools().stream()
        .anyMatch(it -> GlobPattern.matches(it, tool) && ofAgent(agent.name(), it, idOfTool(tool)));
  }

  /**
   * Returns whether the tool belongs to the agent's team, which lends it to all who may use the
   * agent.
   */
  public boolean lends(String agent, String tool) {
    Ownership own = owners.ownershipOf(new ResourceId(ResourceId.AGENT, agent));
    return owners.teams().separated()
        && !own.isOfAdministrators()
        && owners.accessOf(Visibility.ofTeam(own.owner()), idOfTool(tool)) == AccessLevel.FULL;
  }

  /**
   * Returns whether a task of the workflow reaches the target. The administrators' workflows reach
   * all that they name, but a name that a caller supplies reaches only what that caller may use.
   */
  public boolean ofWorkflow(WorkflowDefinition workflow, Caller caller, ResourceId target) {
    if (!owners.teams().separated()) {
      return true;
    }
    Optional<Ownership> own =
        owners.find(ResourceId.workflow(workflow.ref().namespace(), workflow.ref().name()));
    if (own.isPresent() && !own.get().isOfAdministrators()) {
      return owners.allowsUse(Visibility.ofTeam(own.get().owner()), target);
    }
    return ofCaller(caller, target)
        || (own.isPresent()
            && ReferenceExtractor.extract(ResourceId.WORKFLOW, workflow.source()).stream()
                .anyMatch(it -> it.target().equals(target)));
  }

  /** Returns whether the caller itself may use the target. */
  public boolean ofCaller(Caller caller, ResourceId target) {
    Teams teams = tenantRoles.teams();
    if (!teams.separated()) {
      return true;
    }
    Set<String> roles =
        caller.roles().map(it -> tenantRoles.rolesOf(caller.id(), it)).orElse(Set.of());

    Permissions rights = tenantRoles.rights(roles);
    var granted = Optional.of(caller.scopes().map(rights::intersect).orElse(rights));
    var membership =
        new Membership(
            Set.of(),
            caller.teams(teams),
            Set.of(),
            Optional.empty(),
            Optional.empty(),
            true,
            Optional.empty(),
            Optional.empty(),
            false,
            Optional.empty());
    var principal =
        new Principal(
            "", caller.id(), roles, false, granted, caller.behalf(), caller.scopes(), membership);
    return owners.allowsUse(Visibility.of(principal), target);
  }
}
