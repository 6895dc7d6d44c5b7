package io.signalbox.http.rest.access;

import com.google.common.collect.Sets;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.access.ApiKey;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.PermissionKinds;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.TeamNames;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The routes for API keys. A key's secret is returned once and is never stored here. A lead manages
 * the keys of its teams' services, and may revoke the keys of people that those teams pay for.
 */
public final class ApiKeyRoutes {
  public static final String PRINCIPAL_RULE = "must be of the form user:ID, service:ID or agent:ID";

  /**
   * How long the old key remains valid after a rotation, unless the request specifies an overlap.
   */
  private static final Duration DEFAULT_OVERLAP = Duration.ofHours(1);

  private static final Duration MAX_OVERLAP = Duration.ofDays(30);

  public static final Pattern PRINCIPAL = Pattern.compile("(user|service|agent):[!-~]{1,255}");

  private static final Pattern SHA_256 = Pattern.compile("[0-9a-f]{64}");

  private final ApiKeyClient keys;
  private final PermissionKinds kinds;

  public ApiKeyRoutes(ModuleClients modules, PermissionKinds kinds) {
    this.kinds = kinds;
    this.keys = new ApiKeyClient(modules);
  }

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.post("/v1/keys", Urgency.ORDINARY, this::create)
            .ownOr("admin:key:write", OwnerRule.HANDLER),
        HttpEndpoint.get("/v1/keys", this::list).ownOr("admin:key:read", OwnerRule.HANDLER),
        HttpEndpoint.post("/v1/keys/{id}/rotate", Urgency.URGENT, this::rotate)
            .ownOr("admin:key:rotate", OwnerRule.HANDLER),
        HttpEndpoint.delete("/v1/keys/{id}", Urgency.URGENT, this::revoke)
            .ownOr("admin:key:write", OwnerRule.HANDLER));
  }

  private ApiResponse create(ApiCall call) {
    LeadAccess.require(call);
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    String principal = fields.requiredText("principal");
    fields.matching("principal", PRINCIPAL, PRINCIPAL_RULE);
    Set<String> roles = new TreeSet<>(fields.texts("roles"));
    if (!roles.stream().allMatch(role -> ResourceNames.PATTERN.matcher(role).matches())) {
      fields.addError("roles", "each " + ResourceNames.RULE);
    }
    Optional<Instant> expires = fields.time("expires");
    boolean isScoped = fields.any("scopes").isPresent();
    Optional<Set<Grant>> scopes =
        isScoped ? Optional.of(PermissionParser.parse(fields, "scopes", kinds)) : Optional.empty();
    Optional<String> name = ApiKeyClient.parseName(fields);
    ApiKey.Label label = new ApiKey.Label(name, parseTeam(fields, principal), issuer(call));
    String hashRule = "must be the SHA-256 hash of the secret, as 64 lowercase hex digits";
    Optional<String> secretHash = fields.matching("secretHash", SHA_256, hashRule);
    fields.validate();
    if (roles.contains(Role.OPERATOR) && !call.caller().operator()) {
      throw ProblemException.notOperator();
    }
    TenantRoles tenantRoles = keys.roles(call);
    boolean byLead = !LeadAccess.managesAll(call);
    if (byLead && secretHash.isPresent()) {
      throw LeadAccess.refuse(call, "A lead cannot import a key, because its secret may be weak.");
    }
    if (byLead) {
      requireTeamKey(call, tenantRoles, principal, roles);
      roles.add(Role.EXTERNAL);
    }
    if (tenantRoles.hasReadyRole(roles)) {
      // Release 0.4 does not know these roles, and would make their holders members by default.
      roles.add(Role.EXTERNAL);
    }
    rejectMisspelledRoles(roles, tenantRoles, fields);
    if (label.team().filter(it -> !tenantRoles.teams().defined().containsKey(it)).isPresent()) {
      fields.addError("team", "must be a team that GET /v1/teams lists");
      fields.validate();
    }
    Optional<String> unknownTeam =
        TeamNames.of(principal)
            .filter(
                it -> principal.contains("/") && !tenantRoles.teams().defined().containsKey(it));
    if (tenantRoles.hasSafeDefaults() && unknownTeam.isPresent()) {
      fields.addError(
          "principal",
          "names the team '%s', which is not defined; correct the name, or create the team first"
              .formatted(unknownTeam.get()));
      fields.validate();
    }
    Optional<Set<Grant>> limit = byLead ? withinOwnScopes(call, scopes) : scopes;
    var request = new ApiKey.Request(principal, roles, limit, expires, label, Optional.empty());
    return secretHash.isPresent()
        ? keys.importKey(call, request, secretHash.get())
        : keys.issue(call, it -> it.createKey(call.tenant(), request));
  }

  /** An administrator is not recorded, because one could issue a key under any person's name. */
  private static Optional<String> issuer(ApiCall call) {
    return LeadAccess.managesAll(call)
        ? Optional.empty()
        : call.caller().caller().peopleNames().stream().findFirst();
  }

  private static Optional<String> parseTeam(JsonFieldReader fields, String principal) {
    Optional<String> team = fields.text("team");
    if (principal.startsWith(Owner.PERSON_PREFIX)) {
      return team;
    }
    if (team.isPresent() && !team.equals(TeamNames.of(principal))) {
      fields.addError("team", "can be chosen only for a person; name a service service:TEAM/NAME");
    }
    return Optional.empty();
  }

  /**
   * A lead learns the secret, so the key may have only what the team grants. The role {@code
   * external} keeps it from being a member by default.
   */
  private static void requireTeamKey(
      ApiCall call, TenantRoles tenantRoles, String principal, Set<String> roles) {
    if (TeamNames.of(principal).filter(call.caller().membership().led()::contains).isEmpty()) {
      throw LeadAccess.refuse(
          call,
          "A lead may issue keys only for service:TEAM or service:TEAM/NAME of a team that it leads, and not for %s."
              .formatted(principal));
    }
    Set<String> teams = tenantRoles.teams().of(principal, Set.of());
    Set<String> otherTeams = Sets.difference(teams, call.caller().membership().led());
    Stream<String> own = tenantRoles.rolesOf(principal, roles, Set.of()).stream();
    Stream<String> all = Stream.concat(own, otherTeams.stream().map(Teams::roleOf));
    var granting = all.filter(it -> !it.equals(Role.EXTERNAL) && !it.equals(Role.RESTRICTED));
    List<String> others = granting.sorted().toList();
    if (!others.isEmpty()) {
      throw LeadAccess.refuse(
          call,
          "A lead may issue keys only with the team's own permissions, but this key of %s would have the roles %s."
              .formatted(principal, others));
    }
  }

  private static Optional<Set<Grant>> withinOwnScopes(ApiCall call, Optional<Set<Grant>> wanted) {
    if (call.caller().scopes().isEmpty()) {
      return wanted;
    }
    Permissions own = call.caller().scopes().get();
    Permissions shared = wanted.map(it -> own.intersect(new Permissions(List.of(it)))).orElse(own);
    return Optional.of(shared.simplified());
  }

  /** Other undefined roles are accepted, because a group of approvers needs no definition. */
  private static void rejectMisspelledRoles(
      Set<String> roles, TenantRoles tenantRoles, JsonFieldReader fields) {
    for (String role : roles) {
      Optional<String> intended = tenantRoles.findIntended(role);
      intended.ifPresent(
          it ->
              fields.addError(
                  "roles",
                  "holds '%s', which is not defined; use '%s', or first define it with PUT /v1/roles/%s"
                      .formatted(role, it, role)));
    }
    fields.validate();
  }

  private ApiResponse rotate(ApiCall call) {
    LeadAccess.require(call);
    String id = ResourceNames.validOrNotFound("key", call.path("id"));
    JsonFieldReader fields = JsonFieldReader.of(call.jsonOrEmpty());
    Duration overlap = fields.duration("overlap").orElse(DEFAULT_OVERLAP);
    if (overlap.isNegative() || overlap.compareTo(MAX_OVERLAP) > 0) {
      fields.addError("overlap", "must be at least PT0S and at most " + MAX_OVERLAP);
    }
    fields.validate();
    if (!LeadAccess.managesAll(call)) {
      requireRotatableByLead(call, keys.find(call, call.visibility()));
    }
    return keys.issue(
        call,
        it -> it.rotateKey(call.tenant(), id, overlap, call.caller().operator(), issuer(call)));
  }

  private void requireRotatableByLead(ApiCall call, ApiKey key) {
    TenantRoles tenantRoles = keys.roles(call);
    requireTeamKey(call, tenantRoles, key.principal(), key.roles());
    Permissions granted = tenantRoles.rights(tenantRoles.rolesOf(key.principal(), key.roles()));
    Permissions ofTeam =
        tenantRoles.rights(tenantRoles.rolesOf(key.principal(), Set.of(Role.EXTERNAL)));
    Permissions rights =
        key.scopes().map(it -> granted.intersect(new Permissions(List.of(it)))).orElse(granted);
    if (!call.caller().scopes().map(ofTeam::intersect).orElse(ofTeam).includes(rights)) {
      throw LeadAccess.refuse(
          call,
          "The key %s may do more than you can grant. Create a new key and revoke this one."
              .formatted(key.id()));
    }
  }

  private ApiResponse list(ApiCall call) {
    LeadAccess.require(call);
    QueryParameters.requireOnly(call, "principal", "team", "q", "limit", "cursor");
    return keys.page(call, call.visibility(), call.query("principal"));
  }

  private ApiResponse revoke(ApiCall call) {
    LeadAccess.require(call);
    String id = ResourceNames.requireValid("key", call.path("id"));
    return keys.revoke(
        call, LeadAccess.managesAll(call) ? id : keys.find(call, call.visibility()).id());
  }
}
