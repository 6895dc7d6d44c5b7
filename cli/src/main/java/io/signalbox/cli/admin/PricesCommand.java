package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.InputReader;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TerminalWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code prices} command, which lists the imported price lists or imports a public one. */
@CommandLine.Command(
    name = "prices",
    description = "List the imported model prices, or import a public price list.",
    subcommands = PricesCommand.ImportPricesCommand.class)
public final class PricesCommand extends ServerCommand {
  private static final String PATH = "/v1/price-lists";

  @Override
  protected int execute(GatewayClient client) throws CliException {
    List<JsonNode> lists = client.getAll(PATH);
    if (!isJsonOutput()) {
      lists.forEach(it -> ((ObjectNode) it).put("models", it.path("prices").size()));
    }
    String whenEmpty = "No prices are imported. Import some with `signalbox prices import FILE`.";
    return printItems(lists, whenEmpty, "name", "models");
  }

  @CommandLine.Command(
      name = "import",
      description = {
        "Import the price list of LiteLLM or of models.dev.",
        "It stores the prices of every kind, and of each provider that the list has under the same name.",
        "See docs/reference/prices.md#imported-prices."
      })
  static final class ImportPricesCommand extends ServerCommand {
    @Parameters(
        paramLabel = "FILE",
        description = "LiteLLM's model_prices_and_context_window.json, or api.json of models.dev.")
    private String file = "";

    @Option(
        names = "--provider",
        paramLabel = "NAME=LISTED",
        description = "Give the provider NAME the prices that the list has under LISTED.")
    private Map<String, String> renamed = new TreeMap<>();

    @Option(names = "--dry-run", description = "Show what would change, and store nothing.")
    private boolean dryRun;

    @Override
    protected int execute(GatewayClient client) throws CliException {
      String text = InputReader.readFile(file);
      // The published lists have had duplicate keys, so only a broken file gets the strict parser.
      JsonNode lenient = CliJson.parseLenient(text);
      ListedPrices listed =
          ListedPrices.read(lenient.isMissingNode() ? CliJson.parse(text, file) : lenient);
      if (listed.prices().isEmpty()) {
        throw CliException.local(
            "\"" + file + "\" has no model prices.",
            "Use LiteLLM's model_prices_and_context_window.json, or https://models.dev/api.json.");
      }
      List<String> unassigned = listed.skipped().getOrDefault(ListedPrices.NO_PROVIDER, List.of());
      if (!unassigned.isEmpty()) {
        TerminalWriter.warn(
            "These entries are skipped, because their litellm_provider is not a provider's name in lower case: "
                + String.join(", ", unassigned));
      }
      Map<String, String> sources = findSources(client, listed);
      Map<String, JsonNode> stored = new HashMap<>();
      client.getAll(PATH).forEach(it -> stored.put(it.path("name").asText(), it.path("prices")));
      List<JsonNode> reports = new ArrayList<>();
      for (var source : sources.entrySet()) {
        ObjectNode body = CliJson.object();
        ObjectNode merged = body.putObject("prices");
        stored.getOrDefault(source.getKey(), CliJson.object()).forEachEntry(merged::set);
        ObjectNode report =
            merge(merged, listed.prices().getOrDefault(source.getValue(), CliJson.object()));
        List<String> skipped = listed.skipped().getOrDefault(source.getValue(), List.of());
        report.put("name", source.getKey()).put("skipped", skipped.size());
        skipped.forEach(report.putArray("skippedModels")::add);
        if (!dryRun) {
          client.put(PATH + "/" + CliPathEncoder.encode(source.getKey()), body);
        }
        reports.add(report);
      }
      printItems(
          reports, "Nothing was imported.", "name", "added", "changed", "unchanged", "skipped");
      if (!isJsonOutput()) {
        out.println(
            "Skipped entries have no price that the gateway can read. Without another price, their calls are estimated.");
        reports.stream()
            .filter(it -> !it.path("skippedModels").isEmpty())
            .forEach(it -> out.printFields(it, "  {name}: {skippedModels:list}"));
        var others = listed.prices().keySet().stream().filter(it -> !sources.containsValue(it));
        out.println(
            "Other providers in the list: %d. Import one with --provider NAME=LISTED.%s"
                .formatted(others.count(), dryRun ? " Nothing was stored." : ""));
      }
      return 0;
    }

    /** Returns the list's name for each kind and provider of the gateway that it has prices of. */
    private Map<String, String> findSources(GatewayClient client, ListedPrices listed)
        throws CliException {
      Map<String, String> sources = new TreeMap<>();
      List<String> names = new ArrayList<>();
      client.getAll("/v1/provider-kinds").forEach(it -> names.add(it.path("kind").asText()));
      List<String> kinds = List.copyOf(names);
      client.getAll("/v1/providers").forEach(it -> names.add(it.path("name").asText()));
      for (String name : names) {
        listed.prices().keySet().stream()
            .filter(it -> ListedPrices.isListOf(it, name, kinds))
            .forEach(it -> sources.put(name, it));
      }
      for (var it : renamed.entrySet()) {
        String source = ListedPrices.kindOf(it.getValue());
        if (!names.contains(it.getKey())) {
          String message = "The gateway has no provider \"" + it.getKey() + "\".";
          throw CliException.local(message, "`signalbox models providers` lists them.");
        }
        if (!listed.prices().containsKey(source)) {
          throw CliException.local(
              "The list has no prices of the provider \"" + it.getValue() + "\".",
              "It has " + String.join(", ", listed.prices().keySet()) + ".");
        }
        sources.put(it.getKey(), source);
      }
      return sources;
    }

    /** Adds prices to a list, which keeps its other models, and counts the changes. */
    private static ObjectNode merge(ObjectNode list, JsonNode prices) {
      ObjectNode counts = CliJson.object().put("added", 0).put("changed", 0).put("unchanged", 0);
      prices.forEachEntry(
          (model, price) -> {
            JsonNode before = list.replace(model, price);
            String change =
                before == null ? "added" : isSame(before, price) ? "unchanged" : "changed";
            counts.put(change, counts.path(change).asInt() + 1);
          });
      return counts;
    }

    /** The gateway writes numbers in its own way, and zero for the token rates that are absent. */
    private static boolean isSame(JsonNode stored, JsonNode price) {
      ObjectNode complete = CliJson.object().put("input", 0).put("output", 0);
      price.forEachEntry(complete::set);
      return stored.equals(
          (a, b) -> a.isNumber() && b.isNumber() ? Double.compare(a.asDouble(), b.asDouble()) : 1,
          complete);
    }
  }
}
