package io.signalbox.http.runs;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.admission.Lasting;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Problem;
import io.signalbox.http.wire.Problems;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.Resource;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.StartRun;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Starts runs. It finds the workflow, pins its digest and sends the start command to the run's
 * entity.
 */
public final class Starter {
  private final Rooms rooms;
  private final InstantSource clock;
  private final Lasting lasting;

  public Starter(Rooms rooms, InstantSource clock, Lasting lasting) {
    this.rooms = rooms;
    this.clock = clock;
    this.lasting = lasting;
  }

  /** The run to start. Without a version, the newest version is used. */
  public record Wanted(
      String namespace,
      String name,
      Optional<String> version,
      JsonNode input,
      Map<String, String> labels,
      Optional<String> id,
      boolean hidden) {
    public Wanted {
      labels = Map.copyOf(labels);
    }

    /** Returns the request in the form that {@code run: workflow} uses. */
    public JsonNode asChild() {
      return Json.object()
          .put("namespace", namespace)
          .put("name", name)
          .put("version", "latest")
          .set("input", input);
    }

    /** Creates a request for one of the built-in single-task workflows. */
    public static Wanted builtin(String name, JsonNode input) {
      return new Wanted(
          Origin.DIRECT, name, Optional.empty(), input, Map.of(), Optional.empty(), true);
    }
  }

  public CompletionStage<RunView> start(Call call, Wanted wanted) {
    return start(call, wanted, Optional.empty());
  }

  /**
   * Starts a run. With a limit, it returns the run once it has settled, or its current state when
   * the time is up.
   */
  public CompletionStage<RunView> start(Call call, Wanted wanted, Optional<Duration> limit) {
    return limit.isPresent()
        ? lasting.during(call.tenant(), () -> found(call, wanted, limit))
        : found(call, wanted, limit);
  }

  /** Starts a run for a caller that already counts its connection as long-lived. */
  public CompletionStage<RunView> found(Call call, Wanted wanted, Optional<Duration> limit) {
    return rooms
        .catalog()
        .ask(
            CatalogReply.Found.class,
            to ->
                new CatalogCommand.GetWorkflow(
                    call.tenant(), wanted.namespace(), wanted.name(), wanted.version(), to))
        .thenCompose(found -> begin(call, wanted, found, limit));
  }

  private CompletionStage<RunView> begin(
      Call call, Wanted wanted, CatalogReply.Found found, Optional<Duration> limit) {
    Resource workflow = found.resource();
    StartRun order =
        new StartRun(
            new WorkflowRef(workflow.namespace(), workflow.name(), workflow.version()),
            workflow.digest(),
            wanted.input(),
            wanted.labels(),
            call.by().id(),
            wanted.hidden(),
            Optional.empty(),
            Optional.of(call.by().caller()),
            found.catalog(),
            call.request().getAttribute(Call.SPAN));
    // With an Idempotency-Key the ID is derived from the key, so a retry after a crash cannot start
    // a second run.
    Optional<String> derived = wanted.id().isPresent() ? Optional.empty() : call.seed();
    RunId run =
        wanted
            .id()
            .or(() -> derived.map(RunIds::derived))
            .map(id -> new RunId(call.tenant(), id))
            .orElseGet(() -> fresh(call.tenant(), limit.isPresent()));
    return limit
        .map(it -> rooms.runs().settled(run, order, it))
        .orElseGet(() -> rooms.runs().ask(run, order, RunCommand.Start::new))
        .exceptionallyCompose(
            failure -> {
              Problem problem = Problems.of(failure);
              return derived.isPresent() && problem.status() == 409
                  ? limit
                      .map(it -> rooms.runs().settled(run, it))
                      .orElseGet(() -> rooms.runs().get(run))
                  : CompletableFuture.failedStage(problem);
            });
  }

  /**
   * Places an awaited run on this node. Such runs are usually short, and the hop to another node
   * would be half of their cost.
   */
  private RunId fresh(String tenant, boolean awaited) {
    return rooms.runs().fresh(() -> new RunId(tenant, RunIds.fresh(clock.millis())), awaited);
  }
}
