package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.GatewayNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.config.ConfigLoader;
import io.signalbox.boot.config.ServerArguments;
import io.signalbox.boot.database.StoredFormatCheck;
import io.signalbox.extension.ExtensionRegistry;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.testing.TestTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs a whole gateway in this JVM, with its own database, for one test class. */
final class LiveGateway implements BeforeAllCallback, AfterAllCallback {
  /** The first request of a kind loads many classes, which takes seconds on a busy machine. */
  static final String ASK_TIMEOUT = TestTime.scale(20) + "s";

  private final TestDatabase database = new TestDatabase();
  private final String settings;
  private final ExtensionRegistry extensions;
  private final List<AutoCloseable> open = new java.util.ArrayList<>();
  private LiveNodes.Layout layout = LiveNodes.Layout.selected();
  private List<Client> clients = List.of();
  private List<HttpEndpoint> routes = List.of();
  private Client client = new Client(java.net.URI.create("http://127.0.0.1:1"), "");

  LiveGateway() {
    this("");
  }

  /**
   * With settings of its own.
   *
   * @param settings in HOCON
   */
  LiveGateway(String settings) {
    this(settings, ExtensionRegistry.installed());
  }

  /** Creates a gateway with these extensions instead of the installed ones. */
  LiveGateway(String settings, ExtensionRegistry extensions) {
    this.settings = settings;
    this.extensions = extensions;
  }

  /** Returns the line of settings that gives a gateway a master key. */
  static String masterKey() {
    try {
      Path key = Files.writeString(Files.createTempFile("content", ".key"), "ab".repeat(32));
      key.toFile().deleteOnExit();
      return "signalbox.runtime.erasure.key-file = \"" + key + "\"\n";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** With the settings in a file. */
  static LiveGateway configured(Path settings) {
    try {
      return new LiveGateway(Files.readString(settings));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts these nodes, whichever the test run selects. The caller states the reason. */
  LiveGateway on(LiveNodes.Layout nodes) {
    layout = nodes;
    return this;
  }

  /** Keeps the role runtime on the called node, without which every model call becomes a run. */
  LiveGateway withLoggedCalls() {
    return layout == LiveNodes.Layout.SPLIT ? on(LiveNodes.Layout.TWO) : this;
  }

  /** Returns the administrator's client for each node. */
  List<Client> clients() {
    return clients;
  }

  /** The administrator of local mode. */
  Client client() {
    return client;
  }

  List<HttpEndpoint> routes() {
    return routes;
  }

  TestDatabase database() {
    return database;
  }

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    database.beforeAll(context);
    Path data = TestDataFolders.make("live");
    open.add(() -> TestDataFolders.delete(data));
    LiveNodes gateway = LiveNodes.start(layout, data, address(database), settings, extensions);
    open.addFirst(gateway);
    gateway.ready().toCompletableFuture().get(TestTime.scale(60), TimeUnit.SECONDS);
    try (Connection connection = database.database().pool().getConnection()) {
      assertThat(StoredFormatCheck.readLevel(connection))
          .as("The format level")
          .isEqualTo(TestDatabase.IS_FINALIZED ? FormatLevel.NEWEST : FormatLevel.OLDEST);
    }
    client = new Client(gateway.address(), key(data));
    clients = gateway.addresses().stream().map(it -> new Client(it, client.key())).toList();
    routes = gateway.front().routes().toCompletableFuture().getNow(List.of());
  }

  @Override
  public void afterAll(ExtensionContext context) throws Exception {
    try {
      for (AutoCloseable it : open) {
        it.close();
      }
    } finally {
      open.clear();
      database.afterAll(context);
    }
  }

  /** Starts exactly one node, which is not yet ready. Ordinary journeys use {@link LiveNodes}. */
  static GatewayNode start(Path data, String database, String settings) throws Exception {
    return start(data, database, settings, ExtensionRegistry.installed());
  }

  static GatewayNode start(
      Path data, String database, String settings, ExtensionRegistry extensions) throws Exception {
    return startNode(1, data, database, settings, extensions);
  }

  /** Starts one of the nodes that share a folder, and with it their keys. */
  static GatewayNode startNode(
      int index, Path data, String database, String settings, ExtensionRegistry extensions)
      throws Exception {
    // Pekko resets a new connection that is not set up within five seconds. Loading the classes for
    // the first one can take longer on a busy machine.
    String defaults =
        """
        signalbox.http.ask-timeout = %1$s
        signalbox.stop-timeout = 30s
        # Every tick reads the timers of all earlier gateways in this JVM, so they must be small.
        kamon.metric.factory.default-settings.timer.significant-value-digits = 1
        pekko.io.tcp.register-timeout = %1$s
        """
            .formatted(ASK_TIMEOUT);
    Path file = Files.writeString(data.resolve("settings.conf"), defaults + settings);
    ServerArguments arguments =
        new ServerArguments(
            Optional.of(file),
            Optional.empty(),
            Optional.of(0),
            Optional.of(data.toString()),
            Optional.of(database),
            index,
            1,
            Optional.empty(),
            false);
    return GatewayNode.start(ConfigLoader.load(arguments, Map.of()), arguments, extensions);
  }

  static String address(TestDatabase database) {
    return database.url() + "?user=" + database.user() + "&password=" + database.password();
  }

  static String key(Path data) throws Exception {
    return Files.readString(data.resolve("admin.key")).strip();
  }
}
