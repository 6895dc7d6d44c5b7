package io.signalbox.engine.run.interpreter;

import static io.signalbox.engine.run.interpreter.RunSimulator.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.definition.RetriedWrites;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator's retry or migration repeats no write, and leaves no wanted one out. */
class RepairHandlerTest {
  /** An expression that fails until a migration replaces it. */
  private static final String MISTAKE = "({} + 1)";

  private static final String BAD_OUTPUT = "output: {as: '" + MISTAKE + "'}";
  private static final String PAY = "call: tool, with: {tool: pay, arguments: {amount: 5}}";
  private static final String SHIP = "call: tool, with: {tool: ship}";
  private static final String LOOK = "call: tool, with: {tool: look}";
  private static final String ASK =
      "- ask: {call: approval, with: {title: Pay, approvers: ['role:boss']}}\n";
  private static final String RAISE =
      "{fail: {raise: {error: {type: 'https://a.example/x', status: 502}}}}";
  private static final String UNDO =
      "metadata: {signalbox: {compensate: [{undo: {call: tool, with: {tool: refund}}}]}}";

  private final Set<String> down = new HashSet<>();
  private String tasks = "- none: {set: {a: 1}}";
  private RunSimulator run = RunSimulator.of(tasks);
  private int served;

  private void define(String yaml) {
    tasks =
        yaml.replace("PAY", PAY)
            .replace("SHIP", SHIP)
            .replace("LOOK", LOOK)
            .replace("BAD", BAD_OUTPUT)
            .replace("RAISE", RAISE)
            .replace("UNDO", UNDO);
    run =
        RunSimulator.of(tasks)
            .tool("look", ToolRisk.READ, OnUnknownOutcome.IDEMPOTENT)
            .agent("clerk", "pay");
    Stream.of("pay", "ship", "refund").forEach(it -> run.tool(it, OnUnknownOutcome.ASK));
  }

  private void start(String yaml) {
    define(yaml);
    run.start("{}");
    serve();
  }

  /** Answers each call with its own key, unless its tool is down. */
  private void serve() {
    while (served < run.effects.size()) {
      switch (run.effects.get(served++)) {
        case RunEffect.SendCall(Perform it) when down.contains(toolOf(it)) ->
            run.fail(it.key(), it.attempt(), "validation", 422);
        case RunEffect.SendCall(Perform it) ->
            run.succeed(it.key(), it.attempt(), "{\"key\":\"" + it.key() + "\"}");
        case RunEffect.Publish it -> run.succeed(it.key(), 1, "{}");
        default -> {}
      }
    }
  }

  private static String toolOf(Perform call) {
    return call.tool().map(ToolDefinition::name).orElse("other");
  }

  private List<String> sent() {
    return run.sent().stream().map(RepairHandlerTest::toolOf).toList();
  }

  private void requestRetry(String... task) {
    run.give(
        new RunInput.Control(
            RunCommand.Verb.RETRY, "user:ada", Optional.empty(), Stream.of(task).findFirst()));
  }

  private void retry(String... task) {
    requestRetry(task);
    assertThat(run.refusal).isEmpty();
    serve();
    run.crash();
  }

  private void migrate(String from, String to) {
    tasks = tasks.replace(from, to);
    run.migrate(tasks);
  }

  private void repair() {
    assertThat(run.status()).isEqualTo(RunStatus.FAULTED);
    migrate(MISTAKE, "(.)");
    retry();
  }

  private List<RunEvent.ApprovalRequested> requests() {
    return run.facts(RunEvent.ApprovalRequested.class);
  }

  private void decide(String decision) {
    String id = requests().getLast().approvalId();
    RunState before = run.state;
    int turn = run.turns.size();
    run.decide(id, decision, "user:bob", "boss", "approver");
    assertThat(RunViews.decidedApproval(RunSimulator.RUN, before, run.turns.get(turn).facts(), id))
        .isPresent();
    assertThat(run.refusal).isEmpty();
    serve();
  }

