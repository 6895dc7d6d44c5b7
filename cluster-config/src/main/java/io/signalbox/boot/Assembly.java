package io.signalbox.boot;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.signalbox.agents.AgentsRoom;
import io.signalbox.agents.AgentsSettings;
import io.signalbox.agents.hands.quota.CurbsDoor;
import io.signalbox.agents.hands.sql.GatewayDatabase;
import io.signalbox.boot.config.ConfigurationFault;
import io.signalbox.boot.database.JournalPace;
import io.signalbox.http.Doors;
import io.signalbox.http.HttpRoom;
import io.signalbox.http.HttpSettings;
import io.signalbox.protocol.Places;
import io.signalbox.protocol.Role;
import io.signalbox.protocol.agent.Commons;
import io.signalbox.protocol.blob.Blobs;
import io.signalbox.runtime.CommonsRoom;
import io.signalbox.runtime.RuntimeRoom;
import io.signalbox.runtime.RuntimeSettings;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.view.Strays;
import java.io.IOException;
import java.net.URI;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Starts and connects the modules of one node. HTTP starts immediately, and the other modules start
 * once the database is available.
 */
final class Assembly implements AutoCloseable {
  private final ActorSystem<?> system;
  private final Database database;
  private final Settings settings;
  private final Supplier<String> metrics;
  private final Health health;
  private final CompletableFuture<Doors> doors = new CompletableFuture<>();
  private final CompletableFuture<Done> ready = new CompletableFuture<>();
  private final CompletableFuture<HttpRoom> api = new CompletableFuture<>();

  /** The settings of the modules, each in its own record. */
  record Settings(
      AdminKey adminKey, HttpSettings http, AgentsSettings agents, RuntimeSettings runtime) {
    /**
     * Reads the settings, which each module validates itself.
     *
     * @param gateway the gateway's database, for tools that may read it
     */
    static Settings from(Config config, AdminKey adminKey, Optional<GatewayDatabase> gateway)
        throws ConfigurationFault {
      try {
        return new Settings(
            adminKey,
            HttpSettings.from(config),
            AgentsSettings.from(config, gateway),
            RuntimeSettings.from(config.getConfig("signalbox.runtime")));
      } catch (IllegalArgumentException | ConfigException e) {
        throw new ConfigurationFault(String.valueOf(e.getMessage()));
      }
    }
  }

  Assembly(ActorSystem<?> system, Database database, Settings settings, Supplier<String> metrics) {
    this.system = system;
    this.database = database;
    this.settings = settings;
    this.metrics = metrics;
    this.health = new Health(system, database);
    var _ = health.ready().thenRun(() -> ready.complete(Done.getInstance()));
  }

  /**
   * Starts serving HTTP. Until the other modules have started, only the health endpoints succeed.
   */
  URI serve() throws IOException {
    HttpSettings http = settings.http();
    try {
      HttpRoom.Listening there =
          (serves()
                  ? HttpRoom.start(system, http, metrics, health::latest, doors)
                  : HttpRoom.withoutApi(system, http, metrics, health::latest))
              .toCompletableFuture()
              .join();
      api.complete(there.room());
      return URI.create("http://" + name(http.host()) + ":" + there.port());
    } catch (CompletionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IOException(
          "cannot listen on " + http.host() + ":" + http.port() + ": " + cause.getMessage(), cause);
    }
  }

  /** Starts the modules that need the database. */
  void open() throws SQLException {
    refuseStrays();
    Blobs blobs = RuntimeRoom.blobs(system, database, settings.runtime());
    CompletableFuture<CurbsDoor> curbs = new CompletableFuture<>();
    Commons commons =
        CommonsRoom.start(
            system,
            database,
            settings.runtime().memories(),
            settings.agents().meaning(),
            AgentsRoom.fetcher(settings.agents()),
            AgentsRoom.pusher(settings.agents()));
    AgentsRoom.Doors agents =
        AgentsRoom.start(
            system,
            settings.agents(),
            blobs,
            tenant -> curbs.thenCompose(it -> it.of(tenant)),
            RuntimeRoom.pseudonyms(system, database),
            commons);
    RuntimeRoom.Doors runtime =
        RuntimeRoom.start(
            system,
            database,
            settings.runtime(),
            agents.builtins(),
            agents.processes(),
            agents.secrets(),
            agents.atOnce(),
            agents.expected(),
            agents.hands(),
            blobs,
            Optional.of(settings.adminKey().administrator()),
            this::elsewhere);
    curbs.complete(runtime.curbs()::apply);
    AgentsRoom.watch(system, settings.agents(), agents.servers(), runtime.catalog());
    CoordinatedShutdown.get(system)
        .addTask("settle-calls", "last-calls", () -> lastCalls(agents.places()));
    if (serves()) {
      doors.complete(doors(agents, runtime, blobs, commons));
    }
    health.opened(
        runtime
            .views()); // This must come last, because clients send requests as soon as the node
                       // reports that it is ready.
  }

  /**
   * Waits for calls in flight. The last node does not wait, because its runs have stopped and could
   * not receive the results.
   */
  private CompletionStage<Done> lastCalls(Places places) {
    return Cluster.get(system).state().members().size() > 1
        ? places.empty()
        : CompletableFuture.completedStage(Done.getInstance());
  }

  private Doors doors(
      AgentsRoom.Doors agents, RuntimeRoom.Doors runtime, Blobs blobs, Commons commons) {
    return new Doors(
        runtime.catalog(),
        runtime.events(),
        runtime.views(),
        runtime.access(),
        agents.mcp(),
        RuntimeRoom.notifier(
            system, database, settings.runtime(), AgentsRoom.courier(system, settings.agents())),
        runtime.audit(),
        blobs,
        commons,
        agents.tools(),
        agents.detectors(),
        settings.agents().models().prices().byModel().keySet(),
        metrics,
        health::latest,
        JournalPace.of(system)::delay);
  }

  /**
   * Refuses to start if this database has runs or schedules of a tenant whose home is another
   * cluster. They would continue here, where the tenant's data must no longer be.
   */
  private void refuseStrays() throws SQLException {
    List<String> strays = database.now(c -> Strays.in(c, this::elsewhere));
    if (!strays.isEmpty()) {
      throw new IllegalStateException(
          "signalbox.http.homes: These tenants have another home cluster but still have runs or"
              + " schedules in this database: "
              + String.join(", ", strays)
              + ". End them before the tenant moves (docs/cluster.md).");
    }
  }

  private boolean elsewhere(String tenant) {
    return settings.http().homes().elsewhere(tenant).isPresent();
  }

  private boolean serves() {
    return Cluster.get(system).selfMember().hasRole(Role.API.text());
  }

  /** Reports the node as not ready while it continues to serve requests. */
  void giveNotice() {
    var _ = api.thenAccept(HttpRoom::giveNotice);
  }

  /** Stops accepting requests. Requests in progress continue. */
  void turnAway() {
    var _ = api.thenAccept(HttpRoom::turnAway);
  }

  /** Completes when the node is first ready, or fails if it never can be. */
  CompletionStage<Done> ready() {
    return ready;
  }

  void fail(Throwable cause) {
    ready.completeExceptionally(cause);
  }

  @Override
  public void close() {
    health.close();
  }

  private static String name(String host) {
    if (host.equals("0.0.0.0") || host.equals("::")) {
      return "localhost";
    }
    return host.contains(":") ? "[" + host + "]" : host;
  }
}
