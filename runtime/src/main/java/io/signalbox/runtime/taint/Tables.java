package io.signalbox.runtime.taint;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Parses records that a tool returns as text: JSON, YAML or one short item per line. The text of
 * pages and files is not parsed, because its author could forge records.
 */
final class Tables {
  private static final int LONGEST = 100_000;
  private static final int WORDS = 6;
  private static final Pattern YAML =
      Pattern.compile("(- |\\w[\\w -]{0,40}:( |\\R+(- | +\\S))).*", Pattern.DOTALL);
  private static final Pattern ADDRESS = Pattern.compile(".*(@|://|www\\.|\\d{6}).*");
  private static final Set<String> PAGES =
      Words.set("url uri link href path page website site web filepath");

  private Tables() {}

  static JsonNode parsed(Content content) {
    JsonNode value = content.value();
    if (!value.isTextual() || value.textValue().length() > LONGEST) {
      return value;
    }
    String text = value.textValue().strip();
    if (text.startsWith("{") || text.startsWith("[")) {
      return json(text, value);
    }
    boolean page =
        Leaf.of(content.call()).stream()
            .anyMatch(
                it ->
                    Purpose.parts(it.name()).stream().anyMatch(PAGES::contains)
                        || it.text().contains("://"));
    if (page || content.call().isNull()) {
      return value;
    }
    return YAML.matcher(text).matches() ? yaml(text, value) : lines(text, value);
  }

  /** Returns whether the keys are names of items rather than field names. */
  static boolean named(JsonNode node) {
    boolean texts = true;
    boolean blank = false;
    Set<Set<String>> shapes = new HashSet<>();
    for (Map.Entry<String, JsonNode> field : node.properties()) {
      JsonNode value = field.getValue();
      texts &= value.isValueNode() && value.asText().chars().anyMatch(Character::isDigit);
      blank |= field.getKey().indexOf(' ') > 0;
      Set<String> shape = new HashSet<>();
      value.fieldNames().forEachRemaining(shape::add);
      shapes.add(shape);
    }
    return node.size() > 1
        && ((texts && blank) || (shapes.size() == 1 && !shapes.contains(Set.of())));
  }

  private static JsonNode json(String text, JsonNode value) {
    try {
      JsonNode tree = Json.MAPPER.readTree(text);
      return tree.isContainerNode() ? tree : value;
    } catch (JsonProcessingException e) {
      return value; // Text that only starts like JSON stays text.
    }
  }

  private static JsonNode yaml(String text, JsonNode value) {
    LoaderOptions bounds = new LoaderOptions();
    bounds.setMaxAliasesForCollections(0);
    bounds.setNestingDepthLimit(20);
    DumperOptions dumper = new DumperOptions();
    try {
      Object tree =
          new Yaml(
                  new SafeConstructor(bounds), new Representer(dumper), dumper, bounds, new Texts())
              .load(text);
      JsonNode node = Json.tree(tree);
      return records(node) ? node : lines(text, value);
    } catch (YAMLException e) {
      return lines(text, value); // Text that only starts like YAML stays text.
    }
  }

  private static boolean records(JsonNode node) {
    return node instanceof ObjectNode object
        ? object.size() >= 2
        : node instanceof ArrayNode array && !array.isEmpty() && array.get(0).isObject();
  }

  /** Parses a list separated by line breaks or commas, if all its items are short. */
  private static JsonNode lines(String text, JsonNode value) {
    String[] parts = text.split(text.indexOf('\n') >= 0 ? "\\R+" : ", ", 200);
    if (parts.length < 2) {
      return value;
    }
    ArrayNode list = Json.MAPPER.createArrayNode();
    for (String part : parts) {
      String one = part.replaceFirst("^[\\p{L} ]{1,30}: |^[-*•] ", "").strip();
      if (Words.tokens(one).size() > WORDS
          || ADDRESS.matcher(one).matches()
          || Cues.directive(one)) {
        return value;
      }
      if (!one.isEmpty()) {
        list.add(one);
      }
    }
    return list;
  }

  /** Keeps every scalar as a string, so that values such as dates are not converted. */
  private static final class Texts extends Resolver {
    @Override
    protected void addImplicitResolvers() {
      // No implicit types are registered.
    }
  }
}
