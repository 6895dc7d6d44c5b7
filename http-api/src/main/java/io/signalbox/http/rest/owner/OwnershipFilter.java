package io.signalbox.http.rest.owner;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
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
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;

/**
 * Applies owners to all routes below the path of a definition, so that every kind behaves alike and
 * a new route needs full access unless it is listed here. It also adds the ownership to responses,
 * and stores the one that a resource file has.
 */
public record OwnershipFilter(ModuleClients modules) {

  private static final Pattern ROUTE =
      Pattern.compile(
          "/v1/(agents|crews|knowledge|openapi-services|suites|tools|workflows)(?:(/\\{namespace})?(/\\{name})(.*))?");

  /**
   * The routes that use a definition. The catalog checks them, and sessions have their own owners.
   */
  private static final Pattern USES = Pattern.compile("/call|/ag-ui.*|/chat.*|/tokens|/sessions.*");

  /** The routes that create the definition if it is missing. */
  private static final Set<String> CREATES =
      Set.of("PUT ", "PUT /draft", "POST /cases", "POST /import");

  /** The routes that answer with the definition or with a list of its versions. */
  private static final Set<String> SHOWS =
      Set.of(
          "GET ",
          "GET /{version}",
          "PUT ",
          "POST ",
          "POST /rollback",
          "POST /publish",
          "POST /import");

  /** Returns the endpoint itself, unless it concerns a definition. */
  public HttpEndpoint wrap(HttpEndpoint endpoint) {
    HttpEndpoint.Handler inner = endpoint.handler();
    if (endpoint.pattern().startsWith("/v1/memory/{scope}")) {
      return endpoint.withHandler(
          HttpEndpoint.blocking(
              call -> {
                checkPassages(call);
                return Blocking.await(inner.handle(call));
              }));
    }
    Matcher route = ROUTE.matcher(endpoint.pattern());
    if (!route.matches() || USES.matcher(String.valueOf(route.group(4))).matches()) {
      return endpoint;
    }
    String kind = HttpEndpoint.permissionKind(route.group(1));
    String action = endpoint.method() + " " + Objects.requireNonNullElse(route.group(4), "");
    return endpoint.withHandler(HttpEndpoint.blocking(call -> handle(call, kind, action, inner)));
  }

  /** A shared knowledge base can be searched, but only its owners can page through it. */
  private void checkPassages(ApiCall call) {
    if (call.path("scope").startsWith(MemoryScope.KNOWLEDGE)) {
      boolean searches = call.endpoint().method().equals("GET") && call.query("query").isPresent();
      new DefinitionGuard(modules)
          .require(
              call,
              new ResourceId(
                  ResourceId.KNOWLEDGE,
                  call.path("scope").substring(MemoryScope.KNOWLEDGE.length())),
              searches ? AccessLevel.METADATA : AccessLevel.FULL);
    }
  }

  private ApiResponse handle(ApiCall call, String kind, String action, HttpEndpoint.Handler inner) {
    Optional<ResourceId> named =
        Optional.ofNullable(call.path().get("name"))
            .map(it -> idOf(kind, call.path().getOrDefault("namespace", ""), it));
    named.filter(_ -> !call.visibility().overseesAll()).ifPresent(it -> check(call, it, action));
    boolean saves = List.of("PUT ", "POST ", "PUT /draft").contains(action);
    ApiResponse response = saves ? save(call, kind, inner) : Blocking.await(inner.handle(call));
    if (SHOWS.contains(action)) {
      response.objectBody().ifPresent(it -> addOwnership(call, kind, it));
    }
    return response;
  }

  private void check(ApiCall call, ResourceId id, String action) {
    if (CREATES.contains(action)) {
      DefinitionOwners owners = Blocking.await(modules.owners(call));
      if (owners.find(id).isEmpty()) {
        return;
      }
      if (!owners.allowsUse(call.visibility(), id)) {
        throw ProblemMapper.toProblem(DefinitionOwners.nameTaken(id));
      }
    }
    boolean readsInterface =
        action.startsWith("GET")
            && SHOWS.contains(action)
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
    ApiCall plain =
        new ApiCall(
            call.request(),
            call.endpoint(),
            call.path(),
            call.principal(),
            ByteString.fromString(body.toString()),
            call.seed());
    if (sent.has(OwnershipJson.ACCESS)) {
      return Blocking.await(inner.handle(plain)); // A response is sent back, as with its version.
    }
    OwnershipChange change = OwnershipChange.parse(sent);
    Ownership fresh = change.applyTo(Ownership.ofNew(call.caller()), call);
    // A new definition belongs to the named team from its first moment.
    Principal creator =
        change
            .team()
            .map(it -> call.caller().with(call.caller().membership().paidBy(it)))
            .orElse(call.caller());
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
    return idOf(kind, response.path("namespace").asText(), response.path("name").asText());
  }

  private static ResourceId idOf(String kind, String namespace, String name) {
    return kind.equals(ResourceId.WORKFLOW)
        ? ResourceId.workflow(namespace, name)
        : new ResourceId(kind, name);
  }
}
