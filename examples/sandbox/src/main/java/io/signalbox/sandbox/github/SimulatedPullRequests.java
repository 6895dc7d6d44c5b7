package io.signalbox.sandbox.github;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.sandbox.SandboxJson;
import io.signalbox.sandbox.SandboxResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The pull requests of the simulated GitHub. Each is loaded from a webhook payload and a diff file.
 */
public final class SimulatedPullRequests {
  /**
   * A pull request, with its latest webhook payload and every commit that it has had. The patches
   * are those of the commits on its branch.
   */
  record PullRequest(
      ObjectNode payload, SimulatedUnifiedDiff diff, List<String> commits, List<String> patches) {
    String repository() {
      return payload.at("/repository/full_name").asText();
    }

    JsonNode body() {
      return payload.path("pull_request");
    }
  }

  private final List<PullRequest> pulls;

  private SimulatedPullRequests(List<PullRequest> pulls) {
    this.pulls = new ArrayList<>(pulls);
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
      if (name.endsWith(".json")
          && Files.exists(diff)
          && SandboxJson.parse(Files.readString(file)) instanceof ObjectNode payload) {
        pulls.add(
            new PullRequest(
                payload,
                SimulatedUnifiedDiff.parse(Files.readString(diff)),
                List.of(
                    payload.at("/pull_request/base/sha").asText(),
                    payload.at("/pull_request/head/sha").asText()),
                List.of(Files.readString(diff))));
      }
    }
    return new SimulatedPullRequests(pulls);
  }

  Optional<PullRequest> find(String repository, String number) {
    return pulls.stream()
        .filter(pull -> pull.repository().equalsIgnoreCase(repository))
        .filter(pull -> pull.payload().path("number").asText().equals(number))
        .findFirst();
  }

  List<JsonNode> listOpen(String repository) {
    return pulls.stream()
        .filter(pull -> pull.repository().equalsIgnoreCase(repository))
        .map(PullRequest::body)
        .filter(body -> body.path("state").asText().equals("open"))
        .toList();
  }

  List<JsonNode> repositories() {
    Map<String, JsonNode> byName = new TreeMap<>();
    pulls.forEach(pull -> byName.putIfAbsent(pull.repository(), pull.payload().path("repository")));
    return List.copyOf(byName.values());
  }

  boolean hasRepository(String repository) {
    return pulls.stream().anyMatch(pull -> pull.repository().equalsIgnoreCase(repository));
  }

  List<String> commits(String repository) {
    return pulls.stream()
        .filter(pull -> pull.repository().equalsIgnoreCase(repository))
        .flatMap(pull -> pull.commits().stream())
        .distinct()
        .toList();
  }

  /** Lists only those files of the base that a pull request has moved. */
  SandboxResponse baseTree(String repository) {
    ObjectNode body = SandboxJson.object().put("truncated", false);
    var tree = body.putArray("tree");
    pulls.stream()
        .filter(pull -> pull.repository().equalsIgnoreCase(repository))
        .flatMap(pull -> pull.diff().files().stream())
        .filter(file -> file.has("previous_filename"))
        .forEach(
            file ->
                tree.addObject()
                    .put("path", file.path("previous_filename").asText())
                    .put("sha", SimulatedUnifiedDiff.UNCHANGED_BLOB));
    return SandboxResponse.json(200, body);
  }

  /** Changes a pull request as a person would, and returns the payload of the resulting webhook. */
  SandboxResponse change(JsonNode command) {
    String action = command.path("action").asText();
    String repository = command.path("repository").asText();
    Optional<PullRequest> found = find(repository, command.path("number").asText());
    if (action.equals("opened")) {
      // A new pull request copies the repository's details from another one.
      found =
          pulls.stream()
              .filter(it -> it.repository().equalsIgnoreCase(repository))
              .findFirst()
              .filter(_ -> find(repository, command.path("number").asText()).isEmpty());
    }
    if (found.isEmpty()) {
      return SandboxResponse.problem(
          404, "No pull request has this \"repository\" and \"number\", or it is already opened.");
    }
    PullRequest before = found.get();
    ObjectNode payload = before.payload().deepCopy().put("action", action);
    payload.remove(List.of("before", "after", "changes"));
    ObjectNode body = payload.withObjectProperty("pull_request");
    body.put("updated_at", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    if (command.has("sender")) {
      payload.withObjectProperty("sender").put("login", command.path("sender").asText());
    }
    SimulatedUnifiedDiff diff =
        command.has("diff")
            ? SimulatedUnifiedDiff.parse(command.path("diff").asText())
            : before.diff();
    body.put("changed_files", diff.files().size());
    List<String> commits = new ArrayList<>(before.commits());
    String sha =
        command
            .path("sha")
            .asText(
                "%07x".formatted(commits.size())
                    + UUID.randomUUID().toString().replace('-', '0').substring(3));
    List<String> patches = new ArrayList<>(before.patches());
    if (action.equals("opened") || command.path("force").asBoolean()) {
      patches.clear();
    }
    if (patches.isEmpty() || action.equals("synchronize")) {
      patches.add(diff.text());
    }
    body.put("commits", patches.size());
    switch (action) {
      case "opened" -> {
        int number = command.path("number").asInt();
        commits.add(sha);
        payload.put("number", number);
        body.put("number", number)
            .put("state", "open")
            .put("merged", false)
            .put("draft", command.path("draft").asBoolean());
        body.put("html_url", "https://github.com/%s/pull/%d".formatted(repository, number));
        body.withObjectProperty("head").put("sha", sha);
        body.withObjectProperty("base").put("ref", command.path("base").asText("main"));
        pulls.add(new PullRequest(payload, diff, List.copyOf(commits), List.copyOf(patches)));
        return SandboxResponse.json(200, payload);
      }
      case "synchronize" -> {
        commits.add(sha);
        payload.put("before", body.at("/head/sha").asText()).put("after", sha);
        body.withObjectProperty("head").put("sha", sha);
      }
      case "converted_to_draft" -> body.put("draft", true);
      case "ready_for_review" -> body.put("draft", false);
      case "edited" -> {
        payload.withObject("/changes/base/ref").put("from", body.at("/base/ref").asText());
        body.withObjectProperty("base").put("ref", command.path("base").asText("main"));
      }
      case "closed" ->
          body.put("state", "closed").put("merged", command.path("merged").asBoolean());
      case "stacked" ->
          body.withObject("/stack/base").put("ref", command.path("base").asText("main"));
      case "enqueued" -> commits.add(sha);
      case "reopened" -> body.put("state", "open");
      default -> {
        return SandboxResponse.problem(
            400,
            "The \"action\" must be opened, synchronize, edited, closed, reopened, stacked, enqueued, converted_to_draft or ready_for_review.");
      }
    }
    pulls.replaceAll(
        it ->
            it.payload().path("number").equals(payload.path("number"))
                    && it.repository().equalsIgnoreCase(repository)
                ? new PullRequest(payload, diff, List.copyOf(commits), List.copyOf(patches))
                : it);
    return SandboxResponse.json(
        200, action.equals("enqueued") ? mergeGroup(payload, sha) : payload);
  }

  /** Returns the payload with which a merge queue asks for the statuses of its own commit. */
  private static ObjectNode mergeGroup(JsonNode pull, String sha) {
    String base = pull.at("/pull_request/base/ref").asText();
    String baseSha = pull.at("/pull_request/base/sha").asText();
    ObjectNode payload = SandboxJson.object().put("action", "checks_requested");
    payload
        .putObject("merge_group")
        .put("head_sha", sha)
        .put(
            "head_ref",
            "refs/heads/gh-readonly-queue/%s/pr-%s-%s"
                .formatted(base, pull.path("number"), baseSha))
        .put("base_sha", baseSha)
        .put("base_ref", "refs/heads/" + base);
    return payload.set("repository", pull.path("repository"));
  }
}
