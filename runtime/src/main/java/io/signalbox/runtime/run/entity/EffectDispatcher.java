package io.signalbox.runtime.run.entity;

import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.blob.BlobExternalizer;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.cluster.UnjournalledCalls;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.run.lock.KeyQueue;
import io.signalbox.runtime.run.lock.KeyQueueClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.slf4j.Logger;

/** Executes a run's effects, and retries those that fail because the database is unavailable. */
final class EffectDispatcher {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  /** A branch that computes for longer than this many batches no longer delays the others. */
  private static final int MAX_HELD_BATCHES = 200;

  private final RunId run;
  private final RunDependencies dependencies;
  private final ActorContext<RunCommand> context;
  private final TimerScheduler<RunCommand> timers;
  private final UnjournalledCalls.RunCalls unjournalled;
  private final ClusterSharding sharding;
  private final Map<String, RunEffect.Subscribe> subscribed = new HashMap<>();
  private final Map<String, RunEffect.Subscribe> unsent = new LinkedHashMap<>();
  private final List<Perform> prefetched = new ArrayList<>();
  private final ChildRunClient children;
  private final KeyQueueClient keys;

  /** The number of batches for which the unsent subscriptions have been held back. */
  private int heldBatches;

  EffectDispatcher(
      RunId run,
      RunDependencies dependencies,
      ActorContext<RunCommand> context,
      TimerScheduler<RunCommand> timers,
      UnjournalledCalls.RunCalls unjournalled) {
    this.run = run;
    this.dependencies = dependencies;
    this.context = context;
    this.timers = timers;
    this.unjournalled = unjournalled;
    this.sharding = ClusterSharding.get(context.getSystem());
    this.children = new ChildRunClient(run, dependencies.definitions(), context, sharding);
    this.keys =
        new KeyQueueClient(
            run.id(),
            new KeyTransport(run, dependencies, sharding, context.getSystem().scheduler()));
  }

  /** Starts reserving quota for the calls of a batch that is not written yet. Nothing is sent. */
  void prefetchQuota(List<RunEffect> effects, TenantRules rules) {
    for (RunEffect effect : effects) {
      if (effect instanceof RunEffect.SendCall(Perform request)
          && request.mode() == Perform.Mode.SEND
          && request.attempt() == 1
          && request.bill().filter(rules.limits()::fullyRefundable).isPresent()) {
        prefetched.add(request);
        dependencies.quotaPrefetcher().prefetch(request);
      }
    }
  }

  /** Forgets the prefetched calls after the write, because their executors now settle them. */
  void onBatchWritten() {
    prefetched.clear();
  }

  /** Releases the quota of a batch that was never written, when the entity restarts or stops. */
  void releasePrefetchedQuota() {
    prefetched.forEach(dependencies.quotaPrefetcher()::release);
    prefetched.clear();
  }

  /**
   * Executes an effect. Blobs are resolved for local effects, and messages to sessions keep their
   * references.
   */
  void execute(RunEffect effect) {
    if (effect instanceof RunEffect.SendToSession
        || BlobExternalizer.findReferences(effect).isEmpty()) {
      execute(effect, effect);
    } else {
      context.pipeToSelf(
          dependencies.blobs().resolve(run.tenant(), effect),
          (resolved, failure) ->
              failure == null
                  ? new InternalRunCommand.ExecuteEffect(resolved, effect)
                  : new InternalRunCommand.EffectBlobsUnavailable(effect));
    }
  }

  void executeLater(RunEffect effect) {
    timers.startSingleTimer(
        effect, new InternalRunCommand.ExecuteEffect(effect, effect), RETRY_DELAY);
  }

