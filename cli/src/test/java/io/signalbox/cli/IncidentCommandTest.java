package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class IncidentCommandTest {
  @Test
  void aRestoredCallIsSearchedByItsKeyAndNotByItsIdempotencyKey() throws Exception {
    try (CliHarness server = new CliHarness().at("/v1/incidents/search", 200, "{}")) {
      var refused = server.run("audit", "incident", "--call", "order-1-1799218800000012");
      assertThat(refused.exit()).isEqualTo(1);
      assertThat(refused.err()).contains("of a restored call", "runs watch order-1 --json");
      assertThat(server.bodies).isEmpty();

      assertThat(server.run("audit", "incident", "--call", "order-1-14", "--json").exit()).isZero();
      assertThat(server.bodies).singleElement().asString().contains("\"id\":14");
    }
  }
}
