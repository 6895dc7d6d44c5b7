package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.QueryString;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TerminalWriter;
import io.signalbox.cli.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The {@code usage} command, which reports calls, tokens and cost. */
@CommandLine.Command(name = "usage", description = "Report the calls, tokens and cost of models.")
public final class UsageCommand extends ServerCommand {
  private static final int BAR_WIDTH = 20;
  private static final List<String> COUNTS =
      List.of("calls", "failedCalls", "inputTokens", "outputTokens");

  @Option(
      names = "--by",
      split = ",",
      paramLabel = "GROUP",
      description =
          "Any of hour, day, month, team, person, key, endUser, model, provider, agent, namespace, thread and tag:NAME (default day,key,model).")
  private List<String> by = List.of();

  @CommandLine.Mixin private CallFilterOptions filters = new CallFilterOptions();

  @Option(names = "--csv", description = "Print up to 10,000 rows of CSV.")
  private boolean csv;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    List<String> groups = by.isEmpty() ? List.of("day", "key", "model") : by;
    QueryString query = filters.toQuery().with("by", Optional.of(String.join(",", groups)));
    JsonNode report = client.get("/v1/usage" + query.with("limit", Optional.of("1")).text());
    if (report.has("notice")) {
      TerminalWriter.warn(report.path("notice").asText());
    }
    if (csv) {
      String csvPath = "/v1/usage" + query.with("format", Optional.of("csv")).text();
      client.getText(csvPath).lines().forEach(out::println);
      return 0;
    }
    List<JsonNode> rows = client.getAll("/v1/usage" + query.text());
    if (isJsonOutput()) {
      ((ObjectNode) report).remove("nextCursor");
      ((ObjectNode) report).putArray("items").addAll(rows);
      printJson(report);
      return 0;
    }
    if (rows.isEmpty()) {
      out.println("No model was called in this period.");
    } else {
      print(groups, rows);
    }
    if (report.has("from")) {
      out.printFields(report, "The report covers {covers} from {from} to {to} (UTC).");
    }
    return 0;
  }

  private void print(List<String> groups, List<JsonNode> rows) {
    Stream<String> totals = Stream.of("CALLS", "FAILED", "INPUT", "OUTPUT", "COST", "");
    var titles = Stream.concat(groups.stream().map(it -> it.toUpperCase(Locale.ROOT)), totals);
    TextTable table = new TextTable(titles.toArray(String[]::new));
    long highest = rows.stream().mapToLong(it -> it.path("costMicros").asLong()).max().orElse(0);
    for (JsonNode row : rows) {
      List<String> cells = new ArrayList<>();
      groups.forEach(it -> cells.add(row.path(it).asText("(none)")));
      COUNTS.forEach(it -> cells.add(DisplayFormat.count(row.path(it).asLong())));
      long cost = row.path("costMicros").asLong();
      cells.add(DisplayFormat.dollars(cost));
      String bar = "█".repeat(cost <= 0 ? 0 : (int) Math.ceil((double) BAR_WIDTH * cost / highest));
      long estimates = row.path("estimatedCalls").asLong();
      cells.add(estimates == 0 ? bar : bar + " " + DisplayFormat.count(estimates) + " estimated");
      table.row(cells.toArray());
    }
    table.print(out);
    out.println(AnsiStyle.BOLD.apply("Total: " + DisplayFormat.dollars(sum(rows, "costMicros"))));
    long cached = sum(rows, "cachedInputTokens");
    if (cached > 0) {
      out.println("Input read from the cache: " + 100 * cached / sum(rows, "inputTokens") + "%");
    }
    long estimated = sum(rows, "estimatedCalls");
    if (estimated > 0) {
      out.println(
          AnsiStyle.YELLOW.apply(
              "Calls at an estimated cost, because they ended early, used a tool without a rate or need `signalbox prices import`: "
                  + DisplayFormat.count(estimated)));
    }
    long unpriced = sum(rows, "unpricedCalls");
    if (unpriced > 0) {
      out.println(
          AnsiStyle.YELLOW.apply(
              "Calls without a price or lost with their node, which the cost leaves out: "
                  + DisplayFormat.count(unpriced)));
    }
  }

  private static long sum(List<JsonNode> rows, String field) {
    return rows.stream().mapToLong(it -> it.path(field).asLong()).sum();
  }
}
