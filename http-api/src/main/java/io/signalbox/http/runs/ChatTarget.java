package io.signalbox.http.runs;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.WorkflowCatalog;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.tool.InternalTools;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The other side of a chat: the agent or the crew that a request's path names. A route is written
 * once for both, because a crew's sessions belong to its {@link CrewAgent}.
 *
 * @param name the name in the path
 */
public record ChatTarget(boolean isCrew, String name) {
  private static final String AGENTS = "/v1/agents/";
  private static final String CREWS = "/v1/crews/";

  /** A chat with a crew needs the permissions that the crew's runs need. */
  private static final Map<String, String> CREW_PERMISSIONS =
      Map.of(
          "agent:{name}:message",
          "run:start",
          "agent:read",
          "run:read",
          "admin:agent:write",
          "admin:workflow:write");

  /** Returns the endpoints below {@code /v1/agents/{name}}, and the same ones for crews. */
  public static List<HttpEndpoint> forAgentsAndCrews(List<HttpEndpoint> endpoints) {
    return endpoints.stream().flatMap(it -> Stream.of(it, forCrews(it))).toList();
  }

  private static HttpEndpoint forCrews(HttpEndpoint it) {
    String permission = CREW_PERMISSIONS.get(it.permission());
    if (permission == null || !it.pattern().startsWith(AGENTS)) {
      throw new IllegalArgumentException(it.pattern() + " has no counterpart for crews.");
    }
    return new HttpEndpoint(
        it.method(),
        CREWS + it.pattern().substring(AGENTS.length()),
        it.handler(),
        it.access(),
        permission,
        it.owners(),
        it.urgency(),
        // A crew is in the namespace of crews, and an own session is in none.
        it.access() == HttpEndpoint.Access.OWN && it.isInAnyNamespace(),
        it.acceptsBrowserTokens(),
        it.storedKind());
  }

  /** Returns the target of the request, or fails with 404 if its name cannot exist. */
  public static ChatTarget of(ApiCall call) {
    boolean isCrew = addressesCrew(call);
    String kind = isCrew ? ResourceId.CREW : ResourceId.AGENT;
    return new ChatTarget(isCrew, ResourceNames.validOrNotFound(kind, call.path("name")));
  }

  static boolean addressesCrew(ApiCall call) {
    return call.endpoint().pattern().startsWith(CREWS);
  }

  /** Returns the name of the agent that owns the sessions and receives the messages. */
  public String agent() {
    return isCrew ? CrewAgent.nameOf(name) : name;
  }

  /** Returns whether the rights allow a message to the target. */
  public boolean mayMessage(Permissions rights) {
    return CrewAgent.mayMessage(rights, agent());
  }

  /** Fails as {@link #find} does, but reads no definition from the database. */
  public CompletionStage<?> require(ModuleClients modules, ApiCall call) {
    return isCrew
        ? find(modules, call)
        : modules.catalogFor(call).require(call.tenant(), ResourceId.AGENT, name);
  }

  /** Finds the stored agent or crew, or fails with 404 if the caller may not use it. */
  public CompletionStage<CatalogResource> find(ModuleClients modules, ApiCall call) {
    Catalog catalog = modules.catalogFor(call);
    return (isCrew
            ? catalog.workflows().get(call.tenant(), InternalTools.CREWS, name, Optional.empty())
            : catalog.get(call.tenant(), ResourceId.AGENT, name))
        .thenApply(
            found -> {
              if (!definition(found.resource()).isObject()) {
                throw ProblemException.notFound("There is no crew with this name.");
              }
              return found.resource();
            });
  }

  /** Returns the definition as its author wrote it, given the result of {@link #find}. */
  public JsonNode definition(CatalogResource resource) {
    return isCrew ? resource.body().at(WorkflowCatalog.CREW_DEFINITION) : resource.body();
  }
}
