package io.signalbox.bench.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A short form of {@code ./signalbox bench model}, without the other gateways. */
@Tag("long")
class ModelBenchJourney {
  @Test
  void everyCallIsAnsweredAndTheReportHasItsCost() throws Exception {
    String arguments =
        "--quick --only signalbox --workloads support-protected,agents,turns --warmup 0 --rounds 1 --seconds 1 --agents 5";
    ModelBenchReport report =
        ModelBenchmark.measure(
            ModelBenchPlan.of(
                BenchmarkOptions.parse(
                    List.of(arguments.split(" ")), new ModelBenchmark().options(), Set.of())));
    assertThat(report.results()).as(report.toText()).hasSize(2);
    assertThat(report.results())
        .flatMap(it -> it.rounds().of("signalbox"))
        .as(report.toText())
        .hasSize(2)
        .allMatch(it -> it.calls().failed() == 0);
    assertThat(Json.tree(report).at("/results/1/rounds/bySystem/signalbox/0/cost/cpuMs").asDouble())
        .isPositive();
    assertThat(report.conversations()).as(report.toText()).hasSize(1);
    assertThat(report.conversations().getFirst().calls().answered()).isEqualTo(200);
    assertThat(report.conversations().getFirst().tables()).containsKey("model_segment");
  }
}
