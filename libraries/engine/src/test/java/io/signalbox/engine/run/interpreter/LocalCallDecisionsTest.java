package io.signalbox.engine.run.interpreter;

import static io.signalbox.engine.run.interpreter.LocalCallScenario.bash;
import static io.signalbox.engine.run.interpreter.LocalCallScenario.rule;
import static io.signalbox.protocol.policy.Policy.Effect.ALLOW;
import static io.signalbox.protocol.policy.Policy.Effect.DENY;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.local.LocalCallReport;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.LocalToolResult;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.view.Views.HistoryEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The decisions on local tool calls that need no person. */
class LocalCallDecisionsTest {
  private static final Policy.Rule DENY_X =
      rule("x", DENY, "Bash", "arguments.command.endsWith('x')");

  private static LocalToolCall named(String name) {
    return LocalToolCall.of(name, name, Json.object());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachCallIsDecidedAndRecordedInTheBatchThatSettlesTheModelCall(boolean inJob) {
    LocalCallScenario it = new LocalCallScenario(inJob).enforce(DENY_X).ask();
    int batches = it.run.turns.size();
    it.reply(bash("a"), bash("x"), named("Read"));
    assertThat(it.verdicts()).containsExactly("allowed", "policy:p/x", "allowed");
    assertThat(it.run.turns).hasSize(batches + 1);
    assertThat(it.localHistory())
        .map(event -> event.type() + " " + event.data().path("callId").asText())
        .containsExactly("tool.judged id-a", "tool.refused id-x", "tool.judged Read");
    assertThat(it.run.crash().effects).noneMatch(RunEffect.SendToSession.class::isInstance);
  }

  @Test
  void aRuleForGatewayToolsNeverMatchesALocalCall() {
    Policy.Rule all =
        new Policy.Rule(
            "all",
            DENY,
            List.of("*"),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            List.of(),
            Optional.empty());
    assertThat(new LocalCallScenario(false).enforce(all).reply(bash("x")).verdicts())
        .containsExactly("allowed");
  }

  @Test
  void anAllowRuleMakesAnAllowlistOfItsToolsInAnyCase() {
    LocalCallScenario it =
        new LocalCallScenario(false)
            .enforce(rule("ls", ALLOW, "Bash", "tool.kind == 'local' && arguments.command == 'ls'"))
            .reply(bash("ls"), bash("x"), named("BASH"), named("Read"));
    assertThat(it.verdicts())
        .containsExactly("allowed", "policy:default-deny", "policy:default-deny", "allowed");
  }

  @Test
  void aShadowPolicyOnlyLeavesANote() {
    LocalCallScenario it = new LocalCallScenario(false);
    it.run.policies(new Policy("p", "", "shadow", List.of(DENY_X)));
    assertThat(it.reply(bash("x")).verdicts()).containsExactly("allowed");
    assertThat(it.localHistory().getFirst().data().at("/notes/0").asText())
        .startsWith("policy:p/x would refuse");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"command\":", "{\"command\":\"x\",\"command\":\"a\"}", "[]", "{} {}"})
  void argumentsThatCannotBeJudgedAreDeniedWhereARuleNamesTheTool(String text) {
    LocalCallScenario it =
        new LocalCallScenario(false)
            .enforce(rule("never", DENY, "Bash", "false"))
            .reply(LocalToolCall.parse("1", "Bash", text), LocalToolCall.parse("2", "Read", text));
    assertThat(it.verdicts()).containsExactly("local-call-unreadable", "allowed");
  }

  @Test
  void largeArgumentsAreJudgedWholeAndJournalledInPart() {
    String large = "a".repeat(100_000);
    LocalCallScenario it =
        new LocalCallScenario(false)
            .enforce(DENY_X)
            .reply(
                LocalToolCall.parse("1", "Bash", "{\"command\":\"" + large + "x\"}"),
                LocalToolCall.freeForm("2", "Bash", large.repeat(11)));
    assertThat(it.verdicts()).containsExactly("policy:p/x", "local-call-unreadable");
    assertThat(Json.tree(it.run.turns.getLast()).toString())
        .hasSizeLessThan(8_000)
        .contains("shortened");
  }

  @Test
  void callsBeyondTheLimitOfAReplyAreDeniedWhereARuleNamesTheTool() {
    List<LocalToolCall> calls = new ArrayList<>(Collections.nCopies(129, bash("a")));
    calls.add(named("Read"));
    LocalCallScenario it =
        new LocalCallScenario(false).enforce(DENY_X).reply(calls.toArray(LocalToolCall[]::new));
    assertThat(it.verdicts()).endsWith("allowed", "local-call-unreadable", "allowed");
    assertThat(it.run.facts(RunEvent.CallJudged.class).getLast().notes())
        .containsExactly("2 further local calls are not listed.");
  }

