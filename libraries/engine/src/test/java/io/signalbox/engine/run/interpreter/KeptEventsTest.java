package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.protocol.event.EventBacklog;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which earlier events a listen task asks for and takes. */
class KeptEventsTest {
  private static final String OWN = "{with: {type: a}, correlate: {c: {from: .type, expect: a}}}";
  private static final String ONE = "{listen: {to: {one: " + OWN + "}}}";

  private static SimulatedEvents start(String tasks) {
    return new SimulatedEvents(
        RunSimulator.of(tasks.replace("ONE", ONE).replace("OWN", OWN)).start("{}"));
  }

  private static EventBacklog backlog(SimulatedEvents run) {
    return ((RunEffect.Subscribe) run.play().standing().getLast()).backlog();
  }

  @Test
  void onlyAFilterWithACorrelationOrOneSubjectHasABacklog() {
    for (String filter :
        List.of(OWN, OWN.replace(", expect: a", ""), "{with: {subject: '${ $workflow.id }'}}")) {
      assertThat(backlog(start("- a: " + ONE.replace(OWN, filter))).filters()).hasSize(1);
    }
    for (String filter : List.of("{with: {type: a}}", "{with: {subject: 'order-.*'}}")) {
      assertThat(backlog(start("- a: " + ONE.replace(OWN, filter))).filters()).isEmpty();
    }
  }

  @Test
  void aLaterTaskDoesNotTakeTheSameEventAfterACrash() {
    SimulatedEvents run = start("- a: ONE\n- b: ONE").give("1", "a", "1");
    run.play().crash();

    assertThat(run.give("1", "a", "1").give("2", "a", "2").output()).hasToString("[2]");
  }

  @Test
  void tasksThatListenAtTheSameTimeEachTakeTheEvent() {
    RunSimulator run = start("- both: {fork: {branches: [{a: ONE}, {b: ONE}]}}").play();
    for (RunEvent.ListenStarted it : run.facts(RunEvent.ListenStarted.class)) {
      run.give(new RunInput.Delivered(it.subscription(), SimulatedEvents.event("1", "a", "1")));
    }

    assertThat(run.status()).isEqualTo(RunStatus.COMPLETED);
  }

  @Test
  void aTaskReturnsTheEventsWhoseOwnTasksHaveNotBegun() {
    SimulatedEvents run =
        start(
            """
            - a:
                listen: {to: {any: [OWN], until: '${ length == 1 }'}}
                foreach: {do: [{work: {wait: PT1S}}]}
            - b: ONE
            """);
    run.give("1", "a", "1").give("2", "a", "2").play().pass(Duration.ofSeconds(2));

    assertThat(backlog(run).returned()).containsExactly("https://test 2");
    assertThat(run.give("1", "a", "1").give("2", "a", "2").output()).hasToString("[2]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{listen: {to: {one: OWN}}, timeout: {after: PT1S}}",
        "{do: [{inner: ONE}], timeout: {after: PT1S}}"
      })
  void aTaskThatTimesOutBeforeItUsesItsEventReturnsIt(String task) {
    SimulatedEvents run = start("- a: {try: [{first: " + task + "}], catch: {}}\n- b: ONE");
    run.play().yields = true;
    run.give("1", "a", "1");
    run.play().yields = false;
    run.play().pass(Duration.ofSeconds(2));

    assertThat(backlog(run).returned()).containsExactly("https://test 1");
    assertThat(run.give("1", "a", "1").output()).hasToString("[1]");
  }

  @Test
  void aRetryGivesAReturnedEventOnlyToTheTaskThatTookIt() {
    SimulatedEvents run =
        start(
            """
            - all:
                do:
                  - a: {try: [{first: {do: [{inner: ONE}], timeout: {after: PT1S}}}], catch: {}}
                  - b: ONE
                  - c: {raise: {error: {type: 'https://test/stop', status: 500}}}
            """);
    RunSimulator play = run.play();
    play.yields = true;
    run.give("1", "a", "1");
    play.yields = false;
    play.pass(Duration.ofSeconds(2));
    run.give("1", "a", "1");
    play.give(
        new RunInput.Control(
            RunCommand.Verb.RETRY, "ada", Optional.empty(), Optional.of("/do/0/all")));
    play.pass(Duration.ofSeconds(2));

    assertThat(play.facts(RunEvent.CallSettled.class))
        .extracting(RunEvent.CallSettled::task)
        .containsExactly("/do/0/all/do/1/b");
  }

  @Test
  void anEventThatFailedItsTaskDoesNotFailTheNextOne() {
    String task = "{listen: {to: {one: OWN}}, output: {as: '${ .[0] + 1 }'}}";
    SimulatedEvents run =
        start("- a: {try: [{first: " + task + "}], catch: {}}\n- b: ONE").give("1", "a", "{}");

    assertThat(backlog(run).returned()).isEmpty();
  }

  @Test
  void anEventThatFailedItsTaskDoesNotFailItsRetry() {
    SimulatedEvents run =
        start("- a: {listen: {to: {one: OWN}}, output: {as: '${ .[0] + 1 }'}}")
            .give("1", "a", "{}");
    run.play()
        .give(
            new RunInput.Control(RunCommand.Verb.RETRY, "ada", Optional.empty(), Optional.empty()));

    assertThat(run.give("1", "a", "{}").give("2", "a", "2").output()).hasToString("3");
  }
}
