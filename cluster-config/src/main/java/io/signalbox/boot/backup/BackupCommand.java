package io.signalbox.boot.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import io.signalbox.boot.backup.BackupRefusedException.Reason;
import io.signalbox.boot.backup.BackupRestorer.KeyOrigin;
import io.signalbox.boot.config.BootSettings;
import io.signalbox.boot.config.ConfigLoader;
import io.signalbox.boot.config.InvalidConfigurationException;
import io.signalbox.boot.config.ServerArguments;
import io.signalbox.boot.telemetry.LoggingSetup;
import io.signalbox.protocol.Json;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Implements {@code ./signalbox server backup} and {@code server restore}. The first argument names
 * the command. Progress goes to standard error. The exit code is 0 on success, 1 for a refusal or a
 * failure, and 2 for a usage error.
 */
public final class BackupCommand {
  private BackupCommand() {}

  private record Arguments(
      boolean isRestore,
      Path file,
      Optional<Path> keys,
      boolean mayReplace,
      boolean isJson,
      ServerArguments server) {
    static Arguments parse(List<String> args) throws InvalidConfigurationException {
      Deque<String> words = new ArrayDeque<>();
      args.forEach(it -> words.addAll(List.of(it.split("=", it.startsWith("--") ? 2 : 1))));
      boolean isRestore = words.remove().equals("restore");
      boolean isJson = words.removeIf("--json"::equals);
      boolean mayReplace = !isRestore && words.removeIf("--force"::equals);
      List<String> server = new ArrayList<>();
      List<Path> files = new ArrayList<>();
      Optional<Path> keys = Optional.empty();
      while (!words.isEmpty()) {
        String word = words.remove();
        boolean isKeys = isRestore && word.equals("--keys");
        if (!word.startsWith("-")) {
          files.add(absolute(word));
        } else if (!isKeys && !List.of("--data", "--config", "--db-url").contains(word)) {
          throw new InvalidConfigurationException(word + ": unknown option");
        } else if (words.isEmpty()) {
          throw new InvalidConfigurationException(word + ": a value must follow");
        } else if (isKeys) {
          keys = Optional.of(absolute(words.remove()));
        } else {
          server.addAll(List.of(word, words.remove()));
        }
      }
      if (files.size() != 1) {
        throw new InvalidConfigurationException("Name one backup file.");
      }
      return new Arguments(
          isRestore, files.getFirst(), keys, mayReplace, isJson, ServerArguments.parse(server));
    }
  }

  public static void main(String[] args) {
    LoggingSetup.beforeSettings();
    var stdout =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    var stderr =
        new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
    System.exit(run(List.of(args), System.getenv(), stdout, stderr));
  }

  /** Runs the command and returns its exit code. */
  public static int run(
      List<String> args, Map<String, String> environment, PrintStream stdout, PrintStream stderr) {
    Arguments arguments;
    try {
      arguments = Arguments.parse(args);
    } catch (InvalidConfigurationException e) {
      stderr.println(e.getMessage());
      stderr.println("Run `signalbox server " + args.getFirst() + " --help` to list the options.");
      return 2;
    }
    try {
      stdout.println(execute(arguments, environment, new BackupProgress(stderr::println)));
      return 0;
    } catch (IOException | SQLException | InvalidConfigurationException e) {
      // The names in a backup can hold characters that would control the terminal.
      String detail = LoggingSetup.mask(describe(e)).replaceAll("[\\p{Cc}\\p{Cf}&&[^\\n]]", "?");
      String code = e instanceof BackupRefusedException refused ? refused.code() : "failed";
      if (arguments.isJson()) {
        stdout.println(Json.object().put("error", code).put("detail", detail));
      }
      stderr.println(
          (arguments.isRestore() ? "Nothing was restored. " : "No backup was made. ") + detail);
      return 1;
    }
  }

