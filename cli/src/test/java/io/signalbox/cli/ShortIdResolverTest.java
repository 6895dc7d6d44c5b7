package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests that the commands take the run numbers that the console shows. */
class ShortIdResolverTest {
  @Test
  void aNumberIsTakenIfItEndsTheIdOfOneRun() throws IOException {
    try (CliHarness cli =
        new CliHarness()
            .at(
                "/v1/runs",
                200,
                "{\"items\": [{\"id\": \"x-f154d0f0\"}, {\"id\": \"f154d0f0-y\"}]}")
            .at("/v1/runs/f154d0f0", 404, "{}")
            .at("/v1/runs/x-f154d0f0", 200, "{\"id\": \"x-f154d0f0\", \"next\": \"Wait.\"}")) {
      assertThat(cli.run("runs", "f154d0f0").out()).startsWith("x-f154d0f0");
      assertThat(cli.run("why", "f154d0f0").out()).contains("Wait.");
    }
  }

  @Test
  void aRunsNumberDoesNotApproveItsSecondRequest() throws IOException {
    String approvals =
        """
        {"items": [{"id": "x-f154d0f0-9", "run": "x-f154d0f0", "status": "open"},
                   {"id": "x-f154d0f0-4", "run": "x-f154d0f0", "status": "approved"}]}
        """;
    try (CliHarness cli =
        new CliHarness()
            .at("/v1/approvals", 200, approvals)
            .at("/v1/approvals/", 404, "{}")
            .at("/v1/approvals/x-f154d0f0-9/decisions", 200, "{\"id\": \"x-f154d0f0-9\"}")) {
      assertThat(cli.run("approve", "f154d0f0").err()).contains("fits 2 approvals", "x-f154d0f0-4");
      assertThat(cli.bodies).noneMatch(it -> it.contains("decision"));

      assertThat(cli.run("approve", "f154d0f0-9").out()).startsWith("x-f154d0f0-9 is");
    }
  }

  @Test
  void anEmptyListOfRunsPointsToTheCallLogIfThatHasCalls() throws IOException {
    try (CliHarness cli = new CliHarness().at("/v1/runs", 200, "{\"items\": []}")) {
      assertThat(cli.run("runs").out()).doesNotContain("call log");
      cli.at("/v1/model-calls", 200, "{\"items\": [{}]}");
      assertThat(cli.run("runs").out()).contains("call log");
    }
  }
}
