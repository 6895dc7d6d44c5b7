package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.JobAnswer;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.job.JobCall;
import io.signalbox.engine.run.job.JobHistory;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.job.JobDelivery;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends a job the requests that the SDKs send. */
class JobCallIdentityTest {
  /** The SDKs of release 0.6 send this ID with every call. */
  private static final String REUSED = "1";

  private static final Duration HOLD = Duration.ofSeconds(1);

  private final LocalCallScenario model = new LocalCallScenario(true);
  private final RunSimulator job = model.run.tool("door", OnUnknownOutcome.ASK).start("{}");
  private String process = "first";

  private RunInput.JobRequested request(
      String tool, String id, Optional<String> key, String state) {
    var client =
        new JobRequest.ToolClient(Optional.empty(), id, job.now.plus(HOLD), Optional.empty());
    var call =
        new JobRequest.Tool(
            tool,
            tool,
            Json.object().put("state", state),
            Optional.empty(),
            key,
            Optional.of(client),
            Optional.empty());
    return input(
        call, id.equals(REUSED) ? UUID.randomUUID().toString() : call.stableTicket(process));
  }

  private RunInput.JobRequested input(JobRequest call, String ticket) {
    return new RunInput.JobRequested(
        call,
        "user:ada",
        Optional.of(JobRequest.PROCESS + process),
        ticket,
        Optional.empty(),
        false);
  }

  /** Makes a call, takes its result, and returns whether its text warns of a replay. */
  private boolean call(String id, String state) {
    RunInput.JobRequested request = request("door", id, Optional.empty(), state);
    JobCall call =
        JobHistory.of(job.give(request).state).findByTicket(request.ticket()).orElseThrow();
    boolean hasNotice =
        job.jobAnswer
            .flatMap(JobAnswer::delivery)
            .flatMap(JobDelivery::notice)
            .equals(Optional.of(JobDelivery.Notice.LEADING));
    if (call.isOpen()) {
      job.succeed(job.lastSent().key(), 1, "{}");
    }
    var collection = new JobRequest.Collection(call.id(), job.state.nextSeq());
    job.give(input(((JobRequest.Tool) request.request()).collecting(collection), request.ticket()));
    return hasNotice;
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 20})
  void aProcessThatManyOthersOvertakeIsToldOfAReplay(int others) {
    List<String> states = List.of("locked", "open", "locked");
    states.forEach(it -> call(REUSED, it));
    process = "slow";
    assertThat(call(REUSED, "locked")).isFalse();
    assertThat(call(REUSED, "open")).isFalse();
    for (int i = 0; i < others; i++) {
      process = "other" + i;
      states.forEach(it -> call(REUSED, it));
    }
    process = "slow";
    assertThat(call(REUSED, "locked")).isTrue();
    assertThat(job.sent()).hasSize(3);
  }

  @Test
  void aReusedIdIsARetryOnlyUntilItsProcessGoesOn() {
    for (String start : List.of("first", "second")) {
      process = start;
      List.of("locked", "locked", "open", "locked", "locked").forEach(it -> call(REUSED, it));
      assertThat(job.sent()).hasSize(3);
    }
  }

  @Test
  void aRequestThatItsRetryHasOvertakenIsNoNewStep() {
    var delayed = request("door", REUSED, Optional.empty(), "locked");
    job.now = job.now.plus(HOLD).plusMillis(1);
    call(REUSED, "locked");
    call(REUSED, "open");

    assertThat(job.give(delayed).sent()).hasSize(2);
    assertThat(job.refusal).containsInstanceOf(Refusal.TooBusy.class);

    assertThat(call(REUSED, "locked")).isFalse();
    assertThat(job.sent()).hasSize(3);
  }

  @Test
  void aLateRequestStartsItsCallIfItCannotBeACopy() {
    call("a", "locked");
    var delayed =
        List.of(
            request("door", "b", Optional.empty(), "locked"),
            request("door", REUSED, Optional.of("step"), "locked"),
            request("door", REUSED, Optional.empty(), "open"));
    job.now = job.now.plus(HOLD).plusMillis(1);
    delayed.forEach(job::give);

    assertThat(job.sent()).hasSize(4);
  }

  @Test
  void eachStableIdIsOneCallAlsoAfterARestart() {
    for (String start : List.of("first", "second")) {
      process = start;
      List.of("a", "a", "b", "a").forEach(it -> call(it, "locked"));
      assertThat(job.sent()).hasSize(2);
    }
  }

  @Test
  void theModelsCallIsMadeAgainOnlyAfterCodeMayHaveUndoneIt() {
    model.ask().reply(LocalToolCall.of("m", "door", Json.object().put("state", "locked")));
    int modelCalls = job.sent().size();
    for (String start : List.of("first", "second")) {
      process = start;
      call("a", "locked");
      call("retry", "locked");
      call("b", "open");
      call("c", "locked");
      assertThat(job.sent()).hasSize(modelCalls + 3);
      model.ask();
    }
  }

  @Test
  void equalCallsWithStableIdsNeverJoin() {
    List.of("a", "b", "a", "b")
        .forEach(it -> job.give(request("door", it, Optional.empty(), "locked")));
    assertThat(job.sent()).hasSize(2);
  }

  @Test
  void codeThatRunsAgainAfterAnInterruptionRepeatsNoWrite() {
    job.tool("alarm", OnUnknownOutcome.ASK, "user:bob");
    call("a", "locked");
    job.give(request("alarm", "b", Optional.empty(), "on"));
    call("c", "locked");
    assertThat(job.sent()).hasSize(1);
  }

  @Test
  void aStepWithOtherArgumentsNeedsAPerson() {
    job.give(request("door", "a", Optional.of("step"), "locked"))
        .succeed(job.lastSent().key(), 1, "{}");
    process = "second";
    job.give(request("door", "b", Optional.of("step"), "open"));
    job.give(request("door", "b", Optional.of("step"), "open"));
    assertThat(job.sent()).hasSize(1);
    assertThat(job.facts(RunEvent.ApprovalRequested.class)).hasSize(1);
    assertThat(job.give(request("door", "c", Optional.of("next"), "open")).sent()).hasSize(2);
  }
}
