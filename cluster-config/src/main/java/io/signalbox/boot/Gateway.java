package io.signalbox.boot;

import com.typesafe.config.Config;
import io.signalbox.agents.AgentsSettings;
import io.signalbox.boot.cluster.Deaths;
import io.signalbox.boot.cluster.Drains;
import io.signalbox.boot.cluster.Formation;
import io.signalbox.boot.cluster.Register;
import io.signalbox.boot.config.Arguments;
import io.signalbox.boot.config.BootSettings;
import io.signalbox.boot.config.ConfigurationFault;
import io.signalbox.boot.postgres.Folders;
import io.signalbox.boot.postgres.Pause;
import io.signalbox.boot.telemetry.Metrics;
import io.signalbox.boot.telemetry.OtlpSettings;
import io.signalbox.boot.telemetry.Vitals;
import io.signalbox.http.HttpSettings;
import io.signalbox.runtime.RuntimeSettings;
import io.signalbox.runtime.audit.Ledger;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One node of the gateway, from startup to graceful shutdown. */
public final class Gateway implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Gateway.class);
  private static final String NAME = "signalbox";
  private static final String AUDIT_KEY = "signalbox.runtime.audit.key-file";

  private final Claim claim;
  private final Store store;
  private final ActorSystem<Void> system;
  private final Assembly rooms;
  private final URI address;
  private final Duration patience;
  private final Duration notice;
  private final CompletableFuture<Done> drained;
  private final CompletableFuture<Done> down;
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final AtomicReference<Optional<Register>> register =
      new AtomicReference<>(Optional.empty());

  private Gateway(
      Claim claim,
      Store store,
      ActorSystem<Void> system,
      Assembly rooms,
      URI address,
      BootSettings settings,
      CompletableFuture<Done> drained,
      CompletableFuture<Done> down) {
    this.claim = claim;
    this.store = store;
    this.system = system;
    this.rooms = rooms;
    this.address = address;
    this.patience = settings.stopTimeout();
    this.notice = settings.leaveNotice();
    this.drained = drained;
    this.down = down;
  }

  /** Validates all settings and the key files that they name, without starting anything. */
  public static void check(Config config) throws ConfigurationFault {
    BootSettings settings = BootSettings.from(config);
    var _ = HttpSettings.from(config);
    var _ = AgentsSettings.from(config, Optional.empty());
    var _ = RuntimeSettings.from(config.getConfig("signalbox.runtime"));
    var _ = OtlpSettings.from(config.getConfig("signalbox.telemetry"));
    Store.check(settings.database(), config);
    Path auditKey = Path.of(config.getString(AUDIT_KEY));
    if (!auditKey.startsWith(
        settings
            .data())) { // A key inside the data folder is managed by the gateway and is not a
                        // setting.
      try {
        Ledger.check(auditKey);
      } catch (IOException e) {
        throw new ConfigurationFault(AUDIT_KEY + ": " + e.getMessage());
      }
    }
  }

  /**
   * Starts a node and returns once it serves HTTP. The node reports that it is not ready until the
   * database is available.
   */
  public static Gateway start(Config config, Arguments arguments)
      throws IOException, ConfigurationFault {
    BootSettings settings = BootSettings.from(config);
    Folders.passable(settings.data());
    Claim claim = Claim.of(settings.data(), arguments.node());
    try {
      return start(config, arguments, settings, claim);
    } catch (IOException | ConfigurationFault | RuntimeException e) {
      claim.close();
      throw e;
    }
  }

  private static Gateway start(
      Config config, Arguments arguments, BootSettings settings, Claim claim)
      throws IOException, ConfigurationFault {
    AdminKey key = AdminKey.of(settings.adminKey(), settings.data());
    Assembly.Settings.from(
        config, key, Optional.empty()); // Report configuration errors before the database starts.
    Store store = Store.open(settings, arguments.node() == 1);
    CompletableFuture<Done> migrated = new CompletableFuture<>();
    Thread.ofVirtual().name("migrations").start(() -> migrate(store, migrated));
    Optional<ActorSystem<Void>> begun = Optional.empty();
    try {
      // The journal's projections cannot run without the audit key.
      Ledger.check(Path.of(config.getString(AUDIT_KEY)));
      Config whole = store.journal(Formation.below(settings.cluster()).withFallback(config));
      ActorSystem<Void> system =
          ActorSystem.create(Behaviors.empty(), NAME, Formation.setup(whole, settings.cluster()));
      begun = Optional.of(system);
      Formation.begin(system, settings.cluster());
      Assembly rooms =
          new Assembly(
              system,
              store.database(),
              Assembly.Settings.from(config, key, Optional.of(store.gateway())),
              Metrics.start(whole, system.getWhenTerminated()));
      Vitals.watch(system);
      URI address = rooms.serve();
      CompletableFuture<Done> drained = new CompletableFuture<>();
      Drains.hear(system, drained);
      CompletableFuture<Done> down = new CompletableFuture<>();
      Drains.fear(system, down);
      Gateway gateway = new Gateway(claim, store, system, rooms, address, settings, drained, down);
      var _ =
          migrated.whenCompleteAsync(
              gateway::open, task -> Thread.ofVirtual().name("opening").start(task));
      return gateway;
    } catch (IOException | ConfigurationFault | RuntimeException e) {
      begun.ifPresent(ActorSystem::terminate);
      store.undo();
      throw e;
    }
  }

  /** Returns the address at which this node serves HTTP. */
  public URI address() {
    return address;
  }

  /** Completes when this node is first ready, or fails if it never can be. */
  public CompletionStage<Done> ready() {
    return rooms.ready();
  }

  /** Completes when the node has terminated, including when the cluster shut it down. */
  public CompletionStage<Done> ended() {
    return system.getWhenTerminated();
  }

  /** Completes when the node is asked to leave the cluster. The caller should then close it. */
  public CompletionStage<Done> drained() {
    return drained;
  }

  /** Completes when the cluster has downed this node and other nodes take over its work. */
  public CompletionStage<Done> down() {
    return down;
  }

  public boolean stopping() {
    return stopping.get();
  }

  /**
   * Closes the node when the JVM shuts down. Other nodes stay reachable until closing has finished.
   */
  public void closeWithProcess() {
    // A plain JVM shutdown hook would not keep the connections to other nodes open.
    CoordinatedShutdown.get(system).addJvmShutdownHook(this::close);
  }

  /** Leaves the cluster gracefully, so that shards are handed over and requests finish. */
  @Override
  public void close() {
    end();
    register.get().ifPresent(Register::close);
    store.close();
    claim.close();
  }

  private void end() {
    if (!stopping.compareAndSet(false, true)) {
      return;
    }
    giveNotice();
    rooms.turnAway();
    rooms.close();
    CompletableFuture<Done> ended =
        CoordinatedShutdown.get(system)
            .runAll(CoordinatedShutdown.jvmExitReason())
            .toCompletableFuture();
    try {
      ended.get(patience.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      log.warn("The node did not shut down gracefully.", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      log.warn("The node was interrupted during shutdown.");
    }
  }

  private void giveNotice() {
    rooms.giveNotice();
    try {
      Pause.of(notice);
    } catch (InterruptedIOException e) {
      log.debug("The shutdown notice period was interrupted.", e);
    }
  }

  private void open(Done migrated, @Nullable Throwable failure) {
    try {
      if (failure != null) {
        throw failure;
      }
      UniqueAddress self = Cluster.get(system).selfMember().uniqueAddress();
      Register entered =
          Register.enter(
              store::open,
              new Register.Node(self.address().toString(), self.toString()),
              () -> Formation.members(system),
              () -> Cluster.get(system).manager().tell(new Down(self.address())));
      register.set(Optional.of(entered));
      system.systemActorOf(Deaths.create(entered), "deaths", Props.empty());
      rooms.open();
    } catch (Throwable e) {
      if (!stopping.get()) {
        log.error("The node cannot start.", e);
        rooms.fail(e);
      }
    }
  }

  private static void migrate(Store store, CompletableFuture<Done> migrated) {
    try {
      store.migrate();
      migrated.complete(Done.getInstance());
    } catch (IOException | RuntimeException e) {
      migrated.completeExceptionally(e);
    }
  }
}
