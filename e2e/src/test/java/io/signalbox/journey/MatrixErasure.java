package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.MatrixRow.Target;
import io.signalbox.protocol.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Erases an attempt that reached its target, and looks for its marker in tables and responses. */
record MatrixErasure(
    Client admin, MatrixDatabase database, MatrixDefinitions definitions, MatrixAttempt attempt) {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  void verify() throws Exception {
    List<String> runs = attempt.runs();
    for (String run : runs) {
      admin.ended(run);
    }
    if (runs.isEmpty()) {
      deleteWithoutRun();
    } else if (definitions.row().entrance() != MatrixEntrance.TOKEN_COUNT) {
      // A token count has a run, but its request is never stored.
      assertThat(attempt.evidence()).as("the runs before erasure").contains(attempt.marker());
    }
    // The sessions and threads are collected first, because erasure may remove them from lists.
    List<String> copies = copies(runs);
    erase(runs);

    for (String run : runs) {
      for (String part : List.of("/history?limit=500", "", "/diagnosis", "/trace")) {
        awaitClean("/v1/runs/" + run + part, 200);
      }
    }
    for (String path : copies) {
      awaitClean(path, 200, 404, 410);
    }
    Eventually.get(
        "no table has the marker",
        TIMEOUT,
        () -> database.findColumns(attempt.marker()),
        List::isEmpty);
    for (String run : runs) {
      admin.send("DELETE", "/v1/runs/" + run, "").expect(204);
    }
  }

  /** Only runs without a parent are named, so erasure has to find their descendants itself. */
  private void erase(List<String> runs) throws Exception {
    List<String> roots =
        runs.stream()
            .filter(run -> runs.stream().noneMatch(it -> run.startsWith(it + "-")))
            .toList();
    if (!roots.isEmpty()) {
      JsonNode result =
          admin
              .post("/v1/audit/erasures", "{runs: %s, reason: asked}".formatted(Json.tree(roots)))
              .expect(200)
              .json();
      assertThat(result.path("refused")).isEmpty();
      assertThat(result.path("erased").findValuesAsText("run")).containsAll(runs);
    }
  }

  /** These requests start no run. A search must have stored nothing. */
  private void deleteWithoutRun() throws Exception {
    MatrixRow row = definitions.row();
    assertThat(row.hops()).as("definitions are called in a run").isEmpty();
    if (row.target() == Target.MEMORY) {
      String id = attempt.response().json().path("id").asText();
      admin.send("DELETE", "/v1/memory/" + definitions.target().name() + "/" + id, "").expect(200);
    } else if (row.target() == Target.KNOWLEDGE) {
      assertThat(admin.send("DELETE", attempt.requests().document(), "").status()).isLessThan(300);
    } else {
      assertThat(row.target()).as("no run was found").isEqualTo(Target.MEMORY_SEARCH);
    }
  }

  /** Returns the paths that decrypt content which is stored outside the journals of runs. */
  private List<String> copies(List<String> runs) throws Exception {
    List<String> paths = new ArrayList<>();
    MatrixRow row = definitions.row();
    if (row.target().family() == Target.MEMORY) {
      paths.add("/v1/memory/" + definitions.target().name());
    }
    for (String session : database.findSessions(definitions.rowName())) {
      paths.add("/v1/agents/" + session.replace("|", "/sessions/") + "/export");
    }
    for (String run : runs) {
      paths.add("/v1/runs/" + run + "/conversations/main");
      paths.add("/v1/runs/" + run + "/words");
      for (String thread :
          admin.get("/v1/model-calls?run=" + run).json().findValuesAsText("thread")) {
        paths.add("/v1/threads/" + thread);
      }
    }
    String thread = attempt.response().header("Signalbox-Thread");
    if (!thread.isEmpty()) {
      paths.add("/v1/threads/" + thread);
    }
    return paths;
  }

  /** A node may use a cached key for about a second after an erasure. */
  private void awaitClean(String path, Integer... statuses) throws Exception {
    Client.Reply reply =
        Eventually.get(
            path + " no longer has the marker",
            TIMEOUT,
            () -> admin.get(path),
            it -> !it.response().body().contains(attempt.marker()));
    assertThat(reply.status()).as(path).isIn(List.of(statuses));
  }
}
