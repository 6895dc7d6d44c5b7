package io.signalbox.http.crew;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/**
 * Renders the templates in {@code parts.yaml}. Substituted values are never scanned again, so user
 * text remains plain text.
 */
final class Parts {
  private static final JsonNode ALL = read();
  private static final Pattern WITHIN = Pattern.compile("«(\\w+)»");
  private final Map<String, JsonNode> values = new HashMap<>();
  private final Map<String, String> code = new HashMap<>();

  Parts copy() {
    Parts other = new Parts();
    other.values.putAll(values);
    other.code.putAll(code);
    return other;
  }

  /** Binds a value. Inside an expression it is substituted as JSON. */
  Parts put(String name, Object value) {
    JsonNode tree = Json.tree(value);
    values.put(name, tree);
    code.put(name, tree.toString());
    return this;
  }

  /**
   * Binds user-supplied text, escaped so that the workflow does not evaluate it as an expression.
   */
  Parts literal(String name, Object value) {
    String json = Json.tree(value).toString();
    put(name, value);
    if (json.contains("${")) {
      code.put(name, json.replace("${", "\\u0024{"));
      values.put(name, TextNode.valueOf("${ " + code.get(name) + " }"));
    }
    return this;
  }

  /** Binds a jq fragment. */
  Parts code(String name, String jq) {
    code.put(name, jq);
    values.put(name, TextNode.valueOf("${ " + jq + " }"));
    return this;
  }

  JsonNode make(String part) {
    return fill(ALL.path(part));
  }

  /** Strips the optional expression delimiters from a user's expression. */
  static String bare(String expression) {
    String it = expression.strip();
    return it.startsWith("${") && it.endsWith("}") ? it.substring(2, it.length() - 1).strip() : it;
  }

  private JsonNode fill(JsonNode part) {
    if (part.isObject()) {
      ObjectNode filled = Json.object();
      part.forEachEntry((name, value) -> filled.set(name, fill(value)));
      filled.remove("only");
      return filled.removeIf(JsonNode::isMissingNode);
    }
    if (part.isArray()) {
      ArrayNode filled = Json.MAPPER.createArrayNode();
      part.valueStream()
          .filter(it -> !it.has("only") || values.containsKey(it.get("only").asText()))
          .map(this::fill)
          .flatMap(it -> it.isArray() || it.isMissingNode() ? it.valueStream() : Stream.of(it))
          .forEach(filled::add);
      return filled;
    }
    if (!part.isTextual()) {
      return part;
    }
    return part.asText().startsWith("^")
        ? values.getOrDefault(part.asText().substring(1), MissingNode.getInstance())
        : TextNode.valueOf(
            WITHIN
                .matcher(part.asText())
                .replaceAll(
                    it ->
                        Matcher.quoteReplacement(
                            Objects.requireNonNull(code.get(it.group(1)), it.group()))));
  }

  /**
   * Uses SnakeYAML, because Jackson's YAML parser does not support aliases and the gateway's mapper
   * would sort the fields.
   */
  private static JsonNode read() {
    try (InputStream in = Parts.class.getResourceAsStream("parts.yaml")) {
      return new ObjectMapper()
          .valueToTree(new Yaml(new SafeConstructor(new LoaderOptions())).<Object>load(in));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
