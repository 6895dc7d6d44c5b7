package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.dryrun.DryRunExecutor;
import io.signalbox.engine.run.interpreter.decision.RunBounds;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.incidents.diagnosis.DiagnosisHistory;
import io.signalbox.incidents.diagnosis.RunDiagnoser;
import io.signalbox.incidents.diagnosis.RunDiagnosis;
import io.signalbox.incidents.diagnosis.RunDiagnosis.Alike;
import io.signalbox.incidents.diagnosis.RunDiagnosis.Cause;
import io.signalbox.incidents.diagnosis.RunDiagnosis.Kind;
import io.signalbox.incidents.diagnosis.RunDiagnosis.State;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.catalog.TaskStub;
import io.signalbox.protocol.catalog.WorkflowCatalog.DryRun;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that the diagnosis finds faults injected into real runs and reports none in healthy runs.
 */
class DiagnosisTest {
  private static final int RUNS = 500;

  private static RunDiagnosis of(RunSimulator play) {
    return RunDiagnoser.diagnose(
        RunSimulator.RUN.id(), past(play), play.source(), Alike.NONE, play.now);
  }

  private static DiagnosisHistory past(RunSimulator play) {
    DiagnosisHistory past = new DiagnosisHistory();
    play.turns.forEach(past::append);
    return past;
  }

  private static boolean right(Cause cause, Kind kind) {
    return cause.kind() == kind
        && (kind == Kind.INPUT ? cause.task().isEmpty() : cause.task().endsWith("/bad"));
  }

  @Test
  @Tag("long")
  void theFaultyStepRanksFirstAndAlmostAlwaysInTheTopThree() {
    int first = 0;
    int amongThree = 0;
    TreeMap<Kind, Integer> missed = new TreeMap<>();
    List<String> told = new ArrayList<>();
    for (int seed = 0; seed < RUNS; seed++) {
      Kind kind = FaultyRun.KINDS.get(seed % FaultyRun.KINDS.size());
      RunDiagnosis found = of(new FaultyRun(seed, Optional.of(kind)).run().play);
      List<Cause> causes = found.causes();
      if (!causes.isEmpty() && right(causes.getFirst(), kind)) {
        first++;
      } else {
        missed.merge(kind, 1, Integer::sum);
        told.add(seed + " " + kind + ": " + found.state() + " " + causes);
      }
      if (causes.stream().limit(3).anyMatch(it -> right(it, kind))) {
        amongThree++;
      }
    }

    String what = missed + "\n" + String.join("\n", told.subList(0, Math.min(12, told.size())));
    assertThat(first).as(what).isGreaterThanOrEqualTo(RUNS * 95 / 100);
    assertThat(amongThree).as(what).isGreaterThanOrEqualTo(RUNS * 99 / 100);
  }

  @Test
  @Tag("long")
  void aHealthyRunHasNoCause() {
    long blamed =
        IntStream.range(0, RUNS)
            .mapToObj(seed -> new FaultyRun(seed, Optional.empty()).run().play)
            .filter(it -> it.status() == RunStatus.COMPLETED) // some fail for good by chance
            .map(DiagnosisTest::of)
            .filter(it -> it.state() != State.WELL || !it.causes().isEmpty())
            .count();
    assertThat(blamed).isLessThanOrEqualTo(RUNS / 100);
  }

  @Test
  void onlyACrewOfEarlierTemplatesCountsAsStoppedBecauseItHasUsedAllItsTurns() {
    String crew =
        """
        document: {dsl: '1.0.3', namespace: crews, name: c, version: '1.0.0', metadata: {crewTemplate: %s}}
        do: [{result: {set: {ended: [maxTurns]}}}]
        """;
    assertThat(of(RunSimulator.whole(crew.formatted(2)).start("{}")).state())
        .isEqualTo(State.DEGRADED);
    assertThat(of(RunSimulator.whole(crew.formatted(3)).start("{}")).state()).isEqualTo(State.WELL);
  }

