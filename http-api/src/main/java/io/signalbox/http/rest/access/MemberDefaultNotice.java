package io.signalbox.http.rest.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.TeamNames;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.access.TenantRoles;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Adds to a key or an identity whether it has its permissions only by default. */
final class MemberDefaultNotice {

  /** Reads the tenant's current roles. */
  static CompletionStage<TenantRoles> loadRoles(ModuleClients modules, ApiCall call) {
    return modules.catalog().roles(call.tenant());
  }

  /** Sets {@code memberDefault}, and {@code notice} if the permissions need an explanation. */
  static ObjectNode addTo(
      ObjectNode json, TenantRoles tenantRoles, String principal, Set<String> credentialRoles) {
    Set<String> roles = tenantRoles.rolesOf(principal, credentialRoles);
    boolean applies = tenantRoles.appliesMemberDefault(roles);
    List<String> sentences = new ArrayList<>();
    var undefined = roles.stream().filter(it -> !tenantRoles.isDefined(it));
    undefined.sorted().forEach(it -> sentences.add(describeUndefined(it)));
    // A service with roles and a plain name is not meant to be a team.
    boolean namesTeam = principal.contains("/") || roles.isEmpty();
    TeamNames.of(principal)
        .filter(_ -> namesTeam && !tenantRoles.teams().defined().isEmpty())
        .filter(it -> !tenantRoles.teams().defined().containsKey(it))
        .map(it -> "The team '" + it + "' is not defined. If that is a typo, revoke this key.")
        .ifPresent(sentences::add);
    if (applies) {
      sentences.add(
          "The default role member applies, which allows everything except administration within"
              + " the key's scopes. To restrict the key, give it a role that names a namespace,"
              + " tool, agent or model, or set memberDefault to false with PUT /v1/access-settings.");
    } else if (tenantRoles.rights(roles).simplified().isEmpty()) {
      sentences.add("No role grants a permission. Assign a role that does, such as member.");
    }
    json.put("memberDefault", applies);
    return sentences.isEmpty() ? json : json.put("notice", String.join(" ", sentences));
  }

  /** Qualifies the notice of a person's key, which is written without knowing their groups. */
  static void addGroupCaveat(ObjectNode key, Teams teams, String principal) {
    if (key.path("memberDefault").asBoolean()
        && principal.startsWith(Owner.PERSON_PREFIX)
        && teams.defined().values().stream()
            .anyMatch(it -> teams.limitsGroups(Set.copyOf(it.groups())))) {
      key.put(
          "notice",
          key.path("notice").asText()
              + " The default does not apply if a group at the identity provider puts this person"
              + " into a team that names its models or tools.");
    }
  }

  private static String describeUndefined(String role) {
    return role.equals(Role.APPROVER)
        ? "The role 'approver' makes its holder an approver wherever role:approver is named."
        : "The role '%1$s' is not defined, so it grants no permissions. It only makes its holder an approver wherever role:%1$s is named."
            .formatted(role);
  }
}
