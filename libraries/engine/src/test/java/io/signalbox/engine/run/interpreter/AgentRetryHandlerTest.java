package io.signalbox.engine.run.interpreter;

import static io.signalbox.engine.run.interpreter.ChildRunsTest.effects;
import static io.signalbox.engine.run.interpreter.RunSimulator.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.snapshot.RunSnapshot;
import io.signalbox.engine.run.state.AttemptHistory;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.EarlierCall;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.run.ForkRun;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every retry of an agent task continues after the calls of its earlier attempts. */
class AgentRetryHandlerTest {
  private static final String TASK =
      "{a: {call: agent, with: {agent: clerk, message: Pay, members: [payer]}}}";
  private static final String PLAIN = "- " + TASK;
  private static final String RETRY = "catch: {retry: {limit: {attempt: {count: 3}}}}";

  private static RunSimulator start(String tasks, String... approvers) {
    return RunSimulator.of(tasks)
        .tool("pay", OnUnknownOutcome.ASK, approvers)
        .agent("clerk", "pay")
        .agent("payer", "pay")
        .start("{}");
  }

  private static <T> T last(RunSimulator run, Class<T> type) {
    return effects(run, RunEffect.SendToSession.class).stream()
        .map(RunEffect.SendToSession::command)
        .filter(type::isInstance)
        .map(type::cast)
        .toList()
        .getLast();
  }

  private static SessionCommand.Converse message(RunSimulator run) {
    return last(run, SessionCommand.Converse.class);
  }

  private static List<EarlierCall> shown(RunSimulator run) {
    return message(run).brief().flatMap(MessageContext::earlierCalls).orElse(List.of());
  }

  private static RunSimulator request(RunSimulator run, String tool, String arguments) {
    var session = new SessionId("default", message(run).agent().name(), "s");
    return run.give(
        new RunInput.ToolRequested(
            session,
            message(run).key(),
            "c" + run.state.nextSeq(),
            tool,
            json(arguments),
            Optional.empty()));
  }

  private static RunSimulator pay(RunSimulator run) {
    return request(run, "pay", "{\"a\":1}").succeed(run.lastSent().key(), 1, "\"R-7\"");
  }

  private static RunSimulator fail(RunSimulator run) {
    return run.fail(message(run).key(), 1, "communication", 400);
  }

  private static RunSimulator retry(RunSimulator run) {
    assertThat(run.status()).isEqualTo(RunStatus.FAULTED);
    return run.crash()
        .give(
            new RunInput.Control(
                RunCommand.Verb.RETRY, "user:ada", Optional.empty(), Optional.empty()));
  }

  private static void assertContinuesAfterThePayment(RunSimulator run) {
    assertThat(shown(run)).singleElement().asString().contains("pay", "R-7");
    request(run, "pay", "{\"a\":1}").crash();
    assertThat(run.sent()).hasSize(1);
    assertThat(last(run, SessionCommand.ToolSettled.class).outcome().toString())
        .contains("R-7", "not made again");
  }

  @Test
  void aRejectedCallAsksAgainInAnyWordsAlthoughNoRuleDoes() {
    for (String arguments : List.of("{\"a\":1}", "{\"a\":2}")) {
      RunSimulator run = request(start(PLAIN, "role:boss"), "pay", "{\"a\":1}");
      run.decide(
          run.facts(RunEvent.ApprovalRequested.class).getLast().approvalId(),
          "reject",
          "user:bob",
          "boss");
      request(retry(fail(run.tool("pay", OnUnknownOutcome.ASK))), "pay", arguments);
      assertThat(run.sent()).isEmpty();
      run.decide(
          run.facts(RunEvent.ApprovalRequested.class).getLast().approvalId(),
          "approve",
          "user:bob",
          "boss");
      assertThat(run.sent()).hasSize(1);
    }
  }

  private static RunSimulator approve(RunSimulator run, String... edit) {
    return run.edit(
        run.facts(RunEvent.ApprovalRequested.class).getLast().approvalId(),
        Stream.of(edit).findFirst(),
        Optional.empty(),
        "user:bob",
        "boss");
  }

  private static RunSimulator repeatCallInFlight() {
    RunSimulator run = approve(request(start(PLAIN, "role:boss"), "pay", "{\"a\":1}"));
    return request(retry(fail(run)), "pay", "{\"a\":1}");
  }

