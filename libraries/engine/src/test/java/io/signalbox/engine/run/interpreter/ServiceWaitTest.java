package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceWaitTest {
  private static RunSimulator calling(
      ToolRisk risk, OnUnknownOutcome policy, String limit, String... approvers) {
    RunSimulator play =
        RunSimulator.of("- use: {call: tool, with: {tool: pay}}")
            .tool("pay", risk, policy, approvers);
    var wait = Optional.of(Duration.parse(limit)).filter(Duration::isPositive);
    return play.tool(play.rules().tool("pay").orElseThrow().withWaitWhileDown(wait)).start("{}");
  }

  private static RunSimulator fail(RunSimulator play, int status) {
    return play.fail(play.lastSent().key(), play.lastSent().attempt(), "communication", status);
  }

  @Test
  void aCallKeepsItsKeyAndItsLateApprovalThroughAnOutageAndACrash() {
    RunSimulator play = calling(ToolRisk.WRITE, OnUnknownOutcome.ASK, "PT1M", "role:boss");
    play.pass(Duration.ofHours(2)).decide("r1-2", "approve", "user:bo", "boss");
    assertThat(fail(play, 503).crash().status()).isEqualTo(RunStatus.WAITING);
    assertThat(play.pass(Duration.ofSeconds(1)).sent())
        .extracting(Perform::key)
        .containsExactly("r1-2", "r1-2");
    assertThat(play.succeed("r1-2", 2, "{}").status()).isEqualTo(RunStatus.COMPLETED);
  }

  @Test
  void theWaitEndsWithTheLastError() {
    RunSimulator play = calling(ToolRisk.WRITE, OnUnknownOutcome.ASK, "PT3S");
    fail(play, 503).pass(Duration.ofSeconds(1));
    assertThat(fail(play, 503).pass(Duration.ofSeconds(2)).sent()).hasSize(3);
    assertThat(fail(play, 503).view().error().orElseThrow().status()).isEqualTo(503);
  }

  @ParameterizedTest
  @CsvSource({
    "WRITE, PT0S, 503, FAULTED",
    "WRITE, PT1M, 404, FAULTED",
    "WRITE, PT1M, 502, FAULTED",
    "READ, PT1M, 502, WAITING"
  })
  void onlyAHarmlessOutageOfAWaitingToolIsAwaited(
      ToolRisk risk, String limit, int status, RunStatus expected) {
    assertThat(fail(calling(risk, OnUnknownOutcome.ASK, limit), status).status())
        .isEqualTo(expected);
  }

  @Test
  void aLongOutageLeavesTheAttemptsForALostAnswer() {
    RunSimulator play = calling(ToolRisk.READ, OnUnknownOutcome.IDEMPOTENT, "PT1H");
    for (int i = 1; i <= 20; i++) {
      fail(play, 503).pass(Duration.ofSeconds(i));
    }
    assertThat(play.crash().lastSent().attempt()).isEqualTo(22);
  }
}
