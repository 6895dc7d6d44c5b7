package io.signalbox.bench.knowledge;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkResults;
import io.signalbox.bench.kit.BenchmarkUsageException;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.RetryingClusterClient;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Uploads the documents of {@code --data FOLDER} to one knowledge base, checks their expected
 * phrases, and asks the folder's questions. Exits with 1 if a target is missed.
 */
public final class KnowledgeBenchmark implements Benchmark {
  private static final String BASE = "/v1/knowledge/bench";
  private static final String SCOPE = "/v1/memory/knowledge:bench";

  /** Other work on the machine must not turn a slow read into a missing document. */
  private static final String READER_TIMEOUT = "-Dsignalbox.runtime.memories.reader-timeout=5m";

  private static final Pattern IGNORED = Pattern.compile("[^\\p{L}\\p{M}\\p{N}]");
  private final BenchmarkResults results = new BenchmarkResults();
  private final Map<Long, JsonNode> stored = new HashMap<>();

  @Override
  public Set<String> options() {
    return Set.of("data", "reranker");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    Path folder =
        options
            .text("data")
            .map(Path::of)
            .filter(it -> Files.isRegularFile(it.resolve("questions.json")))
            .orElseThrow(
                () ->
                    new BenchmarkUsageException(
                        "--data must name a folder with questions.json and documents/ (see bench/README.md)."));
    JsonNode labels = Json.MAPPER.readTree(folder.resolve("questions.json").toFile());
    boolean passed;
    try (ScratchDirectory scratch = ScratchDirectory.create();
        BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("postgres"))) {
      BenchPostgres.DatabaseHandle database = postgres.createDatabase("knowledge");
      Path data = scratch.folder().resolve("data");
      try (GatewayProcess server = GatewayProcess.start(data, database, List.of(READER_TIMEOUT))) {
        RetryingClusterClient client = new RetryingClusterClient(() -> List.of(server));
        client.put(BASE, Json.object());
        Map<String, List<String>> taken = upload(server, folder, labels.path("documents"));
        List<JsonNode> passages = listPassages(client);
        passages.forEach(it -> stored.put(it.path("id").asLong(), it));
        checkDamage(labels.path("documents"), taken, passages);
        passed = ask(client, labels.path("questions"), "default");
      }
      if (options.text("reranker").isPresent()) {
        String flag = "-Dsignalbox.agents.reranker.folder=" + options.text("reranker").get();
        try (GatewayProcess server =
            GatewayProcess.start(
                data, database, List.of(flag, "-Dsignalbox.agents.reranker.timeout=60s"))) {
          passed =
              ask(
                  new RetryingClusterClient(() -> List.of(server)),
                  labels.path("questions"),
                  "reranked");
        }
      }
    }
    results.print(options);
    return passed && results.get("silentlyDamaged") == 0 ? 0 : 1;
  }

  /** Returns all passages, the newest first. */
  private static List<JsonNode> listPassages(RetryingClusterClient client) throws IOException {
    List<JsonNode> passages = new ArrayList<>();
    String cursor = Long.toString(Long.MAX_VALUE);
    while (!cursor.isEmpty()) {
      JsonNode page = client.get(SCOPE + "?limit=200&cursor=" + cursor);
      page.path("items").forEach(passages::add);
      cursor = page.path("nextCursor").asText();
    }
    return passages;
  }

  /** Returns the skipped parts of each document that was taken. */
  private Map<String, List<String>> upload(GatewayProcess server, Path folder, JsonNode documents)
      throws IOException, InterruptedException {
    Map<String, List<String>> taken = new HashMap<>();
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      for (JsonNode document : documents) {
        String file = document.path("file").asText();
        HttpResponse<byte[]> response =
            http.send(
                HttpRequest.newBuilder(
                        server.address().resolve(BASE + "/documents/" + encode(file)))
                    .header("Authorization", "Bearer " + server.key())
                    .header("Content-Type", "application/octet-stream")
                    .timeout(Duration.ofMinutes(10))
                    .PUT(
                        HttpRequest.BodyPublishers.ofFile(
                            folder.resolve("documents").resolve(file)))
                    .build(),
                HttpResponse.BodyHandlers.ofByteArray());
        JsonNode answer = Json.MAPPER.readTree(response.body());
        results.count("documents", 1);
        results.count("refused", response.statusCode() == 200 ? 0 : 1);
        results.count("passages", answer.path("passages").asInt());
        results.count("skippedParts", answer.path("skipped").size());
        if (response.statusCode() == 200) {
          taken.put(file, answer.path("skipped").findValuesAsText("part"));
          answer
              .path("skipped")
              .forEach(
                  it ->
                      ProgressLog.print(
                          "skipped in "
                              + file
                              + ": "
                              + it.path("part").asText()
                              + ": "
                              + it.path("reason").asText()));
        } else {
          ProgressLog.print("refused " + file + ": " + answer.path("detail").asText());
        }
      }
    }
    return taken;
  }

  /**
   * A document that was taken is silently damaged if an expected phrase is missing, or if it has an
   * unreadable part and lists nothing as skipped.
   */
  private void checkDamage(
      JsonNode documents, Map<String, List<String>> taken, List<JsonNode> passages) {
    Map<String, List<JsonNode>> byFile =
        passages.reversed().stream()
            .collect(Collectors.groupingBy(it -> it.at("/source/document").asText()));
    for (JsonNode document : documents) {
      String file = document.path("file").asText();
      List<String> skipped = taken.get(file);
      if (skipped == null) {
        // A refusal is not silent, but it is a fault if the document has text.
        results.count("refusedWithText", document.path("phrases").isEmpty() ? 0 : 1);
        continue;
      }
      // A phrase may run across two passages, or from a heading into its text.
      List<JsonNode> own = byFile.getOrDefault(file, List.of());
      String text =
          normalize(own.stream().map(it -> it.path("text").asText()).collect(Collectors.joining()))
              + " "
              + own.stream().map(KnowledgeBenchmark::normalize).collect(Collectors.joining());
      List<String> missing =
          document
              .path("phrases")
              .valueStream()
              .map(JsonNode::asText)
              .filter(it -> !text.contains(normalize(it)))
              .toList();
      boolean untold = !document.path("unreadable").isEmpty() && skipped.isEmpty();
      results.count("phrases", document.path("phrases").size());
      results.count("missingPhrases", missing.size());
      results.count("silentlyDamaged", untold || !missing.isEmpty() ? 1 : 0);
      if (untold || !missing.isEmpty()) {
        ProgressLog.print(
            "damaged "
                + file
                + ": "
                + (untold ? "does not list " + document.path("unreadable") : "lacks " + missing));
      }
    }
  }

  private boolean ask(RetryingClusterClient client, JsonNode questions, String name)
      throws IOException {
    int first = 0;
    int amongFive = 0;
    int matchedFirst = 0;
    long length = 0;
    for (JsonNode question : questions) {
      JsonNode hits =
          client
              .get(SCOPE + "?limit=5&query=" + encode(question.path("question").asText()))
              .path("items");
      int rank =
          IntStream.range(0, hits.size())
                  .filter(i -> answers(hits.get(i), question))
                  .findFirst()
                  .orElse(-1)
              + 1;
      first += rank == 1 ? 1 : 0;
      amongFive += rank > 0 ? 1 : 0;
      // A hit includes the passages around its match, so the match alone is counted as well.
      JsonNode matched = stored.get(hits.path(0).path("id").asLong());
      matchedFirst += matched != null && answers(matched, question) ? 1 : 0;
      length += hits.path(0).path("text").asText().length();
      results.count(
          name + "ProvisionalAnswers", hits.path(0).path("provisional").asBoolean() ? 1 : 0);
      if (rank != 1) {
        ProgressLog.print(
            "%s, %s: %s; first was %s"
                .formatted(
                    name,
                    rank == 0 ? "not among five" : "rank " + rank,
                    question,
                    hits.path(0).path("source")));
      }
    }
    double count = Math.max(1, questions.size());
    results.count(name + "Questions", questions.size());
    results.put(name + "FirstPercent", 100 * first / count);
    results.put(name + "AmongFivePercent", 100 * amongFive / count);
    results.put(name + "FirstWithoutNeighboursPercent", 100 * matchedFirst / count);
    results.put(name + "FirstMeanCharacters", length / count);
    return first >= 0.85 * count && amongFive >= 0.97 * count;
  }

  private static boolean answers(JsonNode passage, JsonNode question) {
    String text = normalize(passage);
    return passage.at("/source/document").equals(question.path("file"))
        && question
            .path("answer")
            .valueStream()
            .allMatch(it -> text.contains(normalize(it.asText())));
  }

  private static String normalize(JsonNode passage) {
    return normalize(passage.at("/source/heading").asText("") + passage.path("text").asText());
  }

  /** Keeps the letters and digits, so that case, white space and punctuation do not count. */
  private static String normalize(String text) {
    return IGNORED
        .matcher(Normalizer.normalize(text, Normalizer.Form.NFKC))
        .replaceAll("")
        .toLowerCase(Locale.ROOT);
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