  @Test
  void theJournalHasNoArgumentsIfTheCallerAskedToKeepNoContent() {
    LocalCallScenario it =
        new LocalCallScenario(false, false)
            .enforce(DENY_X)
            .reply(
                LocalToolCall.of("1", "Bash", Json.object().put("command", "private")),
                LocalToolCall.of("2", "Bash", Json.object().put("command", "private x")));
    assertThat(it.verdicts()).containsExactly("allowed", "policy:p/x");
    assertThat(Json.tree(it.run.turns).toString()).doesNotContain("private").contains("not-kept");
  }

  @Test
  void aReportedResultIsRecordedWithoutItsContent() {
    LocalToolResult result = new LocalToolResult("c1", Optional.of("Bash"), true, "d1");
    LocalCallScenario it =
        new LocalCallScenario(false)
            .reply(
                new LocalCallReport(List.of(), List.of(result), true, Map.of(), Map.of(), Map.of()),
                Optional.empty());
    HistoryEvent event = it.localHistory().getFirst();
    assertThat(event.type()).isEqualTo("tool.reported");
    assertThat(event.data().toString())
        .contains("\"isError\":true", "\"hash\":\"d1\"", "\"reportedBy\":\"client\"");
    assertThat(it.run.output().has(LocalCallReport.FIELD)).isFalse();
  }

  @Test
  void aGatewayToolInAJobIsLeftToItsEndpointUnlessARuleNamesIt() {
    LocalCallScenario it = new LocalCallScenario(true).enforce(rule("all", DENY, "*", ""), DENY_X);
    it.run.tool("shop.pay", OnUnknownOutcome.ASK).tool("Bash", OnUnknownOutcome.ASK);
    it.reply(
        named("shop_pay"),
        named("mcp__signalbox__shop_pay"),
        named("mcp__other__shop_pay"),
        bash("x"));
    assertThat(it.verdicts()).containsExactly("allowed", "allowed", "policy:p/all", "policy:p/x");
    assertThat(it.localHistory()).hasSize(2);
  }

  @Test
  void aToolInAnotherServersNamespaceIsNotTheGatewayToolOfItsName() {
    LocalCallScenario it = new LocalCallScenario(true).enforce(rule("all", DENY, "*", ""));
    it.run.tool("pay", OnUnknownOutcome.ASK);
    it.reply(
        named("pay").withNamespace(Optional.of("mcp__signalbox")),
        named("pay").withNamespace(Optional.of("mcp__other")));
    assertThat(it.verdicts()).containsExactly("allowed", "policy:p/all");
  }

  @ParameterizedTest
  @ValueSource(strings = {"tool:bash", "namespace:signalbox", "everything:"})
  void aFreezeThatBeginsWhileTheModelAnswersStopsTheCallUntilItIsLifted(String scope) {
    String[] parts = scope.split(":", -1);
    LocalCallScenario it = new LocalCallScenario(true).ask().freeze(parts[0], parts[1]);
    assertThat(it.reply(bash("a")).verdicts()).containsExactly("freeze:f1");
    assertThat(it.ask().verdicts()).containsExactly("freeze:f1");
    assertThat(it.thaw().ask().verdicts()).containsExactly("allowed");
    assertThat(it.run.sent()).hasSize(1);
  }

  @Test
  void aShadowRuleDoesNotTurnTheFreezeOfAGatewayToolIntoADenial() {
    LocalCallScenario it = new LocalCallScenario(true).freeze(Freeze.TOOL, "Bash");
    it.run
        .tool("Bash", OnUnknownOutcome.ASK)
        .policies(new Policy("p", "", "shadow", List.of(DENY_X)));
    assertThat(it.reply(bash("x")).verdicts()).containsExactly("allowed");
  }

  @Test
  void aReplyThatAnEarlierVersionJournalledIsDecidedWhenItIsRecalled() {
    LocalCallScenario it = new LocalCallScenario(true).enforce(DENY_X).ask();
    it.run.succeed(
        it.run.lastSent().key(),
        1,
        """
        {"storedResponse": {}, "choices": [{"message": {"tool_calls": [
          {"id": "1", "function": {"name": "Bash", "arguments": "{\\"command\\": \\"x\\"}"}},
          {"id": "2", "function": {"name": "Read", "arguments": ""}}]}}]}
        """);
    assertThat(it.ask().verdicts()).containsExactly("policy:p/x", "allowed");
  }

  @Test
  void aRecalledReplyKeepsItsDenialsAndMeetsNewRulesAndFreezes() {
    LocalCallScenario it =
        new LocalCallScenario(true).enforce(DENY_X).reply(bash("x"), bash("y"), named("Read"));
    it.enforce(rule("y", DENY, "Bash", "arguments.command == 'y'")).freeze(Freeze.TOOL, "Read");
    assertThat(it.ask().verdicts()).containsExactly("policy:p/x", "policy:p/y", "freeze:f1");
    assertThat(it.run.state.usage().costMicros()).isEqualTo(7);
  }
}
