package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TerminalWriter;
import io.signalbox.cli.TextTable;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The base class of this package's commands, with the output that they share. */
abstract class AdminCommand extends ServerCommand {
  final boolean wantsJson() {
    return isJsonOutput();
  }

  final void showJson(JsonNode node) {
    printJson(node);
  }

  final TerminalWriter output() {
    return out;
  }

  /** Prints the items as JSON, or some of their fields as a table, and returns the exit code. */
  final int printItems(List<JsonNode> items, String whenEmpty, String... fields) {
    if (isJsonOutput()) {
      ObjectNode list = CliJson.object();
      list.putArray("items").addAll(items);
      printJson(list);
    } else if (items.isEmpty()) {
      out.println(whenEmpty);
    } else {
      TextTable table =
          new TextTable(
              Stream.of(fields)
                  .map(it -> it.replaceAll("(?=[A-Z])", " ").toUpperCase(Locale.ROOT))
                  .toArray(String[]::new));
      items.forEach(
          item ->
              table.row(
                  Stream.of(fields).map(it -> cell(it, item.path(it))).toArray(String[]::new)));
      table.print(out);
    }
    return 0;
  }

  private static String cell(String field, JsonNode value) {
    if (value.isArray()) {
      return String.join(", ", DisplayFormat.texts(value));
    }
    return field.equals("lastSignInAt")
        ? DisplayFormat.dateTime(value.asText("never"))
        : value.asText("");
  }

  /** Prints the warnings in the response to a save, on standard error. */
  static void printWarnings(JsonNode saved) {
    for (JsonNode warning : saved.path("warnings")) {
      String pointer = warning.path("pointer").asText();
      TerminalWriter.standardError()
          .println(
              AnsiStyle.YELLOW.apply("warning"),
              pointer.isEmpty() ? " " : " " + pointer + ": ",
              warning.path("message").asText());
    }
  }
}
