package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CallToolCommandTest {
  @Test
  void aCallThatWaitsSaysWhatItWaitsFor() throws Exception {
    String pending =
        """
        {"run":"r","status":"waiting","approvalId":"r-2","waitingFor":[
          {"kind":"approval","task":"/do/0","id":"r-2","what":"Approval of crm"},
          {"kind":"connection","task":"/do/0","what":"Connect crm first."}]}
        """;
    try (CliHarness server = new CliHarness().at("/v1/tools/crm/call", 202, pending)) {
      assertThat(server.run("call", "crm").out().lines())
          .containsExactly(
              "The call waits for an approval: signalbox approve r-2",
              "The call waits (connection): Connect crm first.",
              "Follow the call with: signalbox watch r");
    }
  }
}
