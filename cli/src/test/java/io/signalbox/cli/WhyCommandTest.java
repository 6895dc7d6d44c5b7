package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class WhyCommandTest {
  private static final String FOUND =
      """
      {"state":"failed","causes":[{"task":"/do/0/pay","seq":4,"kind":"toolError","why":"bank.pay failed with 500"}],
       "chain":[],"differs":[{"what":"definition","then":"1.0.0","now":"1.1.0"}],"alike":{"count":3,"runs":[]},"next":"Retry."}
      """;

  @Test
  void theOtherRunsOfARunThatHasNotFailedAreNotSaidToHaveFailed() throws Exception {
    String stuck = FOUND.replace("\"state\":\"failed\"", "\"state\":\"stuck\"");
    try (CliHarness server = new CliHarness().at("/v1/runs/r1/diagnosis", 200, stuck)) {
      assertThat(server.run("why", "r1").out()).contains("3 other runs had the same problem.");
    }
  }

  @Test
  void theCauseAndWhatToDoAreSaidInPlainSentences() throws Exception {
    try (CliHarness server =
        new CliHarness()
            .at(
                "/v1/runs/r1/diagnosis",
                exchange -> {
                  byte[] bytes = FOUND.getBytes(StandardCharsets.UTF_8);
                  exchange.getResponseHeaders().add("Content-Type", "application/json");
                  exchange.sendResponseHeaders(200, bytes.length);
                  exchange.getResponseBody().write(bytes);
                  exchange.close();
                })) {
      var plain = server.run("why", "r1");
      assertThat(plain.exit()).isZero();
      assertThat(plain.out())
          .contains(
              "The run failed.",
              "bank.pay failed with 500",
              "/do/0/pay",
              "was 1.0.0 and is now 1.1.0")
          .contains("3 other runs failed in the same way.", "Next: Retry.");
      assertThat(
              CliJson.parseLenient(server.run("why", "r1", "--json").out()).path("state").asText())
          .isEqualTo("failed");
    }
  }
}
