package io.signalbox.boot;

import com.typesafe.config.Config;
import io.signalbox.boot.config.BootSettings;
import io.signalbox.boot.config.ConfigLoader;
import io.signalbox.boot.config.InvalidConfigurationException;
import io.signalbox.boot.config.ServerArguments;
import io.signalbox.boot.database.DatabaseAddress;
import io.signalbox.boot.database.DatabaseSessions;
import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.boot.telemetry.LoggingSetup;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.cluster.UpgradeReport;
import io.signalbox.runtime.catalog.UpgradeFinding;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Implements {@code ./signalbox server upgrade check}, which needs no running gateway and never
 * migrates the database. The exit code is 0 if nothing needs attention, 1 if something does or the
 * database cannot be read, and 2 for a usage error.
 */
public final class UpgradeCheckCommand {
  private UpgradeCheckCommand() {}

  public static void main(String[] args) {
    LoggingSetup.beforeSettings();
    var stdout =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    var stderr =
        new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
    System.exit(run(List.of(args), System.getenv(), stdout, stderr));
  }

  /** Runs the command and returns its exit code. It accepts the options of a server. */
  public static int run(
      List<String> args, Map<String, String> environment, PrintStream stdout, PrintStream stderr) {
    List<String> words = new ArrayList<>();
    args.forEach(it -> words.addAll(List.of(it.split("=", it.startsWith("--") ? 2 : 1))));
    boolean isJson = words.removeIf("--json"::equals);
    ServerArguments arguments;
    try {
      arguments = ServerArguments.parse(words);
    } catch (InvalidConfigurationException e) {
      stderr.println(e.getMessage());
      stderr.println("Run `signalbox server upgrade check --help` to list the options.");
      return 2;
    }
    try {
      UpgradeReport report = check(arguments, environment);
      stdout.println(isJson ? Json.tree(report).toString() : format(report));
      return report.items().isEmpty() ? 0 : 1;
    } catch (IOException | SQLException e) {
      stderr.println(LoggingSetup.mask("Signalbox cannot check the upgrade: " + e.getMessage()));
      return 1;
    }
  }

  private static UpgradeReport check(ServerArguments arguments, Map<String, String> environment)
      throws IOException, SQLException {
    try {
      Config config = ConfigLoader.load(arguments, environment, GatewayNode::validateSettings);
      LoggingSetup.hide(config);
      return checkDatabase(config, environment);
    } catch (InvalidConfigurationException e) {
      List<String> errors = String.valueOf(e.getMessage()).lines().toList();
      return new UpgradeReport(
          List.of(UpgradeFinding.SETTING_INVALID.toItem(errors)),
          List.of(),
          List.of("The database, which is not read while the settings are invalid."));
    }
  }

  private static UpgradeReport checkDatabase(Config config, Map<String, String> environment)
      throws IOException, SQLException, InvalidConfigurationException {
    BootSettings settings = BootSettings.from(config);
    if (!settings.database().url().isBlank()) {
      return checkAt(DatabaseAddress.parse(settings.database()), config, environment);
    }
    if (!EmbeddedPostgres.exists(settings.data())) {
      throw new IOException(
          "The folder %s has no database. Name the server's folder with --data, or its database with --db-url or --config."
              .formatted(settings.data()));
    }
    try (BorrowedDatabase database = BorrowedDatabase.open(settings.data())) {
      return checkAt(database.address(), config, environment);
    }
  }

  private static UpgradeReport checkAt(
      DatabaseAddress address, Config config, Map<String, String> environment)
      throws IOException, SQLException {
    try (Connection connection = DatabaseSessions.openPatient(address)) {
      return UpgradeInspector.inspect(connection, config, environment);
    }
  }

  /** The CLI prints a running gateway's report in the same form. */
  private static String format(UpgradeReport report) {
    List<String> lines = new ArrayList<>();
    if (report.items().isEmpty()) {
      lines.addAll(List.of("No definition, key or setting is known to need attention.", ""));
    }
    report.items().forEach(it -> describe("Attention: ", it, lines));
    report.inEffect().forEach(it -> describe("Already in effect: ", it, lines));
    lines.add("The upgrade check cannot see:");
    report.unseen().forEach(it -> lines.add("  - " + it));
    return String.join("\n", lines);
  }

  private static void describe(String label, UpgradeReport.Item item, List<String> lines) {
    lines.add(label + item.detail());
    // The name of a task can hold characters that would control the terminal.
    item.subjects().forEach(it -> lines.add("  - " + it.replaceAll("[\\p{Cc}\\p{Cf}]", "?")));
    lines.addAll(List.of("  Remedy: " + item.remedy(), ""));
  }
}