  private static String execute(
      Arguments arguments, Map<String, String> environment, BackupProgress progress)
      throws IOException, SQLException, InvalidConfigurationException {
    Config config = ConfigLoader.load(arguments.server(), environment);
    LoggingSetup.hide(config);
    BootSettings settings = BootSettings.from(config);
    if (!settings.database().url().isBlank()) {
      throw new BackupRefusedException(
          Reason.EXTERNAL_DATABASE,
          "This command serves only the embedded database. Back up an external one with pg_dump, and restore it with pg_restore (docs/operations/postgresql.md).");
    }
    Path data = absolute(settings.data().toString());
    if (arguments.isRestore()) {
      var result =
          new BackupRestorer(data, arguments.keys(), config, progress).restore(arguments.file());
      return arguments.isJson() ? toJson(result).toString() : format(result);
    }
    var result =
        new BackupCreator(data, config, progress).create(arguments.file(), arguments.mayReplace());
    return arguments.isJson() ? toJson(result).toString() : format(result);
  }

  private static ObjectNode toJson(BackupCreator.Result result) {
    ObjectNode json = (ObjectNode) Json.tree(result.manifest());
    json.put("file", result.file().toString()).put("sizeBytes", result.sizeBytes());
    json.put("keyFile", result.keyFile().toString());
    return json.set("missingKeys", Json.tree(result.missingKeys()));
  }

  private static ObjectNode toJson(BackupRestorer.Result result) {
    ObjectNode json = (ObjectNode) Json.tree(result.manifest());
    json.put("data", result.data().toString()).put("frozen", true);
    json.put("keyFile", result.keyFile().toString());
    json.put("adminKey", result.adminKey().name().toLowerCase(Locale.ROOT));
    return json.put("auditKey", result.auditKey().name().toLowerCase(Locale.ROOT));
  }

  private static String format(BackupCreator.Result result) {
    List<String> keys = result.manifest().keys();
    List<String> lines = new ArrayList<>();
    lines.add(
        "Wrote %s (%s).".formatted(result.file(), BackupProgress.megabytes(result.sizeBytes())));
    if (keys.isEmpty()) {
      lines.add("The database is not encrypted, so the backup holds its content in plain text.");
    } else if (result.missingKeys().isEmpty()) {
      lines.add("A restore needs %s, from %s.".formatted(nameKeys(keys), result.keyFile()));
    } else {
      lines.add(
          "A restore needs %s, but %s lacks %s. Find the key file that the server was started with."
              .formatted(
                  nameKeys(keys), result.keyFile(), String.join(", ", result.missingKeys())));
    }
    lines.add(
        "The backup holds no key. Keep a copy of content.key, audit.key and admin.key apart from it.");
    return String.join("\n", lines);
  }

  private static String format(BackupRestorer.Result result) {
    List<String> keys = result.manifest().keys();
    String path = result.data().toString();
    String data =
        " --data " + (path.matches("[\\w/.-]+") ? path : "'" + path.replace("'", "'\\''") + "'");
    return String.join(
        "\n",
        "Restored the backup of %s into %s.".formatted(result.manifest().createdAt(), path),
        keys.isEmpty()
            ? "Its content is not encrypted."
            : "It needs %s, from %s. Keep a copy of that file apart from your backups."
                .formatted(nameKeys(keys), result.keyFile()),
        describeKey(
            "admin.key",
            result.adminKey(),
            "The server generates a new one unless its settings name one. All other API keys still work."),
        describeKey(
            "audit.key",
            result.auditKey(),
            "The server generates a new one unless its settings name one. Earlier checkpoints still verify."),
        "",
        "The database is a frozen copy, because its original may have done more after the backup.",
        "Make sure that the original no longer runs, and continue with these commands:",
        "  signalbox server start" + data,
        "  signalbox server status" + data,
        "  signalbox server resume" + data);
  }

  private static String describeKey(String name, KeyOrigin origin, String ifAbsent) {
    return switch (origin) {
      case KEPT -> "The folder keeps the " + name + " that it had.";
      case COPIED -> name + " was copied into the folder.";
      case ABSENT -> "There is no " + name + ". " + ifAbsent;
    };
  }

  static String nameKeys(List<String> ids) {
    return (ids.size() == 1 ? "the master key " : "the master keys ") + String.join(" and ", ids);
  }

  /** Returns a sentence also for those exceptions whose message is only a path. */
  static String describe(Exception failure) {
    return switch (failure) {
      case AccessDeniedException e -> "This user may not access " + e.getFile() + ".";
      case NoSuchFileException e -> e.getFile() + " does not exist.";
      default -> String.valueOf(failure.getMessage());
    };
  }

  private static Path absolute(String path) {
    return Path.of(path).toAbsolutePath().normalize();
  }
}
