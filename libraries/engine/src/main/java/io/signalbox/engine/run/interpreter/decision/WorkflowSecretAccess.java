package io.signalbox.engine.run.interpreter.decision;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.policy.tenant.CallSecrets;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.definition.WorkflowDefinition;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which secrets the calls of a workflow may send under the current rules. It reads a call's
 * evaluated arguments, so it also covers a name that an expression or the input supplied.
 */
public record WorkflowSecretAccess(WorkflowDefinition definition, TenantRules rules) {

  /** Returns the declared stored secrets that the author may use. Executors resolve no others. */
  public List<String> permittedStored() {
    return definition.declaredSecrets().stream()
        .filter(rules.connections().secrets()::containsKey)
        .filter(this::isPermitted)
        .toList();
  }

  /** Returns why an HTTP, OpenAPI or A2A call with these arguments may not be sent. */
  public Optional<PolicyDecision.Refused> findRefusal(JsonNode arguments) {
    return CallSecrets.namesIn(arguments).stream().flatMap(it -> check(it).stream()).findFirst();
  }

  /** Returns why no call of the workflow may send this secret. */
  public Optional<PolicyDecision.Refused> check(String name) {
    if (!definition.declaredSecrets().contains(name)
        || (definition.secretsChecked() && !isPermitted(name))) {
      String permission = StoredSecret.permission(name);
      return Optional.of(
          new PolicyDecision.Refused(
              "permission:" + permission,
              "The call may not send the secret '%s'. The workflow must declare it in use.secrets, and either belong to the secret's team or have an author with the permission %s. Grant it, or have an administrator deploy a new version."
                  .formatted(name, permission),
              List.of()));
    }
    return rules
        .credentials()
        .findReservation(name)
        .map(it -> new PolicyDecision.Refused(it.rule(), it.describe(), List.of()));
  }

  private boolean isPermitted(String name) {
    // A team's secret stays with the team's workflow, whether or not the author is still a member.
    Optional<String> team = rules.accessRules().owners().currentOwnerOf(definition).team();
    Set<String> authorRoles = definition.author().flatMap(Caller::roles).orElse(Set.of());
    return (Teams.isInTeamOfSecret(name, authorRoles) && StoredSecret.teamOf(name).equals(team))
        || definition
            .author()
            .flatMap(it -> it.rights(rules.accessRules().roles()))
            .filter(it -> it.allowsIn(definition.ref().namespace(), StoredSecret.permission(name)))
            .isPresent();
  }
}
