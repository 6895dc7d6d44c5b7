package io.signalbox.boot.connector;

import io.signalbox.agents.hands.HandsSettings;
import io.signalbox.agents.hands.Toolbox;
import io.signalbox.boot.config.Build;
import io.signalbox.http.tls.LiveTls;
import io.signalbox.protocol.connector.ConnectorId;
import io.signalbox.protocol.connector.Frame;
import java.io.IOException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects to the gateway and executes its calls until closed. At any time there is one connection
 * that accepts calls, or an attempt to open one. Older connections only finish the calls that they
 * started.
 */
final class Connector implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Connector.class);
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final Duration LAST_CALLS = Duration.ofSeconds(25);

  private final ConnectorSettings settings;
  private final LiveTls tls;
  private final GatewayClock clock;
  private final Toolbox toolbox;
  private final Work work;
  private final BiConsumer<ConnectorId, URI> connected;
  private final CompletableFuture<Void> stopping = new CompletableFuture<>();
  private volatile Optional<Line> current = Optional.empty();
  private Duration pause;

  private Connector(
      ConnectorSettings settings,
      LiveTls tls,
      HandsSettings hands,
      AllowedTools allowed,
      BiConsumer<ConnectorId, URI> connected) {
    this.settings = settings;
    this.pause = settings.retryShortest();
    this.tls = tls;
    this.connected = connected;
    this.clock = new GatewayClock(System::nanoTime, InstantSource.system());
    this.toolbox = Toolbox.open(hands, clock);
    this.work = new Work(allowed, toolbox::carryOut);
  }

  /**
   * Creates a connector that is ready to connect.
   *
   * @param connected is called for every new connection
   */
  static Connector open(
      ConnectorSettings settings, HandsSettings hands, BiConsumer<ConnectorId, URI> connected)
      throws IOException {
    AllowedTools allowed = AllowedTools.of(settings.tools());
    LiveTls tls =
        LiveTls.of(
            settings.tls(),
            (shown, _, why) ->
                LOG.error(
                    "The connector does not trust the gateway certificate {}: {}",
                    shown.getSubjectX500Principal(),
                    why));
    return new Connector(settings, tls, hands, allowed, connected);
  }

  /** Maintains the connection until the connector is closed. */
  void run() throws InterruptedException {
    toolbox.prepare();
    while (!stopping.isDone()) {
      Optional<Line> next = connect();
      current.ifPresent(before -> before.leave("another connection replaces it"));
      current = next;
      if (next.isPresent()) {
        long since = System.nanoTime();
        String why = untilItLeaves(next.get());
        LOG.info("Opening a new connection: {}", why);
        boolean lasted = System.nanoTime() - since > settings.retryLongest().toNanos();
        if (lasted) {
          pause = settings.retryShortest();
        }
        // Back off if the gateway accepts connections and immediately closes them.
        if (next.get().over().isDone() || (next.get().leaving().isDone() && !lasted)) {
          rest();
        }
      }
    }
  }

  private String untilItLeaves(Line line) throws InterruptedException {
    try {
      return line.leaving().get(jittered(settings.renew()).toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      return "the current one is due for renewal";
    } catch (ExecutionException e) {
      return String.valueOf(e.getCause());
    }
  }

  /** Retries until a gateway answers. Returns nothing if the connector is stopped first. */
  private Optional<Line> connect() throws InterruptedException {
    while (!stopping.isDone()) {
      for (URI gateway : settings.gateways()) {
        try {
          return Optional.of(connect(gateway));
        } catch (ExecutionException | TimeoutException e) {
          LOG.warn("The connector cannot connect to {}: {}", gateway, Troubles.tell(e));
        }
      }
      rest();
    }
    return Optional.empty();
  }

  /** Waits before the next attempt. The delay doubles until a connection stays up. */
  private void rest() throws InterruptedException {
    try {
      stopping.get(jittered(pause).toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException _) {
      // The delay has passed, so try again.
    }
    Duration longer = pause.multipliedBy(2);
    pause = longer.compareTo(settings.retryLongest()) < 0 ? longer : settings.retryLongest();
  }

  private Line connect(URI gateway)
      throws ExecutionException, TimeoutException, InterruptedException {
    HttpClient.Builder builder =
        HttpClient.newBuilder().sslContext(tls.context()).connectTimeout(PATIENCE);
    settings.proxy().map(ProxySelector::of).ifPresent(builder::proxy);
    HttpClient client = builder.build();
    Line line = new Line(client, work, settings.places(), clock);
    try {
      WebSocket socket =
          client
              .newWebSocketBuilder()
              .connectTimeout(PATIENCE)
              .subprotocols(Frame.PROTOCOL)
              .buildAsync(gateway.resolve(Frame.PATH), line)
              .get(PATIENCE.multipliedBy(2).toMillis(), TimeUnit.MILLISECONDS);
      Frame.Hello hello =
          new Frame.Hello(
              Build.version().orElse("development"), settings.tools(), settings.places());
      ConnectorId id = line.greet(socket, hello, PATIENCE);
      LOG.info(
          "The connector is connected to {} as {} of tenant {}.", gateway, id.name(), id.tenant());
      connected.accept(id, gateway);
      return line;
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      client.shutdownNow();
      throw e;
    }
  }

  /** Adds jitter so that connectors that lost their gateway together do not reconnect together. */
  private static Duration jittered(Duration about) {
    return Duration.ofMillis(
        Math.round(about.toMillis() * ThreadLocalRandom.current().nextDouble(0.5, 1)));
  }

  /** Stops accepting calls and waits a limited time for those in progress. */
  @Override
  public void close() {
    if (!stopping.complete(null)) {
      return;
    }
    current.ifPresent(
        line -> {
          line.leave("the connector is stopping");
          line.over().completeOnTimeout("", LAST_CALLS.toMillis(), TimeUnit.MILLISECONDS).join();
        });
    toolbox.close();
  }
}
