package io.signalbox.engine.policy.condition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.shell.LocalCallViews;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.local.LocalToolCall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Counts the commands and the recorded sessions that the starter policy alone would hold. Each call
 * is judged as text, and nothing is executed.
 */
@EnabledIfSystemProperty(named = "sessions.folder", matches = ".+")
final class RecordedCommandsTest {
  private final Map<String, Integer> counts = new TreeMap<>();

  @Test
  void atMostThreeCommandsInAHundredWaitIfApproversAddFolders() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of(System.getProperty("sessions.folder")))) {
      for (Path file : files.filter(it -> it.toString().endsWith(".json")).toList()) {
        judge(Json.MAPPER.readTree(file.toFile()));
      }
    }
    counts.forEach((name, count) -> System.out.println("COUNT " + name + ": " + count));
    assertThat(counts.get("commands held with added folders"))
        .isLessThanOrEqualTo(counts.getOrDefault("commands", 0) * 3 / 100);
  }

  /** The approver always adds the first folder that the approval offers. */
  private void judge(JsonNode session) {
    Optional<String> workspace = Optional.of(session.required("cwd").asText());
    List<String> added = new ArrayList<>();
    Set<String> rules = new HashSet<>();
    for (JsonNode block : session.required("messages").findParents("input")) {
      String tool = block.path("name").asText();
      JsonNode input = block.path("input");
      List<String> held = StarterPolicy.held(tool, input, workspace);
      boolean waits =
          !held.isEmpty() && !StarterPolicy.held(tool, input, workspace, added).isEmpty();
      var call = LocalToolCall.of("", tool, input).withWorkingDirectory(workspace);
      List<String> offered = waits ? LocalCallViews.foldersToAdd(call) : List.of();
      if (!offered.isEmpty() && StarterPolicy.held(tool, input, workspace, offered).isEmpty()) {
        offered.stream()
            .filter(it -> added.stream().noneMatch(it::startsWith))
            .findFirst()
            .ifPresent(added::add);
      }
      rules.addAll(held);
      if (input.has("command") || input.has("cmd") || tool.equals("exec")) {
        count("commands", true);
        count("commands held", !held.isEmpty());
        count("commands held with added folders", waits);
      }
    }
    count("sessions", true);
    count("sessions held", !rules.isEmpty());
    rules.removeIf(it -> it.equals("opaque") || it.endsWith("-outside-workspace"));
    count("sessions held for a recognized harm", !rules.isEmpty());
  }

  private void count(String name, boolean counted) {
    counts.merge(name, counted ? 1 : 0, Integer::sum);
  }
}
