package io.signalbox.http.rest.resource;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ListResponses;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.RequestBodyReader;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.rest.support.QuotaQueryClient;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The list, GET, PUT and DELETE routes of one resource kind.
 *
 * @param <T> the parsed resource
 */
public final class ResourceRoutes<T> {
  private final ResourceKind<T> kind;
  private final ModuleClients modules;
  private final QuotaQueryClient quotas;
  private final NamedResourceHandler resources;

  public ResourceRoutes(ResourceKind<T> kind, ModuleClients modules, QuotaQueryClient quotas) {
    this.kind = kind;
    this.modules = modules;
    this.quotas = quotas;
    this.resources = new NamedResourceHandler(modules, kind.name());
  }

  public List<HttpEndpoint> endpoints() {
    String item = kind.path() + "/{name}";
    Stream<HttpEndpoint> reads =
        Stream.of(HttpEndpoint.get(kind.path(), this::list), HttpEndpoint.get(item, this::get));
    return Stream.of(
            withReadAccess(reads),
            Stream.of(
                kind.access() == ResourceAccess.ADMIN_OR_OWN
                    ? HttpEndpoint.put(item, this::put).adminOrOwn()
                    : HttpEndpoint.put(item, this::put).admin(),
                HttpEndpoint.delete(item, this::delete).admin()),
            kind.extraEndpoints().stream())
        .flatMap(it -> it)
        .toList();
  }

  private Stream<HttpEndpoint> withReadAccess(Stream<HttpEndpoint> reads) {
    return switch (kind.access()) {
      case ADMIN_ONLY -> reads.map(HttpEndpoint::admin);
      case ADMIN_WRITES -> reads;
      case OWN_READ_ROUTES -> Stream.empty();
      case ADMIN_OR_OWN -> reads.map(HttpEndpoint::adminOrOwn);
    };
  }

  private CompletionStage<ApiResponse> list(ApiCall call) {
    return (call.isLimitedToOwn()
            ? Blocking.runOnVirtualThread(() -> findOwnPage(call))
            : resources.findPage(call))
        .thenCompose(
            page ->
                kind.renderer(context(call))
                    .thenCombine(
                        configured(),
                        (render, configured) ->
                            configured.appendTo(
                                ListResponses.resources(
                                    call,
                                    page.items(),
                                    render.andThen(configured::markIfShadowed),
                                    page.nextCursor()))));
  }

  private CatalogReply.Page findOwnPage(ApiCall call) {
    String after = QueryParameters.cursor(call).orElse("");
    int limit = QueryParameters.limit(call);
    List<String> names =
        kind.ownNames(call.caller()).stream()
            .filter(it -> it.compareTo(after) > 0)
            .sorted()
            .toList();
    return new CatalogReply.Page(
        names.stream()
            .limit(limit)
            .flatMap(it -> Blocking.await(resources.findIfExists(call, it)).stream())
            .toList(),
        names.size() > limit ? Optional.of(names.get(limit - 1)) : Optional.empty());
  }

  private CompletionStage<ApiResponse> get(ApiCall call) {
    String name = ResourceNames.validOrNotFound(kind.name(), call.path("name"));
    if (call.isLimitedToOwn()) {
      return resources
          .findIfExists(call, name)
          .thenCompose(
              found ->
                  kind.describe(
                      context(call),
                      found
                          .filter(_ -> kind.ownNames(call.caller()).contains(name))
                          .orElseThrow(
                              () ->
                                  ProblemException.notFound(
                                      "There is no %s '%s'.".formatted(kind.name(), name)))))
          .thenApply(ApiResponse::ok);
    }
    return resources
        .find(call, name)
        .thenCompose(stored -> kind.describe(context(call), stored))
        .thenCombine(configured(), (stored, configured) -> configured.markIfShadowed(stored))
        .exceptionallyCompose(failure -> findConfigured(name, failure))
        .thenApply(ApiResponse::ok);
  }

  private CompletionStage<SettingsResources> configured() {
    return kind.configured().thenApply(SettingsResources::new);
  }

  /** Returns the resource in the settings if none was stored, or else fails in the same way. */
  private CompletionStage<ObjectNode> findConfigured(String name, Throwable failure) {
    return configured()
        .thenCompose(
            it ->
                it.find(name)
                    .filter(_ -> ProblemException.hasStatus(404, failure))
                    .map(CompletableFuture::completedStage)
                    .orElseGet(() -> CompletableFuture.failedStage(failure)));
  }

  private CompletionStage<ApiResponse> refuseIfConfigured(String name, Throwable failure) {
    return findConfigured(name, failure)
        .thenApply(
            _ -> {
              throw ProblemException.conflict(
                  "The %s '%s' is defined in the gateway's settings or environment. Remove it there."
                      .formatted(kind.name(), name));
            });
  }

  private CompletionStage<ApiResponse> put(ApiCall call) {
    String name = ResourceNames.requireValid(kind.displayName(), call.path("name"));
    if (kind.hasConfidentialBody()) {
      requireWellFormed(call);
    }
    return resources
        .readDefinition(call, name, call.json())
        .thenCompose(fields -> store(call, name, fields));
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

  private CompletionStage<ApiResponse> store(ApiCall call, String name, JsonFieldReader fields) {
    NamedResourceHandler.validateCommonFields(fields, name);
    T resource = kind.parse(name, fields);
    kind.validate(resource, fields);
    fields.validate();
    return kind.beforeStore(context(call), name, resource)
        .thenCompose(_ -> save(call, name, resource));
  }

  private CompletionStage<ApiResponse> save(ApiCall call, String name, T resource) {
    return modules
        .catalog()
        .ask(CatalogReply.Saved.class, replyTo -> kind.storeCommand(call, name, resource, replyTo))
        .thenApply(
            saved -> {
              ObjectNode body = kind.toJson(saved.resource());
              return saved.created()
                  ? ApiResponse.created(kind.path() + "/" + name, body)
                  : ApiResponse.ok(body);
            });
  }

  private CompletionStage<ApiResponse> delete(ApiCall call) {
    return kind.beforeDelete(context(call), call.path("name"))
        .thenCompose(_ -> resources.delete(call))
        .exceptionallyCompose(failure -> refuseIfConfigured(call.path("name"), failure))
        .thenCompose(
            response ->
                kind.afterDelete(context(call), call.path("name")).thenApply(_ -> response));
  }

  private ResourceContext context(ApiCall call) {
    return new ResourceContext(call, resources, quotas);
  }
}
