package io.signalbox.http.rest.access;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.TenantRoles;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Refuses the deletion of a role that can give somebody more rights, unless it is confirmed. */
record RoleDeletionCheck(ModuleClients modules, ApiCall call) {

  private static final String CONFIRM = ", or repeat the request with ?confirm=true.";

  /** Matches a condition that can depend on a role without containing its whole name. */
  private static final Pattern COMPUTED =
      Pattern.compile("roles\\s*[.\\[]|size\\(\\s*principal|\\w\\s+in\\s+principal\\.roles");

  void check(String name) {
    if (QueryParameters.choice(call, "confirm", List.of("true", "false"))
        .equals(Optional.of("true"))) {
      return;
    }
    TenantRoles roles = join(MemberDefaultNotice.loadRoles(modules, call));
    Optional<Role> role = Optional.ofNullable(roles.roles().get(name));
    if (role.filter(it -> it.name().equals(Role.MEMBER) && !it.grants().contains(Grant.ORDINARY))
        .isPresent()) {
      throw ProblemException.conflict(
          "Deleting the role 'member' restores the built-in one, which allows everything except"
              + " administration. Change its permissions with PUT /v1/roles/member"
              + CONFIRM);
    }
    role.filter(it -> !it.members().isEmpty()).ifPresent(it -> checkPolicies(it.name()));
  }

  private void checkPolicies(String role) {
    List<String> policies =
        new CatalogSearch(modules, call.tenant()).names("policy", it -> testsRole(it, role));
    if (!policies.isEmpty()) {
      throw ProblemException.conflict(
          "The members of the role '"
              + role
              + "' lose it, and these policies would then decide their calls differently: "
              + String.join(", ", policies)
              + ". Change those policies first"
              + CONFIRM);
    }
  }

  private static boolean testsRole(JsonNode policy, String role) {
    return policy
        .path("rules")
        .valueStream()
        .map(it -> it.path("when").asText(""))
        .filter(it -> it.contains("roles"))
        .anyMatch(
            it ->
                it.contains("'" + role + "'")
                    || it.contains('"' + role + '"')
                    || COMPUTED.matcher(it).find());
  }
}
