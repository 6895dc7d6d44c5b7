package io.signalbox.boot.connector;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.signalbox.agents.hands.HandsSettings;
import io.signalbox.boot.config.ConfigurationFault;
import io.signalbox.boot.config.LogSettings;
import io.signalbox.boot.telemetry.Logs;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Implements {@code ./signalbox connector}. On the first connection it prints the line {@code
 * connected TENANT/NAME GATEWAY} to standard output. Everything else is logged to standard error.
 * The exit code is 2 for a usage error and 1 for invalid settings.
 */
public final class Main {
  private static final int WRONG_USAGE = 2;

  private Main() {}

  public static void main(String[] words) throws InterruptedException {
    PrintStream told =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    PrintStream complaints =
        new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
    if (List.of(words).contains("--help")) {
      told.println(ConnectorOptions.USAGE);
      return;
    }
    ConnectorOptions options;
    try {
      options = ConnectorOptions.parse(List.of(words));
    } catch (ConfigurationFault e) {
      complaints.println(e.getMessage());
      complaints.println(ConnectorOptions.USAGE);
      System.exit(WRONG_USAGE);
      return;
    }
    try {
      serve(options, told);
    } catch (ConfigurationFault | ConfigException | IllegalArgumentException | IOException e) {
      complaints.println("The connector cannot start: " + e.getMessage());
      System.exit(1);
    }
  }

  private static void serve(ConnectorOptions options, PrintStream told)
      throws ConfigurationFault, IOException, InterruptedException {
    Config config = options.load(System.getenv());
    ConnectorSettings settings = ConnectorSettings.from(config.getConfig("signalbox.connector"));
    HandsSettings hands = HandsSettings.from(config, Optional.empty()).directed();
    Logs.toConsole(LogSettings.from(config.getConfig("signalbox.log")));
    AtomicBoolean first = new AtomicBoolean(true);
    Connector connector =
        Connector.open(
            settings,
            hands,
            (id, gateway) -> {
              if (first.getAndSet(false)) {
                told.println("connected " + id.tenant() + "/" + id.name() + " " + gateway);
              }
            });
    Runtime.getRuntime()
        .addShutdownHook(Thread.ofPlatform().name("stop").unstarted(connector::close));
    connector.run();
  }
}
