package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What people decide, and what agents may do without them. */
class ApprovalRulesTest {
  private static final SessionId SESSION = new SessionId("default", "helper", "s");

  private static RunSimulator asking(String with) {
    return RunSimulator.of(
            "- ask: { call: approval, with: { title: T, approvers: ['role:boss'], " + with + " } }")
        .start("{}");
  }

  private static String id(RunSimulator play) {
    return play.facts(RunEvent.ApprovalRequested.class).getLast().approvalId();
  }

  private static RunSimulator agentAtWork(String... approvers) {
    return RunSimulator.of("- ask: { call: agent, with: { agent: helper, message: hi } }")
        .agent("helper", "t")
        .tool("t", OnUnknownOutcome.ASK, approvers)
        .tool("other", OnUnknownOutcome.ASK)
        .start("{}");
  }

  private static RunSimulator wants(RunSimulator play, String callId, String tool) {
    String key = play.facts(RunEvent.CallDispatched.class).getFirst().key();
    return play.give(
        new RunInput.ToolRequested(
            SESSION, key, callId, tool, RunSimulator.json("{\"a\":1}"), Optional.empty()));
  }

  private static List<SessionCommand.ToolSettled> told(RunSimulator play) {
    return play.effects.stream()
        .filter(e -> e instanceof RunEffect.SendToSession)
        .map(e -> ((RunEffect.SendToSession) e).command())
        .filter(SessionCommand.ToolSettled.class::isInstance)
        .map(SessionCommand.ToolSettled.class::cast)
        .toList();
  }

  @Test
  void anApproverDecidesAndTheRunContinuesWithTheDecision() {
    RunSimulator play = asking("quorum: 1");
    assertThat(play.status()).isEqualTo(RunStatus.WAITING);
    play.decide(id(play), "approve", "user:bob", "boss");
    assertThat(play.output().path("decision").asText()).isEqualTo("approve");
    assertThat(play.output().path("by").asText()).isEqualTo("user:bob");
  }

  @Test
  void neitherANonApproverNorTheRequesterMayDecide() {
    RunSimulator play = asking("quorum: 1");
    play.decide(id(play), "approve", "user:bob", "intern");
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.NotAllowed.class);
    play.decide(id(play), "approve", "user:ada", "boss");
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.NotAllowed.class);
    assertThat(play.status()).isEqualTo(RunStatus.WAITING);
  }

  @Test
  void aQuorumNeedsDifferentPeopleAndOneRejectionSettles() {
    RunSimulator play = asking("quorum: 2");
    play.decide(id(play), "approve", "user:bob", "boss");
    play.decide(id(play), "approve", "user:bob", "boss");
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.NotAllowed.class);
    assertThat(play.status()).isEqualTo(RunStatus.WAITING);
    play.decide(id(play), "approve", "user:cat", "boss");
    assertThat(play.output().path("decision").asText()).isEqualTo("approve");

    RunSimulator rejected = asking("quorum: 2");
    rejected.decide(id(rejected), "reject", "user:bob", "boss");
    assertThat(rejected.output().path("decision").asText()).isEqualTo("reject");
  }

  @Test
  void aDecidedApprovalIsClosed() {
    RunSimulator play = asking("quorum: 1");
    String id = id(play);
    play.decide(id, "approve", "user:bob", "boss").decide(id, "reject", "user:cat", "boss");
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.Conflict.class);
    play.decide("r1-999", "reject", "user:cat", "boss");
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.NotFound.class);
  }

  @Test
  void anUnansweredApprovalEscalatesAndThenExpires() {
    RunSimulator play = asking("expires: PT2H, escalate: [ { after: PT1H, to: ['role:chief'] } ]");
    play.decide(id(play), "approve", "user:dan", "chief");
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.NotAllowed.class);
    play.pass(Duration.ofMinutes(61));
    assertThat(play.facts(RunEvent.ApprovalEscalated.class)).hasSize(1);
    assertThat(RunViews.approval(RunSimulator.RUN, play.state, id(play)).orElseThrow().approvers())
        .contains("role:chief");
    play.pass(Duration.ofMinutes(60));
    assertThat(play.output().path("decision").asText()).isEqualTo("expire");
  }

  @Test
  void aHeldToolCallIsMadeOnceItIsApprovedAndNotBefore() {
    RunSimulator play =
        RunSimulator.of("- act: { call: tool, with: { tool: t, arguments: { a: 1 } } }")
            .tool("t", OnUnknownOutcome.ASK, "role:boss")
            .start("{}");
    assertThat(play.sent()).isEmpty();
    play.decide(id(play), "approve", "user:bob", "boss");
    assertThat(play.sent()).hasSize(1);
    assertThat(play.lastSent().arguments()).isEqualTo(RunSimulator.json("{\"a\":1}"));
  }

  @Test
  void aRejectedToolCallFaultsWith403() {
    RunSimulator play =
        RunSimulator.of("- act: { call: tool, with: { tool: t, arguments: { a: 1 } } }")
            .tool("t", OnUnknownOutcome.ASK, "role:boss")
            .start("{}");
    play.decide(id(play), "reject", "user:bob", "boss");
    assertThat(play.sent()).isEmpty();
    assertThat(play.view().error().orElseThrow().status()).isEqualTo(403);
  }

  // -- agents -------------------------------------------------------------------------------------

  @Test
  void anAgentsGrantedToolIsCalledByItsRunAndTheSessionGetsTheResult() {
    RunSimulator play = wants(agentAtWork(), "c1", "t");
    assertThat(play.sent()).hasSize(1);
    play.succeed(play.lastSent().key(), 1, "{\"n\":1}");
    assertThat(told(play)).hasSize(1);
    assertThat(told(play).getFirst().outcome()).isInstanceOf(Outcome.Succeeded.class);
    assertThat(play.status()).isEqualTo(RunStatus.RUNNING);
  }

  @Test
  void aToolTheAgentHasNoGrantForIsRefusedByNameOfTheRule() {
    RunSimulator play = wants(agentAtWork(), "c1", "other");
    assertThat(play.sent()).isEmpty();
    assertThat(play.facts(RunEvent.ToolRefused.class).getFirst().rule()).isEqualTo("agent-tools");
    assertThat(((Outcome.Failed) told(play).getFirst().outcome()).status()).isEqualTo(403);
  }

  @Test
  void askingTwiceForTheSameToolCallMakesItOnce() {
    RunSimulator play = wants(wants(agentAtWork(), "c1", "t"), "c1", "t");
    assertThat(play.sent()).hasSize(1);
    play.crash();
    assertThat(play.facts(RunEvent.CallUnknown.class)).hasSize(1);
  }

  @Test
  void anAgentsToolThatNeedsApprovalWaitsForAPerson() {
    RunSimulator play = wants(agentAtWork("role:boss"), "c1", "t");
    assertThat(play.sent()).isEmpty();
    assertThat(play.status()).isEqualTo(RunStatus.WAITING);
    play.decide(id(play), "reject", "user:bob", "boss");
    assertThat(((Outcome.Failed) told(play).getFirst().outcome()).detail()).contains("user:bob");
  }

  @Test
  void theAgentsReplyEndsTheCallAndItsPendingWork() {
    RunSimulator play = wants(agentAtWork(), "c1", "t");
    String key = play.facts(RunEvent.CallDispatched.class).getFirst().key();
    play.succeed(key, 1, "{\"message\":\"done\"}");
    assertThat(play.output().path("message").asText()).isEqualTo("done");
    assertThat(play.state.live().values())
        .singleElement()
        .matches(it -> it.work() instanceof TaskState.Abandoned);
  }
}
