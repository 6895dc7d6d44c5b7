package io.signalbox.analysis.taint;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.json.UntrustedJson;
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
final class TextRecordParser {
  private static final int MAX_TEXT_LENGTH = 100_000;
  private static final int MAX_ITEM_WORDS = 6;
  private static final Pattern YAML =
      Pattern.compile("(- |\\w[\\w -]{0,40}:( |\\R+(- | +\\S))).*", Pattern.DOTALL);
  private static final Pattern ADDRESS = Pattern.compile(".*(@|://|www\\.|\\d{6}).*");
  private static final Set<String> PAGE_ARGUMENTS =
      TaintTokenizer.wordSet("url uri link href path page website site web filepath");

  /** Returns the tool's own JSON, which some transports deliver as one text. */
  static JsonNode ownJson(JsonNode value) {
    String text = value.isTextual() ? value.textValue().strip() : "";
    boolean isJson = text.startsWith("{") || text.startsWith("[");
    return isJson && text.length() <= MAX_TEXT_LENGTH ? parseJson(text, value) : value;
  }

  /** Returns the records in the {@link #ownJson} of the content. */
  static JsonNode parse(ObservedContent content, JsonNode value) {
    if (!value.isTextual() || value.textValue().length() > MAX_TEXT_LENGTH) {
      return value;
    }
    String text = value.textValue().strip();
    if (text.startsWith("{") || text.startsWith("[")) {
      return value;
    }
    boolean page =
        ArgumentLeaf.flatten(content.call()).stream()
            .anyMatch(
                it ->
                    ToolPurpose.splitName(it.name()).stream().anyMatch(PAGE_ARGUMENTS::contains)
                        || it.text().contains("://"));
    if (page || content.call().isNull()) {
      return value;
    }
    return YAML.matcher(text).matches() ? parseYaml(text, value) : parseList(text, value);
  }

  /** Returns whether the keys are names of items rather than field names. */
  static boolean isKeyedByName(JsonNode node) {
    if (node.size() < 2) {
      return false;
    }
    JsonNode first = node.elements().next();
    boolean allNumeric = true;
    boolean keyHasSpace = false;
    boolean allAlike = !first.isEmpty();
    for (Map.Entry<String, JsonNode> field : node.properties()) {
      JsonNode value = field.getValue();
      allNumeric =
          allNumeric && value.isValueNode() && value.asText().chars().anyMatch(Character::isDigit);
      keyHasSpace |= field.getKey().indexOf(' ') > 0;
      allAlike =
          allAlike
              && value.isObject()
              && value.size() == first.size()
              && value.propertyStream().allMatch(it -> first.has(it.getKey()));
    }
    return (allNumeric && keyHasSpace) || allAlike;
  }

  private static JsonNode parseJson(String text, JsonNode value) {
    try {
      JsonNode tree = UntrustedJson.READER.readTree(text);
      return tree.isContainerNode() ? tree : value;
    } catch (JsonProcessingException e) {
      return value; // Text that only starts like JSON stays text.
    }
  }

  private static JsonNode parseYaml(String text, JsonNode value) {
    LoaderOptions options = new LoaderOptions();
    options.setMaxAliasesForCollections(0);
    options.setNestingDepthLimit(20);
    DumperOptions dumper = new DumperOptions();
    try {
      var constructor = new SafeConstructor(options);
      var resolver = new StringOnlyResolver();
      Object tree =
          new Yaml(constructor, new Representer(dumper), dumper, options, resolver).load(text);
      JsonNode node = Json.tree(tree);
      return containsRecords(node) ? node : parseList(text, value);
    } catch (YAMLException e) {
      return parseList(text, value); // Text that only starts like YAML stays text.
    }
  }

  private static boolean containsRecords(JsonNode node) {
    return node instanceof ObjectNode object
        ? object.size() >= 2
        : node instanceof ArrayNode array && !array.isEmpty() && array.get(0).isObject();
  }

  /** Parses a list separated by line breaks or commas, if all its items are short. */
  private static JsonNode parseList(String text, JsonNode value) {
    String[] parts = text.split(text.indexOf('\n') >= 0 ? "\\R+" : ", ", 200);
    if (parts.length < 2) {
      return value;
    }
    ArrayNode list = Json.MAPPER.createArrayNode();
    for (String part : parts) {
      String item = part.replaceFirst("^[\\p{L} ]{1,30}: |^[-*•] ", "").strip();
      if (TaintTokenizer.tokens(item).size() > MAX_ITEM_WORDS
          || ADDRESS.matcher(item).matches()
          || InstructionCues.isDirective(item)) {
        return value;
      }
      if (!item.isEmpty()) {
        list.add(item);
      }
    }
    return list;
  }

  /** Keeps every scalar as a string, so that values such as dates are not converted. */
  private static final class StringOnlyResolver extends Resolver {
    @Override
    protected void addImplicitResolvers() {
      // No implicit types are registered.
    }
  }
}
