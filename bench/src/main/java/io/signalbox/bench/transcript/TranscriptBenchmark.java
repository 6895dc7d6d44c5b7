package io.signalbox.bench.transcript;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkResults;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.LatencyRecorder;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.RetryingClusterClient;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.bench.traffic.BudgetedModelAccess;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.transcript.TranscriptAnalyzer;
import io.signalbox.runtime.modelcall.taint.CachingTranscriptAnalyzer;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Measures what checking a reply's tool calls costs a coding agent with a long transcript. Each
 * turn is sent twice: with tools and a reply that calls them, and without tools, when nothing is
 * checked.
 */
public final class TranscriptBenchmark implements Benchmark {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** The times of one kind of request. */
  private record Samples(LatencyRecorder firstText, LatencyRecorder end) {
    Samples() {
      this(new LatencyRecorder(), new LatencyRecorder());
    }
  }

  @Override
  public Set<String> options() {
    return Set.of("kilobytes", "turns", "generation", "source", "only", "record");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    int turns = options.number("turns", options.quick() ? 100 : 1_000);
    Duration generation = Duration.ofMillis(options.number("generation", 150));
    CodingSession session =
        new CodingSession(
            Path.of(options.text("source").orElse(".")), 1_000 * options.number("kilobytes", 500));
    BenchmarkResults results = new BenchmarkResults();
    String only = options.text("only").orElse("analysis,http");
    if (only.contains("analysis")) {
      measureAnalysis(session, turns, results);
    }
    if (only.contains("http")) {
      try (ScratchDirectory scratch = ScratchDirectory.create();
          BenchPostgres postgres = BenchPostgres.start(scratch.folder().resolve("postgres"));
          ScriptedStreamServer model = new ScriptedStreamServer(generation);
          GatewayProcess server =
              GatewayProcess.start(
                  scratch.folder().resolve("ours"),
                  postgres.createDatabase("transcript"),
                  flags(model, options));
          HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
        enforceChecks(server);
        measureOverHttp(new Agent(http, server, model), session, turns, results);
      }
    }
    results.print(options);
    return 0;
  }

  private static List<String> flags(ScriptedStreamServer model, BenchmarkOptions options) {
    return Stream.concat(
            BudgetedModelAccess.systemProperties(model.address()).stream(),
            GatewayProcess.flightRecorderFlags(options.text("record").map(Path::of)).stream())
        .toList();
  }

  private static void enforceChecks(GatewayProcess server) throws IOException {
    RetryingClusterClient admin = new RetryingClusterClient(() -> List.of(server));
    JsonNode starter =
        admin
            .get("/v1/policy-templates")
            .path("items")
            .valueStream()
            .filter(it -> it.path("name").asText().equals("coding-agents"))
            .findFirst()
            .orElseThrow();
    admin.put("/v1/policies/coding-agents", Map.of("rules", starter.path("rules")));
    admin.put("/v1/taint-rules/outside", Map.of("external", true, "onSteered", "block"));
  }

  /** Times the taint analysis alone, in this process. The first turns warm the code up. */
  private static void measureAnalysis(CodingSession session, int turns, BenchmarkResults results)
      throws IOException {
    TranscriptAnalyzer analyzer =
        new CachingTranscriptAnalyzer(
            _ -> CompletableFuture.completedFuture(new TenantRules(1, Map.of(), Map.of())));
    LatencyRecorder check = new LatencyRecorder();
    for (int i = -turns; i < turns; i++) {
      List<LocalToolCall> calls = session.nextTurn();
      ClientRequest request =
          new ClientRequest(
              ModelApi.CHAT, "m", true, RawJson.scan(session.request(true)), Map.of());
      long start = System.nanoTime();
      TranscriptAnalyzer.Analysis analysis =
          analyzer.begin(
              new TranscriptAnalyzer.Subject(
                  "default",
                  "bench",
                  request,
                  Optional.empty(),
                  _ -> Optional.empty(),
                  (_, _) -> new Outcome.Absent(),
                  new TranscriptAnalyzer.ClientHistory(request, ids -> ids)));
      List<TaintEvidence> evidence = analysis.evidenceFor(calls, List.of());
      long checked = System.nanoTime();
      if (i == -turns) {
        results.put("first reading of the whole transcript, ms", (checked - start) / 1e6);
      } else if (i >= 0) {
        check.add(checked - start);
      }
      if (i >= 0 && evidence.stream().anyMatch(it -> !it.known() || !it.steered().isEmpty())) {
        throw new IOException("A harmless call would be held: " + evidence.getFirst().steered());
      }
    }
    report(results, "taint analysis of a reply", check);
  }

  private static void measureOverHttp(
      Agent agent, CodingSession session, int turns, BenchmarkResults results)
      throws IOException, InterruptedException {
    Samples checked = new Samples();
    Samples plain = new Samples();
    for (int i = -turns / 2; i < turns; i++) {
      List<LocalToolCall> calls = session.nextTurn();
      // The first request of a turn stores its new messages, so the two take turns at being first.
      for (boolean offersTools : List.of(i % 2 == 0, i % 2 != 0)) {
        Samples samples = offersTools ? checked : plain;
        agent.ask(
            session.request(offersTools),
            offersTools ? calls : List.of(),
            i < 0 ? new Samples() : samples);
      }
      if (i % 100 == 0) {
        ProgressLog.print("turn " + i + " of " + turns);
      }
    }
    compare(results, "from the request to the first text", checked.firstText(), plain.firstText());
    compare(results, "from the model's last byte to the client's", checked.end(), plain.end());
  }

  private static void compare(
      BenchmarkResults results, String name, LatencyRecorder checked, LatencyRecorder plain) {
    report(results, name + ", checked", checked);
    report(results, name + ", unchecked", plain);
    results.put(
        name + ", added at p50, ms", checked.quantileMillis(0.5) - plain.quantileMillis(0.5));
    results.put(
        name + ", added at p99, ms", checked.quantileMillis(0.99) - plain.quantileMillis(0.99));
  }

  private static void report(BenchmarkResults results, String name, LatencyRecorder times) {
    results.put(name + ", p50, ms", times.quantileMillis(0.5));
    results.put(name + ", p99, ms", times.quantileMillis(0.99));
  }

  private record Agent(HttpClient http, GatewayProcess server, ScriptedStreamServer model) {
    void ask(byte[] body, List<LocalToolCall> calls, Samples samples)
        throws IOException, InterruptedException {
      model.replyWith(calls);
      HttpRequest request =
          HttpRequest.newBuilder(server.address().resolve("/v1/chat/completions"))
              .timeout(TIMEOUT)
              .header("Authorization", "Bearer " + server.key())
              .header("Content-Type", "application/json")
              .POST(HttpRequest.BodyPublishers.ofByteArray(body))
              .build();
      long start = System.nanoTime();
      StringBuilder reply = new StringBuilder();
      try (Stream<String> lines = http.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
        lines.forEach(
            line -> {
              if (line.contains(ScriptedStreamServer.TEXT)) {
                samples.firstText().add(System.nanoTime() - start);
              } else if (line.equals("data: [DONE]")) {
                samples.end().add(System.nanoTime() - model.endedAt());
              }
              reply.append(line);
            });
      }
      if (reply.indexOf("[DONE]") < 0
          || calls.stream().anyMatch(it -> reply.indexOf(it.id()) < 0)) {
        throw new IOException("The reply is incomplete or lacks a tool call: " + reply);
      }
    }
  }
}
