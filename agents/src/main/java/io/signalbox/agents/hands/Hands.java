package io.signalbox.agents.hands;

import io.signalbox.agents.guard.watch.Watch;
import io.signalbox.agents.guard.watch.WatchedCalls;
import io.signalbox.agents.hands.fuse.Fuses;
import io.signalbox.agents.hands.kit.Hand;
import io.signalbox.agents.hands.mcp.McpServers;
import io.signalbox.agents.hands.quota.Accounts;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Places;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * Executes outbound calls, each on its own virtual thread, up to a concurrency limit. The outcome
 * of each call is reported to its run exactly once, unless this node fails first.
 */
public final class Hands extends AbstractBehavior<Perform> {
  private static final Duration COME_BACK = Duration.ofSeconds(2);

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Toolbox toolbox;
  private final AtOnce atOnce;
  private final RunDoor runs;
  private final Function<Perform, RunCommand.Performed> models;
  private final Accounts accounts;
  private final WatchedCalls watched;
  private final Fuses fuses;
  private final Places places;

  private Hands(
      ActorContext<Perform> context,
      HandsSettings settings,
      McpServers servers,
      Hand cluster,
      Function<Perform, RunCommand.Performed> models,
      RunDoor runs,
      Accounts accounts,
      Watch watch,
      Fuses fuses,
      AtOnce atOnce,
      Places places) {
    super(context);
    this.accounts = accounts;
    this.toolbox = Toolbox.open(settings, servers, cluster, InstantSource.system());
    toolbox.prepare();
    this.atOnce = atOnce;
    atOnce.with(Optional.of(toolbox));
    this.runs = runs;
    this.models = models;
    this.watched = new WatchedCalls(watch);
    this.fuses = fuses;
    this.places = places;
  }

  public static Behavior<Perform> create(
      HandsSettings settings, RunDoor runs, Accounts accounts, Watch watch, Fuses fuses) {
    Hand cluster = _ -> new Outcome.Unknown("Connectors are not available on this node.");
    return create(
        settings,
        McpServers.none(),
        cluster,
        it ->
            new RunCommand.Performed(
                it.key(),
                it.attempt(),
                new Outcome.Unknown("Models are not available on this node.")),
        runs,
        accounts,
        watch,
        fuses,
        new AtOnce(),
        new Places(settings.maxInFlight()));
  }

  /**
   * Creates a dispatcher that can also reach MCP servers, connectors and models.
   *
   * @param cluster the executor for tools that need the cluster: the gateway's own tools and
   *     connector tools
   * @param models executes model calls, applying its own guardrails and budgets
   * @param atOnce may use this dispatcher's executors until the dispatcher stops
   * @param places holds one permit for each call in flight
   */
  public static Behavior<Perform> create(
      HandsSettings settings,
      McpServers servers,
      Hand cluster,
      Function<Perform, RunCommand.Performed> models,
      RunDoor runs,
      Accounts accounts,
      Watch watch,
      Fuses fuses,
      AtOnce atOnce,
      Places places) {
    return Behaviors.setup(
        context ->
            new Hands(
                context, settings, servers, cluster, models, runs, accounts, watch, fuses, atOnce,
                places));
  }

  /** Returns the definitions of the tools that ship with the gateway. */
  public static List<ToolDefinition> builtins(HandsSettings settings) {
    try (var toolbox = Toolbox.open(settings, InstantSource.system())) {
      return toolbox.builtins();
    }
  }

  @Override
  public Receive<Perform> createReceive() {
    return newReceiveBuilder()
        .onMessage(Perform.class, this::begin)
        .onSignal(PreRestart.class, _ -> stop())
        .onSignal(PostStop.class, _ -> stop())
        .build();
  }

  private Behavior<Perform> begin(Perform order) {
    Optional<Outcome> done = atOnce.apply(order);
    if (done.isPresent()) {
      answer(order, done.get());
      return this;
    }
    Runnable call =
        () -> {
          try {
            answer(
                order,
                order.kind() == CallKind.MODEL
                    ? models.apply(order)
                    : watched.carryOut(order, this::counted));
          } finally {
            places.leave().filter(_ -> !threads.isShutdown()).ifPresent(threads::execute);
          }
        };
    switch (places.take(order.run().tenant(), call)) {
      case FREE -> threads.execute(call);
      case IN_LINE -> {} // The call starts when another call releases its permit.
      case NONE -> answer(order, tooMuch());
    }
    return this;
  }

  /**
   * A call that the circuit breaker rejects was certainly not sent, so its reservation returns to
   * the budgets.
   */
  private Outcome counted(Perform order) {
    return accounts.within(order, () -> fuses.around(order, () -> toolbox.carryOut(order)));
  }

  private void answer(Perform order, Outcome outcome) {
    answer(order, new RunCommand.Performed(order.key(), order.attempt(), outcome));
  }

  /**
   * Notifies the quota entity before the run. Otherwise the entity might release the reservation of
   * the next attempt.
   */
  private void answer(Perform order, RunCommand.Performed told) {
    accounts.over(order);
    runs.tell(order.run(), told);
  }

  private static Outcome tooMuch() {
    return new Outcome.Failed(
            "communication",
            503,
            "This node has too many calls in flight. Retry in " + COME_BACK.toSeconds() + " s.",
            Optional.of(COME_BACK))
        .withCode(ErrorCode.OVERLOADED);
  }

  private Behavior<Perform> stop() {
    threads.shutdownNow();
    atOnce.with(Optional.empty());
    toolbox.close();
    return this;
  }
}