  @Test
  void aResultThatArrivesDuringTheApprovalOfARepeatAnswersIt() {
    RunSimulator run = repeatCallInFlight();
    assertThat(approve(run.succeed(run.lastSent().key(), 1, "\"R-7\"")).sent()).hasSize(1);
    assertThat(last(run, SessionCommand.ToolSettled.class).outcome().toString()).contains("R-7");
  }

  @Test
  void anEditedRepeatAsksWhetherItIsMadeAsWell() {
    RunSimulator run = approve(repeatCallInFlight(), "{\"a\":2}");
    assertThat(run.sent()).hasSize(1);
    assertThat(approve(run).lastSent().arguments()).isEqualTo(json("{\"a\":2}"));
  }

  @Test
  void aRetriedRunContinuesEveryTime() {
    RunSimulator run = pay(start(PLAIN));
    for (int i = 0; i < 3; i++) {
      assertContinuesAfterThePayment(retry(fail(run)));
    }
    assertThat(request(run, "pay", "{\"a\":1}").sent()).as("a second call on purpose").hasSize(2);
  }

  @Test
  void afterAnOperatorsRetryAWriteWithOtherArgumentsAsksAPerson() {
    for (String decision : List.of("approve", "reject")) {
      RunSimulator run = request(retry(fail(pay(start(PLAIN)))), "pay", "{\"a\":2}").crash();
      assertThat(run.sent()).hasSize(1);
      run.decide(
          run.facts(RunEvent.ApprovalRequested.class).getLast().approvalId(),
          decision,
          "user:bob",
          "approver");

      assertThat(run.refusal).isEmpty();
      assertThat(run.sent()).hasSize(decision.equals("approve") ? 2 : 1);
    }
  }

  @Test
  void aFurtherWriteAsksNobodyAfterTheEarlierOneOrInTheWorkflowsOwnRetry() {
    RunSimulator caughtUp = request(retry(fail(pay(start(PLAIN)))), "pay", "{\"a\":1}");
    RunSimulator own = fail(pay(start("- t: {try: [" + TASK + "], " + RETRY + "}")));
    RunSimulator child =
        fail(pay(start(PLAIN)))
            .give(
                new RunInput.Control(
                    RunCommand.Verb.RETRY, "run:parent", Optional.empty(), Optional.empty()));
    for (RunSimulator run : List.of(caughtUp, own, child)) {
      assertThat(request(run, "pay", "{\"a\":2}").sent()).hasSize(2);
    }
  }

  @Test
  void anOperatorsRetryContinuesAChildAsARepair() {
    RunSimulator parent =
        start("- c: {run: {workflow: {namespace: ns, name: child, version: latest}}}");
    String key = effects(parent, RunEffect.FindChild.class).getFirst().key();
    StartRun order =
        effects(ChildRunsTest.pinned(parent, key), RunEffect.StartChild.class).getFirst().order();
    RunSimulator child =
        RunSimulator.of(PLAIN)
            .tool("pay", OnUnknownOutcome.ASK)
            .agent("clerk", "pay")
            .give(new RunInput.Start(order, ""));
    Outcome outcome =
        effects(fail(pay(child)), RunEffect.ReportToParent.class).getFirst().outcome();
    retry(parent.give(new RunInput.Performed(key, 1, outcome)));
    String by = effects(parent, RunEffect.StartChild.class).getLast().retriedBy();
    child.give(new RunInput.Control(RunCommand.Verb.RETRY, by, Optional.empty(), Optional.empty()));

    assertThat(request(child, "pay", "{\"a\":2}").sent()).hasSize(1);
    assertThat(child.facts(RunEvent.ApprovalRequested.class)).hasSize(1);
  }

