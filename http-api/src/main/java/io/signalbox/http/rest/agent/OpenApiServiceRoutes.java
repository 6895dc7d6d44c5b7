package io.signalbox.http.rest.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.rest.connection.SecretUseCheck;
import io.signalbox.http.rest.support.DefinitionCredentials;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.CatalogReply.PinnedService;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.openapi.OpenApiImporter;
import io.signalbox.protocol.openapi.OpenApiService;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The routes that import OpenAPI documents as tools. A service keeps its pinned document until a
 * request supplies another one, or names the digest of the one at its URL.
 */
public final class OpenApiServiceRoutes {
  private static final String PATH = "/v1/openapi-services";

  /** A service may have hundreds of tools and a document of many megabytes. */
  private static final Duration STORE_TIMEOUT = Duration.ofSeconds(30);

  private final ModuleClients modules;
  private final OpenApiImporter importer;
  private final SecretUseCheck secrets;
  private final NamedResourceHandler services;

  public OpenApiServiceRoutes(
      ModuleClients modules, OpenApiImporter importer, SecretUseCheck secrets) {
    this.secrets = secrets;
    this.modules = modules;
    this.importer = importer;
    this.services = new NamedResourceHandler(modules, OpenApiService.KIND);
  }

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get(PATH, services::list),
        HttpEndpoint.post(PATH + "/preview", this::preview)
            .requiresPermission("openapi-service:write")
            .admin(),
        HttpEndpoint.get(PATH + "/{name}", this::get),
        // A service sends a secret to its base URL, so it requires an administrator.
        HttpEndpoint.put(PATH + "/{name}", this::put).admin(),
        HttpEndpoint.delete(PATH + "/{name}", services::delete).admin());
  }

  private CompletionStage<ApiResponse> get(ApiCall call) {
    return load(call, ResourceNames.validOrNotFound("OpenAPI service", call.path("name")))
        .thenApply(it -> ApiResponse.ok(toJson(it.resource(), it.document())));
  }

  /** Returns a form that PUT accepts: with the document itself, or with its URL and digest. */
  private static ObjectNode toJson(CatalogResource service, JsonNode document) {
    ObjectNode json = NamedResourceHandler.toJson(service);
    if (!json.has("url")) {
      json.remove("documentDigest");
      json.set("document", document);
    }
    return json;
  }

  private CompletionStage<PinnedService> load(ApiCall call, String name) {
    return modules
        .catalogFor(call)
        .ask(
            PinnedService.class,
            replyTo -> new CatalogCommand.GetOpenApiService(call.tenant(), name, replyTo));
  }

  private CompletionStage<Optional<PinnedService>> find(ApiCall call, String name) {
    return load(call, name)
        .thenApply(Optional::of)
        .exceptionallyCompose(
            failure ->
                ProblemMapper.toProblem(failure).status() == 404
                    ? CompletableFuture.completedStage(Optional.empty())
                    : CompletableFuture.failedStage(failure));
  }

  private CompletionStage<ApiResponse> put(ApiCall call) {
    String name = ResourceNames.requireValid("OpenAPI service", call.path("name"));
    JsonNode body = call.json();
    OpenApiService service = OpenApiServiceParser.parse(name, readFields(body));
    return secrets
        .require(call, service.secret().stream().toList())
        .thenCompose(_ -> find(call, name))
        .thenCompose(
            pinned ->
                Blocking.runOnVirtualThread(
                    () -> new OpenApiImport(importer, service, body, pinned).prepare()))
        .thenCompose(prepared -> store(call, name, prepared));
  }

  private CompletionStage<ApiResponse> store(ApiCall call, String name, OpenApiImport.Prepared it) {
    return modules
        .catalogFor(call)
        .ask(
            CatalogReply.Saved.class,
            STORE_TIMEOUT,
            replyTo ->
                new CatalogCommand.PutOpenApiService(
                    call.tenant(), name, it.body(), it.document(), it.tools(), replyTo))
        .thenApply(services::storedResponse);
  }

  private CompletionStage<ApiResponse> preview(ApiCall call) {
    JsonNode body = call.json();
    JsonFieldReader fields = readFields(body);
    Optional<String> name = fields.text("name");
    OpenApiService service = OpenApiServiceParser.read(name.orElse("service"), fields);
    fields.validate();
    return name.map(it -> find(call, it))
        .orElseGet(() -> CompletableFuture.completedStage(Optional.empty()))
        .thenCompose(
            pinned ->
                Blocking.runOnVirtualThread(
                    () -> new OpenApiImport(importer, service, body, pinned).preview()))
        .thenApply(ApiResponse::ok);
  }

  /** Refuses credentials in the settings. A document's examples may look like credentials. */
  private static JsonFieldReader readFields(JsonNode body) {
    if (body instanceof ObjectNode object) {
      ObjectNode settings = Json.object().setAll(object);
      settings.remove("document");
      var _ = DefinitionCredentials.accept(OpenApiService.KIND, settings, Json.object());
    }
    return JsonFieldReader.of(body);
  }
}
