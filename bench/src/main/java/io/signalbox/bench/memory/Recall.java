package io.signalbox.bench.memory;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.kit.Figures;
import io.signalbox.bench.kit.Insisting;
import io.signalbox.bench.kit.Progress;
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
final class Recall {
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .appendPattern("h:mm a 'on' d MMMM, uuuu")
          .toFormatter(Locale.ENGLISH)
          .withZone(ZoneOffset.UTC);

  private Recall() {}

  /**
   * Measures recall. A session or turn is a hit if it contains any of the question's evidence.
   * Sessions are ranked by their best turn.
   */
  static boolean measure(Insisting client, String name, JsonNode conversations, Figures figures)
      throws IOException {
    int questions = 0;
    int first = 0;
    int five = 0;
    int ten = 0;
    for (JsonNode conversation : conversations) {
      Progress.say(conversation.path("id").asText());
      String scope = "/v1/memory/session:" + conversation.path("id").asText();
      Map<Long, String> turns = remember(client, scope, conversation);
      for (JsonNode question : conversation.path("questions")) {
        List<String> right = question.path("evidence").valueStream().map(JsonNode::asText).toList();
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
        first += among(sessions(found), 1, sessions(right));
        five += among(sessions(found), 5, sessions(right));
        ten += among(found, 10, right);
      }
    }
    figures.count(name + "Questions", questions);
    figures.put(name + "SessionFirstPercent", 100.0 * first / questions);
    figures.put(name + "SessionAmongFivePercent", 100.0 * five / questions);
    figures.put(name + "TurnAmongTenPercent", 100.0 * ten / questions);
    return first >= 0.72 * questions && five >= 0.89 * questions && ten >= 0.75 * questions;
  }

  private static Map<Long, String> remember(Insisting client, String scope, JsonNode conversation)
      throws IOException {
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

  private static int among(List<String> found, int most, List<String> right) {
    return found.stream().limit(most).anyMatch(right::contains) ? 1 : 0;
  }
}