  @Test
  void anAnswerThatLacksWhatALaterStepNeedsIsTheFirstCause() {
    RunSimulator play =
        RunSimulator.of(
                """
                - look: { call: tool, with: { tool: look } }
                - note: { set: { sum: '${ .total }', n: 1 } }
                - twice: { set: { sum: '${ .sum * 2 }' } }
                """)
            .tool("look", OnUnknownOutcome.ASK)
            .start("{\"total\":5}");
    play.succeed(play.lastSent().key(), 1, "{\"count\":3}");
    RunDiagnosis found = of(play);
    assertThat(found.causes().getFirst().task()).isEqualTo("/do/0/look");
    assertThat(found.causes().getFirst().kind()).isEqualTo(Kind.RESULT);
    assertThat(found.chain().getLast().why()).startsWith("the run failed");
  }

  private static RunSimulator agentWithFailingTool(int calls) {
    RunSimulator play =
        RunSimulator.of("- ask: { call: agent, with: { agent: clerk, message: Go } }")
            .tool("look", ToolRisk.READ, OnUnknownOutcome.IDEMPOTENT)
            .agent("clerk", "look")
            .start("{}");
    for (int i = 0; i < calls; i++) {
      request(play, "look", i).fail(play.lastSent().key(), 1, "communication", 503);
    }
    return play;
  }

  private static String agentKey(RunSimulator play) {
    return play.facts(RunEvent.CallDispatched.class).getFirst().key();
  }

  private static RunSimulator request(RunSimulator play, String tool, int n) {
    return play.give(
        new RunInput.ToolRequested(
            new SessionId("default", "clerk", "s"),
            agentKey(play),
            "c" + play.state.nextSeq(),
            tool,
            Json.object().put("n", n),
            Optional.empty()));
  }

  private static RunSimulator reachLimit(RunSimulator play) {
    Outcome limit =
        new Outcome.Failed("runtime", 500, "no reply within 3 calls", Optional.empty())
            .withCode(ErrorCode.LIMIT_EXCEEDED);
    return play.give(new RunInput.Performed(agentKey(play), 1, limit));
  }

  @Test
  void theToolThatKeptFailingComesBeforeTheAgentsLimit() {
    RunDiagnosis found = of(reachLimit(agentWithFailingTool(3)));
    assertThat(found.causes()).extracting(Cause::kind).containsExactly(Kind.TOOL_ERROR, Kind.LIMIT);
    assertThat(found.causes().getFirst().why()).contains("look failed with 503", "3 calls");
    assertThat(of(reachLimit(agentWithFailingTool(0))).next())
        .contains("limit")
        .doesNotContain("service");
  }

  @Test
  void aRunThatWentOnAfterAFailedOrDeniedCallIsNotWell() {
    for (RunSimulator play :
        List.of(agentWithFailingTool(1), request(agentWithFailingTool(0), "pay", 0))) {
      RunDiagnosis found = of(play.succeed(agentKey(play), 1, "{}"));
      assertThat(play.status()).isEqualTo(RunStatus.COMPLETED);
      assertThat(found.state()).isEqualTo(State.DEGRADED);
      assertThat(found.next()).doesNotContain("No action");
    }
  }

  @Test
  void aCallThatWasMadeAgainAndSucceededIsNoCause() {
    RunSimulator play = request(agentWithFailingTool(1), "look", 0);
    play.succeed(play.lastSent().key(), 1, "{}").succeed(agentKey(play), 1, "{}");
    assertThat(of(play).state()).isEqualTo(State.WELL);
    assertThat(of(play).next()).contains("made again");
  }

  @Test
  void aQueuedWriteComesAfterTheWaitThatHoldsItUp() {
    RunSimulator play =
        agentWithFailingTool(0)
            .tool("pay", OnUnknownOutcome.ASK, "user:bob")
            .tool("mail", OnUnknownOutcome.ASK)
            .agent("clerk", "pay", "mail");
    request(request(play, "pay", 0), "mail", 0).tool("pay", OnUnknownOutcome.ASK, "user:eve");
    play.decide(
        play.facts(RunEvent.ApprovalRequested.class).getFirst().approvalId(),
        "approve",
        "user:bob");
    List<Cause> causes = of(play).causes();
    assertThat(causes).extracting(Cause::kind).containsExactly(Kind.APPROVAL, Kind.TIMER);
    assertThat(causes.getLast().why()).contains("earlier writes", "pay");
  }

