package io.signalbox.engine.run.interpreter;

import static io.signalbox.engine.run.interpreter.LocalCallScenario.bash;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UnfinishedJobTest {
  private final LocalCallScenario job =
      new LocalCallScenario(true)
          .enforce(LocalCallScenario.rule("ask", Policy.Effect.ASK, "Bash", ""));

  private RunStatus afterIdleTime() {
    return job.run.pass(Duration.ofHours(2)).status();
  }

  private void pay(String by) {
    var call =
        new JobRequest.Tool(
            "pay",
            "pay",
            Json.object(),
            Optional.empty(),
            Optional.of("step"),
            Optional.empty(),
            Optional.empty());
    job.run.give(
        new RunInput.JobRequested(call, by, Optional.empty(), by, Optional.empty(), false));
  }

  @Test
  void anApprovedCallIsKeptForTheAgentsReturn() {
    job.reply(bash("a")).decide(0, "approve");
    assertThat(afterIdleTime()).isEqualTo(RunStatus.SUSPENDED);
    job.run.crash();
    assertThat(job.ask().verdicts()).containsExactly("allowed");
    assertThat(job.run.status()).isEqualTo(RunStatus.WAITING);
  }

  @Test
  void aRejectedCallAndAClosingToolLeaveNoWork() {
    job.reply(bash("a"), LocalToolCall.of("d", "Done", Json.object())).decide(0, "reject");
    assertThat(afterIdleTime()).isEqualTo(RunStatus.COMPLETED);
  }

  @Test
  void aRequestedCallIsOutstandingUntilTheOwnerMakesIt() {
    job.run.tool("pay", OnUnknownOutcome.ASK);
    job.reply(LocalToolCall.of("p", "pay", Json.object()));
    assertThat(afterIdleTime()).isEqualTo(RunStatus.SUSPENDED);
    pay("user:eve");
    assertThat(job.run.status()).isEqualTo(RunStatus.SUSPENDED);
    pay("user:ada");
    job.run.succeed(job.run.lastSent().key(), 1, "{}");
    assertThat(afterIdleTime()).isEqualTo(RunStatus.COMPLETED);
  }

  @Test
  void anAgentCannotResumeAJobThatAPersonSuspended() {
    job.reply()
        .run
        .give(
            new RunInput.Control(
                RunCommand.Verb.SUSPEND, "user:bob", Optional.of("Stop."), Optional.empty()));
    assertThat(job.ask().run.status()).isEqualTo(RunStatus.SUSPENDED);
  }
}
