package io.signalbox.boot.connector;

import io.signalbox.agents.tool.ToolExecutorRegistry;
import io.signalbox.agents.tool.ToolSettings;
import io.signalbox.http.tls.ReloadingTlsContext;
import io.signalbox.protocol.connector.ConnectorFrame;
import io.signalbox.protocol.connector.ConnectorId;
import io.signalbox.protocol.support.net.NetworkFailure;
import io.signalbox.protocol.support.net.OutboundClient;
import io.signalbox.protocol.support.platform.BuildInfo;
import java.io.IOException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocketHandshakeException;
import java.security.cert.CertificateException;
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
final class ConnectorClient implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectorClient.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(25);

  private final ConnectorSettings settings;
  private final ReloadingTlsContext tls;
  private final GatewayClock clock;
  private final ToolExecutorRegistry toolbox;
  private final ConnectorCallExecutor executor;
  private final BiConsumer<ConnectorId, URI> onConnected;
  private final CompletableFuture<Void> stopping = new CompletableFuture<>();
  private volatile Optional<GatewayConnection> current = Optional.empty();
  private Duration retryDelay;

  private ConnectorClient(
      ConnectorSettings settings,
      ReloadingTlsContext tls,
      ToolSettings executorSettings,
      ConnectorToolAllowlist allowed,
      BiConsumer<ConnectorId, URI> onConnected) {
    this.settings = settings;
    this.retryDelay = settings.minBackoff();
    this.tls = tls;
    this.onConnected = onConnected;
    this.clock = new GatewayClock(System::nanoTime, InstantSource.system());
    this.toolbox = ToolExecutorRegistry.open(executorSettings, clock);
    this.executor = new ConnectorCallExecutor(allowed, toolbox::execute);
  }

  /**
   * Creates a connector that is ready to connect.
   *
   * @param onConnected is called for every new connection
   */
  static ConnectorClient open(
      ConnectorSettings settings,
      ToolSettings executorSettings,
      BiConsumer<ConnectorId, URI> onConnected)
      throws IOException {
    ConnectorToolAllowlist allowed = ConnectorToolAllowlist.of(settings.tools());
    ReloadingTlsContext tls =
        ReloadingTlsContext.of(
            settings.tls(),
            (certificate, _, reason) ->
                LOG.error(
                    "The connector does not trust the gateway certificate {}: {}",
                    certificate.getSubjectX500Principal(),
                    reason));
    return new ConnectorClient(settings, tls, executorSettings, allowed, onConnected);
  }

  /** Maintains the connection until the connector is closed. */
  void run(ProxySelector proxies) throws InterruptedException {
    toolbox.warmUp();
    while (!stopping.isDone()) {
      Optional<GatewayConnection> next = connect(proxies);
      current.ifPresent(previous -> previous.requestDrain("another connection replaces it"));
      current = next;
      if (next.isPresent()) {
        long since = System.nanoTime();
        String reason = awaitRenewal(next.get());
        LOG.info("Opening a new connection: {}", reason);
        boolean wasStable = System.nanoTime() - since > settings.maxBackoff().toNanos();
        if (wasStable) {
          retryDelay = settings.minBackoff();
        }
        // Back off if the gateway accepts connections and immediately closes them.
        if (next.get().closed().isDone() || (next.get().leaving().isDone() && !wasStable)) {
          backOff();
        }
      }
    }
  }

  private String awaitRenewal(GatewayConnection connection) throws InterruptedException {
    try {
      return connection
          .leaving()
          .get(jittered(settings.maxConnectionAge()).toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      return "the current one is due for renewal";
    } catch (ExecutionException e) {
      return String.valueOf(e.getCause());
    }
  }

  /** Retries until a gateway answers. Returns nothing if the connector is stopped first. */
  private Optional<GatewayConnection> connect(ProxySelector proxies) throws InterruptedException {
    while (!stopping.isDone()) {
      for (URI gateway : settings.gateways()) {
        try {
          return Optional.of(connect(gateway, proxies));
        } catch (IOException | ExecutionException | TimeoutException e) {
          LOG.warn("The connector cannot connect to {}: {}", gateway, describe(e));
        }
      }
      backOff();
    }
    return Optional.empty();
  }

  /** Waits before the next attempt. The delay doubles until a connection stays up. */
  private void backOff() throws InterruptedException {
    try {
      stopping.get(jittered(retryDelay).toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException _) {
      // The delay has passed, so try again.
    }
    Duration longer = retryDelay.multipliedBy(2);
    retryDelay = longer.compareTo(settings.maxBackoff()) < 0 ? longer : settings.maxBackoff();
  }

  private GatewayConnection connect(URI gateway, ProxySelector proxies)
      throws IOException, ExecutionException, TimeoutException, InterruptedException {
    var builder = HttpClient.newBuilder().connectTimeout(TIMEOUT);
    var client = new OutboundClient(builder.proxy(proxies), tls.context());
    var connection = new GatewayConnection(client, executor, settings.maxConcurrentCalls(), clock);
    try {
      URI address = gateway.resolve(ConnectorFrame.PATH);
      var socket = client.openWebSocket(address, Optional.of(ConnectorFrame.PROTOCOL), connection);
      ConnectorFrame.Hello hello =
          new ConnectorFrame.Hello(
              BuildInfo.VERSION, settings.tools(), settings.maxConcurrentCalls());
      ConnectorId id = connection.handshake(socket, hello, TIMEOUT);
      LOG.info(
          "The connector is connected to {} as {} of tenant {}.", gateway, id.name(), id.tenant());
      onConnected.accept(id, gateway);
      return connection;
    } catch (IOException | ExecutionException | TimeoutException | InterruptedException e) {
      client.close();
      throw e;
    }
  }

  /** Adds jitter so that connectors that lost their gateway together do not reconnect together. */
  private static Duration jittered(Duration base) {
    return Duration.ofMillis(
        Math.round(base.toMillis() * ThreadLocalRandom.current().nextDouble(0.5, 1)));
  }

  /** Stops accepting calls and waits a limited time for those in progress. */
  @Override
  public void close() {
    if (!stopping.complete(null)) {
      return;
    }
    current.ifPresent(
        connection -> {
          connection.requestDrain("the connector is stopping");
          var closed = connection.closed();
          closed.completeOnTimeout("", DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
        });
    toolbox.close();
  }

  /** Explains a failed attempt. A connector has its own options for both certificates. */
  private static String describe(Exception failure) {
    var network = new NetworkFailure(failure, Optional.empty());
    if (failure instanceof WebSocketHandshakeException refused) {
      return describeStatus(refused.getResponse().statusCode());
    }
    if (network.isClientRefused()) {
      return "the gateway does not accept this connector's certificate; its audit trail has the reason";
    }
    if (network.has(CertificateException.class)) {
      return "its certificate is not trusted. Check the host name and --authorities.";
    }
    return failure instanceof TimeoutException
        ? "the attempt timed out"
        : String.valueOf(failure.getMessage());
  }

  private static String describeStatus(int status) {
    return switch (status) {
      case 403 ->
          "the gateway found no connector identity in the certificate (403); the certificate needs"
              + " the URI spiffe://DOMAIN/tenant/TENANT/connector/NAME among its names";
      case 503 -> "the gateway is starting (503)";
      default ->
          "the server returned "
              + status
              + "; check that this is the gateway's port for connectors";
    };
  }
}
