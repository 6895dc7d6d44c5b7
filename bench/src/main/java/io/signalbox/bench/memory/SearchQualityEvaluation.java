package io.signalbox.bench.memory;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkResults;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.RetryingClusterClient;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Measures what searches find, on a gateway with the models that the options name. */
final class SearchQualityEvaluation {
  /** The LoCoMo conversations on which the reranker's input and weight were chosen. */
  private static final Set<String> TUNING =
      Set.of("conv-26", "conv-30", "conv-41", "conv-42", "conv-49");

  private static final int TARGET_PERCENT = 72;
  private static final int RERANKED_TARGET_PERCENT = 84;

  private SearchQualityEvaluation() {}

  /** Returns whether the targets are met. The built-in model has no target for other languages. */
  static boolean measure(
      BenchmarkOptions options,
      Path folder,
      BenchPostgres.DatabaseHandle database,
      BenchmarkResults results)
      throws IOException {
    List<String> flags = new ArrayList<>();
    options.text("embeddings").ifPresent(it -> flags.add(modelFlag("embeddings", it)));
    options.text("reranker").ifPresent(it -> flags.add(modelFlag("reranker", it)));
    // A busy machine must change only the latency, and not the order of the hits.
    flags.add("-Dsignalbox.agents.reranker.timeout=30s");
    try (GatewayProcess server = GatewayProcess.start(folder, database, flags)) {
      RetryingClusterClient client = new RetryingClusterClient(() -> List.of(server));
      boolean passed = true;
      Optional<String> data = options.text("data");
      if (data.isPresent()) {
        int target =
            options.text("reranker").isPresent() ? RERANKED_TARGET_PERCENT : TARGET_PERCENT;
        passed =
            RecallEvaluation.measure(
                client,
                "data",
                Json.MAPPER.readTree(Path.of(data.get()).toFile()),
                TUNING,
                target,
                results);
      } else {
        ProgressLog.print(
            "No public conversations are measured. Supply them with --data FILE (see"
                + " bench/README.md).");
      }
      passed &=
          RecallEvaluation.measure(
              client, "own", bundled("conversations.json"), Set.of(), TARGET_PERCENT, results);
      boolean multilingual = LanguageEvaluation.measure(client, bundled("languages.json"), results);
      return passed && (multilingual || options.text("embeddings").isEmpty());
    }
  }

  private static String modelFlag(String section, String model) {
    Path folder = Path.of(model).toAbsolutePath();
    return "-Dsignalbox.agents."
        + section
        + (Files.isDirectory(folder) ? ".folder=" + folder : ".hub-model=" + model);
  }

  private static JsonNode bundled(String name) throws IOException {
    try (InputStream in = SearchQualityEvaluation.class.getResourceAsStream(name)) {
      return Json.MAPPER.readTree(in);
    }
  }
}
