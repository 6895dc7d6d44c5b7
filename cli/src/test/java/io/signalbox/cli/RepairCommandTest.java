package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the summary of a repair's dry run. */
class RepairCommandTest {
  @ParameterizedTest
  @CsvSource({"1, 1 run, 1 other is", "2, 2 runs, 2 others are"})
  void theNounsAgreeWithTheirNumbers(int count, String runs, String others) throws IOException {
    String preview = "{\"runs\": [], \"total\": %d, \"excluded\": %d}".formatted(count, count);
    try (CliHarness cli = new CliHarness().at("/v1/problems/p1/repair", 200, preview)) {
      assertThat(cli.run("problems", "repair", "p1", "--dry-run").out())
          .contains(runs + ", and sent nothing. " + others + " not covered.");
    }
  }
}
