package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options with which {@code review} and {@code suites review} decide texts. */
final class DecisionOptions {
  @Option(names = "--same", paramLabel = "ID", description = "Accept this text. Repeatable.")
  private List<String> accepted = List.of();

  @Option(names = "--different", paramLabel = "ID", description = "Reject this text. Repeatable.")
  private List<String> rejected = List.of();

  @Option(names = "--undo", paramLabel = "ID", description = "Remove a decision. Repeatable.")
  private List<String> undone = List.of();

  @Option(names = "--reason", paramLabel = "TEXT", description = "Why you decide so.")
  private Optional<String> reason = Optional.empty();

  @Option(names = "--judge", paramLabel = "MODEL", description = "Ask it about the open texts.")
  private Optional<String> judge = Optional.empty();

  /** The request that stores a decision on a text. */
  record Decision(JsonNode text, ObjectNode body) {}

  Optional<String> judge() {
    return judge;
  }

  boolean hasDecisions() {
    return !verdicts().isEmpty();
  }

  /**
   * Returns the decisions on these texts. It checks all IDs, so that a wrong one changes nothing.
   *
   * @param remedy tells the user how to list the IDs
   */
  List<Decision> select(List<JsonNode> texts, String remedy) throws CliException {
    List<Decision> decisions = new ArrayList<>();
    for (Map.Entry<String, String> verdict : verdicts().entrySet()) {
      String id = verdict.getKey();
      List<JsonNode> found =
          texts.stream().filter(it -> it.path("id").asText().equals(id)).toList();
      if (found.isEmpty()) {
        throw CliException.local("There is no text " + id + ".", remedy);
      }
      found.forEach(it -> decisions.add(new Decision(it, body(id, verdict.getValue()))));
    }
    return decisions;
  }

  private Map<String, String> verdicts() {
    Map<String, String> verdicts = new LinkedHashMap<>();
    accepted.forEach(it -> verdicts.put(it, "same"));
    undone.forEach(it -> verdicts.put(it, "undecided"));
    rejected.forEach(it -> verdicts.put(it, "different"));
    return verdicts;
  }

  private ObjectNode body(String id, String verdict) {
    ObjectNode body = CliJson.object().put("text", id).put("verdict", verdict);
    reason.ifPresent(it -> body.put("reason", it));
    return body;
  }
}
