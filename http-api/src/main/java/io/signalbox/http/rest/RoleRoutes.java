package io.signalbox.http.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Fields;
import io.signalbox.http.wire.Names;
import io.signalbox.http.wire.Pages;
import io.signalbox.http.wire.Problems;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.Resource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The routes for roles, which grant permissions in namespaces and list their members. */
final class RoleRoutes {
  private final Rooms rooms;
  private final Named roles;

  RoleRoutes(Rooms rooms) {
    this.rooms = rooms;
    this.roles = new Named(rooms, "role");
  }

  List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get("/v1/roles", this::list).admin(),
        Endpoint.get("/v1/roles/{name}", this::get).admin(),
        Endpoint.put("/v1/roles/{name}", this::put).admin(),
        Endpoint.delete("/v1/roles/{name}", roles::delete).admin());
  }

  private CompletionStage<Answer> list(Call call) {
    int limit = Pages.limit(call);
    return rooms
        .catalog()
        .ask(
            CatalogReply.Page.class,
            to -> new CatalogCommand.List(call.tenant(), "role", limit, Pages.cursor(call), to))
        .thenCombine(
            member(call),
            (page, member) ->
                Pages.page(
                    page.items().stream().map(it -> Implied.shown(it, member)).toList(),
                    page.nextCursor()));
  }

  private CompletionStage<Answer> get(Call call) {
    return roles
        .find(call, Names.seek("role", call.path("name")))
        .thenCombine(member(call), (it, member) -> Answer.ok(Implied.shown(it, member)));
  }

  /** Finds the tenant's member role, which defines what every caller may do. */
  private CompletionStage<Optional<Resource>> member(Call call) {
    return roles
        .find(call, Role.MEMBER)
        .thenApply(Optional::of)
        .exceptionallyCompose(
            failure ->
                Problems.of(failure).status() == 404
                    ? CompletableFuture.completedStage(Optional.empty())
                    : CompletableFuture.failedStage(failure));
  }

  private CompletionStage<Answer> put(Call call) {
    String name = Names.take("role", call.path("name"));
    Role role = role(name, Fields.of(call.json()));
    return rooms
        .catalog()
        .ask(
            CatalogReply.Kept.class,
            to -> new CatalogCommand.Put(call.tenant(), "role", name, Json.tree(role), to))
        .thenApply(roles::kept);
  }

  private static Role role(String name, Fields fields) {
    Named.header(fields, name);
    fields.ignore("implied", "notice");
    if (name.equals(Role.ADMIN)) {
      fields.fault(
          "name", "must not be admin, because that role has all permissions and cannot be changed");
    }
    if (name.equals(Role.OPERATOR)) {
      fields.fault(
          "name",
          "must not be operator, because only API keys and the configuration determine the"
              + " gateway's operators");
    }
    String description = fields.text("description").orElse("");
    Set<Grant> grants = new HashSet<>();
    for (String list : List.of("permissions", "grants")) {
      if (fields.any(list).isPresent()) {
        grants.addAll(Grants.of(fields, list));
      }
    }
    if (fields.any("bindings").isPresent()) {
      bound(fields, grants);
    }
    List<String> members = fields.texts("members");
    if (members.stream().anyMatch(it -> !KeyRoutes.PRINCIPAL.matcher(it).matches())) {
      fields.fault("members", "each " + KeyRoutes.PRINCIPAL_RULE);
    }
    fields.check();
    return new Role(name, description, grants, members);
  }

  /** Parses the alternative syntax, in which each binding has a namespace and its permissions. */
  private static void bound(Fields fields, Set<Grant> grants) {
    for (JsonNode binding : fields.any("bindings").orElseGet(Json::object)) {
      String namespace = binding.path("namespace").asText("*");
      Fields inside = Fields.of(binding);
      Grants.of(inside, "permissions")
          .forEach(it -> grants.add(new Grant(namespace, it.permission())));
      inside.ignore("namespace");
      inside.check();
    }
  }
}
