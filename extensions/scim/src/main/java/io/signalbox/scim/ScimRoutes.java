package io.signalbox.scim;

import static io.signalbox.http.core.HttpEndpoint.blocking;
import static io.signalbox.http.scim.ScimResponses.ROOT;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Ints;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.scim.ScimResponses;
import io.signalbox.protocol.Json;
import io.signalbox.scim.ScimResource.Kind;
import io.signalbox.scim.ScimStore.Page;
import io.signalbox.scim.ScimStore.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The SCIM endpoints. They need the permission {@code admin:scim:read} or {@code admin:scim:write}.
 */
record ScimRoutes(ScimStore store, Function<ApiCall, String> publicUrl) {
  private static final int MAX_NAME_LENGTH = 255;
  private static final List<String> PARAMETERS =
      List.of("filter", "startIndex", "count", "attributes", "excludedAttributes");

  List<HttpEndpoint> endpoints() {
    List<HttpEndpoint> all = new ArrayList<>();
    all.add(read("/ServiceProviderConfig", call -> ScimSchemas.serviceProviderConfig(base(call))));
    all.addAll(discovery("/ResourceTypes", "name", ScimSchemas::resourceTypes));
    all.addAll(discovery("/Schemas", "urn", ScimSchemas::schemas));
    for (Kind kind : Kind.values()) {
      String list = "/" + kind.label() + "s";
      String one = list + "/{" + parameter(kind) + "}";
      all.add(read(list, call -> search(call, kind, queryParameters(call))));
      Function<ApiCall, ApiResponse> searchByBody =
          call -> ApiResponse.ok(search(call, kind, call.json()));
      all.add(endpoint("POST", list + "/.search", "read", searchByBody));
      all.add(endpoint("POST", list, "write", call -> create(call, kind)));
      Function<ApiCall, ObjectNode> find =
          call -> present(call, kind, store.find(call.tenant(), kind, call.path(parameter(kind))));
      all.add(read(one, find));
      all.add(endpoint("PUT", one, "write", call -> replace(call, kind)));
      all.add(endpoint("PATCH", one, "write", call -> patch(call, kind)));
      all.add(endpoint("DELETE", one, "write", call -> delete(call, kind)));
    }
    all.add(endpoint("POST", "/.search", "read", this::searchAll));
    return all;
  }

  private static HttpEndpoint endpoint(
      String method, String path, String action, Function<ApiCall, ApiResponse> handler) {
    // A change may deactivate a user or end a membership.
    Urgency urgency =
        List.of("PUT", "PATCH", "DELETE").contains(method) ? Urgency.URGENT : Urgency.ORDINARY;
    return new HttpEndpoint.Draft(method, ROOT + path, urgency, blocking(handler))
        .requires("admin:scim:" + action, OwnerRule.NONE);
  }

  private static HttpEndpoint read(String path, Function<ApiCall, ObjectNode> document) {
    return endpoint("GET", path, "read", document.andThen(ApiResponse::ok));
  }

  private List<HttpEndpoint> discovery(
      String path, String parameter, Function<String, List<ObjectNode>> documents) {
    Function<ApiCall, List<ObjectNode>> all = documents.compose(this::base);
    return List.of(
        read(path, all.andThen(it -> listResponse(it, it.size(), 1))),
        read(
            path + "/{" + parameter + "}",
            call ->
                all.apply(call).stream()
                    .filter(it -> it.path("id").asText().equalsIgnoreCase(call.path(parameter)))
                    .findFirst()
                    .orElseThrow(() -> notFound("entry of " + path, call.path(parameter)))));
  }

  private ApiResponse create(ApiCall call, Kind kind) {
    ObjectNode attributes = validate(kind, ScimSchemas.of(kind).normalizeObject(call.json()));
    ScimResource created = store.create(call.tenant(), kind, attributes);
    return ApiResponse.created(
        location(call, kind, created.id()), present(call, kind, Optional.of(created)));
  }

  private ApiResponse replace(ApiCall call, Kind kind) {
    ObjectNode attributes = ScimSchemas.of(kind).normalizeObject(call.json());
    return update(call, kind, _ -> attributes);
  }

  private ApiResponse patch(ApiCall call, Kind kind) {
    JsonNode request = call.json();
    return update(call, kind, old -> ScimPatch.apply(ScimSchemas.of(kind), old, request));
  }

