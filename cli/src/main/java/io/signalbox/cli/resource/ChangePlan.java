package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.GatewayClient;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The changes that would make a gateway match a set of files, in the order of writing. */
public record ChangePlan(ResourceFiles files, List<PlannedChange> changes) {
  public ChangePlan {
    changes = List.copyOf(changes);
  }

  /**
   * Has the gateway check the files, which stores nothing.
   *
   * @param pruned the kinds whose resources are to be deleted if no file defines them
   */
  public static ChangePlan check(
      GatewayClient client, ResourceFiles files, List<GatewayKinds.Kind> pruned)
      throws CliException {
    return check(client, files, pruned, false);
  }

  /** With {@code force}, the plan also undoes the changes of leads and prunes the teams' work. */
  static ChangePlan check(
      GatewayClient client, ResourceFiles files, List<GatewayKinds.Kind> pruned, boolean force)
      throws CliException {
    ObjectNode request = toRequest(files.resources().values());
    if (force) {
      request.put("force", true);
    }
    // The resource of an unreadable file would look like one to delete.
    if (files.errors().isEmpty()) {
      pruned.forEach(it -> request.withArrayProperty("prune").add(it.name()));
    }
    return new ChangePlan(files, send(client, request));
  }

  /** Has the gateway check other specs of these resources, and returns the errors. */
  List<String> checkSpecs(GatewayClient client, Map<KindAndName, JsonNode> specs)
      throws CliException {
    ObjectNode request = CliJson.object();
    specs.forEach((id, spec) -> request.withArrayProperty("resources").add(id.toDocument(spec)));
    return send(client, request).stream().flatMap(this::errors).toList();
  }

  private static ObjectNode toRequest(Collection<LocalResource> resources) {
    ObjectNode request = CliJson.object();
    var documents = resources.stream().map(it -> it.id().toDocument(it.spec())).toList();
    request.putArray("resources").addAll(documents);
    return request;
  }

  private static List<PlannedChange> send(GatewayClient client, JsonNode request)
      throws CliException {
    JsonNode response = client.query("/v1/resources/check", request);
    response.path("kept").forEach(it -> ((ObjectNode) it).put("action", "delete"));
    var changes = Stream.of("changes", "kept").flatMap(it -> response.path(it).valueStream());
    return changes.map(PlannedChange::new).toList();
  }

  LocalResource resource(KindAndName id) {
    return Objects.requireNonNull(files.resources().get(id), "No file defines the resource.");
  }

  public List<PlannedChange> differences() {
    return changes.stream().filter(it -> !it.is("unchanged")).toList();
  }

  /** Returns the file that defines a resource, if there is one. */
  public Optional<String> fileOf(PlannedChange change) {
    return Optional.ofNullable(files.resources().get(change.id())).map(it -> it.source().file());
  }

  /** Returns the errors of the files and those of the selected changes. */
  public List<String> errors(Predicate<PlannedChange> selected) {
    return Stream.concat(
            files.errors().stream(), changes.stream().filter(selected).flatMap(this::errors))
        .toList();
  }

  private Stream<String> errors(PlannedChange change) {
    JsonNode problem = change.problem();
    if (problem.isMissingNode()) {
      return Stream.of();
    }
    String detail = problem.path("detail").asText();
    if (change.is("delete")) {
      return Stream.of(change.id() + " cannot be deleted: " + detail);
    }
    return problem.path("errors").isEmpty()
        ? Stream.of(resource(change.id()).describe("", detail))
        : describe(change, problem.path("errors"));
  }

  public List<String> warnings() {
    return changes.stream().flatMap(this::warnings).toList();
  }

  Stream<String> warnings(PlannedChange change) {
    return describe(change, change.json().path("warnings"));
  }

  private Stream<String> describe(PlannedChange change, JsonNode findings) {
    return findings
        .valueStream()
        .map(
            it ->
                resource(change.id())
                    .describe(it.path("pointer").asText(), it.path("message").asText()));
  }

  /** Returns the exception that reports all errors at once. */
  public static CliException refusal(List<String> errors) {
    String subject = errors.size() == 1 ? "One error was" : errors.size() + " errors were";
    String summary = subject + " found. Nothing was changed.";
    return CliException.atLocations(summary, errors, "Fix the errors and run the command again.");
  }
}