  @Test
  void aTimeoutNamesTheSlowBranch() {
    RunSimulator play =
        RunSimulator.of(
                """
                - both:
                    timeout: { after: PT5S }
                    fork: { branches: [ { slow: { wait: PT1H } }, { quick: { set: { a: 1 } } } ] }
                """)
            .start("{}")
            .pass(Duration.ofSeconds(5));
    assertThat(of(play).causes())
        .extracting(Cause::task)
        .containsExactly("/do/0/both/fork/branches/0/slow", "/do/0/both");
    assertThat(of(play).next()).contains("timeout").doesNotContain("service");
  }

  @Test
  void aCancelledRunWithAnUnknownWriteNeedsAPerson() {
    RunSimulator play =
        RunSimulator.of("- pay: { call: tool, with: { tool: pay } }")
            .tool("pay", OnUnknownOutcome.ASK)
            .start("{}")
            .give(
                new RunInput.Control(
                    RunCommand.Verb.CANCEL, "user:ada", Optional.empty(), Optional.empty()));
    assertThat(of(play).state()).isEqualTo(State.DEGRADED);
    assertThat(of(play.pass(Duration.ofMinutes(1))).state()).isEqualTo(State.STUCK);
    assertThat(of(play).causes()).extracting(Cause::kind).containsExactly(Kind.UNKNOWN_OUTCOME);
    assertThat(of(play).next()).contains(resolveCommand(play)).doesNotContain("retry");
    assertThat(of(play.succeed(play.lastSent().key(), 1, "{}")).state()).isEqualTo(State.WELL);
  }

  private static String resolveCommand(RunSimulator play) {
    return "`signalbox runs resolve %s succeeded --call %s --reason \"I checked it.\"`"
        .formatted(RunSimulator.RUN.id(), play.view().waitingFor().getFirst().id().orElseThrow());
  }

  @Test
  void anUnknownOutcomeComesWithTheCommandThatResolvesIt() {
    RunSimulator play =
        RunSimulator.of("- pay: { call: tool, with: { tool: pay } }")
            .tool("pay", OnUnknownOutcome.ASK)
            .start("{}")
            .pass(Duration.ofMinutes(1));
    assertThat(of(play).next()).contains(resolveCommand(play), "`retry`");
  }

  private static RunSimulator startJob() {
    return RunSimulator.whole(
            """
            document: { dsl: '1.0.3', namespace: signalbox, name: job, version: '1.0.0' }
            do: [{ job: { call: job, with: { idle: PT48H } } }]
            """)
        .start("{}");
  }

  private static RunSimulator requestAction(RunSimulator job, String process, String description) {
    var action =
        new JobRequest.Tool(
                "pay",
                "pay",
                Json.object(),
                Optional.empty(),
                Optional.of("step"),
                Optional.empty(),
                Optional.empty())
            .withAction(RunSimulator.json(description));
    return job.give(
        new RunInput.JobRequested(
            action,
            "user:ada",
            Optional.of(JobRequest.PROCESS + process),
            "ticket-" + process,
            Optional.empty(),
            false));
  }

  private static RunSimulator beginAction(RunSimulator job, String process, String description) {
    var sent = requestAction(job, process, description).lastSent();
    Outcome handOver = ClientTool.handOver(Json.object());
    return job.give(
        new RunInput.Performed(
            sent.key(), sent.attempt(), handOver, Optional.empty(), Optional.empty()));
  }

  @Test
  void theCommandForAnInterruptedActionAsksForItsResult() {
    RunSimulator job = beginAction(startJob(), "a", "{}").pass(Duration.ofMinutes(1));
    String options = " --call " + job.lastSent().key() + " --reason \"I checked it.\"`";
    String resolve = "`signalbox runs resolve " + RunSimulator.RUN.id();
    assertThat(of(job).next())
        .contains(resolve + " succeeded --result JSON" + options, resolve + " retry" + options);
  }

  @Test
  void aJobWhoseAgentKeepsCrashingInAnActionIsNotWell() {
    String idempotent = "{\"idempotent\":true}";
    RunSimulator job = startJob();
    for (String process : List.of("a", "b")) {
      assertThat(of(beginAction(job, process, idempotent)).state()).isEqualTo(State.WELL);
      job.pass(Duration.ofMinutes(1)).pass(Duration.ofMinutes(1));
    }
    RunDiagnosis found = of(beginAction(job, "c", idempotent));
    assertThat(found.state()).isEqualTo(State.WAITING);
    assertThat(found.causes().getFirst().why()).contains("pay has begun 3 times");
    assertThat(found.next()).contains("agent's log");
  }