  /**
   * Executes an effect whose blobs are resolved.
   *
   * @param effect the effect as it was journalled
   */
  void execute(RunEffect resolved, RunEffect effect) {
    switch (resolved) {
      case RunEffect.AnswerFromRecording answer -> answerFromRecording(answer, effect);
      case RunEffect.SkipPublication skipped -> {
        var outcome = new Outcome.Succeeded(Json.object(), Usage.NONE);
        context.getSelf().tell(new RunCommand.Performed(skipped.key(), 1, outcome));
      }
      case RunEffect.SendCall send -> {
        var outcome = dependencies.inlineExecutor().apply(send.perform());
        if (outcome.isPresent()) {
          deliverOutcome(performed(send.perform(), outcome.get()));
        } else {
          unjournalled.markSent(send.perform().key());
          dependencies.callDispatcher().tell(send.perform());
        }
      }
      case RunEffect.SendToSession send ->
          sharding.entityRefFor(SessionCommand.KEY, send.session().text()).tell(send.command());
      case RunEffect.LoadInput _ -> throw new IllegalStateException("The input was not loaded.");
      case RunEffect.Publish publish -> publish(publish, effect);
      case RunEffect.Subscribe subscribe -> subscribe(subscribe);
      case RunEffect.Unsubscribe unsubscribe -> {
        subscribed.remove(unsubscribe.subscription());
        unsent.remove(unsubscribe.subscription());
        dependencies.events().tell(new EventCommand.Unsubscribe(run, unsubscribe.subscription()));
      }
      case RunEffect.JoinQueue join ->
          context.pipeToSelf(
              keys.join(join),
              (answer, failure) ->
                  failure == null
                      ? new InternalRunCommand.QueueAnswered(answer)
                      : ChildRunClient.retryLater(join.key(), join));
      case RunEffect.LeaveQueue leave -> leaveQueue(leave);
      case RunEffect.FindChild find -> children.find(find);
      case RunEffect.StartChild start ->
          children.start(start, dependencies.tenantRules().current(run.tenant()).version());
      case RunEffect.CancelChild cancel -> children.cancel(cancel);
      case RunEffect.ReportToParent report ->
          sharding
              .entityRefFor(RunCommand.KEY, report.parent().text())
              .tell(new RunCommand.Performed(report.key(), report.attempt(), report.outcome()));
    }
  }

  /** The entity of an ended run stops, so it does not wait for the result. */
  private void leaveQueue(RunEffect.LeaveQueue leave) {
    Logger log = context.getLog();
    var _ =
        keys.leave(leave)
            .whenComplete(
                (_, failure) -> {
                  if (failure != null) {
                    log.warn(
                        "Run {} could not leave its key's queue. The next run will remove it.",
                        run,
                        failure);
                  }
                });
  }

  private void answerFromRecording(RunEffect.AnswerFromRecording asked, RunEffect effect) {
    context.pipeToSelf(
        Blocking.runOnVirtualThread(
            () -> dependencies.replays().answerCall(asked.replay(), asked.key(), asked.call())),
        (answer, failure) -> {
          if (failure != null) {
            return new InternalRunCommand.EffectBlobsUnavailable(effect);
          }
          if (answer.isPresent()) {
            var recorded = answer.get();
            var note = Optional.of(recorded.note());
            return new RunCommand.Performed(
                asked.key(), asked.attempt(), recorded.outcome(), Optional.empty(), note);
          }
          RunEffect live = new RunEffect.SendCall(asked.live().orElseThrow());
          return new InternalRunCommand.ExecuteEffect(live, live);
        });
  }

  private void deliverOutcome(RunCommand.Performed performed) {
    unjournalled.record(performed);
    context.getSelf().tell(performed);
  }

  private static RunCommand.Performed performed(Perform request, Outcome outcome) {
    return new RunCommand.Performed(request.key(), request.attempt(), outcome);
  }

  private void publish(RunEffect.Publish publish, RunEffect effect) {
    var published = new Outcome.Succeeded(Json.object(), Usage.NONE);
    context.ask(
        EventCommand.Reply.class,
        dependencies.events(),
        TIMEOUT,
        replyTo ->
            new EventCommand.Publish(run.tenant(), List.of(publish.event()), run.id(), replyTo),
        (reply, failure) ->
            reply instanceof EventCommand.Reply.Accepted
                ? new RunCommand.Performed(publish.key(), 1, published)
                : ChildRunClient.retryLater(publish.key(), effect));
  }

  /** Collects the subscriptions of tasks that start together, and may compete for events. */
  private void subscribe(RunEffect.Subscribe subscribe) {
    if (subscribe.equals(subscribed.get(subscribe.subscription()))) {
      return;
    }
    if (unsent.isEmpty()) {
      context.getSelf().tell(new InternalRunCommand.SendSubscriptions());
    }
    unsent.put(subscribe.subscription(), subscribe);
  }

