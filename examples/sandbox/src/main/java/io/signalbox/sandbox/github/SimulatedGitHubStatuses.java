package io.signalbox.sandbox.github;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.sandbox.SandboxEffect;
import io.signalbox.sandbox.SandboxJournal;
import io.signalbox.sandbox.SandboxJson;
import io.signalbox.sandbox.SandboxResponse;
import io.signalbox.sandbox.SandboxRouter.Match;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Commit statuses. The newest status of a context is the effective one. */
final class SimulatedGitHubStatuses {
  private static final String KIND = "github.status";
  private static final Set<String> STATES = Set.of("error", "failure", "pending", "success");

  private final SandboxJournal journal;
  private final SimulatedPullRequests pulls;
  private Optional<JsonNode> creator = Optional.empty();

  SimulatedGitHubStatuses(SandboxJournal journal, SimulatedPullRequests pulls) {
    this.journal = journal;
    this.pulls = pulls;
  }

  /** Attributes the next statuses to {@code {"login"}}, or again to their authors. */
  SandboxResponse configureCreator(JsonNode command) {
    creator = Optional.of(command).filter(it -> it.has("login"));
    return SandboxResponse.empty(204);
  }

  SandboxResponse list(Match match) {
    return SimulatedGitHubPaging.toResponse(match.request(), statuses(match).toList().reversed());
  }

  private Stream<JsonNode> statuses(Match match) {
    String path = statusesPath(match);
    return journal.effects(KIND).stream()
        .map(SandboxEffect::data)
        .filter(status -> status.path("url").asText().endsWith(path));
  }

  SandboxResponse create(Match match, JsonNode author) {
    JsonNode body = match.request().json();
    if (body.isMissingNode()) {
      return SimulatedGitHubErrors.of(400, "Problems parsing JSON");
    }
    if (!STATES.contains(body.path("state").asText())) {
      return SimulatedGitHubErrors.invalid(
          "Status", "custom", "state", "state is not included in the list");
    }
    if (body.path("description").asText().length() > 140) {
      return SimulatedGitHubErrors.invalid(
          "Status", "custom", "description", "description is too long (maximum is 140 characters)");
    }
    if (!body.path("description").asText().codePoints().allMatch(Character::isBmpCodePoint)) {
      return SimulatedGitHubErrors.invalid(
          "Status", "custom", "description", "description doesn't accept 4-byte Unicode");
    }
    String context = body.path("context").asText("default");
    if (statuses(match).filter(it -> it.path("context").asText().equals(context)).count()
        >= 1_000) {
      return SimulatedGitHubErrors.invalid(
          "Status",
          "custom",
          "context",
          "This SHA and context has reached the maximum number of statuses.");
    }
    if (!pulls.commits(SimulatedGitHub.repository(match)).contains(match.pathParameter("sha"))) {
      return SimulatedGitHubErrors.of(
          422, "No commit found for SHA: " + match.pathParameter("sha"));
    }
    ObjectNode status = newStatus(match, body).set("creator", creator.orElse(author));
    return SandboxResponse.json(201, status).withEffect(new SandboxEffect(KIND, status));
  }

  private ObjectNode newStatus(Match match, JsonNode body) {
    long id = 3_000_000_001L + journal.effectCount();
    String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    ObjectNode status = SandboxJson.object();
    status.put("url", match.request().baseUrl() + statusesPath(match)).put("id", id);
    status.put("node_id", "SC_sandbox" + id).put("state", body.path("state").asText());
    status.set("description", body.path("description"));
    status.set("target_url", body.path("target_url"));
    status.put("context", body.path("context").asText("default"));
    status.put("created_at", now).put("updated_at", now);
    return status;
  }

  private static String statusesPath(Match match) {
    return "/repos/"
        + SimulatedGitHub.repository(match)
        + "/statuses/"
        + match.pathParameter("sha");
  }
}
