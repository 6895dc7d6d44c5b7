package io.signalbox.bench.memory;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.kit.BenchmarkResults;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.RetryingClusterClient;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * Stores the same model-labelled facts in four languages, each in a scope of its own, and asks for
 * each fact in other words.
 */
final class LanguageEvaluation {
  private static final int MAX_POINTS_BELOW_ENGLISH = 10;

  private LanguageEvaluation() {}

  /** Returns whether every language is close enough to English. */
  static boolean measure(RetryingClusterClient client, JsonNode facts, BenchmarkResults results)
      throws IOException {
    double english = measure(client, facts, "english", results);
    boolean passed = true;
    for (String language : List.of("german", "spanish", "chinese")) {
      passed &= measure(client, facts, language, results) >= english - MAX_POINTS_BELOW_ENGLISH;
    }
    return passed;
  }

  private static double measure(
      RetryingClusterClient client, JsonNode facts, String language, BenchmarkResults results)
      throws IOException {
    String scope = "/v1/memory/agent:" + language;
    List<JsonNode> pairs = facts.valueStream().map(it -> it.path(language)).toList();
    JsonNode ids =
        client
            .post(
                scope,
                Map.of(
                    "items", pairs.stream().map(it -> Map.of("text", it.path("memory"))).toList()))
            .path("ids");
    int first = 0;
    for (int i = 0; i < pairs.size(); i++) {
      String query =
          URLEncoder.encode(pairs.get(i).path("question").asText(), StandardCharsets.UTF_8);
      if (client.get(scope + "?limit=1&query=" + query).at("/items/0/id").equals(ids.get(i))) {
        first++;
      }
    }
    ProgressLog.print(
        language
            + ": the right memory is first for "
            + first
            + " of "
            + pairs.size()
            + " questions");
    double percent = 100.0 * first / pairs.size();
    results.put(language + "FirstPercent", percent);
    return percent;
  }
}