  private ApiResponse update(ApiCall call, Kind kind, UnaryOperator<ObjectNode> change) {
    String id = call.path(parameter(kind));
    var updated = store.update(call.tenant(), kind, id, old -> validate(kind, change.apply(old)));
    return ApiResponse.ok(present(call, kind, updated));
  }

  private ApiResponse delete(ApiCall call, Kind kind) {
    if (!store.delete(call.tenant(), kind, call.path(parameter(kind)))) {
      throw notFound(kind.label(), call.path(parameter(kind)));
    }
    return ApiResponse.noContent();
  }

  private static ObjectNode validate(Kind kind, ObjectNode attributes) {
    String name = attributes.path(kind.nameAttribute()).asText();
    if (name.isBlank()
        || Math.max(name.length(), attributes.path("externalId").asText().length())
            > MAX_NAME_LENGTH) {
      throw ScimResponses.badRequest(
          "invalidValue",
          "%s is required. It and externalId may have at most %d characters."
              .formatted(kind.nameAttribute(), MAX_NAME_LENGTH));
    }
    return attributes;
  }

  private ObjectNode search(ApiCall call, Kind kind, JsonNode parameters) {
    int start = startIndex(parameters);
    Page page = findPage(call, kind, parameters, start - 1, count(parameters));
    return listResponse(select(call, page.items(), parameters), page.total(), start);
  }

  /** Lists the users and then the groups. */
  private ApiResponse searchAll(ApiCall call) {
    JsonNode parameters = call.json();
    if (ScimPatch.field(parameters, "filter").isTextual()) {
      throw ScimResponses.badRequest(
          "invalidFilter", "A filter applies to one type. Use /Users/.search or /Groups/.search.");
    }
    int start = startIndex(parameters);
    Page users = findPage(call, Kind.USER, parameters, start - 1, count(parameters));
    int offset = Math.max(0, start - 1 - users.total());
    Page groups =
        findPage(call, Kind.GROUP, parameters, offset, count(parameters) - users.items().size());
    List<ScimResource> items =
        Stream.concat(users.items().stream(), groups.items().stream()).toList();
    return ApiResponse.ok(
        listResponse(select(call, items, parameters), users.total() + groups.total(), start));
  }

  private Page findPage(ApiCall call, Kind kind, JsonNode parameters, int offset, int limit) {
    Optional<ScimFilter> filter =
        Optional.of(ScimPatch.field(parameters, "filter").asText(""))
            .filter(it -> !it.isEmpty())
            .map(it -> ScimFilterParser.parseFilter(it, ScimSchemas.of(kind)));
    var name = filter.flatMap(it -> requiredValue(it, kind.nameAttribute()));
    var externalId = filter.flatMap(it -> requiredValue(it, "externalId"));
    Optional<Predicate<ScimResource>> matches =
        filter.map(it -> resource -> it.matches(toJson(call, resource)));
    return store.search(call.tenant(), new Query(kind, name, externalId, matches, offset, limit));
  }

  private static Optional<String> requiredValue(ScimFilter filter, String attribute) {
    var matching =
        filter.equalities().stream().filter(it -> it.attribute().name().equals(attribute));
    return matching.map(it -> it.value().asText()).findFirst();
  }

  private static int startIndex(JsonNode parameters) {
    return Math.max(1, integer(parameters, "startIndex", 1));
  }

  private static int count(JsonNode parameters) {
    return Math.clamp(
        integer(parameters, "count", ScimSchemas.MAX_RESULTS), 0, ScimSchemas.MAX_RESULTS);
  }

  private static int integer(JsonNode parameters, String name, int fallback) {
    String text = ScimPatch.field(parameters, name).asText(Integer.toString(fallback));
    return Optional.ofNullable(Ints.tryParse(text))
        .orElseThrow(
            () ->
                ScimResponses.badRequest(
                    "invalidValue", "%s must be a whole number, not %s.".formatted(name, text)));
  }

  private static ObjectNode queryParameters(ApiCall call) {
    ObjectNode parameters = Json.object();
    PARAMETERS.forEach(name -> call.query(name).ifPresent(it -> parameters.put(name, it)));
    return parameters;
  }

  private ObjectNode present(ApiCall call, Kind kind, Optional<ScimResource> resource) {
    ScimResource found =
        resource.orElseThrow(() -> notFound(kind.label(), call.path(parameter(kind))));
    return select(call, List.of(found), queryParameters(call)).getFirst();
  }

