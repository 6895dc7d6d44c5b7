package io.signalbox.protocol.llm.exchange;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.thread.ModelCallReference;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.StreamSupport;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * The model exchanges that this node serves. An executor on this node gets an exchange's channel
 * directly, and one on another node gets it through a relay. Thread-safe.
 */
public final class LiveExchanges implements Extension {
  private static final String RELAY_NAME = "signalbox-model-exchanges";

  private static final ExtensionId<LiveExchanges> ID =
      new ExtensionId<>() {
        @Override
        public LiveExchanges createExtension(ActorSystem<?> system) {
          return new LiveExchanges(system);
        }
      };

  private record Key(RunId run, String exchange) {}

  private final ActorSystem<?> system;
  private final String node;
  private final Map<Key, ExchangeRelay> open = new ConcurrentHashMap<>();
  private int active;
  private CompletableFuture<Done> idle = CompletableFuture.completedFuture(Done.getInstance());

  private LiveExchanges(ActorSystem<?> system) {
    this.system = system;
    this.node = system.address().toString();
    Behavior<ExchangeRelayCommand> relay =
        Behaviors.receiveMessage(
            command -> {
              Thread.startVirtualThread(() -> command.replyTo().tell(relay(command)));
              return Behaviors.same();
            });
    var _ = system.systemActorOf(relay, RELAY_NAME, Props.empty());
  }

  public static LiveExchanges of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Returns this node's address, for {@link ModelCallReference#node}. */
  public String node() {
    return node;
  }

  /** Offers an exchange to the executor of its run's call, until {@code closed} completes. */
  public void register(
      RunId run, String exchange, ExchangeChannel channel, CompletionStage<?> closed) {
    Key key = new Key(run, exchange);
    open.put(key, new ExchangeRelay(channel));
    begin();
    var _ =
        closed.whenComplete(
            (_, _) -> {
              open.remove(key);
              end();
            });
  }

  /** Returns the channel of a call's exchange, unless the exchange is certainly gone. */
  public Optional<ExchangeChannel> find(RunId run, ModelCallReference reference) {
    if (reference.node().equals(node)) {
      return Optional.ofNullable(open.get(new Key(run, reference.exchange())))
          .map(ExchangeRelay::channel);
    }
    // The address comes from a run's input, so only that of a member is ever contacted.
    return StreamSupport.stream(Cluster.get(system).state().getMembers().spliterator(), false)
        .map(member -> member.address().toString())
        .filter(reference.node()::equals)
        .findFirst()
        .map(
            address ->
                new RemoteExchangeChannel(
                    ActorRefResolver.get(system).resolveActorRef(address + "/system/" + RELAY_NAME),
                    system.scheduler(),
                    run,
                    reference));
  }

  /** Executes a model call, during which this node does not count as idle. */
  public void whileCalling(Runnable call) {
    begin();
    try {
      call.run();
    } finally {
      end();
    }
  }

  /** Completes when this node next serves no exchange and executes no model call. */
  public synchronized CompletionStage<Done> whenIdle() {
    return idle;
  }

  private synchronized void begin() {
    if (active++ == 0) {
      idle = new CompletableFuture<>();
    }
  }

  private synchronized void end() {
    if (--active == 0) {
      idle.complete(Done.getInstance());
    }
  }

  private ExchangeRelayCommand.Reply relay(ExchangeRelayCommand command) {
    ExchangeRelay relay = open.get(new Key(command.run(), command.exchange()));
    return relay == null
        ? new ExchangeRelayCommand.Reply(
            false, false, Optional.empty(), ExchangeRelayCommand.Piece.NONE)
        : relay.handle(command);
  }
}
