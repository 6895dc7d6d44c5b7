package io.signalbox.boot;

import com.typesafe.config.Config;
import io.signalbox.boot.config.Arguments;
import io.signalbox.boot.config.BootSettings;
import io.signalbox.boot.config.Configuration;
import io.signalbox.boot.config.ConfigurationFault;
import io.signalbox.boot.postgres.Folders;
import io.signalbox.boot.telemetry.Logs;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * Starts one node as a process. Once the node is ready, it prints the line {@code ready
 * http://HOST:PORT} to standard output. Startup errors go to standard error.
 */
public final class Main {
  private static final int WRONG_USAGE = 2;

  private Main() {}

  public static void main(String[] words) {
    PrintStream told =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    PrintStream complaints =
        new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
    Arguments arguments;
    try {
      arguments = Arguments.parse(List.of(words));
    } catch (ConfigurationFault e) {
      complaints.println(e.getMessage());
      complaints.println(Arguments.USAGE);
      System.exit(WRONG_USAGE);
      return;
    }
    try {
      run(arguments, told, complaints);
    } catch (ConfigurationFault | IOException | RuntimeException e) {
      complaints.println("Signalbox cannot start: " + e.getMessage());
      LoggerFactory.getLogger(Main.class).error("The node cannot start.", e);
      System.exit(1);
    }
  }

  private static void run(Arguments arguments, PrintStream told, PrintStream complaints)
      throws ConfigurationFault, IOException {
    Config config = Configuration.load(arguments, System.getenv(), Gateway::check);
    BootSettings settings = BootSettings.from(config);
    Folders.passable(settings.data());
    boolean firstStart =
        settings.adminKey().isEmpty() && !Files.exists(AdminKey.file(settings.data()));
    Path log =
        Logs.start(
            settings.data().resolve("logs"),
            logName(arguments),
            settings.log(),
            arguments.foreground());
    Gateway gateway = Gateway.start(config, arguments);
    gateway.closeWithProcess();
    if (firstStart) {
      complaints.println(
          "admin key, kept in "
              + AdminKey.file(settings.data())
              + ": "
              + Files.readString(AdminKey.file(settings.data())).strip());
    }
    var _ =
        gateway
            .ready()
            .whenComplete(
                (ready, failure) -> {
                  if (failure == null) {
                    told.println("ready " + gateway.address());
                  } else {
                    complaints.println(
                        "Signalbox cannot start: " + failure.getMessage() + " (see " + log + ")");
                    System.exit(1);
                  }
                });
    var _ =
        gateway
            .drained()
            .thenRun(
                () -> {
                  complaints.println("This node was drained. See " + log + ".");
                  Thread.ofPlatform().start(() -> System.exit(0));
                });
    var _ =
        gateway
            .down()
            .thenRun(
                () -> {
                  complaints.println(
                      "The cluster went on without this node, so it stops. See " + log + ".");
                  // Halt immediately. Other nodes have taken over the work, and all durable state
                  // is in the journal.
                  Runtime.getRuntime().halt(1);
                });
    var _ =
        gateway
            .ended()
            .thenRun(
                () -> {
                  if (!gateway.stopping()) {
                    complaints.println("This node has ended unexpectedly. See " + log + ".");
                    Thread.ofPlatform().start(() -> System.exit(1));
                  }
                });
  }

  private static String logName(Arguments arguments) {
    return arguments.node() == 1 ? "signalbox" : "signalbox-" + arguments.node();
  }
}
