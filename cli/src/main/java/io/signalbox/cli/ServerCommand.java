package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * The base class of commands that call the server. It provides the connection options and the
 * choice between text and JSON output.
 */
@CommandLine.Command(mixinStandardHelpOptions = true, versionProvider = VersionProvider.class)
public abstract class ServerCommand implements Callable<Integer> {
  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @CommandLine.Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--json", description = "Print JSON instead of text.")
  private boolean json;

  public final TerminalWriter out = TerminalWriter.standardOutput();

  /**
   * Executes the command and returns the exit code. An expected failure is thrown as a {@link
   * CliException}.
   */
  protected abstract int execute(GatewayClient client) throws CliException;

  @Override
  public final Integer call() throws CliException {
    try (GatewayClient client = connection.open()) {
      return execute(client);
    }
  }

  final ConnectionOptions connection() {
    return connection;
  }

  /** Returns the error for wrong arguments, after which the command's usage is printed. */
  protected final ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  public final boolean isJsonOutput() {
    return json;
  }

  public final void printJson(JsonNode node) {
    out.printJson("", node);
  }

  /** Prints the result as JSON, or else as text, and returns the exit code for success. */
  public final int show(JsonNode result, TextOutput text) throws CliException {
    if (json) {
      printJson(result);
    } else {
      text.print();
    }
    return 0;
  }

  /** Prints the result as JSON, or else one line, and returns the exit code for success. */
  protected final int showLine(JsonNode result, Object... line) throws CliException {
    return show(result, () -> out.println(line));
  }

  /** Like {@link #showLine}, but the line is followed by the warnings of the saved resource. */
  protected final int showSaved(JsonNode saved, Object... line) throws CliException {
    showLine(saved, line);
    if (!json) {
      printWarnings(saved);
    }
    return 0;
  }

  /** Prints the items as JSON, or some of their fields as a table, and returns the exit code. */
  public final int printItems(List<JsonNode> items, String whenEmpty, String... fields) {
    Stream<String> titles =
        Stream.of(fields).map(it -> it.replaceAll("(?=[A-Z])", " ").toUpperCase(Locale.ROOT));
    TextTable table = new TextTable(titles.toArray(String[]::new));
    items.forEach(
        item -> table.row(Stream.of(fields).map(it -> cell(it, item.path(it))).toArray()));
    return printItems(items, whenEmpty, table);
  }

  /** Prints the items as JSON, or else their table, and returns the exit code. */
  public final int printItems(List<JsonNode> items, String whenEmpty, TextTable table) {
    if (isJsonOutput()) {
      ObjectNode list = CliJson.object();
      list.putArray("items").addAll(items);
      printJson(list);
    } else if (items.isEmpty()) {
      out.println(whenEmpty);
    } else {
      table.print(out);
    }
    return 0;
  }

  private static String cell(String field, JsonNode value) {
    if (value.isArray()) {
      return DisplayFormat.list(value);
    }
    return field.equals("lastSignInAt")
        ? DisplayFormat.dateTime(value.asText("never"))
        : value.asText("");
  }

  /** Prints the warnings in the response to a save, on standard error. */
  protected static void printWarnings(JsonNode saved) {
    TerminalWriter.warnAll(saved.path("warnings"));
  }

  /** Prints a command's result for people. */
  public interface TextOutput {
    void print() throws CliException;
  }
}
