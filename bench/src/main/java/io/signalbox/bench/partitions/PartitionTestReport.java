package io.signalbox.bench.partitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The result of a test so far: its faults, its inputs and the broken rules. It is thread-safe, and
 * its size does not grow with the length of the test.
 */
final class PartitionTestReport {
  private static final int MAX_LISTED = 50;
  private static final List<String> TOTALS =
      List.of(
          "rounds",
          "faults",
          "kills",
          "nodesStartedAgain",
          "histories",
          "historiesNotSetUp",
          "payments",
          "modelCalls",
          "runs",
          "events",
          "completed",
          "rows",
          "effects",
          "effectsTwiceAfterUnknownOutcome",
          "broken");

  /** No failure is excused, so {@code knownFailures} stays empty for the programs that read it. */
  private static final List<String> TABLES =
      List.of("faultsByKind", "inputs", "askedAgainAfter", "knownFailures", "brokenByRule");

  private final Path folder;
  private final Countdown time = Countdown.of(Duration.ZERO);
  private final ObjectNode json = Json.object();
  private final Set<FaultKind> scheduled = EnumSet.noneOf(FaultKind.class);
  private final Set<FaultKind> fired = EnumSet.noneOf(FaultKind.class);
  private final List<String> shortfalls = new ArrayList<>();

  /** The report and the evidence are saved in this folder. */
  PartitionTestReport(long seed, Path folder) {
    this.folder = folder;
    json.put("seed", seed).put("seconds", 0);
    TOTALS.forEach(it -> json.put(it, 0));
    TABLES.forEach(json::putObject);
    List.of("leftOut", "shortfalls", "breaches").forEach(json::putArray);
  }

  synchronized void count(String total, long increment) {
    json.put(total, json.path(total).asLong() + increment);
  }

  synchronized void count(String table, String name, long increment) {
    json.withObjectProperty(table).put(name, json.path(table).path(name).asLong() + increment);
  }

  synchronized void scheduled(FaultKind kind) {
    scheduled.add(kind);
  }

  synchronized void fired(FaultKind kind) {
    fired.add(kind);
    count("faults", 1);
    count("faultsByKind", kind.text(), 1);
  }

  synchronized List<FaultKind> neverFired() {
    return scheduled.stream().filter(it -> !fired.contains(it)).toList();
  }

  synchronized long kills() {
    return json.path("kills").asLong();
  }

  /** Notes a kind of fault that this machine cannot inject. */
  synchronized void leaveOut(String reason) {
    ProgressLog.print("LEFT OUT: " + reason);
    json.withArrayProperty("leftOut").add(reason);
  }

  /** Fails the test because it did less than it was meant to do. */
  synchronized void addShortfall(String reason) {
    shortfalls.add(reason);
  }

  /** Fails the test because one of its own parts has failed. The other parts go on. */
  void addFailure(String part, Throwable failure) {
    failure.printStackTrace(System.err);
    addShortfall(part + " failed: " + failure);
  }

  synchronized void addViolation(String rule, String story) {
    count("broken", 1);
    count("brokenByRule", rule, 1);
    ProgressLog.print("BROKEN " + rule + ": " + story);
    if (json.path("breaches").size() < MAX_LISTED) {
      json.withArrayProperty("breaches").add(rule + ": " + story);
    }
  }

  /** Saves evidence, and returns the name of its file within the test's folder. */
  String keep(String name, String evidence) throws IOException {
    Path file = Files.createDirectories(folder.resolve("evidence")).resolve(name + ".txt");
    return folder.relativize(Files.writeString(file, evidence)).toString();
  }

  /** Saves the report so far, which then survives an aborted test. */
  void save() throws IOException {
    Files.writeString(folder.resolve("report.json"), json().toPrettyString());
  }

  synchronized String summary() {
    return "after %d s: %s histories, %s faults, %s kills, %s broken"
        .formatted(
            time.elapsed().toSeconds(),
            json.path("histories"),
            json.path("faults"),
            json.path("kills"),
            json.path("broken"));
  }

  synchronized ObjectNode json() {
    ObjectNode copy = json.deepCopy().put("seconds", time.elapsed().toSeconds());
    shortfalls.forEach(copy.withArrayProperty("shortfalls")::add);
    for (FaultKind kind : neverFired()) {
      copy.withArrayProperty("shortfalls")
          .add("The fault %s was scheduled but never fired.".formatted(kind.text()));
    }
    if (json.path("histories").asLong() == 0) {
      copy.withArrayProperty("shortfalls").add("No history was judged.");
    }
    return copy.put(
        "passed", copy.path("broken").asLong() == 0 && copy.path("shortfalls").isEmpty());
  }

  /** Saves and prints the report, and returns the exit code. */
  int print(boolean asJson) throws IOException {
    save();
    ObjectNode result = json();
    System.out.println(asJson ? result.toString() : text(result));
    return result.path("passed").asBoolean() ? 0 : 1;
  }

  private static String text(ObjectNode result) {
    StringBuilder text = new StringBuilder();
    for (Map.Entry<String, JsonNode> field : result.properties()) {
      JsonNode value = field.getValue();
      if (value.isNumber() && value.asLong() == 0 && !field.getKey().equals("broken")) {
        continue; // A check of a running cluster has no faults and no workflows of its own.
      }
      if (value.isValueNode()) {
        text.append("%-36s %s%n".formatted(field.getKey(), value));
      } else if (!value.isEmpty()) {
        text.append(field.getKey()).append('\n');
        Map<String, JsonNode> sorted = new TreeMap<>();
        value.forEachEntry(sorted::put);
        sorted.forEach((name, times) -> text.append("  %-34s %s%n".formatted(name, times)));
        if (value.isArray()) {
          value.forEach(line -> text.append(line.asText().indent(2)));
        }
      }
    }
    if (result.path("passed").asBoolean()) {
      text.append(
          "Nothing was lost, done twice unnoticed, done without permission or unexplained.");
    }
    return text.toString().stripTrailing();
  }
}