  @Test
  void anActionThatIsNotCollectedNeedsItsAgent() {
    RunSimulator job =
        requestAction(startJob(), "a", "{\"approval\":{\"approvers\":[\"user:bob\"]}}");
    assertThat(of(job).next()).isEqualTo("One of the approvers has to decide.");
    job.decide(job.view().waitingFor().getFirst().id().orElseThrow(), "approve", "user:bob");
    assertThat(of(job).state()).isEqualTo(State.WAITING);
    assertThat(of(job).next()).contains("must be running", "start it again with the same job name");
  }

  @Test
  void anApprovalIsNamedBeforeAnOlderWaitThatNeedsNoPerson() {
    RunSimulator play =
        RunSimulator.of(
                """
                - both:
                    fork:
                      branches:
                        - pause: {wait: PT1H}
                        - later:
                            do:
                              - pause: {wait: PT1M}
                              - ask: {call: approval, with: {title: Ship, approvers: ['user:bob']}}
                """)
            .start("{}");
    assertThat(of(play).next()).startsWith("No action is needed");
    RunDiagnosis found = of(play.pass(Duration.ofMinutes(1)));
    assertThat(found.causes()).map(Cause::kind).containsExactly(Kind.APPROVAL, Kind.TIMER);
    assertThat(found.next()).isEqualTo("One of the approvers has to decide.");
  }

  @Test
  void aRequestThatExcludesItsEditorSaysWhatToDo() {
    RunSimulator play = startForTeam(refunding(Optional.of("support")).safeDefaults());
    play.decide(openApproval(play), "approve", "user:fiona", "finance");
    assertThat(of(play).next()).isEqualTo("One of the approvers has to decide.");
    assertThat(lower(play).sent()).isEmpty();
    assertThat(of(play).next()).startsWith("user:fiona edited").contains("cancel the run");
    assertThat(play.decide(openApproval(play), "approve", "user:bob", "finance").sent()).hasSize(1);

    RunSimulator unbarred = startForTeam(refunding(Optional.of("support")));
    lower(unbarred.decide(openApproval(unbarred), "approve", "user:fiona", "finance"));
    assertThat(of(unbarred).next()).isEqualTo("One of the approvers has to decide.");
  }

  @Test
  void aDryRunNamesTheTeamPolicyThatForbidsAnEditAndItsRemedyWorks() {
    assertThat(dryRunWarnings(refunding(Optional.of("support"))))
        .singleElement()
        .asString()
        .contains("The policy large-refunds of the team support", "company policy");
    RunSimulator ofCompany = refunding(Optional.empty()).safeDefaults();
    assertThat(dryRunWarnings(ofCompany)).isEmpty();
    assertThat(lower(startForTeam(ofCompany)).sent()).hasSize(1);
  }

  private static RunSimulator refunding(Optional<String> team) {
    var rule =
        new Policy.Rule(
            "big",
            Policy.Effect.ASK,
            List.of("refund"),
            Optional.of("arguments.amount > 100"),
            List.of("role:finance"),
            Optional.empty(),
            List.of(),
            Optional.empty());
    String name = team.map(it -> "team-" + it + "--").orElse("") + "large-refunds";
    return RunSimulator.of(
            "- pay: {call: tool, with: {tool: refund, arguments: {amount: 900}, approval: {approvers: ['role:finance'], editable: [amount]}}}")
        .tool("refund", OnUnknownOutcome.ASK)
        .policies(new Policy(name, "", "enforce", List.of(rule)).ownedBy(team));
  }

  private static RunSimulator startForTeam(RunSimulator play) {
    var flow = play.definition();
    var start =
        new StartRun(
            flow.ref(), flow.digest(), Json.object(), Map.of(), "service:support/bot", false);
    return play.give(new RunInput.Start(start, RunSimulator.TAG));
  }

  private static String openApproval(RunSimulator play) {
    return play.view().waitingFor().getFirst().id().orElseThrow();
  }

