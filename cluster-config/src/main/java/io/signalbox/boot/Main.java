package io.signalbox.boot;

import com.typesafe.config.Config;
import io.signalbox.boot.config.BootSettings;
import io.signalbox.boot.config.ConfigLoader;
import io.signalbox.boot.config.InvalidConfigurationException;
import io.signalbox.boot.config.ServerArguments;
import io.signalbox.boot.postgres.DataFolders;
import io.signalbox.boot.telemetry.LoggingSetup;
import io.signalbox.extension.ExtensionRegistry;
import io.signalbox.http.HttpSettings;
import io.signalbox.protocol.support.net.OutboundNetwork;
import io.signalbox.protocol.support.platform.Installation;
import io.signalbox.protocol.support.platform.OptionalPart;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.slf4j.LoggerFactory;

/**
 * Starts one node as a process. Once the node is ready, it prints the line {@code ready
 * http://HOST:PORT} to standard output. Startup errors go to standard error.
 */
public final class Main {
  private static final int EXIT_USAGE = 2;

  private Main() {}

  public static void main(String[] args) {
    LoggingSetup.beforeSettings();
    PrintStream stdout =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    PrintStream stderr =
        new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
    ServerArguments arguments;
    try {
      arguments = ServerArguments.parse(List.of(args));
    } catch (InvalidConfigurationException e) {
      stderr.println(e.getMessage());
      stderr.println("Run `signalbox server run --help` to list the options.");
      System.exit(EXIT_USAGE);
      return;
    }
    try {
      run(arguments, stdout, stderr);
    } catch (InvalidConfigurationException e) {
      // The message is complete, so it needs no stack trace in the log.
      stderr.println(cannotStart(e));
      System.exit(1);
    } catch (IOException | RuntimeException e) {
      stderr.println(cannotStart(e));
      LoggerFactory.getLogger(Main.class).error("The node cannot start.", e);
      System.exit(1);
    }
  }

  private static void run(ServerArguments arguments, PrintStream stdout, PrintStream stderr)
      throws InvalidConfigurationException, IOException {
    List<String> warnings = new ArrayList<>();
    Config config =
        ConfigLoader.load(arguments, System.getenv(), GatewayNode::validateSettings, warnings::add);
    BootSettings settings = BootSettings.from(config);
    LoggingSetup.hide(config);
    LoggingSetup.nameNode(settings.cluster().host(), settings.cluster().port());
    DataFolders.createTraversable(settings.data());
    boolean firstStart =
        settings.adminKey().isEmpty() && !Files.exists(AdminKey.file(settings.data()));
    Path folder = settings.data().resolve("logs");
    Path log =
        LoggingSetup.start(folder, logName(arguments), settings.log(), arguments.foreground());
    warnings.forEach(LoggerFactory.getLogger(ConfigLoader.class)::warn);
    if (!arguments.foreground()) {
      // The launcher shows these lines. In the foreground, the log already goes to standard error.
      warnings.forEach(warning -> stderr.println("warning: " + warning));
    }
    for (OptionalPart part : OptionalPart.values()) {
      Installation.current()
          .whyUnavailable(part)
          .ifPresent(LoggerFactory.getLogger(Main.class)::info);
    }
    OutboundNetwork network = OutboundNetwork.from(config::getString);
    network.install(Optional.of(settings.data()));
    var logger = LoggerFactory.getLogger(OutboundNetwork.class);
    network.httpsProxy().ifPresent(it -> logger.info("HTTPS requests use the proxy {}.", it));
    network.httpProxy().ifPresent(it -> logger.info("HTTP requests use the proxy {}.", it));
    GatewayNode gateway;
    try (NodeWarmUp warmUp = new NodeWarmUp(settings, arguments.node())) {
      if (!warmUp.run(HttpSettings.from(config))) {
        return;
      }
      LoggingSetup.nameNode(settings.cluster().host(), settings.cluster().port());
      gateway = GatewayNode.start(config, arguments, ExtensionRegistry.installed(), warmUp::close);
    }
    gateway.closeOnJvmShutdown();
    LoggingSetup.limitRepetitions(gateway.outage());
    if (firstStart) {
      stderr.println(adminKeyNotice(AdminKey.file(settings.data())));
    }
    BiConsumer<Object, Throwable> announce =
        (ready, failure) -> {
          if (failure == null) {
            stdout.println("ready " + gateway.address());
          } else {
            stderr.println(cannotStart(failure) + " (see " + log + ")");
            System.exit(1);
          }
        };
    var _ = gateway.ready().whenComplete(announce);
    Runnable exitDrained =
        () -> {
          stderr.println("This node was drained. See " + log + ".");
          Thread.ofPlatform().start(() -> System.exit(0));
        };
    var _ = gateway.drained().thenRun(exitDrained);
    Runnable haltDowned =
        () -> {
          stderr.println("The cluster went on without this node, so it stops. See " + log + ".");
          // Halt immediately. Other nodes have taken over the work, and all durable state
          // is in the journal.
          Runtime.getRuntime().halt(1);
        };
    var _ = gateway.downed().thenRun(haltDowned);
    Runnable exitIfUnexpected =
        () -> {
          if (!gateway.isStopping()) {
            stderr.println("This node has ended unexpectedly. See " + log + ".");
            Thread.ofPlatform().start(() -> System.exit(1));
          }
        };
    var _ = gateway.terminated().thenRun(exitIfUnexpected);
  }

  private static String cannotStart(Throwable failure) {
    return LoggingSetup.mask("Signalbox cannot start: " + failure.getMessage());
  }

  /** Includes the key only on a terminal, because redirected output usually ends in a log file. */
  private static String adminKeyNotice(Path file) throws IOException {
    boolean terminal =
        Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
    return "admin key, kept in " + file + (terminal ? ": " + Files.readString(file).strip() : "");
  }

  private static String logName(ServerArguments arguments) {
    return arguments.node() == 1 ? "signalbox" : "signalbox-" + arguments.node();
  }
}
