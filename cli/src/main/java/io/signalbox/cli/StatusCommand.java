package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The {@code status} command, which reports whether the local server is running and ready. */
@CommandLine.Command(
    name = "status",
    description = {
      "Show the processes and health of the local server.",
      "An administrator also gets the unsafe states. An operator also gets the database's growth, and during an upgrade the findings of `server upgrade check`. The exit code is 1 if the server is not ready."
    })
final class StatusCommand extends ServerCommand {
  @Override
  protected int execute(GatewayClient client) throws CliException {
    List<Long> runningPids = runningPids(connection().dataDirectory());
    boolean ready = client.isReady();
    ObjectNode status = CliJson.object().put("url", connection().address());
    status
        .put("data", connection().dataDirectory().toString())
        .put("status", ready ? "up" : "down");
    ArrayNode pids = status.putArray("processes");
    runningPids.forEach(pids::add);
    if (ready) {
      JsonNode cluster = client.getOrEmpty("/v1/cluster");
      for (String field : List.of("version", "commit")) {
        cluster.optional(field).ifPresent(value -> status.set(field, value));
      }
      status.set("members", cluster.withArray("members"));
      Optional.of(client.getOrEmpty(UpgradeCommand.PATH))
          .filter(it -> it.has("finalized"))
          .ifPresent(it -> status.set("upgrade", it));
      if (!status.at("/upgrade/finalized").asBoolean(true)) {
        UpgradeCommand.addCheck(client, status.path("upgrade"));
      }
      Optional.of(client.getOrEmpty(ServerRetentionCommand.DATABASE))
          .filter(it -> it.has("sizeBytes"))
          .ifPresent(it -> status.set("database", it));
      status.set("caller", client.getOrEmpty("/v1/me"));
      Optional<JsonNode> unsafe = client.getOrEmpty("/v1/unsafe-states").optional("items");
      unsafe.ifPresent(it -> status.set("unsafeStates", it));
      // Released programs read this state as a warning.
      if (isJsonOutput()
          && status.path("unsafeStates").findValuesAsText("code").contains("teams_not_separated")) {
        status.put(
            "warning",
            "Separation is off, so members of different teams can read each other's content. See the effect of turning it on with `signalbox separation teams --dry-run`.");
      }
      if (status.path("caller").has("frozenCopy")
          && !status.path("unsafeStates").findValuesAsText("code").contains("database_copy")) {
        String warning =
            "This gateway is a frozen copy and sends nothing. If it replaces its original, an operator runs `signalbox server resume`.";
        status.put("warning", (status.path("warning").asText() + " " + warning).strip());
      }
      // A node whose model calls continue stays ready without its database.
      for (JsonNode check : client.getOrEmpty("/health/ready").path("checks")) {
        if (check.path("name").asText().equals("database")
            && check.path("status").asText().equals("down")) {
          status.put(
              "warning",
              "The database is unavailable, so only model calls that may continue are served.");
        } else if (check.path("name").asText().equals("admission")) {
          String warning = check.path("detail").asText();
          status.put("warning", (status.path("warning").asText() + " " + warning).strip());
        } else if (check.path("name").asText().equals("clock")
            && check.path("status").asText().equals("down")) {
          String warning =
              "The clock of the server's machine %s. Correct the clock that is wrong."
                  .formatted(check.path("detail").asText());
          status.put("warning", (status.path("warning").asText() + " " + warning).strip());
        }
      }
    }
    if (isJsonOutput()) {
      printJson(status);
    } else {
      var state =
          new StyledText(ready ? "ready" : "not ready", ready ? AnsiStyle.GREEN : AnsiStyle.RED);
      String folder = status.path("data").asText();
      var version =
          VersionProvider.describe(status.path("version").asText(), status.path("commit").asText());
      new TextTable("URL", "STATUS", "PROCESSES", "DATA", "VERSION")
          .row(status.path("url").asText(), state, DisplayFormat.list(pids), folder, version)
          .print(out);
      status
          .optional("database")
          .ifPresent(it -> out.println(ServerRetentionCommand.describeSize(it)));
      if (status.has("warning")) {
        TerminalWriter.warn(status.path("warning").asText());
      }
      for (JsonNode unsafe : status.path("unsafeStates")) {
        out.println("");
        printFinding("Unsafe: ", unsafe, out);
      }
      if (!status.at("/upgrade/finalized").asBoolean(true)) {
        UpgradeCommand.printCheck(status.at("/upgrade/check"), out);
        out.println(UpgradeCommand.describe(status.path("upgrade")));
      }
      JsonNode caller = status.path("caller");
      if (caller.has("notice")) {
        out.println(caller.path("principal").asText() + ": " + caller.path("notice").asText());
      }
    }
    UpgradeCommand.warnIfOlder(status.path("upgrade"), status.path("version").asText());
    if (!ready && client.proxy().isPresent()) {
      throw CliException.local(
          "The server is not ready, or the proxy %s does not pass requests on to it."
              .formatted(client.proxy().get()),
          client.proxyHint());
    }
    if (!ready) {
      throw runningPids.isEmpty()
          ? CliException.local(
              "No server is running with the data directory " + connection().dataDirectory() + ".",
              "Start it with `signalbox server start`.")
          : CliException.local(
              "The server is running but is not ready.", "See `signalbox server logs`.");
    }
    return 0;
  }

  /** Prints an unsafe state, or an item of the upgrade check. */
  static void printFinding(String label, JsonNode state, TerminalWriter out) {
    out.println(new StyledText(label, AnsiStyle.YELLOW), state.path("detail").asText());
    state.path("subjects").forEach(it -> out.println("  - ", it.asText()));
    if (state.path("omitted").asInt() > 0) {
      out.println("  - and ", state.path("omitted").asText(), " more");
    }
    out.println("  Remedy: ", state.path("remedy").asText());
  }

  /** Returns the IDs of the live processes that have a pid file in the directory. */
  private static List<Long> runningPids(Path directory) {
    List<Long> pids = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.filter(it -> it.toString().endsWith(".pid")).sorted().toList()) {
        String text = Files.readString(file).strip();
        if (text.matches("[0-9]{1,9}")) {
          // A zombie has no command line.
          ProcessHandle.of(Long.parseLong(text))
              .filter(it -> it.info().commandLine().isPresent())
              .ifPresent(it -> pids.add(it.pid()));
        }
      }
    } catch (IOException unreadable) {
      return List.of();
    }
    return pids;
  }
}