  /**
   * Decides after a batch's effects whether its subscriptions wait for the next batch. A batch can
   * end between the starts of two branches, and the first must not take a kept event while the
   * second may yet listen for an earlier one. A task without kept events would miss some by
   * waiting.
   */
  void onBatchEnded(BooleanSupplier mayListenSoon) {
    boolean hasWaited = heldBatches > 0;
    boolean waits =
        !unsent.isEmpty()
            && heldBatches < MAX_HELD_BATCHES
            && unsent.values().stream().allMatch(it -> it.backlog().filters().equals(it.filters()))
            && mayListenSoon.getAsBoolean();
    heldBatches = waits ? heldBatches + 1 : 0;
    if (hasWaited && !waits) {
      sendSubscriptions();
    }
  }

  /** Sends the collected subscriptions in one request. */
  void sendSubscriptions() {
    if (heldBatches > 0) {
      return;
    }
    List<RunEffect.Subscribe> effects = List.copyOf(unsent.values());
    unsent.clear();
    if (effects.isEmpty()) {
      return;
    }
    List<EventCommand.Listener> listeners =
        effects.stream()
            .map(it -> new EventCommand.Listener(it.subscription(), it.filters(), it.backlog()))
            .toList();
    context.ask(
        EventCommand.Reply.class,
        dependencies.events(),
        TIMEOUT,
        replyTo -> new EventCommand.Subscribe(run, listeners, replyTo),
        (reply, failure) ->
            new InternalRunCommand.Subscribed(
                effects, reply instanceof EventCommand.Reply.Accepted));
  }

  /** Handles the database's answer to subscriptions. */
  void onSubscribed(InternalRunCommand.Subscribed result) {
    if (result.accepted()) {
      result.effects().forEach(it -> subscribed.put(it.subscription(), it));
    } else {
      RunEffect.Subscribe first = result.effects().getFirst();
      timers.startSingleTimer(
          first.subscription(), new InternalRunCommand.RetryEffect(first), RETRY_DELAY);
    }
  }

  /**
   * Hides a wait for an event until its subscription is stored, so that a caller cannot publish too
   * early.
   */
  RunView visibleView(RunView view) {
    Predicate<RunView.WaitingFor> isConfirmed =
        wait -> !wait.kind().equals("event") || wait.id().map(subscribed::containsKey).orElse(true);
    List<RunView.WaitingFor> confirmed = view.waitingFor().stream().filter(isConfirmed).toList();
    return view.waitingFor(confirmed);
  }

  /** Reaches the queues in the database, and the other runs through sharding. */
  private record KeyTransport(
      RunId run, RunDependencies dependencies, ClusterSharding sharding, Scheduler scheduler)
      implements KeyQueueClient.Transport {
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(3);

    @Override
    public CompletionStage<KeyQueue> getAndUpdate(String key, UnaryOperator<KeyQueue> change) {
      return dependencies.locks().getAndUpdate(run.tenant(), key, change);
    }

    @Override
    public CompletionStage<RunReply> check(KeyQueue.Place place, Optional<String> replacedBy) {
      return sharding
          .entityRefFor(RunCommand.KEY, new RunId(run.tenant(), place.run()).text())
          .ask(to -> new RunCommand.CheckKey(place.ticket(), replacedBy, to), CHECK_TIMEOUT);
    }

    @Override
    public void wake(String other) {
      sharding
          .entityRefFor(RunCommand.KEY, new RunId(run.tenant(), other).text())
          .tell(new RunCommand.Wake(Long.MAX_VALUE));
    }

    @Override
    public CompletionStage<?> publish(CloudEvent event) {
      return AskPattern.<EventCommand, EventCommand.Reply>ask(
              dependencies.events(),
              to -> new EventCommand.Publish(run.tenant(), List.of(event), run.id(), to),
              TIMEOUT,
              scheduler)
          .thenAccept(
              reply -> {
                if (!(reply instanceof EventCommand.Reply.Accepted)) {
                  throw new IllegalStateException("The event was not stored: " + reply);
                }
              });
    }
  }
}
