package io.signalbox.http.crew;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Names;
import io.signalbox.http.wire.Pages;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.Resource;
import io.signalbox.protocol.tool.OwnTools;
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
  private static final String DEFINITION = "/document/metadata/crew";
  private static final Duration READING = Duration.ofSeconds(30);
  private static final int PAGE = 500;
  private static final YAMLMapper YAML =
      YAMLMapper.builder()
          .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER, YAMLGenerator.Feature.SPLIT_LINES)
          .enable(YAMLGenerator.Feature.INDENT_ARRAYS_WITH_INDICATOR)
          .build();
  private final Rooms rooms;

  public CrewRoutes(Rooms rooms) {
    this.rooms = rooms;
  }

  public List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get("/v1/crews", Endpoint.waiting(this::list)).needs("workflow:read"),
        Endpoint.get("/v1/crews/{name}", Endpoint.waiting(call -> Answer.ok(shown(find(call)))))
            .needs("workflow:read"),
        Endpoint.put("/v1/crews/{name}", Endpoint.waiting(this::put)).needs("workflow:write"),
        Endpoint.delete("/v1/crews/{name}", Endpoint.waiting(this::delete))
            .needs("workflow:write"));
  }

  private Answer list(Call call) {
    var page = page(call, Optional.empty(), Pages.limit(call), Pages.cursor(call));
    return Pages.page(
        page.items().stream().filter(CrewRoutes::isCrew).map(CrewRoutes::shown).toList(),
        page.nextCursor());
  }

  private CatalogReply.Page page(
      Call call, Optional<String> name, int limit, Optional<String> cursor) {
    return Patiently.get(
        rooms
            .catalog()
            .ask(
                CatalogReply.Page.class,
                to ->
                    new CatalogCommand.ListWorkflows(
                        call.tenant(), Optional.of(OwnTools.CREWS), name, limit, cursor, to)));
  }

  private Optional<Resource> newest(Call call, String name) {
    return page(call, Optional.of(name), 1, Optional.empty()).items().stream().findFirst();
  }

  private Resource find(Call call) {
    return newest(call, Names.seek("crew", call.path("name")))
        .filter(CrewRoutes::isCrew)
        .orElseThrow(() -> Problem.notFound("There is no crew with this name."));
  }

  private static boolean isCrew(Resource workflow) {
    return workflow.body().at(DEFINITION).isObject();
  }

  private Answer put(Call call) {
    String name = call.path("name");
    if (!NAME.matcher(name).matches()) {
      throw Problem.invalid("A crew name must have at most 63 letters, digits and dashes.");
    }
    if (!(call.json() instanceof ObjectNode definition)
        || !definition.path("name").asText(name).equals(name)) {
      throw Problem.invalid(
          "The body must be a JSON object. If it has a name, the name must match the path.");
    }
    Crew crew =
        new Crew(name, definition.remove(List.of("name", "version", "digest", "createdAt")));
    crew.needs().stream().filter(it -> !exists(call, it)).forEach(it -> it.missing().run());
    Optional<Resource> before = newest(call, name);
    if (before.isPresent() && !isCrew(before.get())) {
      throw Problem.conflict(
          "The workflow crews/" + name + " exists and is not a crew. Choose another name.");
    }
    if (before.isPresent() && crew.workflow(before.get().version()).equals(before.get().body())) {
      return Answer.ok(shown(before.get()));
    }
    String text =
        yaml(
            crew.workflow(
                before
                        .map(it -> new BigInteger(it.version().split("\\.", 2)[0]))
                        .orElse(BigInteger.ZERO)
                        .add(BigInteger.ONE)
                    + ".0.0"));
    ObjectNode kept =
        shown(
            Patiently.get(
                    rooms
                        .catalog()
                        .ask(
                            CatalogReply.Kept.class,
                            READING,
                            to ->
                                new CatalogCommand.DeployWorkflow(
                                    call.tenant(), text, call.by().rights(), to)))
                .resource());
    return before.isEmpty() ? Answer.created("/v1/crews/" + name, kept) : Answer.ok(kept);
  }

  private boolean exists(Call call, Roster.Need need) {
    if (need.kind().equals("crew")) {
      return newest(call, need.name()).isPresent();
    }
    return Patiently.get(
        rooms
            .catalog()
            .ask(
                CatalogReply.Found.class,
                to -> new CatalogCommand.Get(call.tenant(), need.kind(), need.name(), to))
            .thenApply(_ -> true)
            .exceptionallyCompose(
                failure ->
                    Problem.is(404, failure)
                        ? CompletableFuture.completedStage(false)
                        : CompletableFuture.failedStage(failure)));
  }

  /**
   * Deletes the oldest version first, so that the latest definition remains if a run still uses a
   * version.
   */
  private Answer delete(Call call) {
    String name = find(call).name();
    for (Resource it : page(call, Optional.of(name), PAGE, Optional.empty()).items().reversed()) {
      Patiently.get(
          rooms
              .catalog()
              .ask(
                  CatalogReply.Gone.class,
                  to ->
                      new CatalogCommand.DeleteWorkflow(
                          call.tenant(), OwnTools.CREWS, name, it.version(), to)));
    }
    return Answer.nothing();
  }

  private static ObjectNode shown(Resource it) {
    return Json.object()
        .put("name", it.name())
        .<ObjectNode>setAll((ObjectNode) it.body().at(DEFINITION))
        .put("version", it.version())
        .put("digest", it.digest())
        .put("createdAt", it.createdAt().toString());
  }

  private static String yaml(JsonNode workflow) {
    try {
      return YAML.writeValueAsString(workflow);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