  private void assertCompletedWith(String... calls) {
    assertThat(run.status()).as("%s", run.view()).isEqualTo(RunStatus.COMPLETED);
    assertThat(sent()).containsExactly(calls);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PAY",
        "call: http, with: {method: post, endpoint: 'https://a.example/'}",
        "call: http, with: {method: delete, endpoint: 'https://a.example/'}",
        "run: {shell: {command: 'true'}}",
        "run: {shell: {command: 'true'}, await: false}",
        "emit: {event: {with: {type: paid, source: 'https://a.example/'}}}",
        "do: [{pay: {PAY}}]",
        "for: {in: '[1, 2, 3]'}, do: [{pay: {PAY}}]",
        "call: map, with: {in: '[1, 2, 3]', do: [{pay: {PAY}}]}",
        "call: map, with: {in: '[1, 2, 3]', do: [{pay: {PAY, BAD}}]}",
        "fork: {branches: [{a: {PAY}}, {b: {PAY}}]}"
      })
  void aMistakeAfterAWriteIsRepairedWithoutASecondOne(String task) {
    start("- work: {" + task + ", BAD}");
    int effects = run.effects.size();
    run.pass(Duration.ofMinutes(1));
    retry();
    retry();
    repair();

    assertThat(run.status()).isEqualTo(RunStatus.COMPLETED);
    assertThat(run.effects).isNotEmpty().hasSize(effects);
  }

  @Test
  void aTimedOutGroupReadsAgainAndMakesOnlyItsRemainingWrite() {
    start(
        "- all: {do: [{look: {LOOK}}, {pay: {PAY}}, {rest: {wait: PT5S}}, {ship: {SHIP}}], timeout: {after: PT1S}}");
    run.pass(Duration.ofSeconds(2));
    migrate("PT1S", "PT1M");
    retry();
    run.pass(Duration.ofSeconds(6));
    serve();

    assertCompletedWith("look", "pay", "look", "ship");
  }

  @Test
  void reorderedItemsKeepTheirOwnResultsAndANewItemIsSent() {
    start(
        "- all: {call: map, with: {in: '[1, 2]', do: [{pay: {call: tool, with: {tool: pay, arguments: {n: '${ $item }'}}}}]}, BAD}");
    migrate("[1, 2]", "[2, 1, 3]");
    repair();

    assertCompletedWith("pay", "pay", "pay");
    assertThat(run.output().findValuesAsText("key"))
        .isEqualTo(Stream.of(1, 0, 2).map(it -> run.sent().get(it).key()).toList());
  }

  @Test
  void aJumpBackToAWriteIsNewWork() {
    start(
        """
        - pay: {PAY, export: {as: '{n: ($context.n + 1)}'}}
        - rest: {wait: PT1S}
        - again: {switch: [{more: {when: '$context.n < 2', then: pay}}]}""");
    down.add("pay");
    run.pass(Duration.ofSeconds(2));
    serve();
    down.clear();
    retry();
    run.pass(Duration.ofSeconds(2));

    assertCompletedWith("pay", "pay", "pay");
  }

  @Test
  void aRestartedLoopDoesNotExportTwice() {
    start(
        "- all: {for: {in: '[1, 2]'}, do: [{pay: {PAY, export: {as: '{sum: ($context.sum + 5)}'}}}], BAD}");
    repair();

    assertThat(run.state.context().path("sum").asInt()).isEqualTo(10);
  }

  @ParameterizedTest
  @ValueSource(strings = {"approve", "reject"})
  void changedArgumentsAskAPerson(String decision) {
    start("- pay: {PAY, BAD}");
    migrate("amount: 5", "amount: 6");
    repair();
    assertThat(sent()).hasSize(1);
    assertThat(requests().getLast().details().findValuesAsText("amount")).containsExactly("5", "6");
    decide(decision);

    assertThat(sent()).hasSize(decision.equals("approve") ? 2 : 1);
    assertThat(run.output().path("key").asText()).isEqualTo(run.lastSent().key());
    assertThat(run.timeline().calls())
        .filteredOn(it -> it.state() != CallState.REJECTED)
        .hasSameSizeAs(sent())
        .allMatch(
            it -> it.request().event().target().equals("pay") && it.state() == CallState.SUCCEEDED);
  }

  @Test
  void anApprovedRepeatStillNeedsTheToolsOwnApproval() {
    start("- pay: {PAY, BAD}");
    run.tool("pay", OnUnknownOutcome.ASK, "role:boss");
    migrate("amount: 5", "amount: 6");
    repair();
    decide("approve");
    assertThat(sent()).hasSize(1);
    decide("approve");

    assertCompletedWith("pay", "pay");
  }

  @Test
  void aCallThatAnApproverEditedIsReusedWithoutAQuestion() {
    define("- pay: {PAY, BAD}");
    run.tool("pay", OnUnknownOutcome.ASK, "role:boss").start("{}");
    run.edit(
        requests().getLast().approvalId(),
        Optional.of("{\"amount\":4}"),
        Optional.empty(),
        "user:bob",
        "boss");
    serve();
    repair();

    assertCompletedWith("pay");
  }

  @Test
  void aWriteThatIsStillInFlightIsAwaited() {
    define("- pay: {PAY, timeout: {after: PT1S}}");
    run.start("{}").pass(Duration.ofSeconds(2));
    retry();

    assertCompletedWith("pay");
  }

  @Test
  void anAgentThatHasWrittenKeepsItsAnswer() {
    start("- all: {do: [{ask: {call: agent, with: {agent: clerk, message: Pay}}}], BAD}");
    String key = run.facts(RunEvent.CallDispatched.class).getFirst().key();
    run.give(
        new RunInput.ToolRequested(
            new SessionId("default", "clerk", key),
            key,
            "c1",
            "pay",
            json("{}"),
            Optional.empty()));
    serve();
    run.succeed(key, 1, "{\"text\":\"Paid\"}");
    repair();

    assertCompletedWith("pay");
    assertThat(run.output().path("text").asText()).isEqualTo("Paid");
  }

  @Test
  void aRestartedGroupKeepsTheCallbackOfItsWrite() {
    start("- all: {do: [{pay: {PAY}}, {hear: {listen: {to: {one: {with: {type: paid}}}}}}], BAD}");
    deliver("e1", "7");
    repair();

    assertCompletedWith("pay");
    assertThat(run.output()).isEqualTo(json("[7]"));
  }

  private void deliver(String id, String data) {
    run.give(
        new RunInput.Delivered(
            run.facts(RunEvent.ListenStarted.class).getLast().subscription(),
            SimulatedEvents.event(id, "paid", data)));
  }

  @Test
  void theEventOfARepairedListenTaskDoesNotReachTheNextOneToo() {
    String hear = "listen: {to: {one: {with: {type: paid}}}}";
    start("- first: {" + hear + ", BAD}\n- second: {" + hear + "}");
    deliver("e1", "1");
    repair();
    deliver("e1", "1");
    deliver("e2", "2");

    assertThat(run.output()).isEqualTo(json("[2]"));
  }

  @Test
  void theWorkflowsOwnRetryRepeatsAWriteAndTheOperatorsKeepsTheLastOne() {
    down.add("ship");
    start(
        "- all: {try: [{pay: {PAY, export: {as: .}}}, {ship: {SHIP}}], catch: {retry: {delay: PT0S, limit: {attempt: {count: 1}}}}}");
    down.clear();
    retry();

    assertCompletedWith("pay", "ship", "pay", "ship", "ship");
    assertThat(run.state.context().path("key").asText()).isEqualTo(run.sent().get(2).key());
  }

  @ParameterizedTest
  @ValueSource(strings = {"/do/0/all", "/do/0/all/try/1/ship"})
  void aNamedTaskLeavesTheHandlerThatRaisedTheError(String task) {
    down.add("ship");
    start("- all: {try: [{pay: {PAY}}, {ship: {SHIP}}], catch: {do: [RAISE]}}");
    down.clear();
    retry();
    assertThat(run.status()).isEqualTo(RunStatus.FAULTED);
    retry(task);

    assertCompletedWith("pay", "ship", "ship");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/do/0/all", "/do/0/all/try/1/ship"})
  void aCompensatedWriteIsMadeAgain(String task) {
    down.add("ship");
    start(
        "- all: {try: [{pay: {PAY, UNDO}}, {ship: {SHIP}}], catch: {do: [{back: {call: compensate}}, RAISE]}}");
    down.clear();
    retry(task);

    assertCompletedWith("pay", "ship", "refund", "pay", "ship");
  }

  @Test
  void aWriteWhoseCompensationFailedAsksAPerson() {
    down.addAll(Set.of("ship", "refund"));
    start(
        "- all: {try: [{pay: {PAY, UNDO}}, {ship: {SHIP}}], catch: {do: [{back: {call: compensate}}, RAISE]}}");
    down.clear();
    retry("/do/0/all");
    decide("reject");

    assertCompletedWith("pay", "ship", "refund", "ship");
  }

  @Test
  void aRunThatCompensatesAlsoUndoesTheWriteWhoseOutputFailed() {
    start("- ship: {SHIP, UNDO}\n- pay: {PAY, UNDO, BAD}");

    assertThat(sent()).containsExactly("ship", "pay", "refund", "refund");
  }

  @Test
  void aReusedWriteIsCompensatedOnce() {
    start("- pay: {PAY, UNDO, BAD}\n- RAISE");
    repair();

    assertThat(sent()).containsExactly("pay", "refund");
  }

  @Test
  void aRetryStartsAtAnEarlierReadOnlyIfNoWriteHasFollowed() {
    down.add("ship");
    start(
        "- early: {LOOK}\n- all: {do: [{pay: {PAY}}, {look: {LOOK}}]}\n- ship: {SHIP}\n- later: {set: {a: 1}}");
    down.clear();
    for (String task : List.of("/do/0/early", "/do/1/all/do/0/pay", "/do/3/later", "/none")) {
      requestRetry(task);
      assertThat(run.refusal).as(task).containsInstanceOf(Refusal.Conflict.class);
    }
    retry("/do/1/all/do/1/look");

    assertCompletedWith("look", "pay", "look", "ship", "look", "ship");
  }

  @Test
  void aRetryFromBeforeAnApprovalAsksAgainAndCannotSkipItsRejection() {
    down.add("pay");
    start("- look: {LOOK}\n" + ASK + "- pay: {PAY}");
    decide("approve");
    retry("/do/0/look");
    decide("reject");
    requestRetry("/do/2/pay");

    assertThat(run.refusal).containsInstanceOf(Refusal.Conflict.class);
  }

  @Test
  void aRetryThatNamesItsFaultIsRefusedAfterAnotherFault() {
    down.add("pay");
    start("- pay: {PAY}");
    Optional<Instant> fault = RunViews.endTime(run.state.phase());
    var retry =
        new RunInput.Control(
            RunCommand.Verb.RETRY,
            "user:ada",
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            0,
            fault,
            Optional.empty());
    run.now = run.now.plusSeconds(1);
    run.give(retry);
    serve();
    assertThat(sent()).containsExactly("pay", "pay");

    run.give(retry);
    assertThat(run.refusal.flatMap(Refusal::code))
        .isEqualTo(ErrorCode.RUN_STATE_CONFLICT.asField());
    assertThat(sent()).containsExactly("pay", "pay");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ASK + "- pay: {PAY, BAD}\n- ship: {SHIP}",
        "- all:\n    BAD\n    do:\n    " + ASK + "    - pay: {PAY}\n- ship: {SHIP}"
      })
  void aMigrationThatChangesNoWriteKeepsTheApproval(String yaml) {
    start(yaml);
    decide("approve");
    repair();

    assertCompletedWith("pay", "ship");
    assertThat(requests()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "amount: 5>amount: 5000",
        "to: Ada>to: Eve",
        "title: Pay>title: Other",
        "- pay:>- other:"
      })
  void aMigrationThatChangesWhatWasApprovedAsksTheApproversAgain(String change) {
    start(
        ASK
            + "- rest: {wait: PT1S}\n- prepare: {set: {to: Ada}}\n- pay: {call: tool, with: {tool: pay, arguments: {amount: 5, to: '${ .to }'}}}");
    decide("approve");
    migrate(change.substring(0, change.indexOf('>')), change.substring(change.indexOf('>') + 1));
    run.pass(Duration.ofSeconds(2));
    assertThat(requests().getLast().approvers()).containsExactly("role:boss");
    decide("reject");
    retry();
    assertThat(sent()).isEmpty();
    decide("approve");

    assertCompletedWith("pay");
  }

  @Test
  void aCallThatWasAbandonedBeforeARetryDoesNotTimeOutAgain() {
    define(
        """
        - t: {try: [{pay: {PAY, timeout: {after: PT1S}}}], catch: {}}
        - book: {set: {a: 1}, BAD}
        - rest: {wait: PT1H}""");
    run.start("{}").pass(Duration.ofSeconds(2));
    served = run.effects.size();
    repair();

    assertThat(run.pass(Duration.ofMinutes(1)).status()).isEqualTo(RunStatus.WAITING);
  }

  @Test
  void aQuestionAboutAChildShowsOnlyTheArgumentsOfItsTask() {
    start(ASK + "- c: {run: {workflow: {namespace: ns, name: child, version: 1.0.0}}, BAD}");
    decide("approve");
    String key = ChildRunsTest.effects(run, RunEffect.FindChild.class).getLast().key();
    ChildRunsTest.pinned(run, key).succeed(key, 1, "{}");
    migrate("version: 1.0.0", "version: 9.0.0");
    repair();
    assertThat(requests().getLast().details().at("/now/arguments").toString())
        .contains("9.0.0")
        .doesNotContain("repairs");

    decide("approve");
    assertThat(run.facts(RunEvent.CallDispatched.class).getLast().arguments().at("/repairs/runs"))
        .hasSize(1);
  }

  @Test
  void deploymentWarnsOnlyWhereTheWorkflowsOwnRetryWouldRepeatAWrite() {
    Map.of(
            "{pay: {PAY}}, {look: {LOOK}}",
            1,
            "{pay: {PAY, BAD}}",
            1,
            "{each: {for: {in: .a}, do: [{pay: {PAY}}]}}",
            1,
            "{pay: {PAY}}",
            0,
            "{look: {LOOK}}, {pay: {PAY}}",
            0,
            "{a: {LOOK}}, {b: {LOOK}}",
            0)
        .forEach(
            (body, warnings) -> {
              define("- all: {try: [" + body + "], catch: {retry: {delay: PT1S}}}");
              assertThat(RetriedWrites.findWarnings(run.definition, run.rules()::tool))
                  .as(body)
                  .hasSize(warnings);
            });
  }

  @Test
  void aRunThatFaultedWhileHandlingAnEventIsRepaired() {
    start(
        "- hear: {listen: {to: {any: [{with: {type: paid}}], until: 'length == 2'}}, foreach: {do: [{pay: {PAY, BAD}}]}}");
    deliver("e1", "1");
    serve();
    repair();
    deliver("e2", "2");
    serve();

    assertCompletedWith("pay", "pay");
  }

  @Test
  void aRestartedListenTaskWithOtherDataTakesItsEventAgain() {
    start(
        "- all: {do: [{look: {LOOK}}, {hear: {listen: {to: {one: {with: {type: paid}}}}}}], BAD}");
    deliver("e1", "1");
    repair();
    deliver("e1", "1");

    assertThat(run.output()).isEqualTo(json("[1]"));
  }

  @ParameterizedTest
  @CsvSource({
    "post,502,reject,1",
    "post,504,approve,2",
    "post,500,none,2",
    "post,503,none,2",
    "put,504,none,2"
  })
  void onlyAProxysErrorMakesTheRetryOfAnHttpWriteAsk(
      String method, int status, String decision, int calls) {
    define("- pay: {call: http, with: {method: " + method + ", endpoint: 'https://a.example/'}}");
    run.start("{}");
    var answer = new Outcome.Failed("communication", status, "no answer", Optional.empty());
    run.give(
        new RunInput.Performed(
            run.lastSent().key(), 1, new Outcome.Unknown("no answer", Optional.of(answer), false)));
    served = run.effects.size();
    retry();
    if (!decision.equals("none")) {
      assertThat(sent()).hasSize(1);
      decide(decision);
    }

    assertThat(run.status()).isEqualTo(RunStatus.COMPLETED);
    assertThat(sent()).hasSize(calls);
  }
}
