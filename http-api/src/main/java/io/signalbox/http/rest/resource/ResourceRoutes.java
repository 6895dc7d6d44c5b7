package io.signalbox.http.rest.resource;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ListResponses;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.rest.support.QuotaQueryClient;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.concurrent.CompletionStage;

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
    return List.of(
        withReadAccess(HttpEndpoint.get(kind.path(), this::list)),
        withReadAccess(HttpEndpoint.get(item, this::get)),
        HttpEndpoint.put(item, this::put).admin(),
        HttpEndpoint.delete(item, this::delete).admin());
  }

  private HttpEndpoint withReadAccess(HttpEndpoint endpoint) {
    return switch (kind.access()) {
      case ADMIN_ONLY -> endpoint.admin();
      case ADMIN_WRITES -> endpoint;
    };
  }

  private CompletionStage<ApiResponse> list(ApiCall call) {
    return resources
        .findPage(call)
        .thenCompose(
            page ->
                kind.renderer(context(call))
                    .thenApply(
                        render ->
                            ListResponses.resources(
                                call, page.items(), render, page.nextCursor())));
  }

  private CompletionStage<ApiResponse> get(ApiCall call) {
    return resources
        .find(call, ResourceNames.validOrNotFound(kind.name(), call.path("name")))
        .thenCompose(stored -> kind.describe(context(call), stored))
        .thenApply(ApiResponse::ok);
  }

  private CompletionStage<ApiResponse> put(ApiCall call) {
    String name = ResourceNames.requireValid(kind.displayName(), call.path("name"));
    return resources.readDefinition(call, name).thenCompose(fields -> store(call, name, fields));
  }

  private CompletionStage<ApiResponse> store(ApiCall call, String name, JsonFieldReader fields) {
    NamedResourceHandler.validateCommonFields(fields, name);
    T resource = kind.parse(name, fields);
    kind.validate(resource, fields);
    fields.validate();
    return modules
        .catalog()
        .ask(
            CatalogReply.Saved.class,
            replyTo -> kind.storeCommand(call.tenant(), name, resource, replyTo))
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
        .thenCompose(
            response ->
                kind.afterDelete(context(call), call.path("name")).thenApply(_ -> response));
  }

  private ResourceContext context(ApiCall call) {
    return new ResourceContext(call, resources, quotas);
  }
}
