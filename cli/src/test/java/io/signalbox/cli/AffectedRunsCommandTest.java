package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class AffectedRunsCommandTest {
  private static final String PAGE =
      """
      {"items":[{"run":"order-17","foundAt":"2026-01-02T03:04:05Z","storedRows":2,"lostRows":3,"complete":false,
        "calls":[{"kind":"tool","target":"pay","task":"/do/2/pay","key":"order-17-11"}]}],"nextCursor":"4"}
      """;

  @Test
  void anApprovalOfAnAffectedRunNamesTheCallsThatMayBeRepeated() throws Exception {
    String diagnosis =
        """
        {"state":"stuck","causes":[{"kind":"lostDatabase","seq":0,"why":"May be repeated: pay."}]}
        """;
    try (CliHarness server =
        new CliHarness()
            .at("/v1/approvals/a-2", 200, "{\"status\":\"open\",\"run\":\"a\"}")
            .at("/v1/runs/a/diagnosis", 200, diagnosis)
            .at("/v1/approvals/b-2", 200, "{\"status\":\"open\",\"run\":\"b\"}")
            .at("/v1/runs/b/diagnosis", 403, "{}")) {
      assertThat(server.run("approvals", "a-2").out())
          .contains("may have been decided before. May be repeated: pay.");
      assertThat(server.run("approvals", "b-2").out()).contains("open").doesNotContain("warning");
    }
  }

  @Test
  void eachRunIsShownWithTheCallsThatMayBeRepeated() throws Exception {
    try (CliHarness server =
        new CliHarness()
            .at(
                "/v1/affected-runs",
                exchange -> {
                  byte[] bytes = PAGE.getBytes(StandardCharsets.UTF_8);
                  exchange.getResponseHeaders().add("Content-Type", "application/json");
                  exchange.sendResponseHeaders(200, bytes.length);
                  exchange.getResponseBody().write(bytes);
                  exchange.close();
                })) {
      assertThat(server.run("affected").out())
          .contains(
              "order-17  lost 3 row(s) and kept 2",
              "may be repeated: tool pay at /do/2/pay, key order-17-11",
              "Further calls may have been sent",
              "--cursor 4");
      assertThat(CliJson.parseLenient(server.run("affected", "--json").out()))
          .isEqualTo(CliJson.parseLenient(PAGE));
    }
  }
}
