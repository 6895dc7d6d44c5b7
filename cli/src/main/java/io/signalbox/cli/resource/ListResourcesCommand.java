package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TextTable;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/** The {@code list} command, which lists the resources of a kind, or the kinds. */
@CommandLine.Command(name = "list", description = "List the resources of a kind, or the kinds.")
public final class ListResourcesCommand extends ServerCommand {
  private static final int MAX_SUMMARY_LENGTH = 70;

  /** The fields that can summarize a resource, in order of preference. */
  private static final List<String> SUMMARIES =
      List.of(
          "/description",
          "/document/version",
          "/model",
          "/principal",
          "/title",
          "/reason",
          "/url",
          "/kind",
          "/scope",
          "/process");

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "KIND",
      description = "The kind, such as agents.")
  private Optional<String> word = Optional.empty();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    GatewayKinds kinds = GatewayKinds.load(client);
    if (word.isEmpty()) {
      printKinds(client, kinds);
      return 0;
    }
    GatewayKinds.Kind kind = kinds.require(word.get());
    List<JsonNode> items = new ResourceReader(client).list(kind);

    TextTable table = new TextTable("NAME", "SUMMARY");
    items.forEach(it -> table.row(it.path("name").asText(), summary(it)));
    printItems(items, "No " + kind.name() + " was found.", table);
    if (!isJsonOutput()) {
      McpConnectionStatus.read(client, items.stream().map(KindAndName::of).toList())
          .forEach(it -> it.print(out));
    }
    return 0;
  }

  private void printKinds(GatewayClient client, GatewayKinds kinds) throws CliException {
    if (isJsonOutput()) {
      printJson(client.get("/v1/resources/kinds"));
      return;
    }
    TextTable table = new TextTable("KIND", "EXPORTED", "NOTE");
    kinds.all().forEach(it -> table.row(it.name(), it.isConfiguration() ? "yes" : "no", it.note()));
    table.print(out);
  }

  private static String summary(JsonNode item) {
    var values = SUMMARIES.stream().map(item.path("spec")::at);
    var lines =
        values.map(it -> it.isObject() ? it.toString() : it.asText()).flatMap(String::lines);
    String text = lines.filter(it -> !it.isBlank()).findFirst().orElse("");
    if (text.codePointCount(0, text.length()) > MAX_SUMMARY_LENGTH) {
      text = text.substring(0, text.offsetByCodePoints(0, MAX_SUMMARY_LENGTH)) + "…";
    }
    return item.has("leftOut") ? "(" + item.path("leftOut").asText() + ") " + text : text;
  }
}
