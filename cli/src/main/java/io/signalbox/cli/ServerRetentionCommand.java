package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code server retention} command, which shows the database's growth or limits it for all
 * tenants. It says what a time deletes before it sets that time.
 */
@CommandLine.Command(
    name = "server-retention",
    description = {
      "Show the database's growth, or set how long all tenants keep finished work.",
      "It needs an operator's key."
    })
final class ServerRetentionCommand extends ServerCommand {
  static final String DATABASE = "/v1/cluster/database";
  private static final String RETENTION = "/v1/cluster/retention";
  private static final Map<String, String> IDLE_SUBJECTS =
      Map.of("idleSessions", "idle named sessions", "idleConversations", "idle conversations");

  @Parameters(
      arity = "0..1",
      paramLabel = "TIME",
      description =
          "Days such as 90d, an ISO 8601 duration, or forever. Older work is deleted permanently.")
  private Optional<String> time = Optional.empty();

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(names = "--dry-run", description = "Show what would be deleted, and change nothing.")
  private boolean dryRun;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    if (time.isEmpty()) {
      JsonNode database = client.get(DATABASE);
      return show(
          database,
          () -> {
            out.println(describeSize(database));
            printTimes(database.path("retention"), "are");
          });
    }
    ObjectNode request = CliJson.object().put("keep", RetentionTimes.parse(time.get()));
    JsonNode effect = client.post(RETENTION, request.put("dryRun", true));
    if (!isJsonOutput()) {
      printEffect(effect);
    }
    if (dryRun) {
      return showLine(effect, "Nothing was changed.");
    }
    boolean isForever = time.get().equals("forever");
    if (!yes && !isForever && !InputReader.confirm("Delete older work permanently, from now on?")) {
      throw CliException.local("The retention time was not set.", "Answer yes, or pass --yes.");
    }
    return showLine(
        client.post(RETENTION, request.put("dryRun", false)),
        isForever
            ? "Only the settings and the tenants' own times delete work now."
            : "The retention time is set on all nodes. New data will reuse the space that it frees.");
  }

  /** Describes the size and the growth. */
  static String describeSize(JsonNode database) {
    String size = "The database holds " + DisplayFormat.bytes(database.path("sizeBytes").asLong());
    if (!database.has("growthBytesPerDay")) {
      return size + ". Its daily growth is not known in the first hour.";
    }
    long growth = database.path("growthBytesPerDay").asLong();
    return "%s, and has %s by %s a day since %s."
        .formatted(
            size,
            growth < 0 ? "shrunk" : "grown",
            DisplayFormat.bytes(Math.abs(growth)),
            DisplayFormat.dateTime(database.path("growthSince").asText()));
  }

  private void printEffect(JsonNode effect) {
    printTimes(effect.path("retention"), "will be");
    if (effect.at("/retention/chosen").asText().equals("forever")) {
      return;
    }
    out.println(
        "Already past their time: %s%s run(s) and %s model call(s)."
            .formatted(
                effect.path("more").asBoolean() ? "at least " : "",
                DisplayFormat.count(effect.path("expiredRuns").asLong()),
                DisplayFormat.count(effect.path("expiredCalls").asLong())));
    out.println(
        "This applies to every tenant, also if it has chosen a longer time for its model calls.");
    out.println(
        "A run is deleted with its history and audit entries. Unfinished runs, unresolved outcomes, usage totals and work under a legal hold stay.");
  }

  /** Returns one sentence for each different time. */
  static List<String> describeTimes(JsonNode retention, String verb) {
    Map<JsonNode, List<String>> byTime = new LinkedHashMap<>();
    for (var it : retention.path("keep").properties()) {
      byTime.computeIfAbsent(it.getValue(), _ -> new ArrayList<>()).add(it.getKey());
    }
    List<String> sentences = new ArrayList<>();
    byTime.forEach(
        (keep, kinds) -> {
          var statuses = kinds.stream().filter(it -> !IDLE_SUBJECTS.containsKey(it)).toList();
          List<String> subjects = new ArrayList<>();
          if (!statuses.isEmpty()) {
            subjects.add("runs and model calls (" + String.join(", ", statuses) + ")");
          }
          kinds.stream()
              .filter(IDLE_SUBJECTS::containsKey)
              .map(IDLE_SUBJECTS::get)
              .forEach(subjects::add);
          String source = keep.equals(retention.path("chosen")) ? "" : ", as the settings say";
          sentences.add(
              "These %s kept %s%s: %s."
                  .formatted(
                      verb, RetentionTimes.describe(keep), source, String.join(", ", subjects)));
        });
    return sentences;
  }

  private void printTimes(JsonNode retention, String verb) {
    describeTimes(retention, verb).forEach(out::println);
    for (var namespace : retention.path("namespaces").properties()) {
      for (var it : namespace.getValue().properties()) {
        out.println(
            "The settings keep the %s runs of the namespace %s %s."
                .formatted(
                    it.getKey(), namespace.getKey(), RetentionTimes.describe(it.getValue())));
      }
    }
  }
}
