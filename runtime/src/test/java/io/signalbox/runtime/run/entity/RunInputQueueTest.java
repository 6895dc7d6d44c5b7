package io.signalbox.runtime.run.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunReply;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

class RunInputQueueTest {
  private static final RunInput TICK = new RunInput.Tick();
  private static final RunInput RECOVERED = new RunInput.Recovered(Set.of());

  private final AtomicInteger flushes = new AtomicInteger();
  private final RunInputQueue queue = new RunInputQueue(2, flushes::incrementAndGet);
  private final TestInbox<RunReply> caller = TestInbox.create();

  @Test
  void inputsThatArriveBeforeAFlushShareIt() {
    queue.add(TICK);
    queue.add(TICK);
    assertThat(flushes).hasValue(1);

    queue.onFlush();
    queue.add(TICK);
    assertThat(flushes).hasValue(2);
  }

  @Test
  void anEmptyQueueRequestsNoFlush() {
    queue.addWithoutFlush(TICK, Optional.empty());
    queue.removeFirst(1);
    queue.requestFlush();

    assertThat(flushes).hasValue(0);
    assertThat(queue.isIdle()).isTrue();
  }

  @Test
  void anEmptyQueueIsNotIdleWhileAFlushIsOnItsWay() {
    queue.add(TICK);
    queue.clear();

    assertThat(queue.isIdle()).isFalse();
  }

  @Test
  void aFullQueueRefusesCallersButAcceptsOtherInputs() {
    queue.add(TICK);
    queue.add(TICK);
    queue.add(TICK, Optional.of(caller.getRef()));
    queue.add(RECOVERED);

    assertThat(caller.receiveMessage()).isInstanceOf(RunReply.Refused.class);
    assertThat(queue.inputs()).containsExactly(TICK, TICK, RECOVERED);
  }

  @Test
  void aFullQueueAcceptsACancellationUpToALimitOfItsOwn() {
    RunInput cancel = new RunInput.Control(Verb.CANCEL, "ada", Optional.empty(), Optional.empty());
    queue.add(TICK);
    queue.add(TICK);
    queue.add(cancel, Optional.of(caller.getRef()));
    queue.add(cancel, Optional.of(caller.getRef()));
    assertThat(caller.hasMessages()).isFalse();

    queue.add(cancel, Optional.of(caller.getRef()));
    assertThat(caller.receiveMessage()).isInstanceOf(RunReply.Refused.class);
  }

  @Test
  void refusingTheCallersKeepsTheOtherInputs() {
    Refusal refusal = new Refusal.NotFound("There is no such run.");
    queue.add(TICK, Optional.of(caller.getRef()));
    queue.add(RECOVERED);
    assertThat(queue.hasWaitingCallers()).isTrue();

    queue.refuseCallers(refusal);

    caller.expectMessage(new RunReply.Refused(refusal));
    assertThat(queue.inputs()).containsExactly(RECOVERED);
    assertThat(queue.hasWaitingCallers()).isFalse();
  }

  @Test
  void aHandoverReplacesTheRecoveryInPlace() {
    RunInput.Recovered handover = new RunInput.Recovered(Set.of("call-1"));
    queue.add(RECOVERED);
    queue.add(TICK);

    queue.replaceRecovery(handover);

    assertThat(queue.inputs()).containsExactly(handover, TICK);
    assertThat(queue.find(RunInput.Recovered.class)).contains(handover);
  }
}
