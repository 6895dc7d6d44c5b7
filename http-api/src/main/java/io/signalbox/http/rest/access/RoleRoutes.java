package io.signalbox.http.rest.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.JsonFieldReader;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.CatalogResource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The routes for roles, which grant permissions in namespaces and list their members. */
public final class RoleRoutes {
  private final ModuleClients modules;
  private final NamedResourceHandler roles;

  public RoleRoutes(ModuleClients modules) {
    this.modules = modules;
    this.roles = new NamedResourceHandler(modules, "role");
  }

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/roles", this::list).admin(),
        HttpEndpoint.get("/v1/roles/{name}", this::get).admin(),
        HttpEndpoint.put("/v1/roles/{name}", this::put).admin(),
        HttpEndpoint.delete("/v1/roles/{name}", roles::delete).admin());
  }

  private CompletionStage<ApiResponse> list(ApiCall call) {
    int limit = QueryParameters.limit(call);
    return modules
        .catalog()
        .ask(
            CatalogReply.Page.class,
            replyTo ->
                new CatalogCommand.List(
                    call.tenant(), "role", limit, QueryParameters.cursor(call), replyTo))
        .thenCombine(
            findMemberRole(call),
            (page, memberRole) ->
                QueryParameters.pageResponse(
                    page.items().stream().map(it -> RoleJson.toJson(it, memberRole)).toList(),
                    page.nextCursor()));
  }

  private CompletionStage<ApiResponse> get(ApiCall call) {
    return roles
        .find(call, ResourceNames.validOrNotFound("role", call.path("name")))
        .thenCombine(
            findMemberRole(call),
            (it, memberRole) -> ApiResponse.ok(RoleJson.toJson(it, memberRole)));
  }

  /** Finds the tenant's member role, which defines what every caller may do. */
  private CompletionStage<Optional<CatalogResource>> findMemberRole(ApiCall call) {
    return roles
        .find(call, Role.MEMBER)
        .thenApply(Optional::of)
        .exceptionallyCompose(
            failure ->
                ProblemMapper.toProblem(failure).status() == 404
                    ? CompletableFuture.completedStage(Optional.empty())
                    : CompletableFuture.failedStage(failure));
  }

  private CompletionStage<ApiResponse> put(ApiCall call) {
    String name = ResourceNames.requireValid("role", call.path("name"));
    Role role = parseRole(name, JsonFieldReader.of(call.json()));
    return modules
        .catalog()
        .ask(
            CatalogReply.Saved.class,
            replyTo ->
                new CatalogCommand.Put(call.tenant(), "role", name, Json.tree(role), replyTo))
        .thenApply(roles::storedResponse);
  }

  private static Role parseRole(String name, JsonFieldReader fields) {
    NamedResourceHandler.validateCommonFields(fields, name);
    fields.ignore("implied", "notice");
    if (name.equals(Role.ADMIN)) {
      fields.addError(
          "name", "must not be admin, because that role has all permissions and cannot be changed");
    }
    if (name.equals(Role.OPERATOR)) {
      fields.addError(
          "name",
          "must not be operator, because only API keys and the configuration determine the"
              + " gateway's operators");
    }
    String description = fields.text("description").orElse("");
    Set<Grant> grants = new HashSet<>();
    for (String field : List.of("permissions", "grants")) {
      if (fields.any(field).isPresent()) {
        grants.addAll(PermissionParser.parse(fields, field));
      }
    }
    if (fields.any("bindings").isPresent()) {
      addBindings(fields, grants);
    }
    List<String> members = fields.texts("members");
    if (members.stream().anyMatch(it -> !ApiKeyRoutes.PRINCIPAL.matcher(it).matches())) {
      fields.addError("members", "each " + ApiKeyRoutes.PRINCIPAL_RULE);
    }
    fields.validate();
    return new Role(name, description, grants, members);
  }

  /** Parses the alternative syntax, in which each binding has a namespace and its permissions. */
  private static void addBindings(JsonFieldReader fields, Set<Grant> grants) {
    for (JsonNode binding : fields.any("bindings").orElseGet(Json::object)) {
      String namespace = binding.path("namespace").asText("*");
      JsonFieldReader bindingFields = JsonFieldReader.of(binding);
      PermissionParser.parse(bindingFields, "permissions")
          .forEach(it -> grants.add(new Grant(namespace, it.permission())));
      bindingFields.ignore("namespace");
      bindingFields.validate();
    }
  }
}