  @Test
  void aParentsRetryThatItsCancellationHasOvertakenTakesNoEffect() {
    RunSimulator parent =
        start("- c: {run: {workflow: {namespace: ns, name: child, version: latest}}}");
    String key = effects(parent, RunEffect.FindChild.class).getFirst().key();
    StartRun order =
        effects(ChildRunsTest.pinned(parent, key), RunEffect.StartChild.class).getFirst().order();
    RunSimulator child = RunSimulator.of(PLAIN).agent("clerk").give(new RunInput.Start(order, ""));
    Outcome outcome = effects(fail(child), RunEffect.ReportToParent.class).getFirst().outcome();
    retry(parent.give(new RunInput.Performed(key, 1, outcome)));
    RunEffect.StartChild delayed = effects(parent, RunEffect.StartChild.class).getLast();
    parent.give(new RunInput.MemoryExceeded(2, RunInput.MemoryExceeded.Bound.RUN, 1)).crash();
    var cancel = effects(parent, RunEffect.CancelChild.class).getLast();
    child.give(
        new RunInput.Control(
            RunCommand.Verb.CANCEL,
            "run:r0",
            Optional.empty(),
            Optional.empty(),
            cancel.unstarted()));

    for (int later = 0; later < 2; later++) {
      child.give(
          new RunInput.Control(
              RunCommand.Verb.RETRY,
              delayed.retriedBy(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              delayed.attempt() + later,
              Optional.empty(),
              Optional.empty()));
      assertThat(child.facts(RunEvent.RunRetried.class)).hasSize(later);
    }
  }

  @Test
  void aTryContinuesAfterAFailureOfTheAgentOrOfALaterTask() {
    assertContinuesAfterThePayment(fail(pay(start("- t: {try: [" + TASK + "], " + RETRY + "}"))));
    String later = "{b: {raise: {error: {type: 'https://example.com/e', status: 500}}}}";
    RunSimulator run = pay(start("- t: {try: [" + TASK + ", " + later + "], " + RETRY + "}"));
    assertContinuesAfterThePayment(run.succeed(message(run).key(), 1, "{}"));
  }

  @Test
  void aLaterIterationIsANewTaskAndAFinishedTaskIsForgotten() {
    RunSimulator run =
        retry(fail(pay(start("- l: {for: {in: '${ [1, 2] }'}, do: [" + TASK + "]}"))));
    assertThat(shown(run.succeed(message(run).key(), 1, "{}"))).isEmpty();
    assertThat(AttemptHistory.of(run.state).calls().isEmpty()).isTrue();
    assertThat(pay(run).sent()).hasSize(2);
  }

  @Test
  void anAgentThatWasAskedByAnotherContinuesToo() {
    RunSimulator run = start(PLAIN);
    String clerk = message(run).key();
    fail(pay(request(run, InternalTools.ASK, "{\"to\":\"payer\",\"message\":\"Pay\"}")));
    retry(run.fail(clerk, 1, "communication", 400));
    assertThat(shown(run)).extracting(EarlierCall::tool).containsExactly(InternalTools.ASK);
    assertContinuesAfterThePayment(
        request(run, InternalTools.ASK, "{\"to\":\"payer\",\"message\":\"Again\"}"));
  }

  @Test
  void aCallInFlightIsResolvedUnderItsKeyUnlessItsAnswerArrivesLate() {
    RunSimulator run = retry(fail(request(start(PLAIN), "pay", "{\"a\":1}")));
    assertThat(shown(run).getFirst().outcome()).isInstanceOf(Outcome.Unknown.class);
    request(run, "pay", "{\"a\":1}").pass(Duration.ofMinutes(5)).crash();
    assertThat(run.sent()).hasSize(1);
    assertThat(run.status()).isEqualTo(RunStatus.WAITING);
    assertThat(run.facts(RunEvent.CallUnknown.class).getLast().key())
        .isEqualTo(run.lastSent().key());

    RunSimulator late = fail(request(start(PLAIN), "pay", "{\"a\":1}"));
    assertContinuesAfterThePayment(retry(late.succeed(late.lastSent().key(), 1, "\"R-7\"")));
  }

  @Test
  void anEditIsReportedAndItsCallIsNotApprovedAgain() {
    RunSimulator run = request(start(PLAIN, "role:boss"), "pay", "{\"a\":1}");
    String approval = "r1-" + run.facts(RunEvent.ApprovalRequested.class).getFirst().id();
    run.edit(approval, Optional.of("{\"a\":2}"), Optional.empty(), "user:bob", "boss");
    run.succeed(run.lastSent().key(), 1, "\"R-7\"");
    assertThat(last(run, SessionCommand.ToolSettled.class).edited()).contains(json("{\"a\":2}"));
    assertThat(shown(retry(fail(run))).getFirst().arguments()).isEqualTo(json("{\"a\":2}"));
    assertContinuesAfterThePayment(run);
    assertThat(last(run, SessionCommand.ToolSettled.class).edited()).contains(json("{\"a\":2}"));
  }

  @Test
  void aForkContinuesATaskThatFailedOrWasInProgress() {
    for (RunSimulator run : List.of(pay(start(PLAIN)), fail(pay(start(PLAIN))))) {
      var fork =
          new ForkRun(
              "r0",
              run.state.nextSeq() - 1,
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              "user:bob",
              Optional.empty());
      assertContinuesAfterThePayment(
          run.give(
              new RunInput.Forked(fork, run.now, List.of(), Optional.empty(), Optional.empty())));
    }
  }

  @Test
  void aTryContinuesAChildThatFailedInAnAgentTaskOnceForEachAttempt() {
    RunSimulator parent =
        start(
            "- t: {try: [{c: {run: {workflow: {namespace: ns, name: child, version: latest}}}}], "
                + RETRY
                + "}");
    String key = effects(parent, RunEffect.FindChild.class).getFirst().key();
    StartRun order =
        effects(ChildRunsTest.pinned(parent, key), RunEffect.StartChild.class).getFirst().order();
    RunSimulator child = RunSimulator.of(PLAIN).agent("clerk").give(new RunInput.Start(order, ""));
    Outcome outcome = effects(fail(child), RunEffect.ReportToParent.class).getFirst().outcome();
    parent.give(new RunInput.Performed(key, 1, outcome));
    RunEffect.StartChild again = effects(parent, RunEffect.StartChild.class).getLast();
    assertThat(again.retry()).isTrue();
    assertThat(again.retriedBy()).startsWith("run:");
    assertThat(again.child().id()).isEqualTo(key);

    int settled = parent.facts(RunEvent.CallSettled.class).size();
    parent.give(new RunInput.Performed(key, 1, outcome)).crash();
    assertThat(parent.facts(RunEvent.CallSettled.class)).as("an old failure").hasSize(settled);
    var poll = (RunEffect.StartChild) parent.standing().getFirst();
    assertThat(poll.withRetryRepeated()).isEqualTo(again);

    var retry =
        new RunInput.Control(
            RunCommand.Verb.RETRY,
            again.retriedBy(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            again.attempt(),
            Optional.empty(),
            Optional.empty());
    fail(child.give(retry)).give(retry);
    assertThat(child.facts(RunEvent.RunRetried.class)).as("a repeated retry").hasSize(1);
    var report = effects(child, RunEffect.ReportToParent.class).getLast();
    parent.give(new RunInput.Performed(key, report.attempt(), report.outcome()));
    assertThat(parent.facts(RunEvent.CallSettled.class)).as("a new failure").hasSize(settled + 1);
  }

  @Test
  void aFailedCrewThatAnAgentCallsAgainContinues() {
    var crew =
        new ToolDefinition(
            "crew.pay",
            "builtin",
            "Pays",
            Json.object(),
            Optional.empty(),
            ToolRisk.WRITE,
            OnUnknownOutcome.IDEMPOTENT,
            Duration.ofSeconds(10),
            List.of(),
            Json.object());
    for (boolean sameAttempt : List.of(true, false)) {
      RunSimulator run = RunSimulator.of(PLAIN).tool(crew).agent("clerk", "crew.pay").start("{}");
      String key =
          effects(request(run, "crew.pay", "{}"), RunEffect.FindChild.class).getFirst().key();
      var error = WorkflowError.standard("runtime", 500, "Failed", "why", "/do/1");
      var failure = new Outcome.Failed("runtime", 500, "why", Optional.empty(), Optional.of(error));
      ChildRunsTest.pinned(run, key).give(new RunInput.Performed(key, 1, failure.asContinuable()));
      request(sameAttempt ? run : retry(fail(run)), "crew.pay", "{}");
      assertThat(effects(run, RunEffect.StartChild.class).getLast().retry()).isTrue();
      run.succeed(key, 1, "\"paid\"").crash();
      assertThat(last(run, SessionCommand.ToolSettled.class).outcome())
          .isInstanceOf(Outcome.Succeeded.class);
    }
  }

  @Test
  void theKeptCallsSurviveASnapshot() throws Exception {
    RunSimulator run = fail(request(pay(start(PLAIN)), "pay", "{\"a\":2}"));
    assertThat(AttemptHistory.of(run.state).calls()).isNotEmpty();
    var snapshot = RunSnapshot.of(run.state, "head", false);
    assertThat(StoredSnapshots.read(StoredSnapshots.write(snapshot))).isEqualTo(snapshot);
  }
}
