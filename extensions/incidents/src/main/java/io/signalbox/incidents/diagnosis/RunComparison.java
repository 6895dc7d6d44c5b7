package io.signalbox.incidents.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.incidents.diagnosis.RunDiagnosis.Difference;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.text.credential.PlainCredentials;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Compares a run with a successful run of the same workflow. */
final class RunComparison {
  private static final int MAX_DIFFERENCES = 20;

  /**
   * Returns the differences.
   *
   * @param task the task whose duration is compared
   */
  static List<Difference> compare(DiagnosisHistory history, RunBaseline baseline, String task) {
    List<Difference> differences = new ArrayList<>();
    if (history.started.isPresent() && baseline.started().isPresent()) {
      RunEvent.RunStarted own = history.started.get();
      // The direct calls of all tools share one built-in workflow.
      if (own.workflow().name().equals("call-tool")
          && !own.input().path("tool").equals(baseline.started().get().input().path("tool"))) {
        return differences;
      }
      compareWorkflow(baseline.started().get(), history.started.get(), differences);
      compareInput(
          "", baseline.started().get().input(), history.started.get().input(), differences);
    }
    history.tools.forEach(
        (name, tool) ->
            Optional.ofNullable(baseline.tools().get(name))
                .ifPresent(expected -> compareTool(expected, tool, differences)));
    compareDuration(baseline, history, task).ifPresent(differences::add);
    return differences.subList(0, Math.min(MAX_DIFFERENCES, differences.size()));
  }

  private static void compareWorkflow(
      RunEvent.RunStarted expected, RunEvent.RunStarted actual, List<Difference> differences) {
    if (!expected.digest().equals(actual.digest())) {
      differences.add(
          new Difference("definition", expected.workflow().version(), actual.workflow().version()));
    }
  }

  private static void compareInput(
      String path, JsonNode expected, JsonNode actual, List<Difference> differences) {
    TreeSet<String> names = new TreeSet<>();
    expected.fieldNames().forEachRemaining(names::add);
    actual.fieldNames().forEachRemaining(names::add);
    for (String name : names) {
      String before = typeName(expected.path(name));
      String now = typeName(actual.path(name));
      if (!before.equals(now)) {
        differences.add(new Difference("input " + path + "." + name, before, now));
      } else if (expected.path(name).isObject() && differences.size() < MAX_DIFFERENCES) {
        compareInput(path + "." + name, expected.path(name), actual.path(name), differences);
      }
    }
  }

  private static String typeName(JsonNode value) {
    return value.isPojo() ? "large" : value.getNodeType().name().toLowerCase(java.util.Locale.ROOT);
  }

  static void compareTool(
      ToolDefinition expected, ToolDefinition actual, List<Difference> differences) {
    if (!expected.equals(actual)) {
      JsonNode before = Json.tree(expected);
      for (var field : Json.tree(actual).properties()) {
        if (!field.getValue().equals(before.path(field.getKey()))) {
          // Masking comes first, because a shortened credential may no longer be recognized.
          String oldValue = abbreviate(PlainCredentials.maskSettings(before.path(field.getKey())));
          var newValue = abbreviate(PlainCredentials.maskSettings(field.getValue()));
          differences.add(
              new Difference("tool " + actual.name() + " " + field.getKey(), oldValue, newValue));
        }
      }
    }
  }

  private static String abbreviate(JsonNode value) {
    String text = value.isTextual() ? value.textValue() : value.toString();
    return text.length() <= 80 ? text : text.substring(0, 80) + "…";
  }

  /** Reports a task that took more than three times as long, and longer than a second. */
  private static Optional<Difference> compareDuration(
      RunBaseline baseline, DiagnosisHistory history, String task) {
    Optional<Duration> before = baseline.duration();
    Optional<Duration> now = duration(history, task);
    return before.isPresent()
            && now.isPresent()
            && now.get().compareTo(Duration.ofSeconds(1)) > 0
            && now.get().compareTo(before.get().multipliedBy(3)) > 0
        ? Optional.of(
            new Difference("time of " + task, before.get().toString(), now.get().toString()))
        : Optional.empty();
  }

  private static Optional<Duration> duration(DiagnosisHistory history, String task) {
    return history
        .findLast(it -> it.task.equals(task) && !task.isEmpty() && it.endedAt.isPresent())
        .map(it -> Duration.between(it.startedAt, it.endedAt.orElseThrow()));
  }
}
