package io.signalbox.boot;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import io.signalbox.boot.config.BootSettings;
import io.signalbox.boot.config.ConfigLoader;
import io.signalbox.boot.config.DatabaseSettings;
import io.signalbox.boot.config.InvalidConfigurationException;
import io.signalbox.boot.config.ServerArguments;
import io.signalbox.boot.database.DatabaseAddress;
import io.signalbox.boot.database.DatabaseSessions;
import io.signalbox.boot.database.StoredFormatCheck;
import io.signalbox.boot.telemetry.LoggingSetup;
import io.signalbox.runtime.audit.OfflineAuditVerifier;
import io.signalbox.runtime.storage.Sql;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Implements {@code ./signalbox audit verify}, which verifies a journal against an exported
 * checkpoint without a running gateway. The exit code is 0 if the journal is intact, 1 if it is
 * not, and 2 for a usage error.
 */
public final class VerifyAudit {
  private static final String USAGE =
      "Name one checkpoint file. Run `signalbox audit verify --help` to list the options.";
  private static final int EXIT_USAGE = 2;

  private VerifyAudit() {}

  public static void main(String[] args) {
    LoggingSetup.beforeSettings();
    PrintStream stdout =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    PrintStream stderr =
        new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
    System.exit(run(List.of(args), stdout, stderr));
  }

  /** Runs the command and returns its exit code. */
  static int run(List<String> args, PrintStream stdout, PrintStream stderr) {
    Map<String, String> options = new HashMap<>();
    Optional<Path> export = Optional.empty();
    for (int i = 0; i < args.size(); i++) {
      String arg = args.get(i);
      if (arg.equals("--json")) {
        options.put(arg, "yes");
      } else if (List.of("--db-url", "--data", "--config", "--key").contains(arg)
          && i + 1 < args.size()) {
        options.put(arg, args.get(++i));
      } else if (!arg.startsWith("--") && export.isEmpty()) {
        export = Optional.of(Path.of(arg));
      } else {
        stderr.println(LoggingSetup.mask("The verify command does not take '" + arg + "' here."));
        stderr.println(USAGE);
        return EXIT_USAGE;
      }
    }
    if (export.isEmpty()) {
      stderr.println(USAGE);
      return EXIT_USAGE;
    }
    try {
      ObjectNode verdict = verify(export.get(), options);
      stdout.println(options.containsKey("--json") ? verdict.toString() : format(verdict));
      return verdict.path("valid").asBoolean() ? 0 : 1;
    } catch (IOException | SQLException | InvalidConfigurationException e) {
      stderr.println(LoggingSetup.mask("Signalbox cannot verify the journal: " + e.getMessage()));
      return 1;
    }
  }

  private static ObjectNode verify(Path export, Map<String, String> options)
      throws IOException, SQLException, InvalidConfigurationException {
    Optional<String> key = Optional.empty();
    if (options.containsKey("--key")) {
      key = Optional.of(Files.readString(Path.of(options.get("--key"))).strip());
    }
    Optional<DatabaseAddress> external = externalDatabase(options);
    if (external.isPresent()) {
      DatabaseAddress address = external.get();
      return verifyDatabase(export, key, address.url(), address.user(), address.password());
    }
    if (OfflineAuditVerifier.containsRows(export) && !options.containsKey("--data")) {
      return OfflineAuditVerifier.verifyFile(export, key);
    }
    Path data = Path.of(options.getOrDefault("--data", "data"));
    if (!Files.isDirectory(data)) {
      throw new IOException(
          "There is no data folder "
              + data
              + ". Specify it with --data, or specify the database with --db-url.");
    }
    try (BorrowedDatabase database = BorrowedDatabase.open(data)) {
      DatabaseAddress address = database.address();
      return verifyDatabase(export, key, address.url(), address.user(), address.password());
    }
  }

  /** With a configuration file, the database settings are read as a gateway reads them. */
  private static Optional<DatabaseAddress> externalDatabase(Map<String, String> options)
      throws InvalidConfigurationException {
    String url = options.get("--db-url");
    String file = options.get("--config");
    if (file == null) {
      return url == null
          ? Optional.empty()
          : Optional.of(DatabaseAddress.parse(url.strip(), "", ""));
    }
    List<String> arguments =
        url == null ? List.of("--config", file) : List.of("--config", file, "--db-url", url);
    Config config = ConfigLoader.load(ServerArguments.parse(arguments), System.getenv());
    LoggingSetup.hide(config);
    DatabaseSettings settings = BootSettings.from(config).database();
    return settings.url().isBlank() || options.containsKey("--data")
        ? Optional.empty()
        : Optional.of(DatabaseAddress.parse(settings));
  }

  private static ObjectNode verifyDatabase(
      Path export, Optional<String> key, String url, String user, String password)
      throws IOException, SQLException {
    try (Connection connection =
        DatabaseSessions.openPatient(new DatabaseAddress(url, user, password))) {
      StoredFormatCheck.requireReadable(connection);
      // Verification reads a file of any size between its statements.
      connection.setAutoCommit(false);
      Sql.execute(connection, "set local idle_in_transaction_session_timeout = 0");
      return OfflineAuditVerifier.verifyDatabase(export, key, connection);
    }
  }

  private static String format(JsonNode verdict) {
    StringBuilder args = new StringBuilder();
    String key = verdict.path("keyId").asText();
    args.append(
        "checkpoint %s of %s, signed with key %s%n"
            .formatted(verdict.path("checkpoint").asText(), verdict.path("at").asText(), key));
    args.append(
        "%d rows of %d entities, %d of them deleted and %d erased%n"
            .formatted(
                verdict.path("entries").asLong(),
                verdict.path("entities").asLong(),
                verdict.path("deleted").asLong(),
                verdict.path("erased").asLong()));
    for (JsonNode problem : verdict.path("broken")) {
      String id = problem.path("id").asText();
      long row = problem.path("row").asLong();
      args.append("broken: %s row %d: %s%n".formatted(id, row, problem.path("why").asText()));
    }
    return args.append(
            verdict.path("valid").asBoolean()
                ? "The journal is intact."
                : "The journal does not match the checkpoint.")
        .toString();
  }
}
