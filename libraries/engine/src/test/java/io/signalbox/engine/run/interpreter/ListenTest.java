package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.DslExtensionLimits;
import io.signalbox.engine.run.interpreter.decision.RunBounds;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.interpreter.decision.RunLimits;
import io.signalbox.engine.run.state.ListenEventApplier;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.definition.EventCorrelation;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ListenTest {
  private static SimulatedEvents listening(String listen, String input) {
    return new SimulatedEvents(RunSimulator.of("- hear: " + listen.indent(4).strip()).start(input));
  }

  private static SimulatedEvents listening(String listen) {
    return listening(listen, "{}");
  }

  @Test
  void oneEventGivesAListOfItsData() {
    SimulatedEvents it = listening("{ listen: { to: { one: { with: { type: a } } } } }");
    assertThat(it.play().status()).isEqualTo(RunStatus.WAITING);
    it.give("1", "b", "{}");
    assertThat(it.play().turns).hasSize(1);
    it.give("2", "a", "{\"n\":1}");
    assertThat(it.output()).isEqualTo(RunSimulator.json("[{\"n\":1}]"));
    assertThat(it.effects().getLast()).isInstanceOf(RunEffect.Unsubscribe.class);
  }

  /** As where another node has written the run on: it must not refuse what it does not know. */
  @Test
  void aSubscriptionFromALaterBatchIsAheadOfTheRun() {
    SimulatedEvents it = listening("{ listen: { to: { one: { with: { type: a } } } } }");
    assertThat(ListenEventApplier.isAhead(it.subscription(), RunState.UNSTARTED)).isTrue();
    assertThat(ListenEventApplier.isAhead(it.subscription(), it.play().state)).isFalse();
  }

  @Test
  void theOutputIsNotJournalledTwice() {
    SimulatedEvents it = listening("{ listen: { to: { one: { with: { type: a } } } } }");
    it.give("2", "a", "{\"n\":1}");
    assertThat(it.play().facts(RunEvent.TaskCompleted.class).getFirst().output()).isEmpty();
    assertThat(it.play().crash().output()).isEqualTo(RunSimulator.json("[{\"n\":1}]"));
  }

  @Test
  void anEventIsReadAsDataEnvelopeOrRaw() {
    String listen = "{ listen: { to: { one: { with: { type: a } } }, read: %s } }";
    var envelope = listening(listen.formatted("envelope")).give("e1", "a", "{\"n\":1}").output();
    assertThat(envelope.at("/0/id").asText()).isEqualTo("e1");
    assertThat(envelope.at("/0/data/n").asInt()).isEqualTo(1);
    assertThat(listening(listen.formatted("raw")).give("e1", "a", "{\"n\": 1}").output())
        .isEqualTo(RunSimulator.json("[\"{\\\"n\\\":1}\"]"));
    assertThat(listening(listen.formatted("raw")).give("e1", "a", "\"plain\"").output())
        .isEqualTo(RunSimulator.json("[\"plain\"]"));
  }

  @Test
  void anyOfSeveralIsEnough() {
    SimulatedEvents it =
        listening("{ listen: { to: { any: [{ with: { type: a } }, { with: { type: b } }] } } }");
    it.give("1", "c", "0").give("2", "b", "2");
    assertThat(it.output()).isEqualTo(RunSimulator.json("[2]"));
  }

  @Test
  void anEmptyAnyTakesEveryEvent() {
    assertThat(listening("{ listen: { to: { any: [] } } }").give("1", "whatever", "7").output())
        .isEqualTo(RunSimulator.json("[7]"));
  }

  @Test
  void allTakesOneEventOfEachInTheOrderTheyCome() {
    SimulatedEvents it =
        listening("{ listen: { to: { all: [{ with: { type: a } }, { with: { type: b } }] } } }");
    it.give("1", "b", "1").give("2", "b", "2");
    assertThat(it.play().status()).isEqualTo(RunStatus.WAITING);
    assertThat(it.play().view().waitingFor().getFirst().what()).startsWith("1 more events");
    it.play().crash();
    it.give("3", "a", "3");
    assertThat(it.output()).isEqualTo(RunSimulator.json("[1,3]"));
    assertThat(it.play().facts(RunEvent.EventReceived.class)).hasSize(2);
  }

  @Test
  void twoFiltersOfTheSameTypeTakeTwoEvents() {
    SimulatedEvents it =
        listening("{ listen: { to: { all: [{ with: { type: a } }, { with: { type: a } }] } } }");
    it.give("1", "a", "1").give("1", "a", "1");
    assertThat(it.play().status()).isEqualTo(RunStatus.WAITING);
    assertThat(it.give("2", "a", "2").output()).isEqualTo(RunSimulator.json("[1,2]"));
  }

  @Test
  void listeningContinuesUntilAConditionHoldsForTheReceivedEvents() {
    SimulatedEvents it = listening("{ listen: { to: { any: [], until: '( . | length ) > 2' } } }");
    it.give("1", "a", "1").give("2", "b", "2");
    assertThat(it.play().status()).isEqualTo(RunStatus.WAITING);
    // delivered a second time, because the answer was lost
    it.give("2", "b", "2");
    assertThat(it.play().status()).isEqualTo(RunStatus.WAITING);
    assertThat(it.give("3", "c", "3").output()).isEqualTo(RunSimulator.json("[1,2,3]"));
  }

  @Test
  void theEventThatEndsTheListeningIsNoPartOfTheOutput() {
    SimulatedEvents it =
        listening("{ listen: { to: { any: [], until: { one: { with: { type: stop } } } } } }");
    it.give("1", "a", "1").give("2", "stop", "2");
    assertThat(it.output()).isEqualTo(RunSimulator.json("[1]"));
  }

  @Test
  void theEndMayTakeSeveralEvents() {
    SimulatedEvents it =
        listening(
            "{ listen: { to: { any: [{ with: { type: a } }], until: { all: [{ with: { type: x } },"
                + " { with: { type: y } }] } } } }");
    it.give("1", "x", "0").give("2", "a", "1").give("3", "x", "0").give("4", "a", "2");
    assertThat(it.play().status()).isEqualTo(RunStatus.WAITING);
    assertThat(it.give("5", "y", "0").output()).isEqualTo(RunSimulator.json("[1,2]"));
  }

  @Test
  void untilFalseListensForeverAndTheTimeoutEndsIt() {
    SimulatedEvents it =
        listening("{ listen: { to: { any: [], until: '${ false }' } }, timeout: { after: PT1M } }");
    it.give("1", "a", "1").give("2", "b", "2");
    assertThat(it.play().status()).isEqualTo(RunStatus.WAITING);
    it.play().pass(Duration.ofMinutes(1));
    assertThat(it.play().status()).isEqualTo(RunStatus.FAULTED);
    assertThat(it.play().view().error().orElseThrow().status()).isEqualTo(408);
    assertThat(it.effects().getLast()).isInstanceOf(RunEffect.Unsubscribe.class);
  }

  @Test
  void aFilterTakesLiteralsPatternsAndConditions() {
    String listen =
        """
        { listen: { to: { one: { with: {
            type: 'com\\.acme\\..*', source: 'https://test', team: red,
            data: '${ .n > 1 and .n < $input.most }' } } } } }
        """;
    SimulatedEvents it = listening(listen, "{\"most\":5}");
    it.give(SimulatedEvents.event("1", "com.acme.x", "{\"n\":2}"));
    it.give(SimulatedEvents.event("2", "com_acme.x", "{\"n\":2}", Map.of("team", "red")));
    it.give(SimulatedEvents.event("3", "com.acme.x", "{\"n\":9}", Map.of("team", "red")));
    it.give(
        SimulatedEvents.event(
            "4", "com.acme.x", "{\"n\":2}", Map.of("team", "red", "source", "other")));
    assertThat(it.play().facts(RunEvent.EventReceived.class)).isEmpty();
    it.give(SimulatedEvents.event("5", "com.acme.x", "{\"n\":3}", Map.of("team", "red")));
    assertThat(it.output()).isEqualTo(RunSimulator.json("[{\"n\":3}]"));
  }

  @Test
  void anAttributeFromTheInputIsMatchedLiterally() {
    SimulatedEvents it =
        listening(
            "{ listen: { to: { one: { with: { subject: '${ .subject }' } } } } }",
            "{\"subject\":\"a.*\"}");
    it.give(SimulatedEvents.event("1", "t", "1", Map.of("subject", "axx")));
    assertThat(it.play().status()).isEqualTo(RunStatus.WAITING);
    it.give(SimulatedEvents.event("2", "t", "2", Map.of("subject", "a.*")));
    assertThat(it.output()).isEqualTo(RunSimulator.json("[2]"));
  }

  @Test
  void aConditionOnAnAttributeIsEvaluatedOnTheEvent() {
    SimulatedEvents it =
        listening("{ listen: { to: { one: { with: { subject: '${ startswith(\"x-\") }' } } } } }");
    it.give(SimulatedEvents.event("1", "t", "1", Map.of("subject", "y-1")));
    it.give(SimulatedEvents.event("2", "t", "2"));
    it.give(SimulatedEvents.event("3", "t", "3", Map.of("subject", "x-1")));
    assertThat(it.output()).isEqualTo(RunSimulator.json("[3]"));
  }

  @Test
  void dataIsMatchedFieldByField() {
    SimulatedEvents it =
        listening(
            "{ listen: { to: { one: { with: { data: { kind: order, lines: [1, 2], total: '${ .total"
                + " > 10 }' } } } } } }");
    it.give("1", "t", "{\"kind\":\"order\",\"lines\":[1],\"total\":20}");
    it.give("2", "t", "{\"kind\":\"order\",\"lines\":[1,2],\"total\":5}");
    it.give("3", "t", "{\"kind\":\"order\",\"lines\":[1,2],\"total\":20,\"more\":true}");
    assertThat(it.output().at("/0/more").asBoolean()).isTrue();
  }

  @Test
  void anExpectedCorrelationKeepsOthersOut() {
    SimulatedEvents it =
        listening(
            """
            { listen: { to: { one: { with: { type: paid },
                correlate: { order: { from: .data.order, expect: '${ .id }' } } } } } }
            """,
            "{\"id\":42}");
    it.give("1", "paid", "{\"order\":41}").give("2", "paid", "{}");
    assertThat(it.play().status()).isEqualTo(RunStatus.WAITING);
    assertThat(it.give("3", "paid", "{\"order\":\"42\"}").play().status())
        .isEqualTo(RunStatus.COMPLETED);
  }

  @Test
  void theFirstEventSetsTheCorrelationValue() {
    SimulatedEvents it =
        listening(
            """
            { listen: { to: { all: [
                { with: { type: t }, correlate: { room: { from: .roomid } } },
                { with: { type: h }, correlate: { room: { from: .roomid } } }] } } }
            """);
    it.give(SimulatedEvents.event("1", "t", "1", Map.of("roomid", "a")));
    RunEffect.Subscribe narrowed = (RunEffect.Subscribe) it.effects().getLast();
    assertThat(narrowed.filters()).hasSize(1);
    assertThat(narrowed.filters().getFirst().correlations())
        .containsExactly(
            Map.entry(
                "room", new EventCorrelation(".roomid", Optional.of(RunSimulator.json("\"a\"")))));
    it.give(SimulatedEvents.event("2", "h", "2", Map.of("roomid", "b")));
    assertThat(it.play().status()).isEqualTo(RunStatus.WAITING);
    it.play().crash();
    it.give(SimulatedEvents.event("3", "h", "3", Map.of("roomid", "a")));
    assertThat(it.output()).isEqualTo(RunSimulator.json("[1,3]"));
  }

  @Test
  void aMissingExpectationFaultsTheTask() {
    RunSimulator play =
        listening(
                "{ listen: { to: { one: { with: { type: a }, correlate: { x: { from: .id, expect:"
                    + " '${ .none }' } } } } } }")
            .play();
    assertThat(play.view().error().orElseThrow().type()).endsWith("/expression");
  }

  @Test
  void aSuspendedRunKeepsWhatComesAndContinuesAfterwards() {
    SimulatedEvents it = listening("{ listen: { to: { one: { with: { type: a } } } } }");
    it.play().give(new RunInput.Control(Verb.SUSPEND, "ada", Optional.empty(), Optional.empty()));
    it.give("1", "a", "1");
    assertThat(it.play().status()).isEqualTo(RunStatus.SUSPENDED);
    it.play().give(new RunInput.Control(Verb.RESUME, "ada", Optional.empty(), Optional.empty()));
    assertThat(it.output()).isEqualTo(RunSimulator.json("[1]"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void theEarlierEventWinsAlsoIfBothCameWhileTheRunWasSuspended(int first) {
    RunSimulator play =
        RunSimulator.of(
                """
                - race:
                    fork:
                      compete: true
                      branches:
                        - left: { listen: { to: { one: { with: { type: a } } } } }
                        - right: { listen: { to: { one: { with: { type: a } } } } }
                """)
            .start("{}");
    var listens = play.facts(RunEvent.ListenStarted.class);
    play.give(new RunInput.Control(Verb.SUSPEND, "ada", Optional.empty(), Optional.empty()));
    play.give(
        new RunInput.Delivered(
            listens.get(first).subscription(), SimulatedEvents.event("1", "a", "1")));
    play.give(
        new RunInput.Delivered(
            listens.get(1 - first).subscription(), SimulatedEvents.event("2", "a", "2")));
    play.give(new RunInput.Control(Verb.RESUME, "ada", Optional.empty(), Optional.empty()));
    assertThat(play.output()).isEqualTo(RunSimulator.json("[1]"));
  }

  @Test
  void anEventThatTheRunNoLongerListensForIsDropped() {
    SimulatedEvents it = listening("{ listen: { to: { one: { with: { type: a } } } } }");
    it.give("1", "a", "1");
    int turns = it.play().turns.size();
    it.give("2", "a", "2");
    assertThat(it.play().turns).hasSize(turns);
    assertThat(it.play().refusal).isEmpty();
  }

  @Test
  void aListenTaskFromAnOldJournalStillReturnsOnlyTheData() {
    RunSimulator play =
        RunSimulator.of("- hear: { listen: { to: { one: { with: { type: a } } } } }").start("{}");
    play.older();
    play.give(new RunInput.Delivered("r1-2", SimulatedEvents.event("1", "a", "{\"n\":1}")));
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"n\":1}"));
  }

  @Test
  void moreEventsThanOneListenMayConsumeFaultIt() {
    SimulatedEvents it =
        new SimulatedEvents(
            RunSimulator.of("- hear: { listen: { to: { any: [], until: '${ false }' } } }"));
    it.play()
        .bounds(
            new RunBounds(
                1000,
                Duration.ofSeconds(30),
                10,
                Optional.empty(),
                2,
                2,
                10,
                Duration.ofSeconds(60),
                RunLimits.STANDARD,
                DslExtensionLimits.STANDARD));
    it.play().start("{}");
    it.give("1", "a", "1").give("2", "a", "2").give("3", "a", "3");
    assertThat(it.play().view().error().orElseThrow().detail().orElseThrow())
        .contains("at most 2 events");
  }

  @Test
  void eventsThatWouldWaitTooLongAreDeliveredAgainLater() {
    RunSimulator play =
        RunSimulator.of(
            """
            - hear:
                listen: { to: { any: [], until: '${ false }' } }
                foreach: { do: [{ pause: { wait: PT1H } }] }
            """);
    play.bounds(
        new RunBounds(
            1000,
            Duration.ofSeconds(30),
            10,
            Optional.empty(),
            100,
            2,
            10,
            Duration.ofSeconds(60),
            RunLimits.STANDARD,
            DslExtensionLimits.STANDARD));
    SimulatedEvents it = new SimulatedEvents(play.start("{}"));
    it.give("1", "a", "1").give("2", "a", "2").give("3", "a", "3");
    assertThat(play.refusal).containsInstanceOf(Refusal.TooBusy.class);
    assertThat(play.facts(RunEvent.EventReceived.class)).hasSize(2);
  }
}
