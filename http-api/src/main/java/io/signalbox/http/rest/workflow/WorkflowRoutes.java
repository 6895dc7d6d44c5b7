package io.signalbox.http.rest.workflow;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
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
import io.signalbox.http.runs.DefinitionGuard;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.NamespaceScopeGuard;
import io.signalbox.http.runs.WorkflowCredentials;
import io.signalbox.http.runs.WorkflowRemover;
import io.signalbox.http.runs.WorkflowWarnings;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.view.Views;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;

/** The routes for deploying, validating, reading and deleting workflows, and their schedules. */
public record WorkflowRoutes(ModuleClients modules) {
  private static final Set<String> YAML_TYPES =
      Set.of("application/yaml", "application/x-yaml", "text/yaml", "text/x-yaml");
  private static final ContentType.WithFixedCharset YAML =
      ContentTypes.create(MediaTypes.applicationWithFixedCharset("yaml", HttpCharsets.UTF_8));

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.post("/v1/workflows", Urgency.ORDINARY, this::deploy)
            .requires("workflow:write", OwnerRule.DEFINITION_SAVE)
            .conditional(ResourceId.WORKFLOW)
            .inAnyNamespace(),
        HttpEndpoint.post("/v1/workflows/check", Urgency.ORDINARY, this::check)
            .requires("workflow:read", OwnerRule.HANDLER)
            .inAnyNamespace(),
        HttpEndpoint.get("/v1/workflows", this::list)
            .requires("workflow:read", OwnerRule.DEFINITION_SHOW)
            .inAnyNamespace(),
        HttpEndpoint.get("/v1/workflows/{namespace}/{name}", this::versions)
            .requires("workflow:read", OwnerRule.DEFINITION_SHOW),
        HttpEndpoint.delete("/v1/workflows/{namespace}/{name}", Urgency.URGENT, this::deleteAll)
            .requires("workflow:write", OwnerRule.DEFINITION)
            .conditional(ResourceId.WORKFLOW),
        HttpEndpoint.get("/v1/workflows/{namespace}/{name}/{version}", this::get)
            .requires("workflow:read", OwnerRule.DEFINITION_SHOW),
        HttpEndpoint.deleteAsync(
                "/v1/workflows/{namespace}/{name}/{version}", Urgency.URGENT, this::delete)
            .requires("workflow:write", OwnerRule.DEFINITION)
            .conditional(Precondition.WORKFLOW_VERSION),
        HttpEndpoint.get("/v1/schedules", this::listSchedules)
            .requires("schedule:read", OwnerRule.HANDLER)
            .inAnyNamespace(),
        HttpEndpoint.post(
                "/v1/schedules/{namespace}/{name}/pause", Urgency.URGENT, this::pauseSchedule)
            .requires("workflow:write", OwnerRule.HANDLER),
        HttpEndpoint.post(
                "/v1/schedules/{namespace}/{name}/resume", Urgency.ORDINARY, this::resumeSchedule)
            .requires("workflow:write", OwnerRule.HANDLER));
  }

  private ApiResponse deploy(ApiCall call) {
    String text = definitionText(call);
    var saved = join(modules.catalogFor(call).workflows().deploy(call.caller(), text));
    return deployedResponse(saved, join(WorkflowWarnings.loadAll(modules, call, saved.resource())));
  }

  private ApiResponse check(ApiCall call) {
    String text = definitionText(call);
    var workflows = modules.catalogFor(call).workflows();
    return ApiResponse.ok(
        join(workflows.validate(call.tenant(), text, call.caller().rights(), call.visibility())));
  }

  /** Returns the definition exactly as it was sent. */
  private static String definitionText(ApiCall call) {
    String type = call.mediaType();
    boolean yaml = YAML_TYPES.contains(type) || type.endsWith("+yaml");
    if (!yaml && !type.isEmpty() && !RequestBodyReader.isJson(type)) {
      throw ProblemException.unsupported(
          "Send the definition as application/yaml or application/json, not " + type + ".");
    }
    if (call.body().isEmpty()) {
      throw ProblemException.malformed("The body must contain a workflow definition.");
    }
    return yaml || type.isEmpty()
        ? RequestBodyReader.text(call.body().toArrayUnsafe())
        : json(call);
  }

  /** Returns a JSON body as it was sent, or the definition in it if it is the response of a GET. */
  private static String json(ApiCall call) {
    JsonNode body = call.json();
    if (body.isTextual()) {
      return body.textValue(); // Generated clients send the text of a definition as a JSON string.
    }
    return !body.has("document") && body.has("digest") && body.path("definition").isObject()
        ? body.path("definition").toString()
        : RequestBodyReader.text(call.body().toArrayUnsafe());
  }

  private static ApiResponse deployedResponse(Catalog.Saved stored, WorkflowWarnings warnings) {
    ObjectNode summary = warnings.addTo(toSummary(stored.resource()));
    ObjectNode body = WorkflowCredentials.addWarnings(stored.resource().body(), summary);
    body.remove("createdAt");
    stored.latest().ifPresent(version -> body.put("latest", version));
    CatalogResource it = stored.resource();
    String location = "/v1/workflows/" + it.namespace() + "/" + it.name() + "/" + it.version();
    var response = stored.created() ? ApiResponse.created(location, body) : ApiResponse.ok(body);
    return response.withEtag(it.etag());
  }

  private ApiResponse list(ApiCall call) {
    return listResponse(call, page(call, call.query("namespace"), Optional.empty()));
  }

  private ApiResponse versions(ApiCall call) {
    Optional<String> namespace =
        Optional.of(ResourceNames.validOrNotFound("workflow", call.path("namespace")));
    Optional<String> name =
        Optional.of(ResourceNames.validOrNotFound("workflow", call.path("name")));
    Catalog.Page page = page(call, namespace, name);
    if (page.items().isEmpty() && QueryParameters.cursor(call).isEmpty()) {
      throw ProblemException.notFound("There is no workflow with this name.")
          .withCode(ErrorCode.WORKFLOW_NOT_FOUND);
    }
    // A workflow has the tag of its latest version, which begins the first page.
    return QueryParameters.cursor(call).isEmpty()
        ? listResponse(call, page).withEtag(page.items().getFirst().etag())
        : listResponse(call, page);
  }

  private Catalog.Page page(ApiCall call, Optional<String> namespace, Optional<String> name) {
    int limit = QueryParameters.limit(call);
    var workflows = modules.catalogFor(call).workflows();
    return join(
        workflows.list(call.tenant(), namespace, name, limit, QueryParameters.cursor(call)));
  }

  private ApiResponse.JsonResponse listResponse(ApiCall call, Catalog.Page page) {
    List<CatalogResource> visible =
        NamespaceScopeGuard.filter(call, page.items(), CatalogResource::namespace);
    WorkflowWarnings warnings = join(WorkflowWarnings.load(modules, call, visible));
    return ListResponses.resources(
        call, visible, it -> warnings.addTo(toSummary(it)), page.nextCursor());
  }

  private ApiResponse get(ApiCall call) {
    Optional<String> format = QueryParameters.choice(call, "format", List.of("json", "yaml"));
    String namespace = ResourceNames.validOrNotFound("workflow", call.path("namespace"));
    String name = ResourceNames.validOrNotFound("workflow", call.path("name"));
    var workflows = modules.catalogFor(call).workflows();
    Optional<String> version = Optional.of(call.path("version"));
    CatalogResource found = join(workflows.get(call.tenant(), namespace, name, version)).resource();
    return format.equals(Optional.of("yaml"))
        ? yaml(found, WorkflowCredentials.visibleDefinition(call, found))
        : json(call, found, join(WorkflowWarnings.loadAll(modules, call, found)));
  }

  private static ApiResponse json(
      ApiCall call, CatalogResource workflow, WorkflowWarnings warnings) {
    ObjectNode body =
        WorkflowCredentials.addWarnings(workflow.body(), warnings.addTo(toSummary(workflow)));
    body.set("definition", WorkflowCredentials.visibleDefinition(call, workflow));
    return ApiResponse.ok(body).withEtag(workflow.etag());
  }

  private static ApiResponse yaml(CatalogResource workflow, JsonNode visible) {
    boolean sentAsJson = workflow.source().stripLeading().startsWith("{");
    String text =
        sentAsJson || !visible.equals(workflow.body()) ? toYaml(visible) : workflow.source();
    return new ApiResponse.RawResponse(HttpResponse.create().withEntity(YAML, text))
        .withHeaders(Map.of("ETag", workflow.etag()));
  }

  private static String toYaml(JsonNode definition) {
    try {
      return new YAMLMapper().writeValueAsString(definition);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  private CompletionStage<ApiResponse> delete(ApiCall call) {
    String namespace = ResourceNames.requireValid("workflow", call.path("namespace"));
    String name = ResourceNames.requireValid("workflow", call.path("name"));
    var workflows = modules.catalogFor(call).workflows();
    var deleted = workflows.delete(call.tenant(), namespace, name, call.path("version"));
    return deleted.thenApply(_ -> ApiResponse.noContent());
  }

  private ApiResponse deleteAll(ApiCall call) {
    String namespace = ResourceNames.requireValid("workflow", call.path("namespace"));
    String name = ResourceNames.requireValid("workflow", call.path("name"));
    new WorkflowRemover(modules, call.tenant(), namespace, name).deleteAllVersions();
    return ApiResponse.noContent();
  }

  private static ObjectNode toSummary(CatalogResource it) {
    ObjectNode summary = Json.object();
    summary.put("namespace", it.namespace()).put("name", it.name()).put("version", it.version());
    return summary.put("digest", it.digest()).put("createdAt", it.createdAt().toString());
  }

  private ApiResponse listSchedules(ApiCall call) {
    int limit = QueryParameters.limit(call);
    var owners = join(modules.owners(call));
    var own = owners.namesWith(AccessLevel.FULL, call.visibility(), ResourceId.WORKFLOW);
    Optional<String> cursor = QueryParameters.cursor(call);
    var page = join(modules.views().listSchedules(call.tenant(), own, limit, cursor));
    var items = NamespaceScopeGuard.filter(call, page.items(), it -> it.workflow().namespace());
    Map<WorkflowRef, List<Views.ScheduledRun>> runs =
        QueryParameters.flag(call, "recentRuns") ? findRecentRuns(call, items) : Map.of();
    List<ObjectNode> described = new ArrayList<>();
    for (Views.ScheduleRow schedule : items) {
      ObjectNode item = (ObjectNode) Json.tree(schedule);
      Optional.ofNullable(runs.get(schedule.workflow()))
          .ifPresent(it -> item.set("recentRuns", Json.tree(it)));
      described.add(item);
    }
    return QueryParameters.pageResponse(described, page.nextCursor());
  }

  private Map<WorkflowRef, List<Views.ScheduledRun>> findRecentRuns(
      ApiCall call, List<Views.ScheduleRow> schedules) {
    List<WorkflowRef> readable =
        schedules.stream()
            .map(Views.ScheduleRow::workflow)
            .filter(it -> call.caller().rights().allowsIn(it.namespace(), "run:read"))
            .toList();
    return join(modules.views().listScheduledRuns(call.tenant(), call.visibility(), readable));
  }

  private ApiResponse pauseSchedule(ApiCall call) {
    String id = requireOwnSchedule(call);
    var pause = join(modules.catalog().urgent().workflows().pauseSchedule(call.caller(), id));
    ObjectNode body = Json.object().put("id", id);
    body.set("pause", Json.tree(pause));
    return ApiResponse.ok(body);
  }

  private ApiResponse resumeSchedule(ApiCall call) {
    String id = requireOwnSchedule(call);
    ObjectNode body = Json.object().put("id", id);
    join(modules.catalog().workflows().resumeSchedule(call.tenant(), id))
        .ifPresent(it -> body.put("skippedSince", it.toString()));
    return ApiResponse.ok(body);
  }

  /** Returns the ID of the schedule in the path, if the caller may change its workflow. */
  private String requireOwnSchedule(ApiCall call) {
    JsonFieldReader.of(call.jsonOrEmpty()).validate();
    ResourceId workflow = ResourceId.workflow(call.path("namespace"), call.path("name"));
    new DefinitionGuard(modules).require(call, workflow, AccessLevel.FULL);
    return call.path("namespace") + "/" + call.path("name");
  }
}
