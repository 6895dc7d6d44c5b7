package io.signalbox.http.rest.support;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ListResponses;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Finds, lists and deletes catalog resources of one kind that are stored by name, such as agents
 * and tools.
 */
public record NamedResourceHandler(ModuleClients modules, String kind) {

  /**
   * Ignores the fields that only responses have, so that a response can be sent back as a
   * definition, and checks the name against the path.
   */
  public static void validateCommonFields(JsonFieldReader fields, String name) {
    fields.ignore("version", "digest", "createdAt", "warnings");
    if (!fields.text("name").orElse(name).equals(name)) {
      fields.addError("name", "must be the name in the path, " + name);
    }
  }

  public CompletionStage<CatalogResource> find(ApiCall call, String name) {
    CompletionStage<Catalog.Found> found = modules.catalogFor(call).get(call.tenant(), kind, name);
    return found.thenApply(Catalog.Found::resource);
  }

  /** Finds a resource that need not exist. */
  public CompletionStage<Optional<CatalogResource>> findIfExists(ApiCall call, String name) {
    return ProblemException.emptyIfNotFound(find(call, name));
  }

  /** Finds the page of resources that the request's limit and cursor select. */
  public CompletionStage<Catalog.Page> findPage(ApiCall call) {
    int limit = QueryParameters.limit(call);
    return modules.catalogFor(call).list(call.tenant(), kind, limit, QueryParameters.cursor(call));
  }

  /** Lists all versions of one resource. */
  public CompletionStage<ApiResponse> versions(ApiCall call) {
    String name = ResourceNames.validOrNotFound(kind, call.path("name"));
    int limit = QueryParameters.limit(call);
    return modules
        .catalogFor(call)
        .listVersions(call.tenant(), kind, name, limit, QueryParameters.cursor(call))
        .thenApply(page -> page(call, page));
  }

  private static ApiResponse page(ApiCall call, Catalog.Page page) {
    return ListResponses.resources(
        call, page.items(), NamedResourceHandler::toJson, page.nextCursor());
  }

  public CompletionStage<?> delete(ApiCall call, String name) {
    ResourceNames.requireValid(kind, name);
    return modules.catalogFor(call).delete(call.tenant(), kind, name);
  }

  /** Returns the definition, with credentials masked, and its version, digest and creation time. */
  public static ObjectNode toJson(CatalogResource it) {
    ObjectNode json = Json.object().put("name", it.name());
    if (it.body() instanceof ObjectNode definition) {
      json.setAll(DefinitionCredentials.mask(it.kind(), definition));
    }
    json.put("version", it.version()).put("digest", it.digest());
    return json.put("createdAt", it.createdAt().toString());
  }
}
