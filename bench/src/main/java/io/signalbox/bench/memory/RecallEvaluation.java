package io.signalbox.bench.memory;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.kit.BenchmarkResults;
import io.signalbox.bench.kit.LatencyRecorder;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.RetryingClusterClient;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Stores conversations in memory over HTTP, and searches each conversation for its questions. */
final class RecallEvaluation {
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .appendPattern("h:mm a 'on' d MMMM, uuuu")
          .toFormatter(Locale.ENGLISH)
          .withZone(ZoneOffset.UTC);

  /** The outcome of one question. */
  private record Answer(
      boolean sessionFirst,
      boolean sessionAmongFive,
      boolean turnFirst,
      boolean turnAmongTen,
      boolean provisional,
      long nanos) {}

  private RecallEvaluation() {}

  /**
   * Measures recall. A session or turn is a hit if it contains any of the question's evidence.
   * Sessions are ranked by their best turn.
   *
   * @param tuning the ids of the conversations that are also reported apart from the others
   * @param target the percentage of questions for which the right session must come first
   */
  static boolean measure(
      RetryingClusterClient client,
      String name,
      JsonNode conversations,
      Set<String> tuning,
      int target,
      BenchmarkResults results)
      throws IOException {
    List<Answer> tuned = new ArrayList<>();
    List<Answer> others = new ArrayList<>();
    for (JsonNode conversation : conversations) {
      String id = conversation.path("id").asText();
      String scope = "/v1/memory/session:" + id;
      Map<Long, String> turns = storeConversation(client, scope, conversation);
      List<Answer> answers = new ArrayList<>();
      for (JsonNode question : conversation.path("questions")) {
        answers.add(ask(client, scope, turns, question));
      }
      ProgressLog.print(
          String.format(
              Locale.ROOT,
              "%s: the right session is first for %d of %d questions (%.1f %%), in %.0f ms at the median",
              id,
              answers.stream().filter(Answer::sessionFirst).count(),
              answers.size(),
              percent(answers, Answer::sessionFirst),
              millis(answers, 0.5)));
      (tuning.contains(id) ? tuned : others).addAll(answers);
    }
    List<Answer> all = Stream.concat(tuned.stream(), others.stream()).toList();
    report(name, all, results);
    if (!tuned.isEmpty() && !others.isEmpty()) {
      report(name + "Tuning", tuned, results);
      report(name + "Other", others, results);
    }
    return percent(all, Answer::sessionFirst) >= target
        && percent(all, Answer::sessionAmongFive) >= 89
        && percent(all, Answer::turnAmongTen) >= 75;
  }

  private static Answer ask(
      RetryingClusterClient client, String scope, Map<Long, String> turns, JsonNode question)
      throws IOException {
    List<String> evidence = question.path("evidence").valueStream().map(JsonNode::asText).toList();
    String query = URLEncoder.encode(question.path("question").asText(), StandardCharsets.UTF_8);
    long startNanos = System.nanoTime();
    JsonNode hits = client.get(scope + "?limit=150&query=" + query).path("items");
    long nanos = System.nanoTime() - startNanos;
    List<String> found =
        hits.valueStream().map(it -> turns.getOrDefault(it.path("id").asLong(), "")).toList();
    return new Answer(
        hitWithin(sessions(found), 1, sessions(evidence)),
        hitWithin(sessions(found), 5, sessions(evidence)),
        hitWithin(found, 1, evidence),
        hitWithin(found, 10, evidence),
        hits.path(0).path("provisional").asBoolean(),
        nanos);
  }

  private static void report(String name, List<Answer> answers, BenchmarkResults results) {
    results.count(name + "Questions", answers.size());
    results.put(name + "SessionFirstPercent", percent(answers, Answer::sessionFirst));
    results.put(name + "SessionAmongFivePercent", percent(answers, Answer::sessionAmongFive));
    results.put(name + "TurnFirstPercent", percent(answers, Answer::turnFirst));
    results.put(name + "TurnAmongTenPercent", percent(answers, Answer::turnAmongTen));
    results.count(name + "Provisional", answers.stream().filter(Answer::provisional).count());
    results.put(name + "SearchP50Ms", millis(answers, 0.5));
    results.put(name + "SearchP99Ms", millis(answers, 0.99));
  }

  private static double percent(List<Answer> answers, Predicate<Answer> isHit) {
    return 100.0 * answers.stream().filter(isHit).count() / answers.size();
  }

  private static double millis(List<Answer> answers, double quantile) {
    LatencyRecorder latencies = new LatencyRecorder();
    answers.forEach(it -> latencies.add(it.nanos()));
    return latencies.quantileMillis(quantile);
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

  private static boolean hitWithin(List<String> found, int rank, List<String> evidence) {
    return found.stream().limit(rank).anyMatch(evidence::contains);
  }
}
