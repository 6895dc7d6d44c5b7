package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class JobHandlerTest {
  private final RunSimulator job =
      RunSimulator.whole(
              """
              document: { dsl: '1.0.3', namespace: signalbox, name: job, version: '1.0.0' }
              do:
                - job: { call: job, with: { idle: PT1H } }
              """)
          .tool("pay", OnUnknownOutcome.ASK)
          .start("{}");

  private static RunInput pay(String by, String key) {
    return new RunInput.JobRequested(
        new JobRequest.Tool(
            "pay",
            "pay",
            Json.object(),
            Optional.empty(),
            Optional.of(key),
            Optional.empty(),
            Optional.empty()),
        by,
        Optional.empty(),
        UUID.randomUUID().toString(),
        Optional.empty(),
        false);
  }

  @Test
  void aRealJobRefusesARequestThatWasMeantForAReplay() {
    RunInput.JobRequested real = (RunInput.JobRequested) pay("user:ada", "1");

    job.give(
        new RunInput.JobRequested(
            real.request(), real.by(), real.process(), "t", real.caller(), true));

    assertThat(job.sent()).isEmpty();
    assertThat(job.give(real).sent()).hasSize(1);
  }

  @Test
  void aCallIsSentOnceHoweverOftenItIsAskedFor() {
    job.give(pay("user:ada", "1")).give(pay("user:ada", "1"));
    job.succeed(job.lastSent().key(), 1, "{}").crash().give(pay("user:ada", "1"));
    assertThat(job.sent()).hasSize(1);
    assertThat(job.facts(RunEvent.JobRecalled.class)).as("a poll is not journalled").hasSize(1);
    assertThat(job.give(pay("user:ada", "2")).sent()).hasSize(2);
  }

  @Test
  void aCallThatWasInFlightAtACrashIsNotSentAgainWhenItIsAskedFor() {
    job.give(pay("user:ada", "1")).crash().pass(Duration.ofMinutes(1)).give(pay("user:ada", "1"));
    assertThat(job.sent()).hasSize(1);
    assertThat(job.facts(RunEvent.CallUnknown.class)).hasSize(1);
  }

  @Test
  void onlyItsOwnerCanSubmitRequestsToAJob() {
    assertThat(job.give(pay("user:bob", "1")).refusal).containsInstanceOf(Refusal.NotAllowed.class);
    assertThat(job.sent()).isEmpty();
  }

  @Test
  void aFaultedJobIsNotRetriedBecauseItWouldRepeatItsCalls() {
    job.give(pay("user:ada", "1")).succeed(job.lastSent().key(), 1, "{}");
    job.give(new RunInput.MemoryExceeded(2, RunInput.MemoryExceeded.Bound.NODE, 1));

    job.give(
        new RunInput.Control(
            RunCommand.Verb.RETRY, "user:ada", Optional.empty(), Optional.empty()));
    Optional<Refusal> refusal = job.refusal;

    assertThat(job.give(pay("user:ada", "1")).sent()).hasSize(1);
    assertThat(refusal).containsInstanceOf(Refusal.Conflict.class);
  }

  @Test
  void theResultOfACallThatTheJobLacksCannotBeCollected() {
    var client =
        new JobRequest.ToolClient(
            Optional.empty(), "1", Instant.EPOCH, Optional.of(new JobRequest.Collection(99, 100)));
    var request =
        new JobRequest.Tool(
            "pay",
            "pay",
            Json.object(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(client),
            Optional.empty());

    job.give(
        new RunInput.JobRequested(
            request, "user:ada", Optional.empty(), "t", Optional.empty(), false));

    assertThat(job.refusal).containsInstanceOf(Refusal.Conflict.class);
    assertThat(job.sent()).isEmpty();
  }

  @Test
  void aJobEndsAfterItsIdleTimeout() {
    job.pass(Duration.ofMinutes(50)).give(pay("user:ada", "1"));
    job.succeed(job.lastSent().key(), 1, "{}");
    assertThat(job.pass(Duration.ofMinutes(50)).status()).isNotEqualTo(RunStatus.COMPLETED);
    assertThat(job.pass(Duration.ofMinutes(11)).output().path("endedBy").asText())
        .isEqualTo("idle");
    assertThat(job.give(pay("user:ada", "2")).refusal).containsInstanceOf(Refusal.Conflict.class);
  }
}
