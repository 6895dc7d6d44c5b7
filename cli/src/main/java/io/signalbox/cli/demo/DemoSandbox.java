package io.signalbox.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.ConnectionOptions;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.PollDelay;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Controls the separate process that simulates GitHub, Jira and Slack. */
record DemoSandbox(DemoProcess process, URI url, GatewayClient controlClient) {
  private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  static DemoSandbox start(DemoWorkspace workspace, Optional<LocalChange> change)
      throws CliException {
    Path home = ConnectionOptions.home();
    Path seed =
        change.isPresent()
            ? writeSeed(workspace, change.get())
            : home.resolve("examples/compliance");
    String launcher = home.resolve("signalbox").toString();
    String data = workspace.sandboxDirectory().toString();
    List<String> command =
        List.of(launcher, "sandbox", "--port", "0", "--data", data, "--seed", seed.toString());
    DemoProcess process =
        DemoProcess.start("sandbox", workspace.outputFile("sandbox"), Map.of(), command);
    URI url = URI.create(process.awaitLine("sandbox ready ", STARTUP_TIMEOUT));
    return new DemoSandbox(process, url, new GatewayClient(url, Optional.empty()));
  }

  /** Writes the pull request local/changes#1 into a folder that only this user can read. */
  private static Path writeSeed(DemoWorkspace workspace, LocalChange change) throws CliException {
    String sample = DemoScenario.readJson("pull_request.json").toString();
    var payload =
        (ObjectNode) CliJson.parse(sample.replace("acme/payments", "local/changes"), "The sample");
    long changedFiles = change.diff().lines().filter(it -> it.startsWith("diff --git ")).count();
    ObjectNode pullRequest = payload.put("number", 1).withObjectProperty("pull_request");
    pullRequest.put("number", 1).put("title", "Local changes").put("body", "");
    pullRequest.put("commits", 1).put("changed_files", changedFiles);
    try {
      Path seed = Files.createTempDirectory(workspace.directory(), "seed");
      Files.writeString(seed.resolve("change.json"), payload.toString());
      Files.writeString(seed.resolve("change.diff"), change.history().orElse(change.diff()));
      return seed;
    } catch (IOException e) {
      String hint = "Check the free space in " + workspace.directory() + ".";
      throw CliException.local("Cannot copy the change: " + e.getMessage(), hint);
    }
  }

  /** Completes the seeded pull request, and returns the input with which a review names it. */
  ObjectNode openPullRequest(LocalChange change) throws CliException {
    if (change.history().isPresent()) {
      var pullRequest = CliJson.object().put("repository", "local/changes").put("number", 1);
      controlClient.post(
          "/_sandbox/github/pull-request",
          pullRequest.put("action", "synchronize").put("diff", change.diff()));
    }
    return CliJson.object().put("owner", "local").put("repo", "changes").put("number", 1);
  }

  /** Withholds the next response of this operation after its side effect has been stored. */
  void holdResponse(String service, String operation) throws CliException {
    var delay = CliJson.object().put("service", service).put("operation", operation);
    controlClient.post("/_sandbox/delay", delay.put("untilReleased", true));
  }

  void awaitHeldResponse(Duration timeout) throws CliException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (controlClient.get("/_sandbox/held").path("items").isEmpty()) {
      if (System.nanoTime() > deadline) {
        throw CliException.local(
            "The call to Jira never arrived.", "Run the demo with --journal to see the cause.");
      }
      PollDelay.sleep(POLL_INTERVAL);
    }
  }

  /** Discards the withheld response. */
  void dropHeldResponse() throws CliException {
    controlClient.post("/_sandbox/release", CliJson.object().put("drop", true));
  }

  /** Returns all requests that the sandbox received, in order. */
  JsonNode receivedRequests() throws CliException {
    return controlClient.get("/_sandbox/received").path("items");
  }

  void stop() {
    controlClient.close();
    process.stop();
  }
}
