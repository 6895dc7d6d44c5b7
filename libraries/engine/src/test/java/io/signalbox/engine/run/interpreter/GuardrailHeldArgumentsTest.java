package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.approval.ApprovalPolicy;
import io.signalbox.protocol.guardrail.GuardrailAction;
import io.signalbox.protocol.guardrail.GuardrailFinding;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests calls that a guardrail holds although their arguments break the tool's schema. */
class GuardrailHeldArgumentsTest {
  @Test
  void theCallFailsWithoutAskingAnybody() {
    RunSimulator play = heldWith("forty", ApprovalPolicy.PLAIN);
    assertThat(play.facts(RunEvent.ApprovalRequested.class)).isEmpty();
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
    assertThat(Json.tree(play.turns).toString()).contains("arguments_invalid");
    assertThat(play.sent()).hasSize(1);
  }

  @Test
  void approversAreAskedIfTheyRepairArguments() {
    RunSimulator play = heldWith("forty", ApprovalPolicy.PLAIN.withRepair(true));
    assertThat(play.facts(RunEvent.ApprovalRequested.class)).hasSize(1);
  }

  @Test
  void approversAreAskedIfTheValueBehindAPseudonymMayFit() {
    RunSimulator play = heldWith("'[CARD_0123456789]'", ApprovalPolicy.PLAIN);
    assertThat(play.facts(RunEvent.ApprovalRequested.class)).hasSize(1);
  }

  private static RunSimulator heldWith(String value, ApprovalPolicy policy) {
    RunSimulator play =
        RunSimulator.of(
                "- call: { call: tool, with: { tool: t, arguments: { a: " + value + " } } }")
            .asking("t", policy)
            .start("{}");
    var finding =
        new GuardrailFinding(
            "rail",
            "card",
            "card",
            GuardrailStage.ARGUMENTS,
            "/a",
            GuardrailAction.ASK,
            Optional.empty());
    var held =
        new GuardrailReport(
            GuardrailReport.Verdict.HELD, List.of(finding), List.of("role:boss"), 10);
    var refused = new Outcome.Failed("authorization", 403, "guardrail rail", Optional.empty());
    return play.give(
        new RunInput.Performed(
            play.lastSent().key(), 1, refused, Optional.of(held), Optional.empty()));
  }
}
