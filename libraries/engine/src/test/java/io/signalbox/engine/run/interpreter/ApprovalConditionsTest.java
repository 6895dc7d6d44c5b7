package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Team;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.agent.AgentCapabilities;
import io.signalbox.protocol.approval.ApprovalPolicy;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that approvals follow the current rules, and that a task's own approval only adds one. */
class ApprovalConditionsTest {
  private static final Principal LOCAL_ADMINISTRATOR =
      new Principal("default", "user:root", Set.of("admin"), true);

  @Test
  void aRaisedQuorumKeepsItsVotesAndNeedsMore() {
    RunSimulator play = require(paying(""), 2, "role:staff").start("{}");
    Instant requestedAt = open(play).requestedAt();
    require(approve(play, "ann").pass(Duration.ofHours(1)), 3, "role:staff");
    assertThat(approve(play, "bob").crash().sent()).isEmpty();
    assertThat(open(play).requestedAt()).isEqualTo(requestedAt);
    assertThat(vote(play, "ann").refusal).isPresent();
    assertThat(approve(play, "cy").sent()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ann", "bob"})
  void aLoweredQuorumReleasesTheCallAtTheNextVote(String voter) {
    RunSimulator play = approve(require(paying(""), 3, "role:staff").start("{}"), "ann");
    assertThat(require(play, 1, "role:staff").pass(Duration.ZERO).sent()).isEmpty();
    assertThat(approve(play, voter).sent()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"user:ann", "role:staff"})
  void theVoteOfARemovedApproverNoLongerCounts(String removed) {
    RunSimulator play = approve(require(paying(""), 2, removed, "user:bob").start("{}"), "ann");
    require(play, 2, "user:bob", "user:cy").pass(Duration.ZERO).pass(Duration.ZERO);
    assertThat(play.facts(RunEvent.ApprovalRequested.class))
        .hasSize(2)
        .allMatch(it -> it.channels().equals(List.of("ops")));
    assertThat(vote(play, "ann").refusal).isPresent();
    assertThat(approve(play, "bob").sent()).isEmpty();
    assertThat(approve(play, "cy").sent()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "team,ann,true",
    "team,dan,true",
    "lead,ann,true",
    "lead,dan,true",
    "team,ann,false",
    "team,dan,false"
  })
  void aVoteEndsWhenItsVoterLeavesTheTeam(String kind, String remaining, boolean isOfCall) {
    String terms = "{title: Pay, approvers: ['role:%s:rev'], quorum: 2}".formatted(kind);
    RunSimulator play =
        isOfCall
            ? paying("approval: " + terms)
            : RunSimulator.of("- ask: {call: approval, with: %s}".formatted(terms));
    play.teams(new Teams(List.of(team("ann")), false)).start("{}");
    String id = open(play).id();
    play.decide(id, "approve", "user:ann", kind + ":rev");
    play.teams(new Teams(List.of(team("ann"), team(remaining)), false));
    play.decide(id, "approve", "user:bob", kind + ":rev");
    assertThat(play.facts(RunEvent.ApprovalDecided.class))
        .map(it -> it.settled())
        .containsExactly(false, remaining.equals("ann"));
    play.decide(id, "approve", "user:dan", kind + ":rev");
    assertThat(play.facts(RunEvent.ApprovalDecided.class).getLast().settled()).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ['role:lead:rev']                     | true
          ['role:lead:rev']                     | false
          ['role:team:rev']                     | true
          ['role:staff'], neverBy: ['user:root'] | true
          """)
  void theVoteOfTheLocalAdministratorCountsAndThatOfAnotherIsRefused(
      String approvers, boolean isOfCall) {
    String terms = "{title: Pay, approvers: %s}".formatted(approvers);
    RunSimulator play =
        isOfCall
            ? paying("approval: " + terms)
            : RunSimulator.of("- ask: {call: approval, with: %s}".formatted(terms));
    play.teams(new Teams(List.of(team("root"), team("ann")), false)).start("{}");
    String id = open(play).id();
    assertThat(play.decide(id, "approve", "user:root", "admin").refusal)
        .containsInstanceOf(Refusal.NotAllowed.class);
    play.give(new RunInput.Decided(id, "approve", LOCAL_ADMINISTRATOR, Optional.empty()));
    assertThat(play.facts(RunEvent.ApprovalRequested.class)).hasSize(1);
    assertThat(play.view().waitingFor()).isEmpty();
    assertThat(play.sent()).hasSize(isOfCall ? 1 : 0);
  }

  @Test
  void theLocalAdministratorHasOneVoteInAQuorumOfLeadsAndCannotDelegateIt() {
    RunSimulator play = require(paying(""), 2, "role:lead:rev");
    String id = open(play.teams(new Teams(List.of(team("ann")), false)).start("{}")).id();
    play.give(
        new RunInput.Handled(
            id,
            RunCommand.Handling.DELEGATE,
            LOCAL_ADMINISTRATOR,
            Optional.of("user:dee"),
            Optional.empty()));
    assertThat(play.refusal).containsInstanceOf(Refusal.NotAllowed.class);
    var vote = new RunInput.Decided(id, "approve", LOCAL_ADMINISTRATOR, Optional.empty());
    assertThat(play.give(vote).crash().give(vote).refusal).isPresent();
    assertThat(play.sent()).isEmpty();
    assertThat(play.decide(id, "approve", "user:ann", "lead:rev").sent()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"ann, 1", "dan, 0"})
  void theDelegateOfAFormerLeadIsRefusedAtOnce(String lead, int sent) {
    RunSimulator play = require(paying(""), 1, "role:lead:rev");
    String id = open(play.teams(new Teams(List.of(team("ann")), false)).start("{}")).id();
    play.handle(id, RunCommand.Handling.DELEGATE, "user:ann", "user:dee", "lead:rev");
    play.teams(new Teams(List.of(team("ann"), team(lead)), false));
    assertThat(vote(play, "dee").refusal.isPresent()).isEqualTo(sent == 0);
    assertThat(play.facts(RunEvent.ApprovalDecided.class)).hasSize(sent);
    assertThat(play.sent()).hasSize(sent);
  }

  private static Teams.Version team(String besideBob) {
    List<String> people = List.of("user:bob", "user:" + besideBob);
    return new Teams.Version(
        new Team(
            "rev",
            "",
            people,
            people,
            List.of(),
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Map.of(),
            List.of(),
            Optional.empty(),
            List.of()),
        false);
  }

  @ParameterizedTest
  @CsvSource({"ann, 0", "bob, 1"})
  void aHeldCallAsksAgainIfItsVoterHasBeenBarredSince(String voter, int sent) {
    RunSimulator play =
        RunSimulator.of("- a: {call: agent, with: {agent: clerk, message: Pay.}}")
            .agent("clerk", Optional.of("user:ann"), AgentCapabilities.NONE, "pay");
    CallGateTest.freeze(require(play, 1, "role:staff").start("{}"), Freeze.TOOL, "pay");
    var session = new SessionId("default", "clerk", "s");
    play.give(
        new RunInput.ToolRequested(session, "r1-2", "c1", "pay", Json.object(), Optional.empty()));
    approve(play, voter).crash();
    var barring =
        new ApprovalPolicy(1, false, true, true, Optional.empty(), List.of(), List.of(), false);
    CallGateTest.thaw(
        play.tool(play.rules().tool("pay").orElseThrow().withApproval(Optional.of(barring))));
    assertThat(play.sent()).hasSize(sent);
    assertThat(play.facts(RunEvent.ApprovalRequested.class)).hasSize(2 - sent);
  }

  @Test
  void aVoteOutlastsTheRemovalOfAnotherRole() {
    RunSimulator play =
        approve(require(paying(""), 2, "role:temp", "role:staff").start("{}"), "ann");
    assertThat(approve(require(play.crash(), 2, "role:staff"), "bob").sent()).hasSize(1);
  }

  @Test
  void aRejectedCallAsksThePresentApproversOfARuleThatNoLongerHoldsIt() {
    RunSimulator play = asking(paying(""), "true", "user:ann").start("{}");
    var retry =
        new RunInput.Control(RunCommand.Verb.RETRY, "user:ada", Optional.empty(), Optional.empty());
    asking(play.decide(open(play).id(), "reject", "user:ann"), "false", "user:bob").give(retry);
    assertThat(open(play).approvers()).containsExactly("user:bob");
    play.decide(open(play).id(), "reject", "user:bob").crash().give(retry);
    assertThat(vote(asking(play, "false", "user:cy"), "bob").refusal).isPresent();
    assertThat(approve(play, "cy").sent()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"true | bob", "history.count(\"pay\", duration(\"24h\")) > 5 | ann"})
  void theRequestOfADeletedRulePassesOnlyToARuleThatHoldsTheCall(String when, String voter) {
    RunSimulator play = require(paying(""), 1, "user:ann").start("{}");
    asking(require(play, 1), when, "user:bob").pass(Duration.ZERO);
    assertThat(open(play).approvers()).containsExactly("user:" + voter);
  }

  @ParameterizedTest
  @ValueSource(strings = {"arguments.amount > 500", "history.count('pay', duration('24h')) > 5"})
  void aDenialDoesNotLetAFormerApproverReleaseTheCallWithAnEdit(String denied) {
    RunSimulator play = require(paying(""), 1, "user:ann").start("{}");
    List<Policy.Rule> rules =
        List.of(
            rule(Policy.Effect.ASK, "arguments.amount > 300", "user:bob"),
            rule(Policy.Effect.DENY, denied));
    require(play, 1).policies(new Policy("p", "", "enforce", rules));
    assertThat(edit(play, "{'order':1,'amount':200}").sent()).isEmpty();
    assertThat(play.refusal).containsInstanceOf(Refusal.NotAllowed.class);
    assertThat(open(play.pass(Duration.ZERO)).approvers()).containsExactly("user:bob");
  }

  private static RunSimulator asking(RunSimulator play, String when, String approver) {
    return play.policies(
        new Policy("p", "", "enforce", List.of(rule(Policy.Effect.ASK, when, approver))));
  }

  private static Policy.Rule rule(Policy.Effect effect, String when, String... approvers) {
    return new Policy.Rule(
        effect == Policy.Effect.ASK ? "ask" : "deny",
        effect,
        List.of("pay"),
        Optional.of(when),
        List.of(approvers),
        Optional.empty(),
        List.of(),
        Optional.empty());
  }

  @ParameterizedTest
  @CsvSource({"user:ann, 1", "user:cy, 0"})
  void aDelegationEndsWithItsApprover(String approver, int sent) {
    RunSimulator play = require(paying(""), 1, "user:ann").start("{}");
    play.give(
        new RunInput.Handled(
            open(play).id(),
            RunCommand.Handling.DELEGATE,
            new Principal("default", "user:ann", Set.of(), false),
            Optional.of("user:dee"),
            Optional.empty()));
    assertThat(vote(require(play, 1, approver, "user:bob"), "dee").sent()).hasSize(sent);
  }

  @Test
  void onlyAnOfferedEditIsAcceptedAndItIsWhatIsSent() {
    RunSimulator play =
        paying("approval: {approvers: ['user:ann'], editable: [amount]}").start("{}");
    for (String other :
        List.of(
            "{'order':2,'amount':900}", "{'amount':900}", "{'order':1,'amount':900,'to':'me'}")) {
      assertThat(edit(play, other).refusal).containsInstanceOf(Refusal.Invalid.class);
    }
    assertThat(edit(play, "{'order':1,'amount':200}").lastSent().arguments().path("amount").asInt())
        .isEqualTo(200);
    assertThat(
            edit(
                    paying("approval: {approvers: ['user:ann']}").start("{}"),
                    "{'order':1,'amount':200}")
                .refusal)
        .isPresent();
  }

  @Test
  void theNextRequestOfACallShowsTheLastEdit() {
    RunSimulator play =
        require(paying("approval: {approvers: ['user:cy'], editable: [amount]}"), 1, "user:ann")
            .start("{}");
    assertThat(open(play).details().has("lastEdit")).isFalse();
    ApprovalView next = open(edit(play, "{'order':1,'amount':200}").crash());
    assertThat(next.approvers()).containsExactly("user:cy");
    assertThat(next.details().at("/lastEdit/by").asText()).isEqualTo("user:ann");
    assertThat(next.details().at("/lastEdit/before/amount").asInt()).isEqualTo(900);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anEditorIsBarredIfNewRulesVoidTheApprovalOfASuspendedRun(boolean safe) {
    RunSimulator play = control(startWithOneVote(safe), RunCommand.Verb.SUSPEND);
    assertThat(edit(play, "{'order':1,'amount':200}").refusal).isEmpty();
    control(require(play, 2, "role:staff"), RunCommand.Verb.RESUME);
    assertThat(open(play).approvals()).isZero();
    assertThat(vote(play, "ann").refusal.isPresent()).isEqualTo(safe);
  }

  private static RunSimulator control(RunSimulator play, RunCommand.Verb verb) {
    return play.give(new RunInput.Control(verb, "user:ada", Optional.empty(), Optional.empty()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFreezeBetweenTwoRequestsDoesNotHideTheEditor(boolean safe) {
    RunSimulator play = startWithOneVote(safe);
    play.limits =
        new TenantLimits(
            List.of(),
            List.of(new Freeze("f1", Freeze.TOOL, "pay", "drill", "user:ada", Instant.EPOCH)));
    require(edit(play, "{'order':1,'amount':200}").crash(), 2, "role:staff");
    play.limits = TenantLimits.NONE;
    assertThat(open(play.pass(Duration.ofSeconds(1))).details().at("/lastEdit/by").asText())
        .isEqualTo("user:ann");
    assertThat(vote(play, "ann").refusal.isPresent()).isEqualTo(safe);
    assertThat(approve(play, "bob").sent()).hasSize(safe ? 0 : 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anEditorDoesNotReviewTheCallForAGuardrail(boolean safe) {
    RunSimulator play = holdByGuardrail(edit(startWithOneVote(safe), "{'order':1,'amount':200}"));
    assertThat(vote(play, "ann").refusal.isPresent()).isEqualTo(safe);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aGuardrailsReviewerDoesNotApproveTheirOwnEdit(boolean safe) {
    RunSimulator play = holdByGuardrail(approve(startWithOneVote(safe), "bob"));
    ApprovalView next = open(edit(play, "{'order':1,'amount':200}"));
    assertThat(next.termsOrDefault().rules()).containsExactly("tool-approvers");
    assertThat(next.details().has("lastEdit")).isFalse();
    assertThat(vote(play, "ann").refusal.isPresent()).isEqualTo(safe);
  }

  private static RunSimulator startWithOneVote(boolean safe) {
    RunSimulator play = require(paying(""), 1, "role:staff");
    return (safe ? play.safeDefaults() : play).start("{}");
  }

  private static RunSimulator holdByGuardrail(RunSimulator play) {
    var held =
        new GuardrailReport(GuardrailReport.Verdict.HELD, List.of(), List.of("role:staff"), 1);
    Outcome refused = new Outcome.Failed("authorization", 403, "held", Optional.empty());
    return play.give(
        new RunInput.Performed(
            play.lastSent().key(), 1, refused, Optional.of(held), Optional.empty()));
  }

  @Test
  void aWriteThatItsWorkflowRetriesWarnsOfTheEarlierAttempt() {
    RunSimulator play =
        RunSimulator.of(
                """
                - attempt:
                    try:
                      - pay: {call: tool, with: {tool: pay, approval: {approvers: ['user:ann']}}}
                      - fail: {raise: {error: {type: 'https://e', status: 400, title: no}}}
                    catch: {retry: {delay: PT1S, limit: {attempt: {count: 2}}}}
                """)
            .tool("pay", OnUnknownOutcome.ASK)
            .start("{}");
    assertThat(open(play).details().has("retried")).isFalse();
    approve(play, "ann").succeed(play.lastSent().key(), 1, "{}");
    assertThat(open(play.pass(Duration.ofSeconds(2))).details().path("retried").asBoolean())
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRejectionOrAnExpirySendsNothing(boolean rejects) {
    RunSimulator play = paying("approval: {approvers: ['user:ann'], expires: PT1H}").start("{}");
    if (rejects) {
      play.decide(open(play).id(), "reject", "user:ann");
    } else {
      play.pass(Duration.ofHours(1));
    }
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
    assertThat(play.sent()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ['user:bob', 'user:ann']                                  | 1 | 1 | ann
          ['user:bob']                                              | 1 | 1 | bob
          ['user:ann', 'user:bob', 'user:cy']                       | 1 | 1 | ann
          ['user:ann', 'user:bob'], quorum: 1                       | 2 | 1 | ann bob
          ['user:ann', 'user:bob'], quorum: 2                       | 1 | 1 | ann bob
          ['user:cy']                                               | 1 | 2 | ann cy
          ['user:bob']                                              | 2 | 2 | ann bob bob
          ['user:ann'], escalate: [{after: PT1S, to: ['user:cy']}]  | 1 | 2 | ann ann
          """)
  void theToolsRuleStaysAndSharesTheRequestIfItCan(
      String declared, int quorum, int requests, String voters) {
    RunSimulator play =
        require(paying("approval: {approvers: " + declared + "}"), quorum, "user:ann", "user:bob")
            .start("{}");
    assertThat(vote(play.pass(Duration.ofMinutes(1)), "cy").refusal).isPresent();
    for (String voter : voters.split(" ", -1)) {
      assertThat(play.sent()).isEmpty();
      approve(play.crash(), voter);
    }
    assertThat(play.sent()).hasSize(1);
    assertThat(play.facts(RunEvent.ApprovalRequested.class)).hasSize(requests);
  }

  @ParameterizedTest
  @ValueSource(strings = {"null", "[]", "[null]", "error(1)"})
  void unusableApproversRefuseTheCall(String expression) {
    RunSimulator play = paying("approval: {approvers: '${ " + expression + " }'}").start("{}");
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
    assertThat(play.sent()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"200, false, 200", "200, true, 200", "900, false, null"})
  void theWorkflowLearnsOfAnEditAlsoAfterARetry(int amount, boolean retries, String output) {
    RunSimulator play =
        RunSimulator.of(
                "- pay: {call: tool, with: {tool: pay, arguments: {amount: 900}, approval: {approvers: ['user:ann'], editable: [amount]}}, output: {as: $task.editedArguments.amount}}")
            .tool("pay", OnUnknownOutcome.ASK)
            .start("{}");
    edit(play, "{'amount':%d}".formatted(amount));
    if (retries) {
      play.give(
          new RunInput.Performed(
              play.lastSent().key(),
              1,
              new Outcome.Failed("communication", 400, "No.", Optional.empty())));
      approve(
          play.give(
              new RunInput.Control(
                  RunCommand.Verb.RETRY, "user:ada", Optional.empty(), Optional.empty())),
          "ann");
    }
    assertThat(play.succeed(play.lastSent().key(), 1, "{}").output()).hasToString(output);
    assertThat(play.view().edits()).hasSize(amount == 900 ? 0 : 1);
  }

  @Test
  void computedApproversDoNotFollowTheContext() {
    RunSimulator play =
        RunSimulator.of(
            """
                - first: {set: {boss: 'user:ann'}, export: {as: .}}
                - both:
                    fork:
                      branches:
                        - pay: {call: tool, with: {tool: pay, approval: {approvers: ['${ $context.boss }']}}}
                        - later: {wait: PT1M, export: {as: '{boss: "user:cy"}'}}
                """);
    approve(require(play, 1, "user:bob").start("{}").pass(Duration.ofMinutes(1)), "bob");
    assertThat(vote(play, "cy").refusal).isPresent();
    assertThat(approve(play, "ann").sent()).hasSize(1);
  }

  @Test
  void aRepairsQuestionFollowsTheTool() {
    RunSimulator play =
        RunSimulator.of(
                "- pay: {call: tool, with: {tool: pay, arguments: {amount: '${ now % 1000 }'}}, output: {as: 'error(1)'}}")
            .tool("pay", OnUnknownOutcome.ASK)
            .start("{}");
    play.give(
            new RunInput.Performed(
                play.lastSent().key(), 1, new Outcome.Succeeded(Json.object(), Usage.NONE)))
        .pass(Duration.ofSeconds(7));
    require(play, 2, "user:leaver")
        .give(
            new RunInput.Control(
                RunCommand.Verb.RETRY, "user:ada", Optional.empty(), Optional.empty()));
    assertThat(play.facts(RunEvent.ApprovalRequested.class).getLast().channels())
        .containsExactly("ops");
    approve(require(play, 2, "role:staff"), "ann");
    assertThat(open(play).termsOrDefault().rules()).containsExactly("repair:repeated-write");
    assertThat(open(approve(play, "bob")).termsOrDefault().rules())
        .containsExactly("tool-approvers");
  }

  static RunSimulator require(RunSimulator play, int quorum, String... approvers) {
    var policy =
        new ApprovalPolicy(
            quorum, false, false, true, Optional.empty(), List.of(), List.of("ops"), false);
    return play.tool(
        new ToolDefinition(
                "pay",
                "http",
                "Pays.",
                Json.object(),
                Optional.empty(),
                ToolRisk.WRITE,
                OnUnknownOutcome.ASK,
                Duration.ofSeconds(30),
                List.of(approvers),
                Json.object())
            .withApproval(Optional.of(policy)));
  }

  private static RunSimulator paying(String approval) {
    return RunSimulator.of(
            "- pay: {call: tool, with: {tool: pay, arguments: {order: 1, amount: 900}, %s}}"
                .formatted(approval))
        .tool("pay", OnUnknownOutcome.ASK);
  }

  private static ApprovalView open(RunSimulator play) {
    long id = play.facts(RunEvent.ApprovalRequested.class).getLast().id();
    return ((TaskState.Approving) play.state.get(id).work()).approval();
  }

  private static RunSimulator vote(RunSimulator play, String name) {
    return play.decide(open(play).id(), "approve", "user:" + name, "staff");
  }

  private static RunSimulator approve(RunSimulator play, String name) {
    assertThat(vote(play, name).refusal).isEmpty();
    return play;
  }

  private static RunSimulator edit(RunSimulator play, String arguments) {
    return play.edit(
        open(play).id(),
        Optional.of(arguments.replace('\'', '"')),
        Optional.empty(),
        "user:ann",
        "staff");
  }
}
