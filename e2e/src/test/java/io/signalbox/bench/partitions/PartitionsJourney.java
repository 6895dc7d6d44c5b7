package io.signalbox.bench.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.kit.BenchmarkOptions;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The short form of {@code ./signalbox bench partitions}. */
@Tag("long")
class PartitionsJourney {
  @Test
  void partitionsKillsAndPausesCauseNoLossOrUnnoticedDuplicate() throws Exception {
    PartitionsBench bench = new PartitionsBench();
    BenchmarkOptions options =
        BenchmarkOptions.parse(
            List.of("--seconds", "180", "--callers", "4", "--seed", "7"),
            bench.options(),
            bench.flags());
    ByteArrayOutputStream verdict = new ByteArrayOutputStream();
    PrintStream console = System.out;
    System.setOut(new PrintStream(verdict, true, StandardCharsets.UTF_8));
    int code;
    try {
      code = bench.run(options);
    } finally {
      System.setOut(console);
    }
    assertThat(code).as(verdict.toString(StandardCharsets.UTF_8)).isZero();
  }
}
