package io.signalbox.http.rest.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ListResponses;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.ApiKey;
import io.signalbox.protocol.access.CredentialStore;
import io.signalbox.protocol.access.KeyFilter;
import io.signalbox.protocol.access.TeamNames;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Sends the requests of the key routes to the access service and renders its replies. Methods
 * block.
 */
record ApiKeyClient(ModuleClients modules) {
  private static final Pattern NAME = Pattern.compile("\\P{Cc}{1,100}");

  static Optional<String> parseName(JsonFieldReader fields) {
    return fields.matching("name", NAME, "must have 1 to 100 characters on one line");
  }

  TenantRoles roles(ApiCall call) {
    return Blocking.await(MemberDefaultNotice.loadRoles(modules, call));
  }

  /** Lists the visible keys that match the request's parameters. */
  ApiResponse page(ApiCall call, Visibility visibility, Optional<String> principal) {
    // A script with an unset variable would otherwise get everybody's keys.
    for (String name : List.of("principal", "team")) {
      if (call.request().getUri().query().get(name).equals(Optional.of(""))) {
        throw ProblemException.invalid(
            "The query parameter " + name + " is empty. Give it a value, or leave it out.");
      }
    }
    int limit =
        (int) QueryParameters.number(call, "limit", KeyFilter.MAX_LIMIT, 1, KeyFilter.MAX_LIMIT);
    var team = call.query("team");
    var search = call.query("q");
    var cursor = QueryParameters.cursor(call);
    var filter =
        new KeyFilter(visibility, Optional.empty(), principal, team, search, cursor, limit);
    ApiKey.Page keys = list(call, filter);
    TenantRoles roles = roles(call);
    Function<ApiKey, JsonNode> render = key -> toJson(key, roles);
    return ListResponses.page(
        call, keys.items(), ApiKey::id, render, keys.nextCursor(), keys.unreadable());
  }

  /** Finds the key in the request's path, or fails with 404 if it is missing or not visible. */
  ApiKey find(ApiCall call, Visibility visibility) {
    String id = ResourceNames.validOrNotFound("key", call.path("id"));
    var found = list(call, KeyFilter.byId(visibility, id)).items().stream().findFirst();
    return found.orElseThrow(() -> ProblemException.notFound("There is no key '" + id + "'."));
  }

  private ApiKey.Page list(ApiCall call, KeyFilter filter) {
    return Blocking.await(modules.access().credentials().listKeys(call.tenant(), filter));
  }

  ApiResponse revoke(ApiCall call, String id) {
    Blocking.await(modules.access().credentials().revokeKey(call.tenant(), id));
    return ApiResponse.noContent();
  }

  /** Answers with a new key. A repeated request gets it without the secret. */
  ApiResponse issue(
      ApiCall call, Function<CredentialStore, CompletionStage<ApiKey.Issued>> request) {
    TenantRoles roles = roles(call);
    ApiKey.Issued created = Blocking.await(request.apply(modules.access().credentials()));
    ObjectNode key = toJson(created.key(), roles);
    ObjectNode withSecret = key.deepCopy().put("secret", created.secret());
    return ApiResponse.created("/v1/keys/" + created.key().id(), withSecret).withReplayBody(key);
  }

  /** Answers with the key for an existing secret. */
  ApiResponse importKey(ApiCall call, ApiKey.Request request, String secretHash) {
    TenantRoles roles = roles(call);
    ApiKey key =
        Blocking.await(
            modules.access().credentials().importKey(call.tenant(), request, secretHash));
    return ApiResponse.created("/v1/keys/" + key.id(), toJson(key, roles));
  }

  private static ObjectNode toJson(ApiKey key, TenantRoles tenantRoles) {
    ObjectNode json = (ObjectNode) Json.tree(key);
    json.remove("label");
    key.label().name().ifPresent(it -> json.put("name", it));
    key.label().issuedBy().ifPresent(it -> json.put("issuedBy", it));
    Optional<String> team = key.label().team().or(() -> TeamNames.of(key.principal()));
    team.ifPresent(it -> json.put("team", it));
    if (key.personal()) {
      return json.put("memberDefault", false);
    }
    Set<String> roles = new HashSet<>(key.roles());
    var definedTeam = key.label().team().filter(tenantRoles.teams().defined()::containsKey);
    definedTeam.map(Teams::roleOf).ifPresent(roles::add);
    MemberDefaultNotice.addTo(json, tenantRoles, key.principal(), roles);
    MemberDefaultNotice.addGroupCaveat(json, tenantRoles.teams(), key.principal());
    List<String> unmatchable =
        key.scopes().map(PermissionActions::describeUnmatchable).orElse(List.of());
    return unmatchable.isEmpty()
        ? json
        : json.put(
            "notice", (String.join(" ", unmatchable) + " " + json.path("notice").asText()).strip());
  }
}
