package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.MatrixRow.Target;
import io.signalbox.journey.MatrixRow.Way;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * One attempt to carry a unique marker along a row to its target. The request is sent in the
 * background, because some entrances hold it for as long as a freeze lasts.
 */
final class MatrixAttempt {

  private static final Duration TIMEOUT = Duration.ofSeconds(40);
  private static final Set<String> ENDED = Set.of("completed", "faulted", "cancelled");

  private final Client admin;
  private final MatrixDatabase database;
  private final MatrixDefinitions definitions;
  private final MatrixRow row;
  private final String cell;
  private final MatrixRequests requests;
  private final FutureTask<Client.Reply> response;

  /**
   * Starts an attempt. The accountable key defines one hop or sends the request, and an
   * administrator defines the other hops.
   *
   * @param cell the prefix of the cell's keys and hops, by which the journal shows its runs
   */
  MatrixAttempt(
      Client admin,
      MatrixDatabase database,
      MatrixDefinitions definitions,
      String cell,
      String suffix,
      Client caller,
      Client accountable) {
    this.admin = admin;
    this.database = database;
    this.definitions = definitions;
    this.row = definitions.row();
    this.cell = cell;
    String name = cell + suffix;
    MatrixCallee first = row.hops().isEmpty() ? definitions.target() : definitions.hop(0, name);
    this.requests = new MatrixRequests(row, admin, caller, first, name, marker(name));
    this.response = new FutureTask<>(() -> defineAndSend(accountable));
    Thread.startVirtualThread(response);
  }

  private Client.Reply defineAndSend(Client accountable) throws Exception {
    MatrixCallee first = requests.callee();
    if (row.entrance() == MatrixEntrance.MIGRATION || row.entrance() == MatrixEntrance.REPLAY) {
      definitions.defineEarlierVersion(admin, first);
    }
    for (int hop = row.hops().size() - 1; hop >= 0; hop--) {
      Client author = hop == row.accountable() ? accountable : admin;
      Client.Reply defined = definitions.defineHop(author, hop, requests.attempt(), marker());
      if (hop == row.accountable() && defined.status() == 403) {
        return defined;
      }
      defined.expect(201);
    }
    Client.Reply reply = requests.send();
    if (row.entrance().isTrigger()) {
      String list = "/v1/runs?namespace=" + first.namespace() + "&workflow=" + first.name();
      Eventually.get(
          "a run starts after " + reply.response().body(),
          TIMEOUT,
          () -> admin.get(list).expect(200).json().path("items"),
          it -> !it.isEmpty());
    }
    if (row.entrance() == MatrixEntrance.SCHEDULE) {
      definitions.stopSchedule(admin, first);
    }
    return reply;
  }

  static String marker(String attempt) {
    return "kestrel" + attempt.replace("-", "");
  }

  String marker() {
    return requests.marker();
  }

  MatrixRequests requests() {
    return requests;
  }

  Client.Reply response() throws Exception {
    return response.get();
  }

  void assertReached() throws Exception {
    awaitEnd();
    if (!definitions.stubs().hasSeen(marker())) {
      throw new AssertionError("The target was not reached: " + evidence());
    }
    if (storesMemory()) {
      assertThat(memories()).contains(marker());
    }
  }

  /** Asserts that a response or a run's history has the refusal, and that no marker arrived. */
  void assertRefused(Pattern refusal) throws Exception {
    Eventually.get(
        "the attempt is refused or ends",
        TIMEOUT,
        () -> hasEnded() || refusal.matcher(evidence()).find(),
        it -> it);
    String evidence = evidence();
    if (definitions.stubs().hasSeen(marker())
        || (storesMemory() && memories().contains(marker()))) {
      throw new AssertionError("The target was reached: " + evidence);
    }
    if (!refusal.matcher(evidence).find()) {
      throw new AssertionError("The refusal is not " + refusal + ": " + evidence);
    }
  }

  private boolean storesMemory() {
    return row.target() == Target.MEMORY || row.target() == Target.KNOWLEDGE;
  }

  String memories() throws Exception {
    return read("/v1/memory/" + definitions.target().name());
  }

  /** Waits until the request and all of its runs have ended. It then ends the attempt's job. */
  void awaitEnd() throws Exception {
    Eventually.get("the attempt ends", TIMEOUT, this::hasEnded, it -> it);
    if (row.way() == Way.JOB) {
      requests.caller().send("DELETE", "/jobs/" + requests.attempt(), "");
    }
  }

  private boolean hasEnded() throws Exception {
    try {
      response.get(500, TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      return false;
    }
    for (String run : runs()) {
      JsonNode view = admin.get("/v1/runs/" + run).json();
      if (!run.endsWith(".job") && !ENDED.contains(view.path("status").asText())) {
        return false;
      }
    }
    return true;
  }

  /** Returns the response, and the state and history of each run. */
  String evidence() throws Exception {
    List<String> parts = new ArrayList<>();
    if (response.isDone()) {
      parts.add(response().status() + " " + response().response().body());
    }
    for (String run : runs()) {
      parts.add(read("/v1/runs/" + run));
      parts.add(read("/v1/runs/" + run + "/history?limit=500"));
    }
    return String.join("\n", parts);
  }

  private String read(String path) throws Exception {
    return admin.get(path).response().body();
  }

  /** Finds the runs in the journal, because not every entrance names them in its response. */
  List<String> runs() throws Exception {
    Set<String> runs = new TreeSet<>(database.findRuns(cell));
    if (response.isDone()) {
      Optional.of(response().header("Signalbox-Run"))
          .filter(it -> !it.isEmpty())
          .ifPresent(runs::add);
    }
    return List.copyOf(runs);
  }
}
