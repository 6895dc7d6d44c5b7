package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class HistoryEventFormatterTest {
  @Test
  void aRepeatedCallSaysWhy() {
    assertThat(
            said(
                "tool.called",
                "{\"target\": \"jira.create-issue\", \"key\": \"r1-7\", \"attempt\": 2,"
                    + " \"why\": \"the probe found nothing\"}"))
        .isEqualTo("→ jira.create-issue, key …-7, attempt 2: the probe found nothing");
  }

  @Test
  void aRestoredWriteShowsAKeyOnlyOnceItIsSent() {
    String call = "{\"target\": \"pay\", \"key\": \"r1-7\", \"policy\": \"ask\", %s}";
    String unsent = call.formatted("\"code\": \"restored\"");

    assertThat(said("tool.called", unsent)).isEqualTo("→ pay, not sent after the restore");
    assertThat(said("tool.unknown", unsent)).contains("restore").doesNotContain("-7");
    assertThat(said("tool.called", call.formatted("\"idempotencyKey\": \"r1-6\"")))
        .isEqualTo("→ pay, key …-6");
  }

  @Test
  void aCallThatAProbeSettledIsMarked() {
    assertThat(
            said(
                "tool.returned",
                "{\"settledBy\": \"probe\", \"outcome\": {\"outcome\": \"succeeded\"}}"))
        .isEqualTo("settled by probe, succeeded");
  }

  @Test
  void aDecisionNamesThePersonAndTheReason() {
    assertThat(
            said(
                "approval.decided",
                "{\"vote\": {\"decision\": \"approve\", \"by\": \"user:carol\","
                    + " \"reason\": \"seen\"}}"))
        .isEqualTo("approve by user:carol: seen");
  }

  @Test
  void longTextsAreTruncated() {
    assertThat(DisplayFormat.truncate("a".repeat(200), 10)).hasSize(10).endsWith("…");
  }

  private static String said(String type, String data) {
    return HistoryEventFormatter.details(
        new CliHistoryEvent(
            1,
            "2026-01-15T09:30:12Z",
            type,
            "/do/0/a",
            CliJson.parseLenient(data),
            Optional.empty()));
  }
}
