package io.signalbox.http.crew;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.tool.InternalTools;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * The routes for crews. A crew is stored only as its compiled workflow, whose metadata holds the
 * definition.
 */
public final class CrewRoutes {
  private static final Pattern NAME =
      Pattern.compile("[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?");
  private static final String DEFINITION_POINTER = "/document/metadata/crew";
  private static final Duration DEPLOY_TIMEOUT = Duration.ofSeconds(30);
  private static final int PAGE_SIZE = 500;
  private static final YAMLMapper YAML =
      YAMLMapper.builder()
          .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER, YAMLGenerator.Feature.SPLIT_LINES)
          .enable(YAMLGenerator.Feature.INDENT_ARRAYS_WITH_INDICATOR)
          .build();
  private final ModuleClients modules;

  public CrewRoutes(ModuleClients modules) {
    this.modules = modules;
  }

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/crews", HttpEndpoint.blocking(this::list))
            .requiresPermission("workflow:read"),
        HttpEndpoint.get(
                "/v1/crews/{name}",
                HttpEndpoint.blocking(call -> ApiResponse.ok(toJson(find(call)))))
            .requiresPermission("workflow:read"),
        HttpEndpoint.put("/v1/crews/{name}", HttpEndpoint.blocking(this::put))
            .requiresPermission("workflow:write"),
        HttpEndpoint.delete("/v1/crews/{name}", HttpEndpoint.blocking(this::delete))
            .requiresPermission("workflow:write"));
  }

  private ApiResponse list(ApiCall call) {
    var page =
        listWorkflows(
            call, Optional.empty(), QueryParameters.limit(call), QueryParameters.cursor(call));
    return QueryParameters.pageResponse(
        page.items().stream().filter(CrewRoutes::isCrew).map(CrewRoutes::toJson).toList(),
        page.nextCursor());
  }

  private CatalogReply.Page listWorkflows(
      ApiCall call, Optional<String> name, int limit, Optional<String> cursor) {
    return Blocking.await(
        modules
            .catalog()
            .ask(
                CatalogReply.Page.class,
                replyTo ->
                    new CatalogCommand.ListWorkflows(
                        call.tenant(),
                        Optional.of(InternalTools.CREWS),
                        name,
                        limit,
                        cursor,
                        replyTo)));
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
    String name = call.path("name");
    if (!NAME.matcher(name).matches()) {
      throw ProblemException.invalid(
          "A crew name must have at most 63 letters, digits and dashes.");
    }
    if (!(call.json() instanceof ObjectNode definition)
        || !definition.path("name").asText(name).equals(name)) {
      throw ProblemException.invalid(
          "The body must be a JSON object. If it has a name, the name must match the path.");
    }
    CrewCompiler crew =
        new CrewCompiler(
            name, definition.remove(List.of("name", "version", "digest", "createdAt")));
    crew.dependencies().stream()
        .filter(it -> !exists(call, it))
        .forEach(it -> it.reportMissing().run());
    Optional<CatalogResource> previous = findLatest(call, name);
    if (previous.isPresent() && !isCrew(previous.get())) {
      throw ProblemException.conflict(
          "The workflow crews/" + name + " exists and is not a crew. Choose another name.");
    }
    if (previous.isPresent()
        && crew.compile(previous.get().version()).equals(previous.get().body())) {
      return ApiResponse.ok(toJson(previous.get()));
    }
    String text =
        toYaml(
            crew.compile(
                previous
                        .map(it -> new BigInteger(it.version().split("\\.", 2)[0]))
                        .orElse(BigInteger.ZERO)
                        .add(BigInteger.ONE)
                    + ".0.0"));
    ObjectNode deployed =
        toJson(
            Blocking.await(
                    modules
                        .catalog()
                        .ask(
                            CatalogReply.Saved.class,
                            DEPLOY_TIMEOUT,
                            replyTo ->
                                new CatalogCommand.DeployWorkflow(
                                    call.tenant(), text, call.caller().rights(), replyTo)))
                .resource());
    return previous.isEmpty()
        ? ApiResponse.created("/v1/crews/" + name, deployed)
        : ApiResponse.ok(deployed);
  }

  private boolean exists(ApiCall call, CrewRoster.Dependency dependency) {
    if (dependency.kind().equals("crew")) {
      return findLatest(call, dependency.name()).isPresent();
    }
    return Blocking.await(
        modules
            .catalog()
            .ask(
                CatalogReply.Found.class,
                replyTo ->
                    new CatalogCommand.Get(
                        call.tenant(), dependency.kind(), dependency.name(), replyTo))
            .thenApply(_ -> true)
            .exceptionallyCompose(
                failure ->
                    ProblemException.hasStatus(404, failure)
                        ? CompletableFuture.completedStage(false)
                        : CompletableFuture.failedStage(failure)));
  }

  /**
   * Deletes the oldest version first, so that the latest definition remains if a run still uses a
   * version.
   */
  private ApiResponse delete(ApiCall call) {
    String name = find(call).name();
    for (CatalogResource it :
        listWorkflows(call, Optional.of(name), PAGE_SIZE, Optional.empty()).items().reversed()) {
      Blocking.await(
          modules
              .catalog()
              .ask(
                  CatalogReply.Deleted.class,
                  replyTo ->
                      new CatalogCommand.DeleteWorkflow(
                          call.tenant(), InternalTools.CREWS, name, it.version(), replyTo)));
    }
    return ApiResponse.noContent();
  }

  private static ObjectNode toJson(CatalogResource it) {
    return Json.object()
        .put("name", it.name())
        .<ObjectNode>setAll((ObjectNode) it.body().at(DEFINITION_POINTER))
        .put("version", it.version())
        .put("digest", it.digest())
        .put("createdAt", it.createdAt().toString());
  }

  private static String toYaml(JsonNode workflow) {
    try {
      return YAML.writeValueAsString(workflow);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
