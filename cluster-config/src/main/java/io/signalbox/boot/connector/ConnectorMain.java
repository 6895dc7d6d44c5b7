package io.signalbox.boot.connector;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.signalbox.agents.tool.ToolSettings;
import io.signalbox.boot.config.InvalidConfigurationException;
import io.signalbox.boot.config.LogSettings;
import io.signalbox.boot.telemetry.LoggingSetup;
import io.signalbox.protocol.support.net.OutboundNetwork;
import io.signalbox.protocol.support.net.OutboundProxy;
import io.signalbox.protocol.support.net.ProxyServer;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ProxySelector;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.slf4j.LoggerFactory;

/**
 * Implements {@code ./signalbox tools connector}. On the first connection it prints the line {@code
 * connected TENANT/NAME GATEWAY} to standard output. Everything else is logged to standard error.
 * The exit code is 2 for a usage error and 1 for invalid settings.
 */
public final class ConnectorMain {
  private static final int EXIT_USAGE = 2;

  private ConnectorMain() {}

  public static void main(String[] args) throws InterruptedException {
    LoggingSetup.beforeSettings();
    PrintStream stdout =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    PrintStream stderr =
        new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
    ConnectorOptions options;
    try {
      options = ConnectorOptions.parse(List.of(args));
    } catch (InvalidConfigurationException e) {
      stderr.println(e.getMessage());
      stderr.println("Run `signalbox tools connector --help` to list the options.");
      System.exit(EXIT_USAGE);
      return;
    }
    try {
      serve(options, stdout);
    } catch (InvalidConfigurationException
        | ConfigException
        | IllegalArgumentException
        | IOException e) {
      stderr.println(LoggingSetup.mask("The connector cannot start: " + e.getMessage()));
      System.exit(1);
    }
  }

  private static void serve(ConnectorOptions options, PrintStream stdout)
      throws InvalidConfigurationException, IOException, InterruptedException {
    List<String> warnings = new ArrayList<>();
    Config config = options.load(System.getenv(), warnings::add);
    LoggingSetup.hide(config);
    ConnectorSettings settings = ConnectorSettings.from(config.getConfig("signalbox.connector"));
    ProxySelector platform = ProxySelector.getDefault();
    UnaryOperator<String> usable =
        key ->
            key.matches(".*https?-proxy")
                ? ProxyServer.keepUsable(config.getString(key), key, warnings::add)
                : config.getString(key);
    OutboundNetwork network = OutboundNetwork.from(usable);
    boolean isShared = settings.proxy().equals(config.getString("signalbox.outbound.https-proxy"));
    var proxy =
        isShared
            ? network.httpsProxy()
            : ProxyServer.parseIfSet(settings.proxy(), "signalbox.connector.proxy");
    network.install(Optional.empty());
    ToolSettings executorSettings = ConnectorOptions.toolSettings(config).forRemoteControl();
    LoggingSetup.toConsole(
        SettingsBinder.bind(config.getConfig("signalbox.log"), LogSettings.class));
    warnings.forEach(LoggerFactory.getLogger(ConnectorMain.class)::warn);
    AtomicBoolean first = new AtomicBoolean(true);
    ConnectorClient connector =
        ConnectorClient.open(
            settings,
            executorSettings,
            (id, gateway) -> {
              if (first.getAndSet(false)) {
                stdout.println("connected " + id.tenant() + "/" + id.name() + " " + gateway);
              }
            });
    Runtime.getRuntime()
        .addShutdownHook(Thread.ofPlatform().name("stop").unstarted(connector::close));
    connector.run(new OutboundProxy(proxy, Optional.empty(), network.noProxy(), platform));
  }
}
