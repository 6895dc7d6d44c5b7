package io.signalbox.http.rest.owner;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.DefinitionGuard;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Ownership;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.catalog.DefinitionOwners;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.openapi.OpenApiService;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The routes that show, share and transfer the ownership of a definition of any kind. */
public record OwnerRoutes(ModuleClients modules) {

  public List<HttpEndpoint> endpoints() {
    return Stream.of("/v1/owners/{kind}/{name}", "/v1/owners/workflow/{namespace}/{name}")
        .flatMap(
            it ->
                Stream.of(
                    HttpEndpoint.get(it, call -> respond(call, require(call, "read"))),
                    HttpEndpoint.put(it, Urgency.ORDINARY, this::put)))
        .map(it -> it.anyAuthenticated(OwnerRule.HANDLER))
        .map(it -> it.method().equals("PUT") ? it.conditional(Precondition.OWNER) : it)
        .toList();
  }

  private ApiResponse put(ApiCall call) {
    ResourceId id = require(call, "write");
    new DefinitionGuard(modules).require(call, id, AccessLevel.FULL);
    OwnershipChange change = OwnershipChange.parse(call.json());
    DefinitionOwners owners = Blocking.await(modules.owners(call));
    Ownership current = owners.find(id).orElseThrow(() -> DefinitionGuard.notFound(id));
    Optional<String> team = change.applyTo(current, call).owner().team();
    if (team.isPresent()
        && !team.equals(current.owner().team())
        && !owners.teams().defined().containsKey(team.get())) {
      throw ProblemException.invalid(
          "There is no team '%1$s'. Create it with PUT /v1/teams/%1$s.".formatted(team.get()));
    }
    if (id.kind().equals(ResourceId.TOOL) && isImported(call, id.name())) {
      throw ProblemException.conflict(
          "The tool '%s' belongs to its OpenAPI service or MCP server. Change the owner of the service, or add the tool to a team's tools."
              .formatted(id.name()));
    }
    // The change is derived from this copy, and is not stored if it changes nothing.
    Precondition.current().check(Precondition.OWNER, () -> Optional.of(current.etag()));
    change.store(modules, call, id, current);
    return respond(call, id);
  }

  private boolean isImported(ApiCall call, String tool) {
    try {
      var found = new NamedResourceHandler(modules, ResourceId.TOOL).find(call, tool);
      String kind = Blocking.await(found).body().path("kind").asText();
      return kind.equals("mcp") || kind.equals(OpenApiService.TOOL_KIND);
    } catch (ProblemException problem) {
      if (problem.status() != 404) {
        throw problem;
      }
      return false; // The name of a deleted tool can be transferred.
    }
  }

  private ApiResponse respond(ApiCall call, ResourceId id) {
    DefinitionOwners owners = Blocking.await(modules.owners(call));
    AccessLevel level = owners.accessOf(call.visibility(), id);
    Optional<Ownership> visible = owners.find(id).filter(_ -> level != AccessLevel.NONE);
    return visible
        .map(it -> ApiResponse.ok(OwnershipJson.toJson(it, level)).withEtag(it.etag()))
        .orElseThrow(() -> DefinitionGuard.notFound(id));
  }

  /**
   * Returns the definition in the path, if the caller has the permission of the kind's own routes.
   */
  private static ResourceId require(ApiCall call, String action) {
    String name = ResourceNames.validOrNotFound("definition", call.path("name"));
    ResourceId id =
        call.path().containsKey("kind")
            ? new ResourceId(call.path("kind"), name)
            : ResourceId.workflow(call.path("namespace"), name);
    if (!DefinitionOwners.KINDS.contains(id.kind())) {
      throw ProblemException.notFound(
          "Only these kinds have owners: " + String.join(", ", DefinitionOwners.KINDS) + ".");
    }
    String permission =
        switch (id.kind()) {
          case ResourceId.CREW -> "workflow:" + action;
          case ResourceId.KNOWLEDGE -> "memory:" + MemoryScope.KNOWLEDGE + name + ":" + action;
          default -> id.kind() + ":" + action;
        };
    Permissions rights = call.caller().rights();
    if (!id.namespace()
        .map(it -> rights.allowsIn(it, permission))
        .orElseGet(() -> rights.allowsInAllNamespaces(permission))) {
      throw ProblemException.notPermitted(permission);
    }
    return id;
  }
}
