package io.signalbox.runtime.run.entity;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.signalbox.engine.run.effect.RunEffectDeriver;
import io.signalbox.engine.run.interpreter.RunSimulator;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.support.cluster.UnjournalledCalls;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/**
 * Tests how long a subscription is held back while a rival branch computes. The tests end each
 * batch themselves, so they do not depend on the speed of the machine.
 */
class EffectDispatcherTest {
  /** The dispatcher looks up cluster sharding, but the node need not join a cluster. */
  private static final String CONFIG =
      """
      pekko.loglevel = WARNING
      pekko.actor.provider = cluster
      pekko.actor.testkit.typed.single-expect-default = 20 s
      pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      pekko.cluster.jmx.multi-mbeans-in-same-jvm = on
      """;

  private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.parseString(CONFIG));
  private static final RunId RUN = new RunId("default", "held");
  private static final String OWN = "{with: {type: a}, correlate: {c: {from: .type, expect: a}}}";

  @AfterAll
  static void close() {
    KIT.shutdownTestKit();
  }

  @Test
  void aListenerWithAnUncorrelatedFilterIsNotHeld() {
    assertThat(isSubscribedAfter(1, "{any: [OWN, {with: {type: b, subject: s}}]}")).isFalse();
    assertThat(isSubscribedAfter(1, "{any: [OWN, {with: {type: b}}]}")).isTrue();
    assertThat(isSubscribedAfter(1, "{any: [OWN], until: {one: {with: {type: b}}}}")).isTrue();
  }

  @Test
  void aListenerIsHeldForAtMostTwoHundredBatches() {
    assertThat(isSubscribedAfter(200, "{one: OWN}")).isFalse();
    assertThat(isSubscribedAfter(201, "{one: OWN}")).isTrue();
  }

  /** The listener starts in the first batch, and its rival still computes after the last one. */
  private static boolean isSubscribedAfter(int batches, String to) {
    String task = "- hear: {listen: {to: %s}}".formatted(to.replace("OWN", OWN));
    RunSimulator run = RunSimulator.of(task).start("{}");
    TestProbe<EventCommand> router = KIT.createTestProbe();
    withDispatcher(
        router.ref(),
        dispatcher -> {
          RunEffectDeriver.pending(RUN, run.rules(), run.state).forEach(dispatcher::execute);
          dispatcher.onBatchEnded(() -> true);
          dispatcher.sendSubscriptions(); // The entity does this on the dispatcher's message.
          for (int batch = 2; batch <= batches; batch++) {
            dispatcher.onBatchEnded(() -> true);
          }
          // This marker arrives first only if the dispatcher has sent nothing.
          router.ref().tell(new EventCommand.Unsubscribe(RUN, "marker"));
        });
    return router.receiveMessage() instanceof EventCommand.Subscribe;
  }

  /** Runs the steps inside an actor, which ignores all messages. */
  private static void withDispatcher(
      ActorRef<EventCommand> router, Consumer<EffectDispatcher> steps) {
    RunDependencies dependencies = dependencies(router);
    var calls = UnjournalledCalls.of(KIT.system().classicSystem()).open(RUN);
    KIT.spawn(
        Behaviors.<RunCommand>setup(
            context ->
                Behaviors.withTimers(
                    timers -> {
                      steps.accept(new EffectDispatcher(RUN, dependencies, context, timers, calls));
                      return Behaviors.ignore();
                    })));
  }

  @SuppressWarnings("NullAway") // A subscription needs only the event router.
  private static RunDependencies dependencies(ActorRef<EventCommand> router) {
    return new RunDependencies(
        null, null, null, null, null, null, router, null, null, null, null, null, null, null, null,
        null, null, null, null);
  }
}
