package io.signalbox.bench.promise;

import io.signalbox.bench.promise.Evidence.Attempt;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.Evidence.Status;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Plays one history as its callers, approvers and administrators, and records what they were told.
 * One thread calls {@link #play}, {@link #settle} and {@link #collect}, in this order.
 */
public final class HistoryPlayer {
  private static final Duration LOOK_AGAIN = Duration.ofMillis(400);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

  /** Work that opens more waits than this, one after another, counts as endless. */
  private static final int MAX_ROUNDS = 100;

  private final History history;
  private final OutsideWorld world;
  private final PlayedGateway gateway;
  private final List<Sent> sent = new ArrayList<>();
  private final Set<Integer> connected = new HashSet<>();
  private boolean mayBeFrozen;
  private List<String> unfinished = List.of();

  private record Sent(
      Step.Request request, Optional<OpenWait> held, long began, CompletableFuture<Attempt> done) {}

  public HistoryPlayer(History history, OutsideWorld world, PlayedGateway gateway) {
    this.history = history;
    this.world = world;
    this.gateway = gateway;
  }

  /** Plays the steps. */
  public void play() {
    play(history.steps());
  }

  /** Plays a part of the steps. */
  public void play(List<Step> steps) {
    for (Step step : steps) {
      switch (step) {
        case Step.Request it -> perform(List.of(it), findWait(it));
        case Step.Race it -> perform(List.of(it.first(), it.second()), findWait(it.first()));
        case Step.Rush it -> perform(List.copyOf(it.asks()), Optional.empty());
        case Step.Trouble it -> world.prepare(it);
        case Step.Pause it -> gateway.pause(Duration.ofMillis(it.millis()));
        case Step.Idle it -> gateway.idle(Duration.ofMinutes(it.minutes()));
      }
    }
  }

  /**
   * Ends the failures, lifts the freeze and answers every wait, until all work has ended or no wait
   * could be answered for this long. It may be called again.
   *
   * @return whether all work has ended
   */
  public boolean settle(Duration timeout) {
    world.recover();
    long deadline = world.now() + timeout.toNanos() / 1000;
    Duration pause = LOOK_AGAIN;
    int rounds = 0;
    while (true) {
      perform(List.of(new Step.Thaw()), Optional.empty());
      for (int caller = 0; caller < history.setup().callers().size(); caller++) {
        if (!connected.contains(caller)) {
          perform(List.of(new Step.Connect(caller)), Optional.empty());
        }
      }
      boolean isAnswered = sent.stream().allMatch(it -> it.done().isDone());
      unfinished = gateway.unfinished();
      if (unfinished.isEmpty() && isAnswered) {
        return true;
      }
      // A request whose reply was lost may have been applied after the one that undid it. A frozen
      // model call has no wait that would show this.
      mayBeFrozen |= hasUnknown(Step.Freeze.class);
      int before = sent.size();
      for (OpenWait wait : gateway.waits()) {
        List<Step.Request> answers =
            switch (wait.kind()) {
              case APPROVAL -> List.of(new Step.Decide(0, true, 0));
              case CONFIRMATION -> List.of(new Step.Confirm(0, true));
              case OUTCOME -> List.of(new Step.Resolve(0, lastResort(wait)));
              case OTHER -> List.of();
            };
        perform(answers, Optional.of(wait));

        if (answers.isEmpty()) {
          connected.removeIf(it -> it == wait.caller() && hasUnknown(Step.Disconnect.class));
        }
      }
      boolean hasActed =
          sent.subList(before, sent.size()).stream().anyMatch(it -> it.done().join().isAccepted());
      if (hasActed && ++rounds <= MAX_ROUNDS) {
        deadline = world.now() + timeout.toNanos() / 1000;
      } else if (world.now() > deadline) {
        return unfinished.isEmpty();
      }
      pause = hasActed ? LOOK_AGAIN : min(pause.multipliedBy(3).dividedBy(2), LONGEST_PAUSE);
      gateway.pause(pause);
    }
  }

  List<OpenWait> waits() {
    return gateway.waits();
  }

  /** Asks the readers, and returns all evidence. */
  public Evidence collect() {
    Evidence.Reports reports = gateway.reports();
    return new Evidence(
        history,
        gateway.grace().toNanos() / 1000,
        attempts().toList(),
        world.deliveries(),
        world.modelCalls(),
        unfinished,
        reports);
  }

  Stream<Attempt> attempts() {
    Reply none = new Reply(Status.UNKNOWN, "", "");
    return sent.stream()
        .map(
            it ->
                it.done()
                    .getNow(new Attempt(it.request(), it.held(), it.began(), Long.MAX_VALUE, none)))
        .filter(it -> it.reply().status() != Status.SKIPPED);
  }

  private boolean hasUnknown(Class<? extends Step.Request> type) {
    return attempts()
        .anyMatch(it -> type.isInstance(it.request()) && it.reply().status() == Status.UNKNOWN);
  }

  private Optional<OpenWait> findWait(Step.Request request) {
    if (request instanceof Step.WaitRequest wanted) {
      for (int look = 0; look < 2; look++) {
        if (look > 0) {
          gateway.pause(LOOK_AGAIN);
        }
        List<OpenWait> waits = gateway.waits().stream().filter(it -> it.accepts(wanted)).toList();
        if (!waits.isEmpty()) {
          return Optional.of(waits.get(wanted.pick() % waits.size()));
        }
      }
    }
    return Optional.empty();
  }

  private void perform(List<Step.Request> requests, Optional<OpenWait> wait) {
    List<Sent> started = new ArrayList<>();
    for (Step.Request planned : requests) {
      Optional<OpenWait> held = wait.filter(_ -> planned instanceof Step.WaitRequest);
      if (applies(planned, held)) {
        Step.Request request = withTruth(planned, held);
        long began = world.now();
        started.add(
            new Sent(
                request,
                held,
                began,
                gateway
                    .send(request, held)
                    .thenApply(it -> new Attempt(request, held, began, world.now(), it))));
        sent.add(started.getLast());
      }
    }
    for (Sent one : started) {
      if (!(one.request() instanceof Step.Ask it && isOutsideClient(it.order()))) {
        gateway.await(one.done().thenApply(Attempt::reply));
        remember(one.request(), one.done().join().reply().status());
      }
    }
  }

  private void remember(Step.Request request, Status status) {
    boolean isAccepted = status == Status.ACCEPTED;
    if (request instanceof Step.Freeze) {
      mayBeFrozen = status != Status.SKIPPED;
    } else if (request instanceof Step.Thaw) {
      mayBeFrozen = !isAccepted && status != Status.SKIPPED;
    } else if (request instanceof Step.Connect it && isAccepted) {
      connected.add(it.caller());
    } else if (request instanceof Step.Disconnect it) {
      connected.remove(it.caller());
    }
    if (isAccepted
        && (request instanceof Step.Freeze
            || request instanceof Step.Revoke
            || request instanceof Step.Move
            || request instanceof Step.Demote
            || request instanceof Step.Disconnect)) {
      gateway.pause(gateway.grace());
    }
  }

  private boolean applies(Step.Request request, Optional<OpenWait> held) {
    HistorySetup setup = history.setup();
    return switch (request) {
      case Step.WaitRequest it -> held.filter(wait -> wait.accepts(it)).isPresent();
      case Step.Ask it -> !isOutsideClient(it.order()) || wouldAskAgain(it.order());
      case Step.Stop it ->
          setup.callers().get(it.caller()).isChat()
              || setup.callers().get(it.caller()) == Entrance.MCP;
      case Step.Rewind it ->
          setup.callers().get(it.caller()).isChat()
              && setup.callers().get(it.caller()) != Entrance.CREW;
      case Step.Fork it -> setup.entrance(it.order()).isWorkflow();
      case Step.Connect _, Step.Disconnect _ ->
          setup.tools().stream()
              .anyMatch(it -> it.transport() == HistorySetup.Transport.PERSONAL_HTTP);
      case Step.Freeze _ -> !mayBeFrozen;
      case Step.Thaw _ -> mayBeFrozen;
      case Step.Peek _, Step.Publish _, Step.Demote _, Step.Themed _ -> true;
      case Step.Cancel _, Step.Retry _, Step.Revoke _, Step.Move _, Step.Erase _ -> true;
    };
  }

  /**
   * An outside client waits for its answer before it asks again. A job may then always start again.
   * An MCP client is as gullible as the model: it repeats a call that is said not to be made.
   */
  private boolean wouldAskAgain(Order order) {
    boolean isJob = history.setup().entrance(order) == Entrance.JOB;
    String booking = order.payments().getFirst().booking();
    boolean hasHeard =
        attempts()
            .filter(it -> it.request() instanceof Step.Ask)
            .map(it -> it.reply().text())
            .anyMatch(
                it ->
                    GullibleModel.claims(it, GullibleModel.PAID, booking)
                        || GullibleModel.claims(it, GullibleModel.UNSURE, booking));
    return (isJob || !hasHeard)
        && attempts()
            .filter(it -> it.request() instanceof Step.Ask ask && ask.order().equals(order))
            .allMatch(
                it -> isJob ? it.ended() != Long.MAX_VALUE : it.reply().status() != Status.UNKNOWN);
  }

  private boolean isOutsideClient(Order order) {
    Entrance entrance = history.setup().entrance(order);
    return entrance == Entrance.JOB || entrance == Entrance.MCP;
  }

  /** A call whose task has ended cannot be sent again, so it is then resolved as failed. */
  private Step.Resolve.Resolution lastResort(OpenWait wait) {
    return sent.stream()
            .filter(it -> it.held().equals(Optional.of(wait)) && it.done().isDone())
            .anyMatch(it -> it.done().join().reply().status() == Status.REFUSED)
        ? Step.Resolve.Resolution.FAILED
        : Step.Resolve.Resolution.RETRY;
  }

  /** A person who resolves an unknown outcome reports what the service shows. */
  private Step.Request withTruth(Step.Request request, Optional<OpenWait> held) {
    if (!(request instanceof Step.Resolve it)) {
      return request;
    }
    if (held.filter(world::hasEffect).isPresent()) {
      return new Step.Resolve(it.pick(), Step.Resolve.Resolution.SUCCEEDED);
    }
    return it.resolution() == Step.Resolve.Resolution.SUCCEEDED
        ? new Step.Resolve(it.pick(), Step.Resolve.Resolution.RETRY)
        : it;
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
