package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.run.interpreter.authorization.ApprovedTools;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.ApprovalEventApplier;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.quota.LimitExceeded;
import io.signalbox.protocol.quota.OnLimit;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An approval is valid only for the tool as it was when the approval was requested. */
class ApprovedToolsTest {
  private static final String CALL = "- use: {call: tool, with: {tool: pay}}";
  private static final ToolDefinition BANK = pay("http", "bank", "", "Pays");
  private static final ToolDefinition ELSEWHERE = pay("http", "elsewhere", "", "Pays");

  private static ToolDefinition pay(String kind, String url, String connector, String description) {
    return new ToolDefinition(
        "pay",
        kind,
        description,
        Json.object(),
        Optional.empty(),
        ToolRisk.WRITE,
        OnUnknownOutcome.ASK,
        Duration.ofSeconds(10),
        List.of("user:bob"),
        Json.object().put("url", url),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(connector).filter(it -> !it.isEmpty()),
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private static RunSimulator waiting() {
    return RunSimulator.of(CALL).tool(BANK).start("{}");
  }

  private static RunSimulator approve(RunSimulator run) {
    String id = run.facts(RunEvent.ApprovalRequested.class).getLast().approvalId();
    run.decide(id, "approve", "user:bob");
    return run;
  }

  private static void assertRefused(RunSimulator run, int sent) {
    assertThat(run.sent()).hasSize(sent);
    assertThat(run.facts(RunEvent.RunFaulted.class).getFirst().error().rule())
        .contains("tool-changed");
  }

  @Test
  void anotherKindConfigOrConnectorIsRefused() {
    for (ToolDefinition changed :
        List.of(ELSEWHERE, pay("mcp", "bank", "", "Pays"), pay("http", "bank", "dmz", "Pays"))) {
      assertRefused(approve(waiting().tool(changed)), 0);
    }
  }

  @Test
  void anotherDescriptionKeepsTheApprovalValid() {
    assertThat(approve(waiting().tool(pay("http", "bank", "", "Sends money"))).sent()).hasSize(1);
  }

  @Test
  void anAgentsCallIsRefused() {
    RunSimulator run =
        RunSimulator.of("- ask: {call: agent, with: {agent: clerk, message: pay}}")
            .tool(BANK)
            .agent("clerk", "pay")
            .start("{}");
    run.give(
        new RunInput.ToolRequested(
            new SessionId("default", "clerk", "s"),
            "r1-2",
            "c1",
            "pay",
            Json.object(),
            Optional.empty()));
    assertThat(approve(run.tool(ELSEWHERE)).sent()).isEmpty();
    assertThat(run.facts(RunEvent.CallSettled.class).getLast().outcome().toString())
        .contains("tool-changed");
  }

  @Test
  void aChangeDuringAFreezeAfterTheApprovalIsRefused() {
    RunSimulator run = waiting();
    run.limits =
        new TenantLimits(
            List.of(),
            List.of(new Freeze("f1", Freeze.TOOL, "pay", "drill", "user:ada", Instant.EPOCH)));
    approve(run).tool(ELSEWHERE).limits = TenantLimits.NONE;
    run.pass(Duration.ofSeconds(1));
    assertRefused(run, 0);
  }

  @Test
  void aChangeWhileTheApprovedCallWaitsForABudgetIsRefused() {
    RunSimulator run = approve(waiting());
    Outcome limited =
        new Outcome.Failed(
            "communication",
            429,
            "no room",
            Optional.of(Duration.ofSeconds(20)),
            Optional.empty(),
            Optional.of(new LimitExceeded("budget:b", OnLimit.WAIT)));
    run.give(
        new RunInput.Performed(
            run.lastSent().key(), 1, limited, Optional.empty(), Optional.empty()));
    run.tool(ELSEWHERE).pass(Duration.ofSeconds(21));
    assertRefused(run, 1);
  }

  @Test
  void aChangeDuringAGuardrailsApprovalIsRefused() {
    RunSimulator run = approve(waiting());
    var held = new GuardrailReport(GuardrailReport.Verdict.HELD, List.of(), List.of("user:bob"), 1);
    Outcome refused = new Outcome.Failed("authorization", 403, "held", Optional.empty());
    run.give(
        new RunInput.Performed(
            run.lastSent().key(), 1, refused, Optional.of(held), Optional.empty()));
    assertRefused(approve(run.tool(ELSEWHERE)), 1);
  }

  @Test
  void anApprovalOfAnEarlierVersionStaysValid() {
    var request = waiting().facts(RunEvent.ApprovalRequested.class).getFirst();
    ApprovalView approval = ApprovalEventApplier.requested(request, "r1", Instant.EPOCH);
    assertThat(ApprovedTools.hasChanged(approval, ELSEWHERE)).isTrue();
    ((ObjectNode) approval.details()).remove("toolDigest");
    assertThat(ApprovedTools.hasChanged(approval, ELSEWHERE)).isFalse();
  }
}
