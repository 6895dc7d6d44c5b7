package io.signalbox.http.rest.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Streams;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ListResponses;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.RequestBodyReader;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.DefinitionOwners;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.support.json.Slip;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The list, GET, PUT and DELETE routes of one resource kind.
 *
 * @param <T> the parsed resource
 */
public record ResourceRoutes<T>(ResourceKind<T> kind, ModuleClients modules) {
  public List<HttpEndpoint> endpoints() {
    String item = kind.path() + "/{name}";
    Stream<HttpEndpoint> reads =
        Stream.of(HttpEndpoint.get(kind.path(), this::list), HttpEndpoint.get(item, this::get))
            .filter(_ -> kind.identity().access() != ResourceAccess.OWN_READ_ROUTES)
            .map(it -> guard(it, "read", OwnerRule.DEFINITION_SHOW));
    var put = HttpEndpoint.put(item, Urgency.ORDINARY, this::put);
    var delete = HttpEndpoint.delete(item, Urgency.URGENT, this::delete);
    var save = guard(put, "write", OwnerRule.DEFINITION_SAVE);
    Stream<HttpEndpoint> writes =
        Stream.of(save, guard(delete, "write", OwnerRule.DEFINITION))
            .map(it -> it.conditional(kind.name()));
    return Streams.concat(reads, writes, kind.extraEndpoints(modules).stream()).toList();
  }

  private HttpEndpoint guard(HttpEndpoint.Draft route, String action, OwnerRule ifDefinition) {
    String member =
        HttpEndpoint.permissionKind(kind.path().substring("/v1/".length())) + ":" + action;
    String admin = "admin:" + member;
    boolean reads = route.method().equals("GET");
    OwnerRule owners = DefinitionOwners.KINDS.contains(kind.name()) ? ifDefinition : OwnerRule.NONE;
    return switch (kind.identity().access()) {
      case ADMIN_ONLY, OWN_READ_ROUTES -> route.requires(admin, owners);
      case ADMIN_WRITES -> route.requires(reads ? member : admin, owners);
      case MEMBER_WRITES -> route.requires(member, owners);
      case SHARED_BY_NAMESPACES ->
          reads ? route.requires(member, owners).inAnyNamespace() : route.requires(member, owners);
      case OVERSEERS_READ ->
          reads
              ? route.requires(member, OwnerRule.OVERSEERS).inAnyNamespace()
              : route.requires(admin, OwnerRule.OVERSEERS);
      case ADMIN_OR_OWN ->
          route.method().equals("DELETE")
              ? route.requires(admin, owners)
              : route.ownOr(admin, OwnerRule.HANDLER);
      case ADMIN_OR_LEAD -> forLeads(route.ownOr(admin, OwnerRule.HANDLER));
    };
  }

  private static HttpEndpoint forLeads(HttpEndpoint endpoint) {
    return endpoint.withHandler(
        call -> {
          if (call.isLimitedToOwn() && call.caller().membership().led().isEmpty()) {
            throw ProblemException.notPermitted(call.permission());
          }
          return endpoint.handler().handle(call);
        });
  }

  private ApiResponse list(ApiCall call) {
    Catalog.Page page = call.isLimitedToOwn() ? findOwnPage(call) : kind.findPage(context(call));
    SettingsResources configured =
        call.isLimitedToOwn() ? new SettingsResources(List.of()) : configured(call);
    var render = kind.renderer(context(call), page.items()).andThen(configured::markIfShadowed);
    return configured.appendTo(
        ListResponses.resources(call, page.items(), render, page.nextCursor())
            .withEtags(page.items(), CatalogResource::name, CatalogResource::etag));
  }

  private Catalog.Page findOwnPage(ApiCall call) {
    String after = QueryParameters.cursor(call).orElse("");
    int limit = QueryParameters.limit(call);
    var remaining = kind.ownNames(context(call)).stream().filter(it -> it.compareTo(after) > 0);
    List<String> names = remaining.sorted().toList();
    var found = names.stream().limit(limit).map(it -> kind.findIfExists(context(call), it));
    Optional<String> next =
        names.size() > limit ? Optional.of(names.get(limit - 1)) : Optional.empty();
    return new Catalog.Page(found.flatMap(Optional::stream).toList(), next);
  }

  private ApiResponse get(ApiCall call) {
    String name = requireVisibleName(call);
    try {
      // The tag is read first, so that it is never newer than the body.
      String tag = kind.find(context(call), name).etag();
      ObjectNode body = configured(call).markIfShadowed(kind.describe(context(call), name));
      return ApiResponse.ok(body).withEtag(tag);
    } catch (ProblemException e) {
      return ApiResponse.ok(findConfigured(call, name, e));
    }
  }

