package io.signalbox.http.rest.owner;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.core.RequestBodyReader;
import io.signalbox.http.runs.DefinitionGuard;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Ownership;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.catalog.DefinitionOwners;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.util.ByteString;

/**
 * Applies the {@link OwnerRule}s for definitions, so that every kind behaves alike. It also adds
 * the ownership to responses, and stores the one that a resource file has.
 */
public record OwnershipFilter(ModuleClients modules) {

  /** The routes that create the definition if it is missing. */
  private static final Set<OwnerRule> CREATES =
      Set.of(
          OwnerRule.DEFINITION_CREATE,
          OwnerRule.DEFINITION_IMPORT,
          OwnerRule.DEFINITION_DRAFT,
          OwnerRule.DEFINITION_SAVE);

  /** The routes that answer with the definition or with a list of its versions. */
  private static final Set<OwnerRule> SHOWS =
      Set.of(OwnerRule.DEFINITION_SHOW, OwnerRule.DEFINITION_IMPORT, OwnerRule.DEFINITION_SAVE);

  /** Returns the endpoint itself, unless it concerns a definition. */
  public HttpEndpoint wrap(HttpEndpoint endpoint) {
    HttpEndpoint.Handler inner = endpoint.handler();
    if (endpoint.owners() == OwnerRule.MEMORY) {
      return endpoint.withHandler(
          HttpEndpoint.blocking(
              call -> {
                checkPassages(call);
                return Blocking.await(inner.handle(call));
              }));
    }
    if (!endpoint.owners().concernsDefinition()) {
      return endpoint;
    }
    String kind = HttpEndpoint.permissionKind(endpoint.segments().get(1));
    return endpoint.withHandler(HttpEndpoint.blocking(call -> handle(call, kind, inner)));
  }

  /** A shared knowledge base can be searched, but only its owners can page through it. */
  private void checkPassages(ApiCall call) {
    if (call.path("scope").startsWith(MemoryScope.KNOWLEDGE)) {
      boolean searches = call.endpoint().method().equals("GET") && call.query("query").isPresent();
      String name = call.path("scope").substring(MemoryScope.KNOWLEDGE.length());
      var base = new ResourceId(ResourceId.KNOWLEDGE, name);
      new DefinitionGuard(modules)
          .require(call, base, searches ? AccessLevel.METADATA : AccessLevel.FULL);
    }
  }

  private ApiResponse handle(ApiCall call, String kind, HttpEndpoint.Handler inner) {
    OwnerRule rule = call.endpoint().owners();
    Optional<ResourceId> named =
        Optional.ofNullable(call.path().get("name"))
            .map(it -> ResourceId.of(kind, call.path().getOrDefault("namespace", ""), it));
    named.filter(_ -> !call.visibility().overseesAll()).ifPresent(it -> check(call, it, rule));
    boolean saves = rule == OwnerRule.DEFINITION_SAVE || rule == OwnerRule.DEFINITION_DRAFT;
    ApiResponse response = saves ? save(call, kind, inner) : Blocking.await(inner.handle(call));
    if (SHOWS.contains(rule)) {
      response.objectBody().ifPresent(it -> addOwnership(call, kind, it));
    }
    return response;
  }

  private void check(ApiCall call, ResourceId id, OwnerRule rule) {
    if (CREATES.contains(rule)) {
      DefinitionOwners owners = Blocking.await(modules.owners(call));
      if (owners.find(id).isEmpty()) {
        return;
      }
      if (!owners.allowsUse(call.visibility(), id)) {
        throw ProblemMapper.toProblem(DefinitionOwners.nameTaken(id));
      }
    }
    boolean readsInterface =
        call.endpoint().method().equals("GET")
            && SHOWS.contains(rule)
            && !call.query("format").equals(Optional.of("yaml"));
    new DefinitionGuard(modules)
        .require(call, id, readsInterface ? AccessLevel.METADATA : AccessLevel.FULL);
  }

  private ApiResponse save(ApiCall call, String kind, HttpEndpoint.Handler inner) {
    if (!RequestBodyReader.isJson(call.mediaType())
        || !call.body().utf8String().contains(OwnershipJson.FIELD)
        || !(call.json() instanceof ObjectNode body)
        || !body.has(OwnershipJson.FIELD)) {
      return Blocking.await(inner.handle(call));
    }
    JsonNode sent = body.remove(OwnershipJson.FIELD);
    ApiCall plain = call.withBody(ByteString.fromString(body.toString()));
    if (sent.has(OwnershipJson.ACCESS)) {
      return Blocking.await(inner.handle(plain)); // A response is sent back, as with its version.
    }
    OwnershipChange change = OwnershipChange.parse(sent);
    Ownership fresh = change.applyTo(Ownership.ofNew(call.caller()), call);
    // A new definition belongs to the named team from its first moment.
    var paying = change.team().map(it -> call.caller().with(call.caller().membership().paidBy(it)));
    Principal creator = paying.orElse(call.caller());
    ApiResponse response = Blocking.await(inner.handle(plain.withPrincipal(creator)));
    ResourceId id = idOf(kind, response.objectBody().orElseThrow());
    change.store(modules, call, id, Blocking.await(modules.owners(call)).find(id).orElse(fresh));
    return response;
  }

  /** The owners are read after the definitions, so none of those is newer than they are. */
  private void addOwnership(ApiCall call, String kind, ObjectNode body) {
    DefinitionOwners owners = Blocking.await(modules.owners(call));
    boolean isRead = call.endpoint().method().equals("GET");
    for (JsonNode item : body.has("name") ? List.<JsonNode>of(body) : body.path("items")) {
      ResourceId id = idOf(kind, item);
      AccessLevel level = isRead ? owners.accessOf(call.visibility(), id) : AccessLevel.FULL;
      OwnershipJson.addTo((ObjectNode) item, owners.ownershipOf(id), level);
    }
  }

  private static ResourceId idOf(String kind, JsonNode response) {
    return ResourceId.of(kind, response.path("namespace").asText(), response.path("name").asText());
  }
}
