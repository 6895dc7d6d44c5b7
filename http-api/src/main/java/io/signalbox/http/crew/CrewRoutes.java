package io.signalbox.http.crew;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ListResponses;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.WorkflowCredentials;
import io.signalbox.http.runs.WorkflowRemover;
import io.signalbox.http.runs.WorkflowWarnings;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.WorkflowCatalog;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.tool.InternalTools;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The routes for crews. A crew is stored only as its compiled workflow, whose metadata holds the
 * definition.
 */
public record CrewRoutes(ModuleClients modules) {
  private static final Pattern NAME =
      Pattern.compile("[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?");
  private static final String DEFINITION_POINTER = WorkflowCatalog.CREW_DEFINITION;

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/crews", this::list)
            .requires("workflow:read", OwnerRule.DEFINITION_SHOW),
        HttpEndpoint.get("/v1/crews/{name}", this::get)
            .requires("workflow:read", OwnerRule.DEFINITION_SHOW),
        HttpEndpoint.put("/v1/crews/{name}", Urgency.ORDINARY, this::put)
            .requires("workflow:write", OwnerRule.DEFINITION_SAVE)
            .conditional(ResourceId.WORKFLOW),
        HttpEndpoint.delete("/v1/crews/{name}", Urgency.URGENT, this::delete)
            .requires("workflow:write", OwnerRule.DEFINITION)
            .conditional(ResourceId.WORKFLOW));
  }

  private ApiResponse list(ApiCall call) {
    var page =
        listWorkflows(
            call, Optional.empty(), QueryParameters.limit(call), QueryParameters.cursor(call));
    WorkflowWarnings warnings = Blocking.await(WorkflowWarnings.load(modules, call, page.items()));
    List<CatalogResource> crews = page.items().stream().filter(CrewRoutes::isCrew).toList();
    return ListResponses.resources(
            call, crews, it -> warnings.addTo(describe(call, it)), page.nextCursor())
        .withEtags(crews, CatalogResource::name, CatalogResource::etag);
  }

  private ApiResponse get(ApiCall call) {
    CatalogResource crew = find(call);
    return ApiResponse.ok(toJson(call, crew)).withEtag(crew.etag());
  }

  private Catalog.Page listWorkflows(
      ApiCall call, Optional<String> name, int limit, Optional<String> cursor) {
    WorkflowCatalog workflows = modules.catalogFor(call).workflows();
    return Blocking.await(
        workflows.list(call.tenant(), Optional.of(InternalTools.CREWS), name, limit, cursor));
  }

  private Optional<CatalogResource> findLatest(ApiCall call, String name) {
    return listWorkflows(call, Optional.of(name), 1, Optional.empty()).items().stream().findFirst();
  }

  private CatalogResource find(ApiCall call) {
    return findLatest(call, ResourceNames.validOrNotFound("crew", call.path("name")))
        .filter(CrewRoutes::isCrew)
        .orElseThrow(() -> ProblemException.notFound("There is no crew with this name."));
  }

  private static boolean isCrew(CatalogResource workflow) {
    return workflow.body().at(DEFINITION_POINTER).isObject();
  }

  private ApiResponse put(ApiCall call) {
    return storedResponse(call, save(call, call.path("name"), call.json()));
  }

  /** Returns the response for a crew that was saved. It blocks. */
  public ApiResponse storedResponse(ApiCall call, Catalog.Saved saved) {
    ObjectNode body = toJson(call, saved.resource());
    String location = "/v1/crews/" + call.path("name");
    var response = saved.created() ? ApiResponse.created(location, body) : ApiResponse.ok(body);
    return response.withEtag(saved.resource().etag());
  }

  /** Checks a definition, and sends it to the catalog. It blocks. */
  public Catalog.Saved save(ApiCall call, String name, JsonNode body) {
    if (!NAME.matcher(name).matches()) {
      throw ProblemException.invalid(
          "A crew name must have at most 63 letters, digits and dashes.");
    }
    if (!(body.deepCopy() instanceof ObjectNode definition)
        || !definition.path("name").asText(name).equals(name)) {
      throw ProblemException.invalid(
          "The body must be a JSON object. If it has a name, the name must match the path.");
    }
    if (definition.path("stayWithMember").booleanValue()) {
      FormatLevel.of(modules.runs().system()).require(13, "The field stayWithMember");
    }
    definition.remove(List.of("name", "version", "digest", "createdAt", WorkflowWarnings.FIELD));
    return Blocking.await(
        modules.catalogFor(call).workflows().putCrew(call.caller(), name, definition));
  }

  private ApiResponse delete(ApiCall call) {
    new WorkflowRemover(modules, call.tenant(), InternalTools.CREWS, find(call).name())
        .deleteAllVersions();
    return ApiResponse.noContent();
  }

  private ObjectNode toJson(ApiCall call, CatalogResource crew) {
    return WorkflowCredentials.addWarnings(
        crew.body().at(DEFINITION_POINTER),
        Blocking.await(WorkflowWarnings.load(modules, call, List.of(crew)))
            .addTo(describe(call, crew)));
  }

  private static ObjectNode describe(ApiCall call, CatalogResource it) {
    return Json.object()
        .put("name", it.name())
        .<ObjectNode>setAll(
            (ObjectNode) WorkflowCredentials.visibleDefinition(call, it).at(DEFINITION_POINTER))
        .put("version", it.version())
        .put("digest", it.digest())
        .put("createdAt", it.createdAt().toString());
  }
}
