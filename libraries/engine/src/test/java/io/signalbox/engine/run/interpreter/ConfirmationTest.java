package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunWaits;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.WaitAnswer;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A call that needs a confirmation is sent only after its sender has given one. */
class ConfirmationTest {
  private static final String ADA = "user:ada";
  private static final ToolDefinition REFUND =
      new ToolDefinition(
              "refund",
              "http",
              "Refunds an order",
              Json.object(),
              Optional.empty(),
              ToolRisk.WRITE,
              OnUnknownOutcome.ASK,
              Duration.ofSeconds(10),
              List.of(),
              Json.object())
          .withConfirm(true);

  private static RunSimulator request(String namespace, String session) {
    return RunSimulator.whole(
            """
            document: {dsl: '1.0.3', namespace: %s, name: ask-agent, version: '1.0.0'}
            do:
              - ask: {call: agent, with: {agent: clerk, message: Refund it., session: s}}
            """
                .formatted(namespace))
        .tool(REFUND)
        .agent("clerk", "refund")
        .start("{\"agent\":\"clerk\",\"session\":\"" + session + "\"}")
        .give(
            new RunInput.ToolRequested(
                new SessionId("default", "clerk", "s"),
                "r1-2",
                "c1",
                "refund",
                Json.object(),
                Optional.empty()));
  }

  private static RunInput.Answered confirmation(RunSimulator run, Owner by) {
    TaskExecution held = run.state.get(run.facts(RunEvent.CallHeld.class).getLast().id());
    return new RunInput.Answered(
        RunWaits.of(RunSimulator.RUN, held).orElseThrow().waitId(),
        new WaitAnswer.Confirmation(true).toJson(),
        by);
  }

  private static String failure(RunSimulator run) {
    assertThat(run.sent()).isEmpty();
    return ((Outcome.Failed) run.facts(RunEvent.CallSettled.class).getLast().outcome()).detail();
  }

  @Test
  void onlyTheSenderConfirmsAlsoAfterACrash() {
    RunSimulator run = request("signalbox", "s").crash();
    Owner customer = new Owner(ADA, Optional.empty(), Optional.of("ann"));
    for (Owner other : List.of(Owner.of("user:admin"), customer)) {
      assertThat(run.give(confirmation(run, other)).refusal)
          .containsInstanceOf(Refusal.NotAllowed.class);
    }
    assertThat(run.sent()).isEmpty();

    RunInput answer = confirmation(run, Owner.of(ADA));
    assertThat(run.give(answer).give(answer).sent()).hasSize(1);
  }

  @Test
  void aCallThatIsNotConfirmedInTimeFails() {
    RunSimulator run = request("signalbox", "s");
    RunInput answer = confirmation(run, Owner.of(ADA));
    assertThat(run.pass(Duration.ofMinutes(14)).status()).isEqualTo(RunStatus.WAITING);

    assertThat(run.pass(Duration.ofMinutes(1)).give(answer).refusal).isPresent();
    assertThat(failure(run)).contains("did not confirm");
  }

  @Test
  void aCallIsRefusedWhereNoSessionCanAsk() {
    assertThat(failure(request("default", "s"))).contains("rule confirmation");
    assertThat(failure(request("signalbox", ""))).contains("rule confirmation");
  }

  @Test
  void aConfirmationDoesNotCoverAToolThatHasChanged() {
    RunSimulator run = request("signalbox", "s");
    run.tool(REFUND.withConfig(Json.object().put("url", "https://other.example")));

    assertThat(failure(run.give(confirmation(run, Owner.of(ADA))))).contains("tool-changed");
  }

  @Test
  void aWithdrawnCallCannotBeConfirmed() {
    RunSimulator run = request("signalbox", "s");
    RunInput.Answered answer = confirmation(run, Owner.of(ADA));
    run.give(new RunInput.Withdrawn(answer.waitId(), ADA));

    assertThat(run.give(answer).refusal).isPresent();
    assertThat(run.sent()).isEmpty();
  }

  @Test
  void aSuspendedRunTakesNoAnswer() {
    RunSimulator run = request("signalbox", "s");
    run.give(
        new RunInput.Control(RunCommand.Verb.SUSPEND, ADA, Optional.empty(), Optional.empty()));

    assertThat(run.give(confirmation(run, Owner.of(ADA))).refusal).isPresent();
    assertThat(run.sent()).isEmpty();
  }
}
