package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.MatrixRow.Hop;
import io.signalbox.journey.MatrixRow.Target;
import io.signalbox.journey.MatrixRow.Way;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowTask;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Fails for an endpoint or a kind of task that has no row in the {@link ControlMatrix} and is not
 * listed as reaching no target. {@code ApiDocumentTest} proves that the OpenAPI document has
 * exactly the endpoints that the gateway serves.
 */
class ControlMatrixCoverageTest {

  private static final Path READERS =
      Path.of("../libraries/engine/src/main/java/io/signalbox/engine/definition");

  /** The tasks that reach a target, each with the rows that cover it. */
  private static final Map<String, Predicate<MatrixRow>> TASKS_WITH_ROWS =
      Map.of(
          "tool", calls(Target.TOOL),
          // The run resolves this call to the server's tool, and then calls that like any other.
          "mcp", calls(Target.TOOL),
          "model", calls(Target.MODEL),
          "agent", calls(Target.AGENT),
          "workflow", calls(Target.WORKFLOW),
          "crew", calls(Target.CREW),
          "memory", calls(Target.MEMORY),
          "say", row -> row.hops().contains(Hop.CREW),
          "job", row -> row.way() == Way.JOB,
          "emit", row -> row.entrance() == MatrixEntrance.EMIT);

  /** These tasks call systems outside the gateway, which no permission names. */
  private static final Set<String> OUTSIDE_TASKS =
      Set.of(
          "http", "openapi", "a2a", "grpc", "asyncapi", "process", "shell", "script", "container");

  /** These tasks compute, wait, or contain other tasks. */
  private static final Set<String> FLOW_TASKS =
      Set.of(
          "do for fork try set switch raise wait listen mapping compensate call approval"
              .split(" ", -1));

  private static Predicate<MatrixRow> calls(Target target) {
    return row -> row.target() == target && row.hops().equals(List.of(Hop.WORKFLOW));
  }

  @Test
  void everyEndpointHasARowOrReachesNoTarget() throws IOException {
    JsonNode others = resource("matrix-endpoints.yaml");
    List<String> known = new ArrayList<>();
    ControlMatrix.ROWS.stream()
        .flatMap(it -> it.endpoints().stream())
        .distinct()
        .forEach(known::add);
    for (var endpoint : others.path("continues").properties()) {
      MatrixEntrance entrance = MatrixEntrance.valueOf(endpoint.getValue().asText());
      assertThat(ControlMatrix.ROWS).anyMatch(it -> it.entrance() == entrance);
      known.add(endpoint.getKey());
    }
    for (JsonNode group : others.path("unrelated")) {
      for (var path : group.properties()) {
        Stream.of(path.getValue().asText().split(" ", -1))
            .forEach(method -> known.add(method + " " + path.getKey()));
      }
    }

    List<String> served = new ArrayList<>();
    for (var path : resource("/io/signalbox/http/openapi.yaml").path("paths").properties()) {
      path.getValue().properties().stream()
          .filter(it -> !it.getKey().equals("parameters"))
          .forEach(it -> served.add(it.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey()));
    }
    assertThat(served.stream().filter(it -> !known.contains(it)))
        .as("Give these endpoints a row in ControlMatrix, or list them in matrix-endpoints.yaml.")
        .isEmpty();
    assertThat(known).doesNotHaveDuplicates().isSubsetOf(served);
  }

  @Test
  void everyKindOfTaskHasARowOrReachesNoTarget() throws IOException {
    Set<String> kinds = new HashSet<>();
    Stream.of(CallKind.values()).forEach(it -> kinds.add(it.text()));
    Stream.of(WorkflowTask.class.getPermittedSubclasses())
        .forEach(it -> kinds.add(it.getSimpleName().toLowerCase(Locale.ROOT)));
    // Several names of the DSL become the same CallKind, and only their readers list them.
    kinds.addAll(names("StepReader", "(?s)switch \\(function.*?default ->", "case (.*) ->"));
    kinds.addAll(names("RunTaskReader", "KINDS = [^;]*", "(?s)(.+)"));

    Set<String> known = new HashSet<>(TASKS_WITH_ROWS.keySet());
    known.addAll(OUTSIDE_TASKS);
    known.addAll(FLOW_TASKS);
    assertThat(kinds)
        .as("Give a new kind of task a row in ControlMatrix, or list it in this test.")
        .containsExactlyInAnyOrderElementsOf(known);
    TASKS_WITH_ROWS.forEach((kind, rows) -> assertThat(ControlMatrix.ROWS).as(kind).anyMatch(rows));
  }

  @Test
  void everyWayHasARowForEveryTarget() {
    for (Way way : Way.values()) {
      for (Target target : Target.values()) {
        assertThat(ControlMatrix.ROWS)
            .as("%s to %s", way, target.family())
            .anyMatch(it -> it.way() == way && it.target().family() == target.family());
      }
    }
    assertThat(ControlMatrix.ROWS).doesNotHaveDuplicates();
  }

  /** Returns the quoted names in the matching lines of one passage of a reader's source. */
  private static List<String> names(String reader, String passage, String line) throws IOException {
    String source = Files.readString(READERS.resolve(reader + ".java"));
    String found =
        Pattern.compile(passage).matcher(source).results().findFirst().orElseThrow().group();
    return Pattern.compile(line)
        .matcher(found)
        .results()
        .flatMap(it -> Pattern.compile("\"(\\w+)\"").matcher(it.group(1)).results())
        .map(it -> it.group(1))
        .toList();
  }

  private static JsonNode resource(String name) throws IOException {
    try (var in =
        Objects.requireNonNull(ControlMatrixCoverageTest.class.getResourceAsStream(name))) {
      return Client.yaml(new String(in.readAllBytes(), StandardCharsets.UTF_8));
    }
  }
}
