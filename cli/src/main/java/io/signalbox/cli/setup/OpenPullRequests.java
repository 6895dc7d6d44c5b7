package io.signalbox.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Reviews the open pull requests whose latest commit has no review. A run gets the input of a
 * webhook, so it is never an appeal against an officer's rejection. It also prompts a pending
 * review, which then takes up changed settings.
 */
record OpenPullRequests(
    SetupGateway gateway, SetupDialog dialog, String settingsVersion, ArrayNode results) {
  private static final List<String> UNFINISHED = List.of("faulted", "cancelled");

  /** Returns whether no review has failed. */
  boolean review(String repository) throws CliException {
    JsonNode pulls =
        gateway
            .call("github.list-pull-requests", SetupGateway.repository(repository))
            .path("items");
    if (pulls.isEmpty()) {
      dialog.say(repository, " has no open pull request.");
    }
    boolean succeeded = true;
    for (JsonNode pull : pulls) {
      String name = repository + "#" + pull.path("number");
      ObjectNode result = results.addObject().put("name", name);
      JsonNode verdict = findVerdict(repository, pull);
      if (!verdict.path("state").asText().matches("success|failure")) {
        JsonNode run = start(repository, pull);
        result.set("run", run.path("id"));
        if (UNFINISHED.contains(run.path("status").asText())) {
          succeeded = false;
          result.put("state", "error");
          dialog.say(name, ": The review failed. ", run.at("/error/detail").asText());
          continue;
        }
        verdict = findVerdict(repository, pull);
      }
      result.put("state", verdict.path("state").asText("none"));
      String text = verdict.path("description").asText().replaceFirst(" \\(#\\d+\\)$", "");
      dialog.say(
          name,
          ": ",
          verdict.has("state")
              ? verdict.path("state").asText() + ". " + text
              : "It has no status yet.");
    }
    return succeeded;
  }

  private JsonNode findVerdict(String repository, JsonNode pull) throws CliException {
    ObjectNode commit = SetupGateway.repository(repository).put("context", "compliance");
    commit.put("sha", pull.at("/head/sha").asText()).put("base", pull.at("/base/ref").asText());
    return gateway.call("github.get-verdict", commit);
  }

  /** The run's ID follows from the commit and the settings, so only a failed one is repeated. */
  private JsonNode start(String repository, JsonNode pull) throws CliException {
    String version =
        List.of(
                repository,
                settingsVersion,
                pull.path("number"),
                pull.path("head"),
                pull.path("base"),
                pull.path("draft"))
            .toString();
    for (int attempt = 1; ; attempt++) {
      String id =
          UUID.nameUUIDFromBytes((version + attempt).getBytes(StandardCharsets.UTF_8)).toString();
      Optional<JsonNode> earlier = gateway.find("/v1/runs/" + id);
      if (earlier.isEmpty()) {
        return gateway.run("pull-request-review", asEvents(repository, pull), Optional.of(id));
      }
      if (!UNFINISHED.contains(earlier.get().path("status").asText())) {
        return earlier.get();
      }
    }
  }

  private static JsonNode asEvents(String repository, JsonNode pull) {
    ObjectNode names = SetupGateway.repository(repository);
    ArrayNode events = CliJson.object().arrayNode();
    ObjectNode data = events.addObject().putObject("data").put("action", "opened");
    data.set("number", pull.path("number"));
    data.set("pull_request", pull);
    data.putObject("repository")
        .put("name", names.path("repo").asText())
        .putObject("owner")
        .set("login", names.path("owner"));
    return events;
  }
}