  private static RunSimulator lower(RunSimulator play) {
    var arguments = Optional.of("{\"amount\":200}");
    return play.edit(openApproval(play), arguments, Optional.empty(), "user:fiona", "finance");
  }

  private static List<String> dryRunWarnings(RunSimulator play) {
    var stub =
        new TaskStub(
            "pay",
            Optional.of(Json.object()),
            Optional.empty(),
            Optional.of(TaskStub.Decision.APPROVE),
            Optional.empty(),
            Optional.of(Json.object().put("amount", 200)),
            Optional.empty());
    var bot = new Principal("default", "service:support/bot", Set.of("admin"), false);
    var request = new DryRun(bot, "", Json.object(), List.of(stub), play.now);
    return DryRunExecutor.withBounds(RunBounds.STANDARD, Duration.ofMinutes(1))
        .execute(request, play.definition(), play.rules())
        .warnings();
  }

  @Test
  void aRunThatWaitsReportsForWhomAndUntilWhen() {
    RunSimulator play =
        RunSimulator.of(
                "- ask: { call: approval, with: { title: 'Ship it?', approvers: ['role:boss'],"
                    + " expires: PT1H } }")
            .start("{}");
    RunDiagnosis found = of(play);
    assertThat(found.state()).isEqualTo(State.WAITING);
    assertThat(found.causes().getFirst().why())
        .contains("Ship it?", "role:boss", "2026-01-01T01:00:00Z", "since 2026-01-01T00:00:00Z");
  }

  @Test
  void differencesFromTheLastSuccessfulRunAreReported() {
    String tasks = "- twice: { set: { sum: '${ .total * 2 }' } }";
    RunSimulator good = RunSimulator.of(tasks).start("{\"total\":5}");
    RunSimulator bad = RunSimulator.of(tasks).start("{\"total\":null}");
    assertThat(RunDiagnoser.compare(past(bad), good.turns, "/do/0/twice"))
        .containsExactly(new RunDiagnosis.Difference("input .total", "number", "null"));
  }

  @Test
  void theCauseIsFoundAfterTenThousandSteps() {
    RunSimulator play =
        RunSimulator.of(
                """
                - all:
                    for: { each: i, in: '${ [range(0; 5000)] }' }
                    do: [ { a: { set: '${ . }' } }, { b: { set: '${ . }' } } ]
                - bad: { set: { n: '${ {} * 1 }' } }
                """)
            .start("{}");
    assertThat(play.turns.stream().mapToInt(it -> it.facts().size()).sum()).isGreaterThan(20_000);
    assertThat(of(play).causes().getFirst().task()).isEqualTo("/do/1/bad");
  }

  @Test
  void theAdviceNamesTheBlamedReadOnlyIfARetryCanStartThere() {
    for (ToolRisk risk : List.of(ToolRisk.READ, ToolRisk.WRITE)) {
      RunSimulator play =
          RunSimulator.of(
                  """
    - look: { call: tool, with: { tool: look } }
    - send: { call: tool, with: { tool: send, arguments: { to: '${ .email }' } } }
    """)
              .tool("look", risk, OnUnknownOutcome.ASK)
              .tool("send", OnUnknownOutcome.ASK)
              .start("{}");
      play.succeed(play.lastSent().key(), 1, "{\"id\":7}");
      play.fail(play.lastSent().key(), 1, "validation", 422);
      assertThat(of(play).retryFrom().isPresent()).isEqualTo(risk == ToolRisk.READ);
      assertThat(of(play).next())
          .contains(risk == ToolRisk.READ ? "--task /do/0/look" : "--migrate");
    }
  }

  @Test
  void aMistakeAfterAWriteIsNotReportedAsAFailedCall() {
    RunSimulator play =
        RunSimulator.of("- pay: { call: tool, with: { tool: pay }, output: { as: '.id + {}' } }")
            .tool("pay", OnUnknownOutcome.ASK)
            .start("{}");
    play.succeed(play.lastSent().key(), 1, "{\"id\":7}");
    assertThat(of(play).causes().getFirst().why()).startsWith("pay succeeded");
    assertThat(of(play).retryFrom()).isEmpty();
  }
}
