package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.definition.JsonHashes;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.approval.ApprovalPolicy;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.approval.UserRequest;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunCommand.Handling;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how arguments, approvers and time constrain a decision, and tests standing grants. */
class ApprovalDecisionsTest {
  private static final SessionId SESSION = new SessionId("default", "helper", "s");

  private static ApprovalPolicy policy(int quorum, boolean reason, boolean owner, boolean handed) {
    return new ApprovalPolicy(
        quorum, reason, owner, handed, Optional.empty(), List.of(), List.of(), false);
  }

  private static RunSimulator held(ApprovalPolicy policy) {
    return RunSimulator.of("- act: { call: tool, with: { tool: t, arguments: { a: 1 } } }")
        .asking("t", policy, "role:boss")
        .start("{}");
  }

  private static String id(RunSimulator play) {
    return play.facts(RunEvent.ApprovalRequested.class).getLast().approvalId();
  }

  private static ApprovalView view(RunSimulator play) {
    return RunViews.approval(RunSimulator.RUN, play.state, id(play)).orElseThrow();
  }

  private static void refusedFor(RunSimulator play, String rule) {
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.NotAllowed.class);
    assertThat(((Refusal.NotAllowed) play.refusal.get()).rule()).isEqualTo(rule);
    assertThat(play.sent()).isEmpty();
  }

  private static void conflicts(RunSimulator play) {
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.Conflict.class);
    assertThat(play.sent()).isEmpty();
  }

  @Test
  void anEditedCallIsSentWithTheApprovedArguments() {
    RunSimulator play = held(ApprovalPolicy.PLAIN);
    play.edit(id(play), Optional.of("{\"a\":2}"), Optional.empty(), "user:bob", "boss");
    assertThat(play.lastSent().arguments()).isEqualTo(RunSimulator.json("{\"a\":2}"));
    RunEvent.ApprovalDecided decided = play.facts(RunEvent.ApprovalDecided.class).getLast();
    assertThat(decided.vote().argumentsHash())
        .isEqualTo(Optional.of(JsonHashes.of(RunSimulator.json("{\"a\":2}"))));
    assertThat(play.sent()).hasSize(1);
    play.edit(id(play), Optional.of("{\"a\":3}"), Optional.empty(), "user:cat", "boss");
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.Conflict.class);
    assertThat(play.sent()).hasSize(1);
  }

  @Test
  void anEditThatViolatesTheToolsSchemaIsRefusedWithItsLocation() {
    RunSimulator play = held(ApprovalPolicy.PLAIN);
    play.edit(id(play), Optional.of("{\"a\":101}"), Optional.empty(), "user:bob", "boss");
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.Invalid.class);
    assertThat(((Refusal.Invalid) play.refusal.get()).faults().getFirst().pointer())
        .isEqualTo("/arguments/a");
    assertThat(play.sent()).isEmpty();
    assertThat(play.status()).isEqualTo(RunStatus.WAITING);
  }

  private static RunSimulator invalid(ApprovalPolicy policy) {
    return RunSimulator.of("- act: { call: tool, with: { tool: t, arguments: { a: forty } } }")
        .asking("t", policy, "role:boss")
        .start("{}");
  }

  @Test
  void aCallThatBreaksTheSchemaFailsWithoutAskingAnybody() {
    RunSimulator play = invalid(ApprovalPolicy.PLAIN);
    assertThat(play.facts(RunEvent.ApprovalRequested.class)).isEmpty();
    assertThat(play.sent()).isEmpty();
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
    assertThat(Json.tree(play.turns).toString()).contains("arguments_invalid", "/a: string found");
  }

  @Test
  void aToolCanLetItsApproversRepairInvalidArguments() {
    RunSimulator play = invalid(ApprovalPolicy.PLAIN.withRepair(true));
    assertThat(view(play).details().path("argumentErrors").asText()).startsWith("/a: ");
    play.decide(id(play), "approve", "user:bob", "boss");
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.Invalid.class);
    assertThat(view(play).status()).isEqualTo("open");
    play.edit(id(play), Optional.of("{\"a\":40}"), Optional.empty(), "user:bob", "boss");
    assertThat(play.lastSent().arguments()).isEqualTo(RunSimulator.json("{\"a\":40}"));
  }

  @Test
  void anAgentsApprovalHasTheMessageThatLedToTheCall() {
    assertThat(UserRequest.read(view(agent(ApprovalPolicy.PLAIN)).details()))
        .contains(new UserRequest("hi", false));
    assertThat(UserRequest.read(view(held(ApprovalPolicy.PLAIN)).details())).isEmpty();
  }

  @Test
  void anApprovalOfOutdatedArgumentsIsRefused() {
    RunSimulator play = held(policy(2, false, false, true));
    Optional<String> seen = view(play).argumentsHash();
    play.edit(id(play), Optional.of("{\"a\":2}"), Optional.empty(), "user:bob", "boss");
    play.edit(id(play), Optional.empty(), seen, "user:cat", "boss");
    conflicts(play);
    play.edit(id(play), Optional.empty(), view(play).argumentsHash(), "user:cat", "boss");
    assertThat(play.lastSent().arguments()).isEqualTo(RunSimulator.json("{\"a\":2}"));
  }

  @Test
  void anEditInvalidatesEarlierApprovals() {
    RunSimulator play = held(policy(2, false, false, true));
    play.decide(id(play), "approve", "user:ann", "boss");
    play.edit(id(play), Optional.of("{\"a\":9}"), Optional.empty(), "user:bob", "boss");
    assertThat(play.status()).isEqualTo(RunStatus.WAITING);
    assertThat(play.sent()).isEmpty();
    // she may say yes to the new ones
    play.decide(id(play), "approve", "user:ann", "boss");
    assertThat(play.lastSent().arguments()).isEqualTo(RunSimulator.json("{\"a\":9}"));
    play.crash();
  }

  @Test
  void aToolThatIsGoneByTheTimeItIsApprovedIsNotCalled() {
    RunSimulator play = held(ApprovalPolicy.PLAIN).without("t");
    play.decide(id(play), "approve", "user:bob", "boss");
    assertThat(play.sent()).isEmpty();
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
  }

  @Test
  void anAgentThatLostItsToolWhileWaitingDoesNotGetIt() {
    RunSimulator play = agent(ApprovalPolicy.PLAIN);
    play.agent("helper");
    play.decide(id(play), "approve", "user:bob", "boss");
    assertThat(play.sent()).isEmpty();
  }

  @Test
  void aDecisionWithoutTheReasonThatIsNeededIsRefused() {
    RunSimulator play = held(policy(1, true, false, true));
    play.give(
        new RunInput.Decided(
            id(play),
            "approve",
            new Principal("default", "user:bob", java.util.Set.of("boss"), false),
            Optional.of("  ")));
    assertThat(((Refusal.Invalid) play.refusal.orElseThrow()).faults().getFirst().pointer())
        .isEqualTo("/reason");
    play.decide(id(play), "approve", "user:bob", "boss");
    assertThat(play.sent()).hasSize(1);
  }

  @Test
  void theAgentsOwnerCannotDecideIfTheToolExcludesIt() {
    RunSimulator play = agent(policy(1, false, true, true));
    play.decide(id(play), "approve", "user:owen", "boss");
    refusedFor(play, "approval-four-eyes");
    play.decide(id(play), "approve", "user:bob", "boss");
    assertThat(play.sent()).hasSize(1);
  }

  private static RunSimulator agent(ApprovalPolicy policy) {
    RunSimulator play =
        RunSimulator.of("- ask: { call: agent, with: { agent: helper, message: hi } }")
            .owned("helper", "user:owen", "t")
            .asking("t", policy, "role:boss")
            .start("{}");
    String key = play.facts(RunEvent.CallDispatched.class).getFirst().key();
    return play.give(
        new RunInput.ToolRequested(
            SESSION, key, "c1", "t", RunSimulator.json("{\"a\":1}"), Optional.empty()));
  }

  @Test
  void aPrincipalThatTheWorkflowExcludesCannotDecide() {
    RunSimulator play =
        RunSimulator.of(
                "- ask: { call: approval, with: { title: T, approvers: ['role:boss'],"
                    + " neverBy: ['user:bob'], reasonRequired: true, delegable: false } }")
            .start("{}");
    play.decide(id(play), "approve", "user:bob", "boss");
    refusedFor(play, "approval-four-eyes");
    play.handle(id(play), Handling.DELEGATE, "user:cat", "user:dan", "boss");
    refusedFor(play, "approval-delegable");
  }

  @Test
  void aClaimedApprovalIsExclusiveUntilItIsReleasedOrTheClaimExpires() {
    RunSimulator play = held(ApprovalPolicy.PLAIN);
    play.handle(id(play), Handling.CLAIM, "user:ada", "", "boss");
    refusedFor(play, "approval-four-eyes");
    play.handle(id(play), Handling.CLAIM, "user:bob", "", "boss");
    play.decide(id(play), "approve", "user:cat", "boss");
    conflicts(play);
    play.handle(id(play), Handling.CLAIM, "user:cat", "", "boss");
    conflicts(play);
    play.handle(id(play), Handling.RELEASE, "user:cat", "", "boss");
    conflicts(play);
    play.handle(id(play), Handling.RELEASE, "user:bob", "", "boss");
    play.handle(id(play), Handling.CLAIM, "user:cat", "", "boss");
    play.pass(Duration.ofMinutes(16)).crash();
    play.decide(id(play), "approve", "user:bob", "boss");
    assertThat(play.sent()).hasSize(1);
  }

  @Test
  void aDelegateDecidesForTheDelegatorAndTheyShareOneVote() {
    RunSimulator play = held(policy(2, false, false, true));
    play.decide(id(play), "approve", "user:dan", "intern");
    refusedFor(play, "approval-approvers");
    play.handle(id(play), Handling.DELEGATE, "user:bob", "user:ada", "boss");
    refusedFor(play, "approval-four-eyes");
    play.handle(id(play), Handling.DELEGATE, "user:bob", "role:x", "boss");
    assertThat(play.refusal.orElseThrow()).isInstanceOf(Refusal.Invalid.class);
    play.handle(id(play), Handling.DELEGATE, "user:bob", "user:dan", "boss");
    play.decide(id(play), "approve", "user:bob", "boss");
    refusedFor(play, "approval-one-voice");
    play.handle(id(play), Handling.DELEGATE, "user:dan", "user:eve", "intern");
    refusedFor(play, "approval-delegable");
    play.decide(id(play), "approve", "user:dan", "intern");
    assertThat(view(play).decisions().getLast().onBehalfOf()).contains("user:bob");
    assertThat(play.sent()).isEmpty();
    play.decide(id(play), "approve", "user:cat", "boss").crash();
    assertThat(play.facts(RunEvent.CallDispatched.class)).hasSize(1);
  }

  // -- standing grants ----------------------------------------------------------------------------

  private static RunSimulator granted(StandingGrant grant, String arguments) {
    return RunSimulator.of("- act: { call: tool, with: { tool: t, arguments: " + arguments + " } }")
        .asking("t", ApprovalPolicy.PLAIN, "role:boss")
        .grant(grant)
        .start("{}");
  }

  private static StandingGrant grant(String by, Duration good) {
    return grant(by, good, Optional.empty());
  }

  private static StandingGrant grant(String by, Duration good, Optional<String> toolDigest) {
    Map<String, JsonNode> arguments = Map.of("a", RunSimulator.json("{\"maximum\":5}"));
    return new StandingGrant(
        "small",
        "t",
        Optional.empty(),
        arguments,
        java.time.Instant.parse("2026-01-01T00:00:00Z").plus(good),
        Optional.empty(),
        by,
        false,
        toolDigest,
        Optional.empty());
  }

  @Test
  void aGrantCoversOnlyTheToolAsItWasWhenTheGrantWasGiven() {
    RunSimulator changed =
        granted(grant("user:olga", Duration.ofHours(1), Optional.of("sha256:0")), "{ a: 5 }");
    assertThat(changed.sent()).isEmpty();
    JsonNode details = changed.facts(RunEvent.ApprovalRequested.class).getFirst().details();
    assertThat(details.path("outdatedGrants")).hasToString("[\"small\"]");

    Optional<String> current = Optional.of(details.path("toolDigest").asText());
    assertThat(granted(grant("user:olga", Duration.ofHours(1), current), "{ a: 5 }").sent())
        .hasSize(1);
  }

  @Test
  void aCoveredCallIsMadeAtOnceAndTheGrantIsRecorded() {
    RunSimulator play = granted(grant("user:olga", Duration.ofHours(1)), "{ a: 5 }");
    assertThat(play.sent()).hasSize(1);
    RunEvent.GrantUsed used = play.facts(RunEvent.GrantUsed.class).getFirst();
    assertThat(used.grant()).isEqualTo("small");
    assertThat(used.grantedBy()).isEqualTo("user:olga");
    assertThat(used.argumentsHash()).isEqualTo(JsonHashes.of(RunSimulator.json("{\"a\":5}")));
    assertThat(play.facts(RunEvent.ApprovalRequested.class)).isEmpty();
  }

  @Test
  void otherArgumentsAreNotCovered() {
    for (String arguments : List.of("{ a: 6 }", "{ a: 5, b: 1 }")) {
      RunSimulator play = granted(grant("user:olga", Duration.ofHours(1)), arguments);
      assertThat(play.facts(RunEvent.GrantUsed.class)).as(arguments).isEmpty();
      assertThat(play.facts(RunEvent.ApprovalRequested.class)).as(arguments).hasSize(1);
    }
  }

  @Test
  void anExpiredOrSelfIssuedGrantCoversNothing() {
    for (StandingGrant none :
        List.of(grant("user:olga", Duration.ZERO), grant("user:ada", Duration.ofHours(1)))) {
      RunSimulator play = granted(none, "{ a: 5 }");
      assertThat(play.sent()).isEmpty();
      assertThat(play.status()).isEqualTo(RunStatus.WAITING);
    }
  }
}
