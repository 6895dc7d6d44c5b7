package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.blob.Checking;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.Unjournalled;
import io.signalbox.protocol.run.Usage;
import io.signalbox.runtime.catalog.Rulebook;
import io.signalbox.runtime.run.Effect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/** Executes a run's effects, and retries those that fail because the database is unavailable. */
final class RunDoing {
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofSeconds(2);

  private final RunId run;
  private final RunParts parts;
  private final ActorContext<RunCommand> context;
  private final TimerScheduler<RunCommand> timers;
  private final Unjournalled.News news;
  private final ClusterSharding sharding;
  private final Map<String, Effect.Subscribe> subscribed = new HashMap<>();
  private final List<Perform> expected = new ArrayList<>();
  private final ChildCalls children;

  RunDoing(
      RunId run,
      RunParts parts,
      ActorContext<RunCommand> context,
      TimerScheduler<RunCommand> timers,
      Unjournalled.News news) {
    this.run = run;
    this.parts = parts;
    this.context = context;
    this.timers = timers;
    this.news = news;
    this.sharding = ClusterSharding.get(context.getSystem());
    this.children = new ChildCalls(run, parts.definitions(), context, sharding);
  }

  /** Starts reserving quota for the calls of a batch that is not written yet. Nothing is sent. */
  void expect(List<Effect> effects, Rulebook rules) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.Send(Perform order)
          && order.mode() == Perform.Mode.SEND
          && order.attempt() == 1
          && order.bill().filter(rules.curbs()::returnable).isPresent()) {
        expected.add(order);
        parts.expected().expect(order);
      }
    }
  }

  /** Forgets the prefetched calls after the write, because their executors now settle them. */
  void written() {
    expected.clear();
  }

  /** Releases the quota of a batch that was never written, when the entity restarts or stops. */
  void unwritten() {
    expected.forEach(parts.expected()::over);
    expected.clear();
  }

  /**
   * Executes an effect. Blobs are resolved for local effects, and messages to sessions keep their
   * references.
   */
  void act(Effect effect) {
    if (effect instanceof Effect.Tell || Checking.claims(effect).isEmpty()) {
      act(effect, effect);
    } else {
      context.pipeToSelf(
          parts.blobs().checkOut(run.tenant(), effect),
          (whole, failure) ->
              failure == null ? new Own.Act(whole, effect) : new Own.ActLater(effect));
    }
  }

  void actLater(Effect effect) {
    timers.startSingleTimer(effect, new Own.Act(effect, effect), PAUSE);
  }

  /**
   * Executes an effect whose blobs are resolved.
   *
   * @param effect the effect as it was journalled
   */
  void act(Effect whole, Effect effect) {
    switch (whole) {
      case Effect.Send e ->
          parts
              .atOnce()
              .apply(e.perform())
              .ifPresentOrElse(
                  outcome -> hear(performed(e.perform(), outcome)),
                  () -> {
                    news.sent(e.perform().key());
                    parts.hands().tell(e.perform());
                  });
      case Effect.Tell e ->
          sharding.entityRefFor(SessionCommand.KEY, e.session().text()).tell(e.command());
      case Effect.Publish e -> publish(e, effect);
      case Effect.Subscribe e -> subscribe(e);
      case Effect.Unsubscribe e -> {
        subscribed.remove(e.subscription());
        parts.events().tell(new EventCommand.Unsubscribe(run, e.subscription()));
      }
      case Effect.FindChild e -> children.find(e);
      case Effect.StartChild e ->
          children.start(e, parts.rulebooks().current(run.tenant()).version());
      case Effect.CancelChild e -> children.cancel(e);
      case Effect.Report e ->
          sharding
              .entityRefFor(RunCommand.KEY, e.parent().text())
              .tell(new RunCommand.Performed(e.key(), 1, e.outcome()));
    }
  }

  private void hear(RunCommand.Performed told) {
    news.note(told);
    context.getSelf().tell(told);
  }

  private static RunCommand.Performed performed(Perform order, Outcome outcome) {
    return new RunCommand.Performed(order.key(), order.attempt(), outcome);
  }

  private void publish(Effect.Publish e, Effect effect) {
    context.ask(
        EventCommand.Reply.class,
        parts.events(),
        PATIENCE,
        replyTo -> new EventCommand.Publish(run.tenant(), List.of(e.event()), replyTo),
        (reply, failure) ->
            reply instanceof EventCommand.Reply.Accepted
                ? new RunCommand.Performed(
                    e.key(), 1, new Outcome.Succeeded(Json.object(), Usage.NONE))
                : later(e.key(), effect));
  }

  private void subscribe(Effect.Subscribe e) {
    if (e.equals(subscribed.get(e.subscription()))) {
      return;
    }
    context.ask(
        EventCommand.Reply.class,
        parts.events(),
        PATIENCE,
        replyTo -> new EventCommand.Subscribe(run, e.subscription(), e.filters(), replyTo),
        (reply, failure) -> new Own.Subscribed(e, reply instanceof EventCommand.Reply.Accepted));
  }

  /** Handles the database's answer to a subscription. */
  void subscribed(Own.Subscribed s) {
    if (s.kept()) {
      subscribed.put(s.effect().subscription(), s.effect());
    } else {
      timers.startSingleTimer(s.effect().subscription(), new Own.Again(s.effect()), PAUSE);
    }
  }

  private RunCommand later(String key, Effect effect) {
    return new Own.AgainLater(key, effect, PAUSE);
  }

  /**
   * Hides a wait for an event until its subscription is stored, so that a caller cannot publish too
   * early.
   */
  RunView shown(RunView view) {
    List<RunView.WaitingFor> sure =
        view.waitingFor().stream()
            .filter(
                w -> !w.kind().equals("event") || w.id().map(subscribed::containsKey).orElse(true))
            .toList();
    return view.waitingFor(sure);
  }
}
