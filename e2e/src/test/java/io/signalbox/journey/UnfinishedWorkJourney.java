package io.signalbox.journey;

import static io.signalbox.journey.RepairJourney.putTool;
import static io.signalbox.journey.RepairJourney.step;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.runtime.storage.Sql;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a problem holds its unfinished runs, and that a repair sends only wanted work. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class UnfinishedWorkJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway();

  private final ProblemWatcher problems = new ProblemWatcher(GATEWAY);
  private Client admin;
  private RecordingService shop;

  @BeforeAll
  void open() throws Exception {
    admin = GATEWAY.client();
    shop = RecordingService.open().on("/", _ -> Said.json(401, "{}"));
  }

  @AfterAll
  void close() {
    shop.close();
  }

  @Test
  void aProblemStaysOpenUntilItsRunsAreFinishedOrDismissed(@TempDir Path data) throws Exception {
    define("held");
    start("held", "a", "b", "c", "d", "e");
    String id = awaitUnfinished("held", 5).path("id").asText();
    CliSession cli = CliSession.of(admin, data);
    assertThat(cli.run("problems", "--unfinished").expect(0)).contains(id);
    admin.put("/v1/roles/reader", "permissions: ['run:read', 'tool:none:call']").expect(201);
    patch(admin.keyFor("service:reader", "reader"), id, "{dismiss: [held-a]}").problem(403);
    patch(admin, id, "{dismiss: []}").problem(422);
    assertThat(cli.run("problems", "dismiss", id, "held-a", "held-b", "stranger").expect(0))
        .contains("to repair 3", "dismissed 2");

    // A dismissal covers only the failure that the person knew.
    retry("held-b");
    awaitUnfinished("held", 4);
    shop.on("/held", _ -> Said.json(200, "{}"));
    retry("held-c");
    start("held", "v", "w", "x", "y", "z");
    problems.awaitIdle();
    problems.sql(
        """
        update problem set confirmed_at = now() - interval '2 hours' where id = '%s';
        update call_total set at = at - interval '1 hour' where target = 'tool:held'
        """
            .formatted(id));
    Eventually.get("the failures have ended", () -> isStoredAsResolved(id), it -> it);
    assertThat(awaitUnfinished("held", 3).path("state").asText()).isEqualTo("open");
    assertThat(problems.list("tool=held&state=resolved")).isEmpty();

    retry("held-d");
    retry("held-e");
    awaitUnfinished("held", 1);
    assertThat(cli.run("problems", "resolve", id).expect(0)).contains("resolved", "dismissed 1");
    assertThat(problems.list("tool=held&unfinished=true")).isEmpty();
    assertThat(admin.run("held-b").path("status").asText()).isEqualTo("faulted");
    Eventually.get(
        "each dismissal is audited",
        () -> admin.get("/v1/audit?target=problem:" + id).json().path("items"),
        it -> it.size() == 3);
  }

  @Test
  void aChildCountsOnlyWhileTheRunThatAwaitsItIsUnfinished() throws Exception {
    define("inner");
    String child = "{child: {run: {workflow: {namespace: journey, name: inner, version: latest}}}}";
    admin.deploy("outer", "do: [%s]".formatted(child));
    admin.deploy("tolerant", "do: [{safe: {try: [%s], catch: {}}}]".formatted(child));
    start("outer", "a");
    start("tolerant", "a");
    problems.await(
        "tool=inner", it -> it.path("runs").asInt() == 2 && it.path("unfinishedRuns").asInt() == 1);
    shop.on("/inner", _ -> Said.json(200, "{}"));
    retry("outer-a");
    awaitUnfinished("inner", 0);
  }

  private void define(String name) throws Exception {
    putTool(admin, shop, name, "write", "ask");
    admin.deploy(name, "do: [%s]".formatted(step(name)));
  }

  /** Runs the workflow once for each order, which is the first letter of the run's suffix. */
  private void start(String workflow, String... suffixes) throws Exception {
    for (String it : suffixes) {
      String id =
          admin.start(
              workflow, "id: %s-%s\ninput: {n: '%s'}".formatted(workflow, it, it.charAt(0)));
      Eventually.get(
          "run " + id + " has stopped",
          () -> admin.run(id),
          run -> run.has("endedAt") || run.at("/waitingFor/0/kind").asText().equals("outcome"));
    }
  }

  private void retry(String run) throws Exception {
    admin.post("/v1/runs/" + run + "/retry", "{}").expect(202);
    admin.ended(run);
  }

  private JsonNode awaitUnfinished(String tool, int runs) throws Exception {
    return problems.await("tool=" + tool, it -> it.path("unfinishedRuns").asInt() == runs);
  }

  private static boolean isStoredAsResolved(String id) {
    String sql = "select from problem where id = ? and state = 'resolved'";
    return GATEWAY.database().database().callOrRefuse(it -> Sql.exists(it, sql, id));
  }

  private static Client.Reply patch(Client by, String problem, String yaml) throws Exception {
    String body = Client.yaml(yaml).toString();
    return by.send("PATCH", "/v1/problems/" + problem, body, "Content-Type", "application/json");
  }
}
