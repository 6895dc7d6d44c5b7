package io.signalbox.runtime.definition;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.signalbox.protocol.ExactDecimalNodes;
import io.signalbox.protocol.blob.JsonSizeEstimator;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/** Parses YAML or JSON into a tree, with limits on size, depth and number of nodes. */
final class DefinitionSourceParser {
  static final int MAX_DEPTH = 200;

  /** References may expand a definition to this multiple of its size limit. */
  static final int MAX_EXPANSION = 32;

  private static final ObjectMapper JSON =
      JsonMapper.builder(
              JsonFactory.builder()
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
                  .build())
          .enable(
              DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
              DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .nodeFactory(ExactDecimalNodes.EXACT)
          .build();

  private DefinitionSourceParser() {}

  /** Thrown when the text cannot be parsed. */
  static final class UnreadableSourceException extends Exception {
    private static final long serialVersionUID = 1L;
    private final String pointer;

    UnreadableSourceException(String pointer, String message) {
      super(message, null, false, false);
      this.pointer = pointer;
    }

    String pointer() {
      return pointer;
    }

    String reason() {
      return String.valueOf(getMessage());
    }
  }

  static JsonNode parse(String text, int maxBytes, int maxNodes) throws UnreadableSourceException {
    if (text.length() > maxBytes || text.getBytes(StandardCharsets.UTF_8).length > maxBytes) {
      throw new UnreadableSourceException(
          "", "the definition is larger than " + maxBytes + " bytes");
    }
    if (text.isBlank()) {
      throw new UnreadableSourceException("", "the definition is empty");
    }
    JsonNode tree =
        text.stripLeading().startsWith("{") ? parseJson(text) : parseYaml(text, maxNodes);
    if (!tree.isObject()) {
      throw new UnreadableSourceException(
          "", "a definition must be an object with 'document' and 'do'");
    }
    return requireExpandedSize(tree, maxBytes);
  }

  /** Refuses a tree that repeats shared values so often that it could not be stored. */
  static JsonNode requireExpandedSize(JsonNode tree, int maxBytes)
      throws UnreadableSourceException {
    long limit = (long) MAX_EXPANSION * maxBytes;
    if (JsonSizeEstimator.estimate(tree, limit) > limit) {
      throw new UnreadableSourceException(
          "",
          "the definition is larger than "
              + limit
              + " bytes once aliases and schemas are expanded");
    }
    return tree;
  }

  private static JsonNode parseJson(String text) throws UnreadableSourceException {
    try {
      return JSON.readTree(text);
    } catch (NumberFormatException _) {
      throw new UnreadableSourceException("", "has a number whose exponent is too large");
    } catch (JsonProcessingException e) {
      var location = e.getLocation();
      throw new UnreadableSourceException(
          "",
          "is not valid JSON: %s (line %d, column %d)"
              .formatted(
                  oneLine(e.getOriginalMessage()),
                  location == null ? 1 : location.getLineNr(),
                  location == null ? 1 : location.getColumnNr()));
    }
  }

  private static JsonNode parseYaml(String text, int maxNodes) throws UnreadableSourceException {
    LoaderOptions options = new LoaderOptions();
    options.setNestingDepthLimit(MAX_DEPTH);
    options.setCodePointLimit(Integer.MAX_VALUE);
    // YamlTree limits the expanded size instead.
    options.setMaxAliasesForCollections(Integer.MAX_VALUE);
    options.setAllowDuplicateKeys(true); // Duplicates are reported later, with their pointer.
    try {
      Composer composer =
          new Composer(
              new ParserImpl(new StreamReader(new StringReader(text)), options),
              new Resolver(),
              options);
      Node root = composer.getSingleNode();
      if (root == null) {
        throw new UnreadableSourceException("", "the definition is empty");
      }
      return new DefinitionYamlConverter(maxNodes).convert(root, "");
    } catch (MarkedYAMLException e) {
      throw new UnreadableSourceException(
          "", "is not valid YAML: " + oneLine(e.getProblem()) + describePosition(e));
    } catch (YAMLException e) {
      throw new UnreadableSourceException(
          "", "is not valid YAML: " + oneLine(String.valueOf(e.getMessage())));
    }
  }

  private static String describePosition(MarkedYAMLException e) {
    var mark = e.getProblemMark();
    return mark == null
        ? ""
        : " (line %d, column %d)".formatted(mark.getLine() + 1, mark.getColumn() + 1);
  }

  private static String oneLine(String text) {
    return text.strip().replaceAll("\\s+", " ");
  }
}
