package io.signalbox.bench.memory;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.kit.BenchmarkResults;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.RetryingClusterClient;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Stores conversations in memory over HTTP, and searches each conversation for its questions. */
final class RecallEvaluation {
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .appendPattern("h:mm a 'on' d MMMM, uuuu")
          .toFormatter(Locale.ENGLISH)
          .withZone(ZoneOffset.UTC);

  private RecallEvaluation() {}

  /**
   * Measures recall. A session or turn is a hit if it contains any of the question's evidence.
   * Sessions are ranked by their best turn.
   */
  static boolean measure(
      RetryingClusterClient client, String name, JsonNode conversations, BenchmarkResults results)
      throws IOException {
    int questions = 0;
    int sessionHitsAt1 = 0;
    int sessionHitsAt5 = 0;
    int turnHitsAt10 = 0;
    for (JsonNode conversation : conversations) {
      ProgressLog.print(conversation.path("id").asText());
      String scope = "/v1/memory/session:" + conversation.path("id").asText();
      Map<Long, String> turns = storeConversation(client, scope, conversation);
      for (JsonNode question : conversation.path("questions")) {
        List<String> evidence =
            question.path("evidence").valueStream().map(JsonNode::asText).toList();
        List<String> found =
            client
                .get(
                    scope
                        + "?limit=150&query="
                        + URLEncoder.encode(
                            question.path("question").asText(), StandardCharsets.UTF_8))
                .path("items")
                .valueStream()
                .map(it -> turns.getOrDefault(it.path("id").asLong(), ""))
                .toList();
        questions++;
        sessionHitsAt1 += hitWithin(sessions(found), 1, sessions(evidence));
        sessionHitsAt5 += hitWithin(sessions(found), 5, sessions(evidence));
        turnHitsAt10 += hitWithin(found, 10, evidence);
      }
    }
    results.count(name + "Questions", questions);
    results.put(name + "SessionFirstPercent", 100.0 * sessionHitsAt1 / questions);
    results.put(name + "SessionAmongFivePercent", 100.0 * sessionHitsAt5 / questions);
    results.put(name + "TurnAmongTenPercent", 100.0 * turnHitsAt10 / questions);
    return sessionHitsAt1 >= 0.72 * questions
        && sessionHitsAt5 >= 0.89 * questions
        && turnHitsAt10 >= 0.75 * questions;
  }

  private static Map<Long, String> storeConversation(
      RetryingClusterClient client, String scope, JsonNode conversation) throws IOException {
    Map<Long, String> turns = new HashMap<>();
    for (JsonNode session : conversation.path("sessions")) {
      Instant at = TIME.parse(session.path("at").asText(), Instant::from);
      JsonNode ids =
          client
              .post(
                  scope,
                  Map.of(
                      "items",
                      session
                          .path("turns")
                          .valueStream()
                          .map(
                              it ->
                                  Map.of(
                                      "text",
                                      it.path("text"),
                                      "by",
                                      it.path("who"),
                                      "at",
                                      at,
                                      "episode",
                                      session.path("session").asText()))
                          .toList()))
              .path("ids");
      for (int i = 0; i < ids.size(); i++) {
        turns.put(ids.get(i).asLong(), session.path("turns").get(i).path("id").asText());
      }
    }
    return turns;
  }

  private static List<String> sessions(List<String> turns) {
    return turns.stream().map(it -> it.split(":", 2)[0]).distinct().toList();
  }

  private static int hitWithin(List<String> found, int rank, List<String> evidence) {
    return found.stream().limit(rank).anyMatch(evidence::contains) ? 1 : 0;
  }
}