  private String requireVisibleName(ApiCall call) {
    String name = call.path("name");
    if (call.isLimitedToOwn()) {
      ResourceNames.validOrNotFound(kind.name(), name);
      if (!kind.ownNames(context(call)).contains(name)) {
        throw ProblemException.notFound("There is no %s '%s'.".formatted(kind.name(), name));
      }
    }
    return name;
  }

  private ApiResponse put(ApiCall call) {
    String name = ResourceNames.requireValid(kind.displayName(), call.path("name"));
    if (kind.hasConfidentialBody()) {
      requireWellFormed(call);
    }
    List<Slip> slips = new ArrayList<>();
    ApiResponse response = toResponse(save(call, name, call.json(), slips));
    response
        .objectBody()
        .ifPresent(
            body ->
                slips.stream()
                    .map(it -> Json.tree(it.toError()))
                    .filter(it -> body.path("warnings").valueStream().noneMatch(it::equals))
                    .forEach(it -> body.withArrayProperty("warnings").add(it)));
    return response;
  }

  /** Checks a definition and its author as a PUT does, and stores it. It blocks. */
  public Catalog.Saved save(ApiCall call, String name, JsonNode definition) {
    return save(call, name, definition, new ArrayList<>());
  }

  private Catalog.Saved save(ApiCall call, String name, JsonNode definition, List<Slip> slips) {
    ResourceContext context = context(call);
    JsonFieldReader fields = JsonFieldReader.of(kind.acceptCredentials(context, name, definition));
    NamedResourceHandler.validateCommonFields(fields, name);
    T resource = kind.parse(name, fields);
    kind.validate(resource, fields);
    fields.validate();
    if (!kind.hasConfidentialBody()) {
      slips.addAll(fields.findSlips());
      slips.addAll(kind.findSlips(context, name, resource, definition));
    }
    if (!slips.isEmpty() && context.hasSafeDefaults()) {
      Slip.refuse(slips);
    }
    return kind.store(context, name, resource);
  }

  /** Returns the response of a PUT. */
  public ApiResponse toResponse(Catalog.Saved saved) {
    ObjectNode body = kind.describeSaved(saved.resource());
    String location = kind.path() + "/" + saved.resource().name().replace("/", "%2F");
    var response = saved.created() ? ApiResponse.created(location, body) : ApiResponse.ok(body);
    return response.withEtag(saved.resource().etag());
  }

  private static void requireWellFormed(ApiCall call) {
    byte[] body = call.jsonBytes();
    try {
      RequestBodyReader.parse(body);
    } catch (ProblemException _) {
      throw ProblemException.malformed(
          "The body is malformed JSON. Put each value in double quotes, and escape its quotes, backslashes and line breaks.");
    }
  }

  private ApiResponse delete(ApiCall call) {
    String name = requireVisibleName(call);
    try {
      kind.delete(context(call), name);
      return ApiResponse.noContent();
    } catch (ProblemException e) {
      var _ = findConfigured(call, name, e);
      throw ProblemException.conflict(
          "The %s '%s' is defined in the gateway's settings or environment. Remove it there."
              .formatted(kind.name(), name));
    }
  }

  /** Returns the resource in the settings if none was stored, or else fails in the same way. */
  private ObjectNode findConfigured(ApiCall call, String name, ProblemException failure) {
    var found = configured(call).find(name);
    return found.filter(_ -> failure.status() == 404).orElseThrow(() -> failure);
  }

  private SettingsResources configured(ApiCall call) {
    return new SettingsResources(kind.configured(call.tenant()));
  }

  private ResourceContext context(ApiCall call) {
    return new ResourceContext(call, modules);
  }

  /**
   * Combines a kind's stored resources with those that the gateway's settings define. The latter
   * cannot be changed through the API, and they take precedence.
   *
   * @param items the resources in the settings, as responses show them
   */
  private record SettingsResources(List<ObjectNode> items) {
    SettingsResources {
      items = List.copyOf(items);
    }

    Optional<ObjectNode> find(String name) {
      return items.stream().filter(it -> it.path("name").asText().equals(name)).findFirst();
    }

    /** Marks a stored resource that has no effect, because the settings define its name too. */
    ObjectNode markIfShadowed(ObjectNode stored) {
      return find(stored.path("name").asText()).isPresent() ? stored.put("shadowed", true) : stored;
    }

    /** Adds the resources in the settings to the last page of a list. */
    ApiResponse appendTo(ApiResponse.JsonResponse page) {
      JsonNode body = page.body().orElseThrow();
      if (!body.has("nextCursor") && body.path("items") instanceof ArrayNode listed) {
        Set<String> stored =
            listed.valueStream().map(it -> it.path("name").asText()).collect(Collectors.toSet());
        var unstored = items.stream().filter(it -> !stored.contains(it.path("name").asText()));
        unstored.sorted(Comparator.comparing(it -> it.path("name").asText())).forEach(listed::add);
      }
      return page;
    }
  }
}
