package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.PollDelay;
import io.signalbox.cli.QueryString;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TerminalWriter;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The {@code audit} command, which lists audit entries or delivers them to a collector. */
@CommandLine.Command(name = "audit", description = "List audit entries, or follow them.")
public final class AuditCommand extends ServerCommand {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final int MAX_RETRY_SECONDS = 30;

  @Option(names = "--actor", paramLabel = "PRINCIPAL", description = "Only this actor.")
  private Optional<String> actor = Optional.empty();

  @Option(
      names = "--action",
      paramLabel = "NAME",
      description = "An action, or its first part before a dot, such as keys.delete, keys or run.")
  private Optional<String> action = Optional.empty();

  @Option(names = "--target", paramLabel = "NAME", description = "Only this target.")
  private Optional<String> target = Optional.empty();

  @Option(names = "--run", paramLabel = "ID", description = "Only this run.")
  private Optional<String> run = Optional.empty();

  @Option(names = "--result", paramLabel = "RESULT", description = "done, refused or failed.")
  private Optional<String> result = Optional.empty();

  @Option(
      names = "--from",
      paramLabel = "TIME",
      description = "An ISO 8601 time, or now with --follow.")
  private Optional<String> from = Optional.empty();

  @Option(names = "--to", paramLabel = "TIME", description = "An ISO 8601 time.")
  private Optional<String> to = Optional.empty();

  @Option(names = "--limit", paramLabel = "N", description = "The number of entries in one page.")
  private Optional<String> limit = Optional.empty();

  @Option(
      names = "--follow",
      description = "Print all entries and model calls as JSON Lines, and wait for more.")
  private boolean follow;

  @Option(
      names = "--cursor-file",
      paramLabel = "FILE",
      description = "Store the position here, and resume from it.")
  private Optional<Path> cursorFile = Optional.empty();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    QueryString query =
        QueryString.empty()
            .with("actor", actor)
            .with("action", action)
            .with("target", target)
            .with("run", run)
            .with("result", result)
            .with(follow && from.equals(Optional.of("now")) ? "start" : "from", from)
            .with("to", to);
    if (follow) {
      try {
        follow(client, query.with("limit", limit.or(() -> Optional.of("200"))));
        return 0;
      } catch (IOException e) {
        throw CliException.local(
            "The cursor file cannot be used: " + e, "Choose a file in a writable directory.");
      }
    }
    if (cursorFile.isPresent()) {
      throw CliException.local("--cursor-file needs --follow.", "Add --follow.");
    }
    JsonNode page = client.get("/v1/audit" + query.with("limit", limit).text());
    var entries = page.path("items").valueStream().toList();
    String whenEmpty = "No audit entries match.";
    return printItems(entries, whenEmpty, "at", "actor", "action", "target", "result", "callState");
  }

  private void follow(GatewayClient client, QueryString query) throws CliException, IOException {
    Optional<String> cursor = Optional.empty();
    if (cursorFile.isPresent() && !Files.notExists(cursorFile.get())) {
      cursor = Optional.of(Files.readString(cursorFile.get()).strip());
    }
    if (cursorFile.isPresent()) {
      // A kill can cut a line. The first item must not be appended to that fragment.
      out.println();
    }
    while (!Thread.currentThread().isInterrupted()) {
      JsonNode page = fetch(client, "/v1/audit/feed" + query.with("cursor", cursor).text());
      if (page.path("rewound").asBoolean()) {
        TerminalWriter.standardError()
            .println("The database has restarted or changed, so some items are repeated.");
      }
      print(page.path("items"));
      cursor = Optional.of(page.path("cursor").asText());
      if (cursorFile.isPresent()) {
        store(cursorFile.get(), cursor.get());
      }
      if (!page.path("more").asBoolean()) {
        PollDelay.sleep(POLL_INTERVAL);
      }
    }
  }

  /** Waits for the end of an outage, however long it lasts. */
  private static JsonNode fetch(GatewayClient client, String path) throws CliException {
    for (int seconds = 1; ; seconds = Math.min(seconds * 2, MAX_RETRY_SECONDS)) {
      try {
        JsonNode page = client.get(path);
        if (!page.path("cursor").isTextual()) {
          throw CliException.local("The answer has no cursor.", "Check the gateway's address.");
        }
        return page;
      } catch (CliException failure) {
        int status = failure.status();
        boolean isTemporary = status == 0 || status == 408 || status == 429 || status >= 500;
        if (!isTemporary || Thread.currentThread().isInterrupted()) {
          throw failure;
        }
        TerminalWriter.standardError().println(failure.summary(), " Retrying in ", seconds, " s.");
        PollDelay.sleep(Duration.ofSeconds(seconds));
      }
    }
  }

  private void print(JsonNode items) throws CliException {
    if (items.isEmpty()) {
      return;
    }
    items.forEach(out::printJsonLine);
    if (out.hasFailed()) {
      throw CliException.local(
          "The output is closed or full.", "Restart the reader, and then this command.");
    }
    try {
      FileDescriptor.out.sync();
    } catch (SyncFailedException _) {
      // A pipe or a terminal cannot be synced.
    }
  }

  private static void store(Path file, String cursor) throws IOException {
    Path next = file.resolveSibling(file.getFileName() + ".new");
    Files.writeString(
        next,
        cursor + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.SYNC);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
