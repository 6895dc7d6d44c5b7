package io.signalbox.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Keeps the command line's index of priced models equal to the gateway's lists. With {@code
 * -Dprices=FILE}, it first writes the vendors' prices and the models' abilities from that copy of
 * LiteLLM's list.
 */
class ShippedPricesTest {
  private static final Path LISTS =
      Path.of("../agents/src/main/resources/io/signalbox/agents/model/provider");
  private static final Path VENDORS = LISTS.resolve("vendor-prices.conf");
  private static final Path INDEX =
      Path.of("../cli/src/main/resources/io/signalbox/cli/litellm/priced-models.txt");
  private static final Pattern NAME =
      Pattern.compile("(?m)^\"?([\\w./-]+)\"? \\{$|^  \"([^\"]+)\" \\{");
  private static final Pattern HOST = Pattern.compile("(?m)^  \"[^\"]+\" = ([\\w-]+)$");

  @Test
  void theIndexNamesEveryShippedPrice() throws IOException {
    String source = System.getProperty("prices", "");
    if (!source.isEmpty()) {
      writeVendors(ListedPrices.read(CliJson.parseLenient(Files.readString(Path.of(source)))));
      Files.writeString(INDEX, index());
      writeAbilities(CliJson.parseLenient(Files.readString(Path.of(source))));
    }
    assertThat(Files.readString(INDEX).equals(index()))
        .as("The index is current. Update it with -Dprices=model_prices_and_context_window.json")
        .isTrue();
  }

  private static String index() throws IOException {
    Map<String, String> lists = new TreeMap<>();
    Matcher names =
        NAME.matcher(
            Files.readString(LISTS.resolve("model-prices.conf"))
                + Files.readString(VENDORS)
                + Files.readString(LISTS.resolve("address-prices.conf")));
    for (String list = ""; names.find(); ) {
      if (names.group(1) == null) {
        lists.merge(list, " " + names.group(2), String::concat);
      } else {
        list = names.group(1);
      }
    }
    return lists.entrySet().stream()
        .map(it -> it.getKey() + it.getValue() + "\n")
        .collect(Collectors.joining());
  }

  /** Keeps the file's comment and its hosts, which name the vendors. */
  private static void writeVendors(ListedPrices listed) throws IOException {
    String old = Files.readString(VENDORS);
    StringBuilder text = new StringBuilder(old.substring(0, old.indexOf("\n}\n") + 3));
    List<String> vendors = HOST.matcher(old).results().map(it -> it.group(1)).toList();
    listed
        .prices()
        .forEach(
            (name, models) -> {
              if (vendors.contains(name.replace('_', '-'))) {
                text.append("\n").append(name.replace('_', '-')).append(" {\n");
                Map<String, JsonNode> sorted = new TreeMap<>();
                models.forEachEntry(sorted::put);
                sorted.forEach(
                    (model, it) -> text.append("  \"%s\" %s\n".formatted(model, hocon(it))));
                text.append("}\n");
              }
            });
    Files.writeString(VENDORS, text);
  }

  /** Keeps the file's comment. Models that can do the same share a line. */
  private static void writeAbilities(JsonNode listed) throws IOException {
    List<String> flags =
        List.of(
            "vision",
            "function_calling",
            "parallel_function_calling",
            "tool_choice",
            "prompt_caching",
            "reasoning",
            "response_schema",
            "system_messages",
            "pdf_input",
            "audio_input",
            "audio_output",
            "computer_use",
            "web_search");
    List<String> lists = index().lines().map(it -> it.split(" ", 2)[0]).toList();
    Map<String, List<String>> groups = new TreeMap<>();
    Set<String> seen = new HashSet<>();
    for (var entry : listed.properties()) {
      JsonNode info = entry.getValue();
      String kind = ListedPrices.kindOf(info.path("litellm_provider").asText());
      String list = kind.replace('_', '-');
      String[] parts = entry.getKey().split("/", 2);
      String model =
          list
              + "/"
              + (parts.length == 2 && ListedPrices.kindOf(parts[0]).equals(kind)
                  ? parts[1]
                  : entry.getKey());
      if ((lists.contains(list) || List.of("ollama", "openrouter").contains(list))
          && info.has("mode")
          && seen.add(model)) {
        var supported = flags.stream().filter(it -> info.path("supports_" + it).asBoolean());
        String group =
            "mode = %s, supports = %s".formatted(info.path("mode").asText(), supported.toList());
        groups.computeIfAbsent(group, _ -> new ArrayList<>()).add('"' + model + '"');
      }
    }
    Path file = LISTS.resolve("model-abilities.conf");
    StringBuilder text =
        new StringBuilder(Files.readString(file).split("groups = ", 2)[0]).append("groups = [\n");
    groups.forEach(
        (group, models) -> text.append("  { %s, models = %s }\n".formatted(group, models)));
    Files.writeString(file, text.append("]\n"));
  }

  private static String hocon(JsonNode value) {
    if (value.isNumber()) {
      return value.decimalValue().stripTrailingZeros().toPlainString();
    }
    return value.isArray()
        ? value
            .valueStream()
            .map(ShippedPricesTest::hocon)
            .collect(Collectors.joining(", ", "[", "]"))
        : value
            .propertyStream()
            .map(
                it ->
                    key(it.getKey())
                        + (it.getValue().isObject() ? " " : " = ")
                        + hocon(it.getValue()))
            .sorted()
            .collect(Collectors.joining(", ", "{ ", " }"));
  }

  private static String key(String name) {
    return name.contains("/")
        ? '"' + name + '"'
        : name.replaceAll("[A-Z]|1h", "-$0").toLowerCase(Locale.ROOT);
  }
}