  private List<ObjectNode> select(ApiCall call, List<ScimResource> resources, JsonNode parameters) {
    Function<ScimResource, ObjectNode> select =
        it -> ScimSelection.parse(parameters, ScimSchemas.of(it.kind())).apply(toJson(call, it));
    return resources.stream().map(select).toList();
  }

  private ObjectNode toJson(ApiCall call, ScimResource resource) {
    ScimAttribute schema = ScimSchemas.of(resource.kind());
    ObjectNode json = resource.attributes().deepCopy();
    ArrayNode schemas = json.arrayNode().add(schema.name());
    json.properties().stream()
        .filter(it -> schema.child(it.getKey()).isSchema())
        .forEach(it -> schemas.add(it.getKey()));
    json.put("id", resource.id()).set("schemas", schemas);
    if (resource.kind() == Kind.GROUP) {
      String users = location(call, Kind.USER, "");
      json.path("members")
          .forEach(it -> ((ObjectNode) it).put("$ref", users + it.path("value").asText()));
    }
    json.putObject("meta")
        .put("resourceType", resource.kind().label())
        .put("created", resource.created().toString())
        .put("lastModified", resource.modified().toString())
        .put("location", location(call, resource.kind(), resource.id()));
    return json;
  }

  private static ObjectNode listResponse(List<ObjectNode> items, int total, int startIndex) {
    ObjectNode list = Json.object();
    list.putArray("schemas").add(ScimResponses.MESSAGES + "ListResponse");
    list.put("totalResults", total).put("startIndex", startIndex).put("itemsPerPage", items.size());
    list.putArray("Resources").addAll(items);
    return list;
  }

  private static String parameter(Kind kind) {
    return kind == Kind.USER ? "user" : "group";
  }

  private String base(ApiCall call) {
    return publicUrl.apply(call) + ROOT;
  }

  private String location(ApiCall call, Kind kind, String id) {
    return base(call) + "/" + kind.label() + "s/" + id;
  }

  private static ProblemException notFound(String type, String id) {
    return ProblemException.notFound("There is no %s with the ID '%s'.".formatted(type, id));
  }

  /**
   * The attributes that a client asks for, or asks to leave out. Each is a path of names.
   *
   * @param included empty if the client wants all attributes
   */
  record ScimSelection(List<List<String>> included, List<List<String>> excluded) {
    private static final List<String> ALWAYS_RETURNED = List.of("id", "schemas");

    static ScimSelection parse(JsonNode parameters, ScimAttribute schema) {
      return new ScimSelection(
          paths(ScimPatch.field(parameters, "attributes"), schema),
          paths(ScimPatch.field(parameters, "excludedAttributes"), schema));
    }

    /** An attribute that the schema lacks is valid here, and no resource has it. */
    private static List<List<String>> paths(JsonNode names, ScimAttribute schema) {
      var written = ScimAttribute.elements(names).flatMap(it -> Stream.of(it.asText().split(",")));
      Stream<String> paths = written.map(String::strip).filter(it -> !it.isEmpty());
      return paths.map(it -> ScimFilterParser.splitName(it, schema)).toList();
    }

    /** Removes the unwanted attributes from the resource and returns it. */
    ObjectNode apply(ObjectNode resource) {
      ObjectNode always = resource.objectNode();
      ALWAYS_RETURNED.forEach(it -> always.set(it, resource.get(it)));
      if (!included.isEmpty()) {
        prune(resource, included, true);
      }
      prune(resource, excluded, false);
      return always.setAll(resource);
    }

    private static void prune(ObjectNode node, List<List<String>> paths, boolean keepsNamed) {
      List<String> unwanted = new ArrayList<>();
      node.forEachEntry(
          (name, value) -> {
            var matching = paths.stream().filter(it -> it.getFirst().equalsIgnoreCase(name));
            List<List<String>> below = matching.map(it -> it.subList(1, it.size())).toList();
            boolean isNamed = below.contains(List.<String>of());
            if (!isNamed && !below.isEmpty()) {
              ScimAttribute.elements(value)
                  .filter(JsonNode::isObject)
                  .forEach(it -> prune((ObjectNode) it, below, keepsNamed));
            } else if (isNamed != keepsNamed) {
              unwanted.add(name);
            }
          });
      node.remove(unwanted);
    }
  }
}
