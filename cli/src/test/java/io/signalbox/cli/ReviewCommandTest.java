package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests the command that decides a replay's texts, against a server with scripted responses. */
class ReviewCommandTest {
  private static final String OPEN =
      """
      {"verdict": "undecided", "texts": [{"id": "t1", "tool": "mail", "verdict": "undecided"}]}
      """;
  private static final String DECIDED =
      """
      {"verdict": "same", "texts": [{"id": "t1", "tool": "mail", "verdict": "same",
        "decision": {"by": "user:ada", "reason": "Equal."}}]}
      """;

  @Test
  void aWrongIdIsRefusedBeforeAnyDecisionIsSent() throws IOException {
    try (CliHarness cli =
        new CliHarness()
            .at("/v1/runs/r/comparison", 200, OPEN)
            .at("/v1/runs/r/decisions", 403, "{\"detail\": \"A decision was sent.\"}")) {
      CliHarness.Result result = cli.run("review", "r", "--same", "t1", "--same", "typo");

      assertThat(result.exit()).isEqualTo(1);
      assertThat(result.err()).contains("There is no text typo.");
      assertThat(cli.run("review", "r", "--undo", "t1").err()).contains("A decision was sent.");
    }
  }

  @Test
  void theExitCodeFollowsTheVerdictAfterTheDecisions() throws IOException {
    try (CliHarness cli =
        new CliHarness()
            .at("/v1/runs/r/comparison", 200, OPEN)
            .at("/v1/runs/r/decisions", 200, DECIDED)) {
      CliHarness.Result result = cli.run("review", "r", "--same", "t1");

      assertThat(result.exit()).isZero();
      assertThat(result.out()).contains("Decided by user:ada. Equal.");
      assertThat(cli.run("review", "r").exit()).isEqualTo(4);
    }
  }
}
