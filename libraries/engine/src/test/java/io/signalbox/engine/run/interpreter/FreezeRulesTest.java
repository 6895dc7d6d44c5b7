package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.analysis.taint.TaintPolicy;
import io.signalbox.engine.policy.tenant.AccessRules;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.effect.RunEffectDeriver;
import io.signalbox.engine.run.interpreter.decision.FreezeRules;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.DueTimes;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.connection.TenantConnections;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.ParentRun;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The kill switch, as a run obeys it. */
class FreezeRulesTest {
  private static final String TOOL = "- use: {call: tool, with: {tool: pay, arguments: {n: 1}}}";
  private static final String TWO = TOOL + "\n- done: {set: {done: true}}";

  private static TenantLimits frozen(String what, String target) {
    return new TenantLimits(
        List.of(), List.of(new Freeze("f1", what, target, "drill", "user:ada", Instant.EPOCH)));
  }

  private static RunSimulator play(String tasks) {
    return RunSimulator.of(tasks)
        .tool("pay", OnUnknownOutcome.ASK)
        .tool("look", ToolRisk.READ, OnUnknownOutcome.ASK)
        .agent("helper", "pay", "look");
  }

  private static RunSimulator curbed(RunSimulator play, TenantLimits limits) {
    play.limits = limits;
    return play;
  }

  @Test
  void aRunThatBeginsInAFrozenNamespaceIsPausedAndContinuesOnceUnfrozen() {
    RunSimulator play = curbed(play(TWO), frozen(Freeze.NAMESPACE, "default")).start("{}");
    assertThat(play.status()).isEqualTo(RunStatus.SUSPENDED);
    assertThat(play.view().waitingFor())
        .singleElement()
        .satisfies(
            it -> {
              assertThat(it.kind()).isEqualTo("freeze");
              assertThat(it.id()).contains("freeze:f1");
              assertThat(it.what()).isEqualTo("namespace:default: drill");
            });
    play.pass(Duration.ofHours(1)).crash();
    assertThat(play.sent()).isEmpty();
    curbed(play, TenantLimits.NONE).pass(Duration.ofSeconds(1));
    assertThat(play.sent()).hasSize(1);
    assertThat(play.facts()).filteredOn(RunEvent.RunThawed.class::isInstance).hasSize(1);
  }

  @Test
  void aReleasedCopySendsTheKeysOfItsOriginal() {
    List<List<String>> keys = new ArrayList<>();
    var copy =
        new Freeze(CopyFreeze.FREEZE_ID, Freeze.EVERYTHING, "", "copy", "system", Instant.EPOCH);
    for (var limits : List.of(TenantLimits.NONE, new TenantLimits(List.of(), List.of(copy)))) {
      RunSimulator play =
          play("- pause: {wait: PT45S}\n" + TOOL + "\n- again: {call: tool, with: {tool: pay}}")
              .start("{}");
      curbed(play, limits).crash().pass(Duration.ofMinutes(1));
      assertThat(play.sent()).hasSize(limits.freezes().isEmpty() ? 1 : 0);
      curbed(play, TenantLimits.NONE).pass(Duration.ofSeconds(1));
      play.succeed(play.lastSent().key(), 1, "{}");
      keys.add(play.sent().stream().map(it -> it.key()).toList());
    }
    assertThat(keys.getLast()).hasSize(2).isEqualTo(keys.getFirst());
  }

  @Test
  void aCallThatIsApprovedOnACopyWaitsWithoutAnEventAndSurvivesARestart() {
    RunSimulator play =
        RunSimulator.of(TOOL).tool("pay", OnUnknownOutcome.ASK, "role:officer").start("{}");
    String approval = play.view().awaited("approval").findFirst().orElseThrow();
    var copy =
        new Freeze(CopyFreeze.FREEZE_ID, Freeze.EVERYTHING, "", "copy", "system", Instant.EPOCH);
    curbed(play, new TenantLimits(List.of(), List.of(copy)))
        .decide(approval, "approve", "user:olga", "officer")
        .crash();
    assertThat(play.sent()).isEmpty();
    assertThat(play.facts().getLast()).isInstanceOf(RunEvent.ApprovalDecided.class);
    assertThat(RunViews.nextWakeUp(play.state, Instant.EPOCH, Duration.ofMinutes(1))).isPresent();
    curbed(play, TenantLimits.NONE).pass(Duration.ofSeconds(1));
    assertThat(play.sent()).hasSize(1);
  }

  @Test
  void inputDuringAFreezeIsRecordedButNotActedOn() {
    RunSimulator play = play(TOOL + "\n- again: {call: tool, with: {tool: pay}}").start("{}");
    curbed(play, frozen(Freeze.EVERYTHING, "")).succeed(play.lastSent().key(), 1, "{}");
    assertThat(play.facts()).filteredOn(RunEvent.CallSettled.class::isInstance).hasSize(1);
    assertThat(play.sent()).hasSize(1);
    curbed(play, TenantLimits.NONE).pass(Duration.ofSeconds(1));
    assertThat(play.sent()).hasSize(2);
  }

