package io.signalbox.bench.runs;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.kit.AlternatingRounds;
import io.signalbox.bench.kit.CompilerWarmUp;
import io.signalbox.bench.kit.JudgedTarget;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats the results as a text table. */
final class RunsResultTable {
  private static final String LINE = "%-22s %8s %10s %10s %9s %9s %10s %10s%n";

  private RunsResultTable() {}

  static String of(JsonNode result, List<JudgedTarget> targets) {
    StringBuilder text = new StringBuilder();
    text.append(
        String.format(
            LINE, "", "at once", "runs/s", "steps/s", "p50 ms", "p99 ms", "rows/run", "bytes/run"));
    rows(text, "signalbox", result.path("ours"));
    result
        .path("thousand")
        .forEachEntry((which, f) -> row(text, "  its " + which + " thousand", "1", f));
    result.path("peers").properties().forEach(peer -> rows(text, peer.getKey(), peer.getValue()));
    for (Map.Entry<String, JsonNode> limit : result.path("limit").properties()) {
      text.append(
          String.format(
              LINE,
              "commit limit, rows/s",
              limit.getKey(),
              "",
              limit.getValue().asText(),
              "",
              "",
              "",
              ""));
    }
    for (Map.Entry<String, JsonNode> it : result.path("ratios").properties()) {
      AlternatingRounds.MedianRange ratio =
          Json.MAPPER.convertValue(it.getValue(), AlternatingRounds.MedianRange.class);
      text.append(it.getKey()).append(": ").append(ratio.describe()).append('\n');
    }
    result
        .path("ours")
        .forEachEntry(
            (callers, level) ->
                level
                    .path("perRun")
                    .forEachEntry(
                        (what, count) ->
                            text.append(
                                String.format(
                                    Locale.ROOT,
                                    "a run, %s at once: %10.2f %s%n",
                                    callers,
                                    count.asDouble(),
                                    what))));
    for (JsonNode it : result.path("warmUps")) {
      text.append(Json.MAPPER.convertValue(it, CompilerWarmUp.class).describe()).append('\n');
    }
    targets.forEach(it -> text.append(it.describe()).append('\n'));
    return text.toString();
  }

  private static void rows(StringBuilder text, String name, JsonNode levels) {
    levels.forEachEntry((callers, figures) -> row(text, name, callers, figures));
  }

  private static void row(StringBuilder text, String name, String callers, JsonNode f) {
    text.append(
        String.format(
            LINE,
            name,
            callers,
            f.path("runsPerSecond").asText(),
            f.path("stepsPerSecond").asText(),
            f.path("p50Ms").asText(),
            f.path("p99Ms").asText(),
            f.path("rowsPerRun").asText(),
            f.path("bytesPerRun").asText()));
  }
}
