package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Describes what guardrails did in a conversation, whose stored messages do not show it. */
final class GuardrailNotes {
  private static final int MAX_RUNS = 20;
  private static final int MAX_EVENTS = 500;

  private GuardrailNotes() {}

  /** Returns one sentence for each kind of finding in the latest runs of the calls. */
  static List<String> load(GatewayClient client, List<JsonNode> calls) {
    List<String> runs =
        calls.reversed().stream()
            .filter(it -> it.hasNonNull("run"))
            .map(it -> it.path("run").asText())
            .distinct()
            .toList();
    Set<String> notes = new LinkedHashSet<>();
    boolean isPartial = runs.size() > MAX_RUNS;
    for (String run : runs.subList(0, Math.min(runs.size(), MAX_RUNS))) {
      try {
        JsonNode events =
            client
                .get(
                    "/v1/runs/%s/history?modelContent=false&limit=%d"
                        .formatted(CliPathEncoder.encode(run), MAX_EVENTS))
                .path("items");
        isPartial |= events.size() == MAX_EVENTS;
        events
            .valueStream()
            .filter(it -> it.path("type").asText().equals("guardrail.found"))
            .flatMap(it -> it.path("data").findParents("guardrail").stream())
            .forEach(it -> notes.add(describe(it)));
      } catch (CliException _) {
        isPartial = true; // The run was deleted, or the caller may read only the thread.
      }
    }
    if (isPartial) {
      notes.add(
          "Not all runs were checked for guardrails, which may have redacted these messages.");
    }
    return List.copyOf(notes);
  }

  private static String describe(JsonNode finding) {
    String stage = finding.path("stage").asText().toLowerCase(Locale.ROOT);
    String action = finding.path("action").asText().toLowerCase(Locale.ROOT);
    return "The guardrail %s found %s in the %s (%s).%s"
        .formatted(
            finding.path("guardrail").asText(),
            finding.path("rule").asText(),
            stage,
            action,
            action.equals("redact") && stage.equals("input")
                ? " The provider received a pseudonym, and the original is shown here."
                : "");
  }
}