  @Test
  void aChildOfARunInAFrozenNamespaceIsPausedAsWell() {
    RunStartInfo begun =
        new RunStartInfo(
            new WorkflowRef("elsewhere", "child", "1"),
            "d",
            RunSimulator.json("{}"),
            java.util.Map.of(),
            "user:ada",
            Instant.EPOCH,
            Optional.empty(),
            Optional.of(
                new ParentRun(
                    "up",
                    "/do/0",
                    "up-3",
                    true,
                    1,
                    Optional.of(List.of("above", "top")),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty())),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    var rules =
        new TenantRules(
            1,
            java.util.Map.of(),
            java.util.Map.of(),
            java.util.Map.of(),
            TaintPolicy.DEFAULTS,
            frozen(Freeze.NAMESPACE, "top"),
            AccessRules.BUILT_IN,
            Map.of(),
            Map.of(),
            TenantConnections.NONE,
            Optional.empty());
    assertThat(FreezeRules.findFreeze(rules, begun)).isPresent();
    assertThat(FreezeRules.namespaces(begun)).containsExactly("elsewhere", "above", "top");
  }

  @Test
  void aCallToAFrozenToolWaitsAndIsSentUnderItsOwnKeyOnceUnfrozen() {
    RunSimulator play = curbed(play(TOOL), frozen(Freeze.TOOL, "pay")).start("{}");
    assertThat(play.sent()).isEmpty();
    assertThat(play.view().waitingFor())
        .singleElement()
        .satisfies(w -> assertThat(w.kind()).isEqualTo("freeze"));
    play.pass(Duration.ofHours(1));
    assertThat(play.facts()).filteredOn(RunEvent.CallHeld.class::isInstance).hasSize(1);
    play.crash();
    curbed(play, TenantLimits.NONE).pass(Duration.ofSeconds(1));
    assertThat(play.lastSent().attempt()).isEqualTo(1);
    assertThat(play.lastSent().tool()).isPresent();
    play.succeed(play.lastSent().key(), 1, "{\"ok\":true}");
    assertThat(play.output().path("ok").asBoolean()).isTrue();
  }

  @Test
  void aCallThatWaitedForItsTimeThenWaitsForTheEndOfTheFreeze() {
    RunSimulator play =
        RunSimulator.of(TOOL).tool("pay", OnUnknownOutcome.IDEMPOTENT).start("{}").crash();
    play.fail(play.lastSent().key(), 2, "communication", 503);
    curbed(play, frozen(Freeze.TOOL, "pay")).pass(Duration.ofMinutes(1));
    assertThat(play.view().waitingFor().getFirst().kind()).isEqualTo("freeze");
    assertThat(DueTimes.nextDueTime(play.state)).isEmpty();
    curbed(play, TenantLimits.NONE).pass(Duration.ofSeconds(1));
    assertThat(play.lastSent().attempt()).isEqualTo(3);
    play.fail(play.lastSent().key(), 3, "communication", 503);
    assertThat(play.facts(RunEvent.CallSettled.class)).isEmpty();
  }

  @Test
  void anApprovedCallIsStillHeldByAFreeze() {
    RunSimulator play =
        curbed(
                RunSimulator.of(TOOL).tool("pay", OnUnknownOutcome.ASK, "user:bob"),
                frozen(Freeze.TOOL, "pay"))
            .start("{}");
    String approval = play.facts(RunEvent.ApprovalRequested.class).getFirst().approvalId();
    play.decide(approval, "approve", "user:bob");
    assertThat(play.sent()).isEmpty();
    curbed(play, TenantLimits.NONE).pass(Duration.ofSeconds(1));
    assertThat(play.sent()).hasSize(1);
  }

  @Test
  void aHeldCallThatNeedsAnApproverMeanwhileIsAskedAboutOnceUnfrozen() {
    RunSimulator play = curbed(play(TOOL), frozen(Freeze.TOOL, "pay")).start("{}");
    play.tool("pay", OnUnknownOutcome.ASK, "user:bob");
    curbed(play, TenantLimits.NONE).pass(Duration.ofSeconds(1));
    assertThat(play.sent()).isEmpty();
    String approval = play.facts(RunEvent.ApprovalRequested.class).getFirst().approvalId();
    play.decide(approval, "approve", "user:bob");
    assertThat(play.sent()).hasSize(1);
  }

  @Test
  void aHeldCallThatIsForbiddenMeanwhileIsNotSentOnceUnfrozen() {
    RunSimulator play = curbed(play(TOOL), frozen(Freeze.TOOL, "pay")).start("{}");
    play.policies(
        new Policy(
            "stop",
            "",
            "enforce",
            List.of(
                new Policy.Rule(
                    "pay",
                    Policy.Effect.DENY,
                    List.of("pay"),
                    Optional.empty(),
                    List.of(),
                    Optional.empty(),
                    List.of(),
                    Optional.empty()))));
    curbed(play, TenantLimits.NONE).pass(Duration.ofSeconds(1));
    assertThat(play.sent()).isEmpty();
    assertThat(play.facts(RunEvent.RunFaulted.class).getFirst().error().rule())
        .contains("policy:stop/pay");
  }

  @Test
  void aFrozenAgentIsNotAsked() {
    RunSimulator play =
        curbed(
                play("- ask: {call: agent, with: {agent: helper, message: hi}}"),
                frozen(Freeze.AGENT, "helper"))
            .start("{}");
    assertThat(play.effects).isEmpty();
    curbed(play, TenantLimits.NONE).pass(Duration.ofSeconds(1));
    assertThat(told(play)).hasSize(1);
  }

  @Test
  void aFrozenAgentsToolCallWaitsAndGetsNoResult() {
    RunSimulator play =
        play("- ask: {call: agent, with: {agent: helper, message: hi}}").start("{}");
    SessionId session = new SessionId("default", "helper", "s");
    String key = "r1-2";
    play.give(
        new RunInput.ToolRequested(
            session, key, "c1", "pay", RunSimulator.json("{}"), Optional.empty()));
    curbed(play, frozen(Freeze.AGENT, "helper")).succeed(play.lastSent().key(), 1, "{}");
    play.give(
        new RunInput.ToolRequested(
            session, key, "c2", "look", RunSimulator.json("{}"), Optional.empty()));
    assertThat(play.sent()).hasSize(1);
    assertThat(told(play))
        .filteredOn(
            it ->
                !(it instanceof RunEffect.SendToSession t
                    && t.command() instanceof SessionCommand.Waiting))
        .hasSize(1);
    curbed(play, TenantLimits.NONE).pass(Duration.ofSeconds(1));
    assertThat(play.sent()).hasSize(2);
    var rules = new TenantRules(1, java.util.Map.of(), java.util.Map.of());
    assertThat(RunEffectDeriver.pending(RunSimulator.RUN, rules, play.state))
        .filteredOn(
            it ->
                it instanceof RunEffect.SendToSession t
                    && t.command() instanceof SessionCommand.ToolSettled)
        .hasSize(1);
  }

  private static List<RunEffect> told(RunSimulator play) {
    return play.effects.stream().filter(RunEffect.SendToSession.class::isInstance).toList();
  }

  @Test
  void aFrozenRunMayBeCancelledAndSuspended() {
    RunSimulator play = curbed(play(TWO), frozen(Freeze.EVERYTHING, "")).start("{}");
    play.give(control(Verb.SUSPEND));
    assertThat(play.state.phase()).isInstanceOf(RunPhase.Suspended.class);
    play.give(control(Verb.RESUME));
    assertThat(play.sent()).isEmpty();
    play.pass(Duration.ofSeconds(1));
    assertThat(play.state.phase()).isInstanceOf(RunPhase.Frozen.class);
    play.give(control(Verb.CANCEL));
    assertThat(play.status()).isEqualTo(RunStatus.CANCELLED);
  }

  private static RunSimulator useMemory(String arguments, TenantLimits limits) {
    String task = "- use: {call: memory, with: {scope: 'namespace:hr', " + arguments + "}}";
    return RunCallersTest.start(
        curbed(RunSimulator.of(task), limits), RunCallersTest.only("memory:namespace:hr:*"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"query: leave", "text: leave"})
  void aCallToTheMemoryOfAFrozenNamespaceWaitsForTheThaw(String arguments) {
    RunSimulator play = useMemory(arguments, frozen(Freeze.NAMESPACE, "hr"));
    play.pass(Duration.ofHours(1)).crash();
    assertThat(play.sent()).isEmpty();
    assertThat(play.view().waitingFor())
        .singleElement()
        .satisfies(it -> assertThat(it.id()).contains("freeze:f1"));

    curbed(play, frozen(Freeze.NAMESPACE, "sales")).pass(Duration.ofSeconds(1));
    play.succeed(play.lastSent().key(), play.lastSent().attempt(), "{}");
    assertThat(play.sent()).hasSize(1);
    assertThat(play.status()).isEqualTo(RunStatus.COMPLETED);
  }

  @Test
  void aSearchThatAFreezeOvertookIsNotSentAgainBeforeTheThaw() {
    RunSimulator play = useMemory("query: leave", TenantLimits.NONE);
    answerBusy(curbed(play, frozen(Freeze.NAMESPACE, "hr"))).pass(Duration.ofHours(1));
    assertThat(play.sent()).hasSize(1);
    curbed(play, TenantLimits.NONE).pass(Duration.ofSeconds(1));
    assertThat(play.sent()).hasSize(2);
  }

  @Test
  void aSearchThatIsRefusedAsBusyAgainBacksOff() {
    RunSimulator play = answerBusy(answerBusy(useMemory("query: leave", TenantLimits.NONE)));
    assertThat(play.sent()).hasSize(2);
    assertThat(play.pass(Duration.ofSeconds(6)).sent()).hasSize(3);
  }

  private static RunSimulator answerBusy(RunSimulator play) {
    return play.give(
        new RunInput.Performed(
            play.lastSent().key(), play.lastSent().attempt(), new Outcome.Unknown("busy")));
  }

  private static RunInput control(Verb verb) {
    return new RunInput.Control(verb, "user:ada", Optional.empty(), Optional.empty());
  }
}
