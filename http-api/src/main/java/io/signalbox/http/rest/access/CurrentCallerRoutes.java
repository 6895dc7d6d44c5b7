package io.signalbox.http.rest.access;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ContentReadings;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.rest.reference.ReferenceChecker;
import io.signalbox.http.rest.support.AuditSearcher;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Membership;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.audit.AuditArchive;
import io.signalbox.protocol.freeze.CopyFreeze;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The routes that show a caller its identity, its permissions and who has read its content. */
public record CurrentCallerRoutes(
    ModuleClients modules,
    ReferenceChecker references,
    AuditArchive archive,
    CopyFreeze copyFreeze) {
  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/me", this::me).anyAuthenticated(OwnerRule.HANDLER),
        HttpEndpoint.get("/v1/me/choices", this::listChoices).anyAuthenticated(OwnerRule.HANDLER),
        HttpEndpoint.get("/v1/me/readings", this::listReadings)
            .anyAuthenticated(OwnerRule.HANDLER));
  }

  private ApiResponse me(ApiCall call) {
    Principal principal = call.caller();
    ObjectNode body = Json.object();
    String name = principal.id().substring(principal.id().indexOf(':') + 1);
    body.put("principal", principal.id()).put("name", name).put("tenant", principal.tenant());
    ArrayNode roles = body.putArray("roles");
    var shown = principal.roles().stream().filter(it -> !it.equals(Role.RESTRICTED));
    shown.sorted().forEach(roles::add);
    ArrayNode permissions = body.putArray("permissions");
    principal.rights().simplified().stream()
        .sorted(Comparator.comparing(Grant::namespace).thenComparing(Grant::permission))
        .forEach(it -> permissions.add(PermissionParser.toJson(it)));
    body.put("localAdmin", principal.localAdmin()).put("operator", principal.operator());
    body.put("administrator", principal.administers()).put("auditor", principal.audits());
    if (copyFreeze.isFrozen()) {
      body.put("frozenCopy", true);
    }
    copyFreeze
        .copy()
        .filter(_ -> principal.administers())
        .map(it -> it.waitingWrites().get(principal.tenant()))
        .ifPresent(it -> body.put("restoredWrites", it));
    Membership membership = principal.membership();
    body.put("separation", AccessSettingsRoutes.separationName(membership.separated()));
    principal.owner().team().ifPresent(it -> body.put("team", it));
    ArrayNode teams = body.putArray("teams");
    var sortedTeams = membership.teams().stream().sorted();
    sortedTeams.forEach(
        it -> teams.addObject().put("name", it).put("lead", membership.led().contains(it)));
    if (membership.groupsOmitted()) {
      body.put("groupsNotice", Membership.GROUPS_OMITTED_NOTICE);
    }
    TenantRoles defined = join(MemberDefaultNotice.loadRoles(modules, call));
    return ApiResponse.ok(
        MemberDefaultNotice.addTo(body, defined, principal.id(), principal.roles()));
  }

  /** Authors and leads must name roles and channels, whose definitions they may not read. */
  private ApiResponse listChoices(ApiCall call) {
    Principal caller = call.caller();
    Set<String> roles = new TreeSet<>();
    Set<String> channels = new TreeSet<>();
    if (caller.rights().allowsInAnyNamespace("workflow:write")
        || !caller.membership().led().isEmpty()) {
      CatalogSearch search = new CatalogSearch(modules, call.tenant());
      roles.addAll(List.of(Role.ADMIN, Role.APPROVER));
      roles.addAll(search.names("role", _ -> true));
      roles.addAll(references.listRolesInUse(call));
      caller.membership().teams().forEach(it -> roles.add("team:" + it));
      channels.addAll(search.names("channel", _ -> true));
    }
    return ApiResponse.ok(Map.of("roles", roles, "channels", channels));
  }

  private ApiResponse listReadings(ApiCall call) {
    AuditArchive.Search search =
        new AuditArchive.Search(
            call.tenant(),
            false,
            Optional.empty(),
            Optional.of(ContentReadings.ACTION),
            Optional.of(call.caller().id()),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            QueryParameters.cursor(call),
            QueryParameters.limit(call));
    JsonNode entries = join(AuditSearcher.findPage(archive, search));
    ObjectNode page = Json.object();
    ArrayNode items = page.putArray("items");
    for (JsonNode entry : entries.path("items")) {
      var item = items.addObject().put("at", entry.path("at").asText());
      item.put("reader", entry.path("actor").asText())
          .put("kind", entry.at("/detail/detail/kind").asText())
          .put("id", entry.at("/detail/detail/id").asText());
    }
    if (entries.has("nextCursor")) {
      page.set("nextCursor", entries.get("nextCursor"));
    }
    return ApiResponse.ok(page);
  }
}
