package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.definition.DefinitionReadResult;
import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.action.ActionLedger;
import io.signalbox.engine.run.effect.RunEffectDeriver;
import io.signalbox.engine.run.interpreter.decision.RunBounds;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.DueTimes;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.quota.LimitExceeded;
import io.signalbox.protocol.quota.OnLimit;
import io.signalbox.protocol.run.ForkRun;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.ActionDeclaration;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RunForkHandlerTest {
  private static final RunId FORK = new RunId("default", "r2");

  private static WorkflowDefinition definition(String tasks) {
    String head =
        "document: { dsl: '1.0.3', namespace: default, name: play, version: '1.0.0' }\ndo:\n";
    return switch (new DefinitionReader().read(head + tasks.indent(2))) {
      case DefinitionReadResult.Valid valid -> valid.definition();
      case DefinitionReadResult.Invalid faulty ->
          throw new AssertionError(faulty.errors().toString());
    };
  }

  /** A fork of what has been played so far, decided a while later. */
  private record Forked(RunState state, List<RunEvent> facts, List<RunEffect> effects, String no) {
    <T extends RunEvent> List<T> facts(Class<T> type) {
      return facts.stream().filter(type::isInstance).map(type::cast).toList();
    }

    RunStatus status() {
      return RunViews.status(state);
    }
  }

  private static Forked fork(RunSimulator play, String tasks, String input, String context) {
    var order =
        new ForkRun(
            "r1",
            play.state.nextSeq() - 1,
            Optional.empty(),
            input.isEmpty() ? Optional.empty() : Optional.of(RunSimulator.json(input)),
            context.isEmpty() ? Optional.empty() : Optional.of(RunSimulator.json(context)),
            "user:bob",
            Optional.empty());
    TenantRules rules = play.rules();
    var now = play.now.plus(Duration.ofDays(1));
    RunInput forked =
        new RunInput.Forked(order, play.now, List.of(), Optional.empty(), Optional.empty());
    var decision =
        new RunInterpreter(RunBounds.STANDARD, _ -> true)
            .decide(FORK, definition(tasks), rules, play.state, forked, now);
    TransitionCoverage.EVER.decided(forked, play.state, decision);
    RunState state = play.state;
    for (RunEvent fact : decision.events()) {
      RunState then = state.after(fact, now);
      TransitionCoverage.EVER.happened(fact, state, then);
      state = then;
    }
    return new Forked(
        state,
        decision.events(),
        RunEffectDeriver.of(FORK, rules, decision.events(), RunState.UNSTARTED, state),
        decision.refusal().map(Object::toString).orElse(""));
  }

  private static Forked fork(RunSimulator play, String tasks) {
    return fork(play, tasks, "", "");
  }

  private static RunSimulator calling(OnUnknownOutcome policy) {
    return RunSimulator.of(CALL).tool("t", policy).start("{\"n\":1}");
  }

  private static final String CALL = "- a: { call: tool, with: { tool: t, arguments: {} } }\n";

  @Test
  void aCallInFlightIsAskedAboutUnlessItsPolicySaysOtherwise() {
    Forked asked = fork(calling(OnUnknownOutcome.ASK), CALL);
    assertThat(asked.effects()).isEmpty();
    assertThat(asked.facts(RunEvent.CallUnknown.class).getFirst().why()).contains("forked");
    assertThat(asked.status()).isEqualTo(RunStatus.WAITING);
    Forked again = fork(calling(OnUnknownOutcome.IDEMPOTENT), CALL);
    assertThat(again.facts(RunEvent.CallDispatched.class).getFirst().key()).isEqualTo("r1-2");
    assertThat(((RunEffect.SendCall) again.effects().getFirst()).perform().run()).isEqualTo(FORK);
    Forked probed = fork(calling(OnUnknownOutcome.PROBE), CALL);
    assertThat(probed.facts(RunEvent.CallProbed.class)).hasSize(1);
    Forked failed = fork(calling(OnUnknownOutcome.FAIL), CALL);
    assertThat(failed.status()).isEqualTo(RunStatus.FAULTED);
  }

  @Test
  void aCallThatIsSentAgainIsClaimedWithTheAmountThatItSends() {
    String tasks = CALL.replace("{}", "{amount: 500}");
    RunSimulator play = RunSimulator.of(tasks).tool("t", OnUnknownOutcome.ASK);
    var action =
        new ActionDeclaration(
            List.of(), Optional.of("/amount"), Optional.empty(), Optional.empty());
    play.tool(play.rules().tool("t").orElseThrow().withAction(Optional.of(action))).start("{}");
    var resend =
        new RunInput.Resolved(
            "/do/0/a", Optional.empty(), "retry", Optional.empty(), "Checked.", "user:bob");
    var ledger = new ActionLedger(FORK.id(), ActionLedger.Facts.NONE);
    new RunInterpreter(RunBounds.STANDARD, _ -> true)
        .decide(
            FORK,
            play.definition,
            play.rules(),
            fork(play, tasks).state(),
            resend,
            play.now,
            () -> false,
            ledger);
    assertThat(ledger.claims())
        .extracting(it -> it.toAction().amount().orElseThrow().intValue())
        .containsExactly(500);
  }

  @Test
  void anEventIsAwaitedUnderAnIdOfItsOwn() {
    String tasks = "- a: { listen: { to: { one: { with: { type: go } } } } }\n";
    Forked forked = fork(RunSimulator.of(tasks).start("{}"), tasks);
    assertThat(forked.effects())
        .singleElement()
        .matches(e -> e instanceof RunEffect.Subscribe s && s.subscription().equals("r2-2"));
    assertThat(forked.status()).isEqualTo(RunStatus.WAITING);
  }

  @Test
  void anApprovalIsAskedAgain() {
    String tasks =
        "- a: { call: approval, with: { title: ok, approvers: ['user:ada'], expires: PT1H, quorum:"
            + " 2 } }\n";
    RunSimulator play = RunSimulator.of(tasks).start("{}");
    play.decide(play.view().waitingFor().getFirst().id().orElseThrow(), "approve", "user:zoe", "x");
    Forked forked = fork(play, tasks);
    RunEvent.ApprovalRequested asked = forked.facts(RunEvent.ApprovalRequested.class).getFirst();
    assertThat(asked.approvalId()).isEqualTo("r2-2");
    assertThat(asked.requestedBy()).isEqualTo("user:bob");
    assertThat(asked.expires()).contains(play.now.plus(Duration.ofDays(1)).plusSeconds(3600));
    assertThat(RunViews.approval(FORK, forked.state(), "r2-2").orElseThrow().decisions()).isEmpty();
  }

  @Test
  void anAgentBeginsAgain() {
    String tasks = "- a: { call: agent, with: { agent: helper, message: hi } }\n";
    RunSimulator play =
        RunSimulator.of(tasks).agent("helper", "t").tool("t", OnUnknownOutcome.ASK).start("{}");
    play.give(
        new RunInput.ToolRequested(
            new SessionId("default", "helper", "r1-2"),
            "r1-2",
            "c1",
            "t",
            RunSimulator.json("{}"),
            Optional.empty()));
    Forked forked = fork(play, tasks);
    assertThat(forked.facts(RunEvent.CallDispatched.class).getFirst().key()).isEqualTo("r2-2");
    assertThat(forked.facts(RunEvent.TaskCancelled.class)).hasSize(1);
  }

  @Test
  void timersKeepTheirRemainingTime() {
    String tasks = "- a: { wait: PT1H, timeout: { after: PT2H } }\n- b: { set: { n: 1 } }\n";
    RunSimulator play = RunSimulator.of(tasks).start("{}").pass(Duration.ofMinutes(10));
    Forked forked = fork(play, tasks);
    assertThat(DueTimes.nextDueTime(forked.state()))
        .contains(play.now.plus(Duration.ofDays(1)).plus(Duration.ofMinutes(50)));
  }

  @Test
  void aNewInputAppliesWhereNoDataHasBeenProducedYet() {
    String tasks =
        "- a: { wait: PT1H }\n- b: { set: { was: '${ . }', run: '${ $workflow.input }' } }\n";
    RunSimulator play = RunSimulator.of(tasks).start("{\"n\":1}");
    Forked forked = fork(play, tasks, "{\"n\":2}", "");
    assertThat(RunViews.view(FORK, forked.state()).input())
        .isEqualTo(RunSimulator.json("{\"n\":2}"));
    assertThat(forked.facts(RunEvent.TaskStarted.class)).hasSize(1);
    assertThat(forked.state().live().values())
        .filteredOn(a -> a.work() instanceof TaskState.Waiting)
        .singleElement()
        .matches(a -> a.input().equals(RunSimulator.json("{\"n\":2}")));
  }

  @Test
  void aNewInputLeavesProducedDataUnchanged() {
    String tasks = "- a: { set: { n: 7 } }\n- b: { wait: PT1H }\n";
    Forked forked =
        fork(RunSimulator.of(tasks).start("{\"n\":1}"), tasks, "{\"n\":2}", "{\"c\":3}");
    assertThat(forked.facts(RunEvent.TaskStarted.class)).isEmpty();
    assertThat(forked.state().context()).isEqualTo(RunSimulator.json("{\"c\":3}"));
    assertThat(forked.state().startInfo().input()).isEqualTo(RunSimulator.json("{\"n\":2}"));
  }

  @Test
  void aFaultedRunContinuesFromWhereItFailed() {
    RunSimulator play = calling(OnUnknownOutcome.ASK);
    play.fail(play.lastSent().key(), 1, "communication", 500);
    Forked forked = fork(play, "- a: { set: { fixed: true } }\n");
    assertThat(forked.status()).isEqualTo(RunStatus.COMPLETED);
    assertThat(RunViews.view(FORK, forked.state()).forkedFrom().orElseThrow().run())
        .isEqualTo("r1");
  }

  @Test
  void aForkDoesNotCompensateItsSourcesWork() {
    String tasks =
        """
        - a: { set: { n: 1 }, metadata: { signalbox: { compensate: [ { u: { set: { n: 0 } } } ] } } }
        - b: { wait: PT1H }
        """;
    Forked forked = fork(RunSimulator.of(tasks).start("{}"), tasks);
    assertThat(forked.state().saga().kept()).isEmpty();
  }

  @Test
  void aRunCannotBeForkedAfterItsEndOrDuringCompensation() {
    String done = "- a: { set: { n: 1 } }\n";
    assertThat(fork(RunSimulator.of(done).start("{}"), done).no()).contains("had ended");
    String undoing =
        """
        - a: { set: { n: 1 }, metadata: { signalbox: { compensate: [ { u: { wait: PT1H } } ] } } }
        - b: { raise: { error: { type: 'https://e', status: 400, title: no } } }
        """;
    assertThat(fork(RunSimulator.of(undoing).start("{}"), undoing).no())
        .contains("was compensating");
  }

  @Test
  void aCallThatWaitedAtALimitIsDecidedAgainForTheFork() {
    String tasks = "- use: {call: tool, with: {tool: pay}}";
    RunSimulator play =
        RunSimulator.of(tasks).tool("pay", OnUnknownOutcome.ASK, "user:bob").start("{}");
    play.decide("r1-2", "approve", "user:bob");
    var limit = Optional.of(new LimitExceeded("budget:b", OnLimit.WAIT));
    play.give(
        new RunInput.Performed(
            "r1-2",
            1,
            new Outcome.Failed(
                "communication", 429, "no room", Optional.empty(), Optional.empty(), limit)));

    Forked fork = fork(play, tasks, "", "");

    assertThat(fork.facts(RunEvent.CallDispatched.class)).isEmpty();
    assertThat(fork.facts(RunEvent.ApprovalRequested.class)).hasSize(1);
  }
}
