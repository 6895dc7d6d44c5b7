package io.signalbox.sandbox.github;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.sandbox.SandboxJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The pull requests of the simulated GitHub. Each is loaded from a webhook payload and a diff file.
 */
public final class SimulatedPullRequests {
  /** A pull request. {@code body} is its object from the webhook payload. */
  record PullRequest(String repository, int number, JsonNode body, SimulatedUnifiedDiff diff) {
    boolean hasCommit(String sha) {
      return body.at("/head/sha").asText().equals(sha) || body.at("/base/sha").asText().equals(sha);
    }
  }

  private final List<PullRequest> pulls;

  private SimulatedPullRequests(List<PullRequest> pulls) {
    this.pulls = List.copyOf(pulls);
  }

  /** Loads every {@code NAME.json} in the directory that has a matching {@code NAME.diff}. */
  public static SimulatedPullRequests load(Path folder) throws IOException {
    List<PullRequest> pulls = new ArrayList<>();
    List<Path> files;
    try (Stream<Path> list = Files.list(folder)) {
      files = list.sorted().toList();
    }
    for (Path file : files) {
      String name = file.toString();
      Path diff = Path.of(name.replaceFirst("\\.json$", ".diff"));
      if (name.endsWith(".json") && Files.exists(diff)) {
        JsonNode payload = SandboxJson.parse(Files.readString(file));
        pulls.add(
            new PullRequest(
                payload.at("/repository/full_name").asText(),
                payload.path("number").asInt(),
                payload.path("pull_request"),
                new SimulatedUnifiedDiff(Files.readString(diff))));
      }
    }
    return new SimulatedPullRequests(pulls);
  }

  Optional<PullRequest> find(String repository, String number) {
    return pulls.stream()
        .filter(pull -> pull.repository().equalsIgnoreCase(repository))
        .filter(pull -> Integer.toString(pull.number()).equals(number))
        .findFirst();
  }

  boolean hasRepository(String repository) {
    return pulls.stream().anyMatch(pull -> pull.repository().equalsIgnoreCase(repository));
  }

  boolean hasCommit(String repository, String sha) {
    return pulls.stream()
        .filter(pull -> pull.repository().equalsIgnoreCase(repository))
        .anyMatch(pull -> pull.hasCommit(sha));
  }
}
