package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.JobActions;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.Usage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CallerActionHandlerTest {
  private static final Duration EXPIRY = Duration.ofSeconds(36);
  private static final Optional<Outcome> PAID =
      Optional.of(new Outcome.Succeeded(Json.object(), Usage.NONE));

  private final RunSimulator job =
      RunSimulator.whole(
              """
      document: { dsl: '1.0.3', namespace: signalbox, name: job, version: '1.0.0' }
      do:
        - job: { call: job, with: { idle: PT48H } }
      """)
          .start("{}");
  private final ObjectNode action = Json.object();

  private void give(String process, JobRequest request) {
    job.give(
        new RunInput.JobRequested(
            request,
            "user:ada",
            Optional.of(JobRequest.PROCESS + process),
            UUID.randomUUID().toString(),
            Optional.empty(),
            false));
  }

  private void request(String process) {
    give(
        process,
        new JobRequest.Tool(
                "pay",
                "pay",
                Json.object(),
                Optional.empty(),
                Optional.of("step"),
                Optional.empty(),
                Optional.empty())
            .withAction(action));
  }

  private void collect(String process) {
    request(process);
    answer(ClientTool.handOver(Json.object()));
  }

  private void answer(Outcome outcome) {
    job.give(
        new RunInput.Performed(
            job.lastSent().key(),
            job.lastSent().attempt(),
            outcome,
            Optional.empty(),
            Optional.empty()));
  }

  private void report(String process, int attempt, Optional<Outcome> outcome) {
    long call = job.facts(RunEvent.JobAsked.class).getFirst().id();
    give(process, new JobRequest.Report(call, attempt, "", outcome.map(Json::tree)));
  }

  private List<String> waits() {
    return job.view().waitingFor().stream().map(RunView.WaitingFor::kind).toList();
  }

  @Test
  void anExpiredLeaseAsksAPersonUntilALateResultArrives() {
    collect("a");
    job.pass(Duration.ofSeconds(20));
    request("b");
    job.pass(Duration.ofSeconds(20));
    request("b");
    assertThat(waits()).containsExactly("outcome");
    assertThat(job.sent()).hasSize(1);
    report("a", 1, PAID);
    assertThat(waits()).isEmpty();
  }

  @Test
  void aRestoredJobHandsOutAKeyThatTheOriginalCannotHaveUsed() {
    job.now = job.now.plusSeconds(1);
    job.limits = new TenantLimits(List.of(), List.of(), Optional.of(job.now), false);
    request("a");
    assertThat(job.sent()).isEmpty();

    job.give(
        new RunInput.Resolved("/do", Optional.empty(), "retry", Optional.empty(), "", "user:op"));
    collect("a");

    var leases =
        job.state.live().values().stream().flatMap(it -> JobActions.activeLease(it).stream());
    assertThat(leases.toList().getFirst().key()).matches(".*-\\d{16}");
  }

  @Test
  void renewalsKeepALeaseForOneDay() {
    action.put("leaseSeconds", 3_600);
    collect("a");
    for (int hour = 0; hour < 24; hour++) {
      job.pass(Duration.ofHours(1));
      report("a", 1, Optional.empty());
      assertThat(waits()).isEmpty();
    }
    job.pass(EXPIRY);
    assertThat(waits()).containsExactly("outcome");
  }

  @Test
  void anIdempotentActionGoesToTheNextProcessUnderItsKey() {
    action.put("idempotent", true);
    collect("a");
    job.pass(EXPIRY).pass(Duration.ofHours(1));
    assertThat(waits()).containsExactly("caller");
    collect("b");
    assertThat(job.sent()).hasSize(2).extracting(Perform::key).containsOnly(job.lastSent().key());
    report("a", 1, PAID);
    assertThat(job.refusal).isPresent();
    report("b", 2, PAID);
    assertThat(job.facts(RunEvent.CallSettled.class)).hasSize(1);
  }

  @Test
  void aCleanFailureAfterAnInterruptedAttemptAsksAPerson() {
    action.put("idempotent", true);
    collect("a");
    job.pass(EXPIRY);
    collect("b");
    var refused = new Outcome.Failed("runtime", 500, "No connection.", Optional.empty());
    report("b", 2, Optional.of(refused.withCode(ErrorCode.TOOL_ERROR)));
    assertThat(waits()).containsExactly("outcome");
  }

  @Test
  void aCrashBeforeOrAfterTheHandOverAsksNoPerson() {
    request("a");
    job.crash();
    assertThat(waits()).containsExactly("caller");
    collect("a");
    job.pass(Duration.ofSeconds(30)).crash().pass(Duration.ofSeconds(30));
    assertThat(job.facts(RunEvent.CallUnknown.class)).isEmpty();
    job.pass(EXPIRY);
    assertThat(waits()).containsExactly("outcome");
  }

  @Test
  void anOverloadedExecutorCannotFailAFunctionThatHasBegun() {
    collect("a");
    answer(new Outcome.Failed("communication", 503, "Busy.", Optional.empty()));
    assertThat(job.facts(RunEvent.CallSettled.class)).isEmpty();
  }

  @Test
  void aSuspendedJobTakesAReport() {
    collect("a");
    job.give(
        new RunInput.Control(
            RunCommand.Verb.SUSPEND, "user:ada", Optional.empty(), Optional.empty()));
    report("a", 1, PAID);
    assertThat(job.facts(RunEvent.CallSettled.class)).hasSize(1);
  }

  @Test
  void endingTheJobDuringTheFunctionAsksAPerson() {
    collect("a");
    give("a", new JobRequest.End());
    job.pass(EXPIRY);
    assertThat(waits()).containsExactly("outcome");
  }
}
