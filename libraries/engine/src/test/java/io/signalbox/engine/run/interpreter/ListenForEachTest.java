package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ListenForEachTest {
  private static final String CALLS =
      """
      - hear:
          listen: { to: { any: [{ with: { type: a } }], until: { one: { with: { type: stop } } } } }
          foreach:
            item: event
            at: i
            do:
              - act: { call: tool, with: { tool: t, arguments: { n: '${ $event.n }', i: '${ $i }' } } }
              - keep: { set: { got: '${ .r }', was: '${ $event.n }', at: '${ $i }' } }
      """;

  private static SimulatedEvents calling() {
    return new SimulatedEvents(RunSimulator.of(CALLS).tool("t", OnUnknownOutcome.ASK).start("{}"));
  }

  private static void answer(SimulatedEvents it, String result) {
    it.play().succeed(it.play().lastSent().key(), 1, result);
  }

  @Test
  void eventsAreProcessedOneAtATimeInTheOrderTheyCame() {
    SimulatedEvents it = calling();
    it.give("1", "a", "{\"n\":1}").give("2", "a", "{\"n\":2}");
    assertThat(it.play().sent()).hasSize(1);
    assertThat(it.play().lastSent().arguments()).isEqualTo(RunSimulator.json("{\"n\":1,\"i\":0}"));
    it.give("3", "stop", "{}");
    answer(it, "{\"r\":\"x\"}");
    assertThat(it.play().sent()).hasSize(2);
    assertThat(it.play().lastSent().arguments()).isEqualTo(RunSimulator.json("{\"n\":2,\"i\":1}"));
    answer(it, "{\"r\":\"y\"}");
    assertThat(it.output())
        .isEqualTo(
            RunSimulator.json(
                "[{\"got\":\"x\",\"was\":1,\"at\":0},{\"got\":\"y\",\"was\":2,\"at\":1}]"));
  }

  @Test
  void aCrashBetweenAndWithinEventsLosesAndRepeatsNothing() {
    SimulatedEvents it = calling();
    it.give("1", "a", "{\"n\":1}").give("2", "a", "{\"n\":2}");
    it.play().crash();
    assertThat(it.play().view().waitingFor().toString()).contains("outcome");
    it.play()
        .give(
            new RunInput.Resolved(
                "/do/0/hear/foreach/do/0/act",
                Optional.empty(),
                "succeeded",
                Optional.of(RunSimulator.json("{\"r\":\"x\"}")),
                "seen",
                "ada"));
    it.give("2", "a", "{\"n\":2}").give("3", "stop", "{}");
    answer(it, "{\"r\":\"y\"}");
    it.play().crash();
    assertThat(it.output()).hasSize(2);
    assertThat(it.play().sent()).hasSize(2);
  }

  @Test
  void outputAndExportShapeEachEvent() {
    SimulatedEvents it =
        new SimulatedEvents(
            RunSimulator.of(
                    """
                    - hear:
                        listen: { to: { any: [], until: '${ ($context.sum // 0) >= 6 }' } }
                        foreach:
                          do: [{ double: { set: { n: '${ . * 2 }' } } }]
                          output: { as: '${ .n + $index }' }
                          export: { as: '${ { sum: (($context.sum // 0) + .) } }' }
                    - tell: { set: { list: '${ . }', sum: '${ $context.sum }' } }
                    """)
                .start("{}"));
    it.give("1", "a", "1");
    assertThat(it.play().status()).isEqualTo(RunStatus.WAITING);
    it.give("2", "a", "2");
    assertThat(it.output()).isEqualTo(RunSimulator.json("{\"list\":[2,5],\"sum\":7}"));
  }

  @Test
  void withoutTasksTheEventItselfIsTransformed() {
    SimulatedEvents it =
        new SimulatedEvents(
            RunSimulator.of(
                    """
                    - hear:
                        listen: { to: { all: [{ with: { type: a } }, { with: { type: b } }] }, read: envelope }
                        foreach: { output: { as: .type } }
                    """)
                .start("{}"));
    it.give("1", "b", "1").give("2", "a", "2");
    assertThat(it.output()).isEqualTo(RunSimulator.json("[\"b\",\"a\"]"));
  }

  @Test
  void exitEndsTheListening() {
    SimulatedEvents it =
        new SimulatedEvents(
            RunSimulator.of(
                    """
                    - hear:
                        listen: { to: { any: [], until: '${ false }' } }
                        foreach:
                          do:
                            - look:
                                switch:
                                  - enough: { when: '. == 2', then: exit }
                                  - more: { then: continue }
                            - keep: { set: { n: '${ $item }' } }
                    """)
                .start("{}"));
    it.give("1", "a", "1").give("2", "a", "2");
    assertThat(it.output()).isEqualTo(RunSimulator.json("[{\"n\":1},2]"));
    assertThat(it.effects().getLast()).isInstanceOf(RunEffect.Unsubscribe.class);
  }

  @Test
  void aFaultInOneEventDefersLaterOnesAndARetryContinuesWithIt() {
    SimulatedEvents it = calling();
    it.give("1", "a", "{\"n\":1}").give("2", "a", "{\"n\":2}");
    it.play().fail(it.play().lastSent().key(), 1, "communication", 500);
    assertThat(it.play().status()).isEqualTo(RunStatus.FAULTED);
    assertThat(it.effects()).noneMatch(RunEffect.Unsubscribe.class::isInstance);
    it.give("9", "a", "{}");
    assertThat(it.play().refusal).containsInstanceOf(Refusal.TooBusy.class);
    it.play().give(new RunInput.Control(Verb.RETRY, "ada", Optional.empty(), Optional.empty()));
    assertThat(it.effects().stream().filter(e -> e instanceof RunEffect.Subscribe)).hasSize(2);
    assertThat(it.play().lastSent().arguments()).isEqualTo(RunSimulator.json("{\"n\":1,\"i\":0}"));
    answer(it, "{\"r\":\"x\"}");
    answer(it, "{\"r\":\"y\"}");
    it.give("3", "stop", "{}");
    assertThat(it.output()).hasSize(2);
  }

  @Test
  void anErrorOfOneEventCanBeCaughtWhereItHappens() {
    SimulatedEvents it =
        new SimulatedEvents(
            RunSimulator.of(
                    """
                    - hear:
                        listen: { to: { any: [], until: '( . | length ) == 2' } }
                        foreach:
                          do:
                            - careful:
                                try: [{ act: { call: tool, with: { tool: t, arguments: {} } } }]
                                catch: { do: [{ note: { set: { failed: '${ $item }' } } }] }
                    """)
                .tool("t", OnUnknownOutcome.ASK)
                .start("{}"));
    it.give("1", "a", "1").give("2", "a", "2");
    it.play().fail(it.play().lastSent().key(), 1, "communication", 500);
    answer(it, "{\"fine\":true}");
    assertThat(it.output()).isEqualTo(RunSimulator.json("[{\"failed\":1},{\"fine\":true}]"));
  }

  @Test
  void aCancelledRunListensNoMore() {
    SimulatedEvents it = calling();
    it.give("1", "a", "{\"n\":1}");
    it.play().give(new RunInput.Control(Verb.CANCEL, "ada", Optional.empty(), Optional.empty()));
    assertThat(it.play().status()).isEqualTo(RunStatus.CANCELLED);
    assertThat(it.effects()).anyMatch(e -> e instanceof RunEffect.Unsubscribe);
  }

  @Test
  void eachEventIsReportedInTheHistory() {
    SimulatedEvents it = calling();
    it.give("1", "a", "{\"n\":1}");
    answer(it, "{}");
    assertThat(it.play().facts(RunEvent.IterationStarted.class)).hasSize(1);
    assertThat(it.play().facts(RunEvent.EventProcessed.class).getFirst().output()).isEmpty();
    assertThat(it.play().status()).isEqualTo(RunStatus.WAITING);
  }
}
