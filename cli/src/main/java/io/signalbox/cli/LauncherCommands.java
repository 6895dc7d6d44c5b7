package io.signalbox.cli;

import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Describes the commands that the launcher starts itself, for the help and the completion. */
final class LauncherCommands {
  private static final String DATA = "--data=DIR The folder for the database, keys and logs.";
  private static final String DATABASE = "--db-url=URL An external PostgreSQL database.";
  private static final String CONFIG = "--config=FILE A configuration file in HOCON.";
  private static final String JSON = "--json Print JSON instead of text.";

  private LauncherCommands() {}

  static CommandSpec start() {
    return explain(
        node("start", "Start a local server in the background.", 7420),
        "It prints `ready URL` when the server accepts requests. The first start prints an admin key to standard error, and stores it as admin.key in the data folder. The exit code is 1 if a node already runs with other options.");
  }

  static CommandSpec serve() {
    var serve = node("serve", "Run one node in the foreground, for systemd and containers.", 8080);
    add(serve, "--cluster-port=N The first node's cluster port (default: HTTP port + 10000).");
    return explain(
        serve,
        "The default node is 1. The default data folder is SIGNALBOX_DATA, or else ~/.signalbox in a distribution. A checkout falls back to the setting signalbox.data, and then to `data`.");
  }

  static CommandSpec stop() {
    String node =
        "--node=N Stop only this node. Node 1 cannot stop while others use its embedded database.";
    return explain(
        command("stop", "Stop the local server.", DATA, node),
        "A node that has not stopped after 165 seconds is killed.");
  }

  static CommandSpec logs() {
    return command("logs", "Show the local server's logs.", DATA, "-f,--follow Wait for more.");
  }

  static CommandSpec dataDir() {
    return command("data-dir", "Print the folder that holds the local server's admin.key.", DATA);
  }

  static CommandSpec backup() {
    String summary = "Back up the embedded database, also while the server runs.";
    String file = "FILE The backup to write. It holds no key, so keep the key files apart from it.";
    return explain(
        command("backup", summary, file, "--force Replace FILE if it exists.", DATA, CONFIG, JSON),
        "See docs/operations/backup.md#back-up.");
  }

  static CommandSpec restore() {
    String summary = "Restore a backup as a frozen copy, into a folder without a database.";
    String keys =
        "--keys=DIR The folder with your copies of content.key, audit.key and admin.key. Only the first is required, and none replaces a key in the data folder.";
    return command(
        "restore", summary, "FILE A file from `server backup`.", keys, DATA, CONFIG, JSON);
  }

  static CommandSpec connector() {
    return command(
        "connector",
        "Execute tool calls inside a private network for a remote gateway.",
        "--gateway=URL Required. wss://HOST:PORT. If repeated, the first that answers is used.",
        "--certificate=FILE Required. The connector's certificate in PEM.",
        "--key=FILE Required. The certificate's private key in PEM.",
        "--authorities=FILE Required. The authorities that are trusted for the gateway.",
        "--tools=NAME,... Required. The allowed tools: NAME, NAME* or NAME@sha256:DIGEST.",
        "--proxy=URL A proxy, as http://[USER:PASSWORD@]HOST:PORT. Defaults to HTTPS_PROXY.",
        CONFIG);
  }

  static CommandSpec sandbox() {
    return command(
        "sandbox",
        "Run the simulated GitHub, Jira and Slack services.",
        "--port=N The HTTP port (default 7430). 0 picks a free port.",
        "--data=DIR The folder in which the services keep their state (default sandbox-data).",
        "--seed=DIR A folder of pull requests, each as NAME.json and NAME.diff. The default is the current one.",
        "--token=TEXT The token that clients must send (default sandbox).");
  }

  static CommandSpec tryWorkflows() {
    String paths = "PATH... A file NAME.test.yaml, the workflow beside it, or a folder.";
    return explain(
        command("try", "Run the tests of workflows, without a server.", paths, JSON),
        "The exit code is 1 if a test fails or none is found.",
        "See docs/guides/workflow-tests.md.");
  }

  static CommandSpec verify() {
    String summary = "Verify the journal against an exported checkpoint, without a server.";
    String file = "CHECKPOINT A file from GET /v1/audit/checkpoint, preferably with=heads.";
    String key = "--key=FILE The public key (base64) that must have signed the checkpoint.";
    String data =
        "--data=DIR The folder of the embedded database. The default is `data`, and not SIGNALBOX_DATA.";
    return explain(
        command("verify", summary, file, key, DATABASE, data, CONFIG, JSON),
        "An export with=rows needs no database. The exit code is 1 if the journal does not match or cannot be read.");
  }

  static CommandSpec checkUpgrade() {
    String summary = "List what needs attention before an upgrade, without changing the database.";
    return explain(
        command("check", summary, DATA, DATABASE, CONFIG, JSON),
        "The exit code is 1 if it lists something, or if the database cannot be read.",
        "See docs/operations/upgrades.md#check-the-gateway.");
  }

  private static CommandSpec node(String name, String summary, int port) {
    CommandSpec node = command(name, summary, DATA, DATABASE, CONFIG);
    add(
        node,
        "--port=N The HTTP port (default "
            + port
            + "). 0 picks a free port. Further nodes use the next ports.");
    add(node, "--host=NAME The interface to listen on (default 127.0.0.1).");
    add(node, "--nodes=N The number of nodes on this machine (default 1, at most 9).");
    add(node, "--node-index=I Start only this node.");
    add(node, "--foreground Stay in the foreground, and also log to standard error.");
    return node;
  }

  private static CommandSpec command(String name, String summary, String... arguments) {
    CommandSpec command = CommandSpec.create().name(name);
    command.usageMessage().description(summary);
    command.addOption(OptionSpec.builder("-h", "--help").usageHelp(true).hidden(true).build());
    for (String argument : arguments) {
      add(command, argument);
    }
    return command;
  }

  /** Adds paragraphs that only the command's own help shows. */
  private static CommandSpec explain(CommandSpec command, String... details) {
    var help = command.usageMessage();
    help.description(
        Stream.concat(Stream.of(help.description()), Stream.of(details)).toArray(String[]::new));
    return command;
  }

  /** Adds an argument, which is written as its syntax, a space and its description. */
  private static void add(CommandSpec command, String argument) {
    String[] parts = argument.split(" ", 2);
    String[] syntax = parts[0].split("=", 2);
    if (argument.startsWith("-")) {
      var option = OptionSpec.builder(syntax[0].split(",", -1)).description(parts[1]);
      command.add((syntax.length == 1 ? option : option.arity("1").paramLabel(syntax[1])).build());
    } else {
      var parameter = PositionalParamSpec.builder().paramLabel(parts[0]).required(true);
      command.add(parameter.description(parts[1]).build());
    }
  }
}
