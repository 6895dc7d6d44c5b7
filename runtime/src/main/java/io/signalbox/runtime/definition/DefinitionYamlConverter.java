package io.signalbox.runtime.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ExactDecimalNodes;
import io.signalbox.runtime.definition.DefinitionSourceParser.UnreadableSourceException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * Converts YAML nodes to JSON with the YAML 1.2 core schema, in which {@code on} and {@code yes}
 * are strings. Aliases are expanded up to a node limit, so that a short document cannot exhaust
 * memory.
 */
final class DefinitionYamlConverter {
  private static final Pattern INTEGER = Pattern.compile("[-+]?[0-9]{1,40}");
  private static final Pattern FLOAT =
      Pattern.compile("[-+]?(\\.[0-9]{1,40}|[0-9]{1,40}(\\.[0-9]{0,40})?)([eE][-+]?[0-9]{1,3})?");
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final Set<Node> ancestors = Collections.newSetFromMap(new IdentityHashMap<>());
  private final int maxNodes;
  private int nodeCount;

  DefinitionYamlConverter(int maxNodes) {
    this.maxNodes = maxNodes;
  }

  JsonNode convert(Node node, String pointer) throws UnreadableSourceException {
    if (++nodeCount > maxNodes) {
      throw new UnreadableSourceException(
          "", "has more than " + maxNodes + " nodes once aliases are expanded");
    }
    if (node instanceof ScalarNode scalar) {
      return convertScalar(scalar);
    }
    if (ancestors.size() > DefinitionSourceParser.MAX_DEPTH) {
      throw new UnreadableSourceException(
          "",
          "is nested deeper than "
              + DefinitionSourceParser.MAX_DEPTH
              + " levels once aliases are expanded");
    }
    if (!ancestors.add(node)) {
      throw new UnreadableSourceException(
          pointer, "an alias may not refer to a node that contains it");
    }
    try {
      return switch (node) {
        case MappingNode mapping -> convertMapping(mapping, pointer);
        case SequenceNode sequence -> convertSequence(sequence, pointer);
        default ->
            throw new UnreadableSourceException(
                pointer, "is a kind of YAML node that definitions do not support");
      };
    } finally {
      ancestors.remove(node);
    }
  }

  private ObjectNode convertMapping(MappingNode mapping, String pointer)
      throws UnreadableSourceException {
    ObjectNode object = JSON.objectNode();
    for (NodeTuple entry : mapping.getValue()) {
      if (!(entry.getKeyNode() instanceof ScalarNode key)) {
        throw new UnreadableSourceException(pointer, "a key must be a string");
      }
      DefinitionNode child = new DefinitionNode(pointer, object).at(key.getValue());
      if (key.getValue().equals("<<") && key.getScalarStyle() == ScalarStyle.PLAIN) {
        throw new UnreadableSourceException(
            child.pointer(), "merge keys are not supported; write the keys out");
      }
      if (object.has(key.getValue())) {
        throw new UnreadableSourceException(
            child.pointer(),
            "the key '%s' appears twice (again in line %d)"
                .formatted(key.getValue(), key.getStartMark().getLine() + 1));
      }
      object.set(key.getValue(), convert(entry.getValueNode(), child.pointer()));
    }
    return object;
  }

  private ArrayNode convertSequence(SequenceNode sequence, String pointer)
      throws UnreadableSourceException {
    ArrayNode array = JSON.arrayNode();
    for (Node element : sequence.getValue()) {
      array.add(convert(element, pointer + "/" + array.size()));
    }
    return array;
  }

  private static JsonNode convertScalar(ScalarNode node) {
    String text = node.getValue();
    if (node.getScalarStyle() != ScalarStyle.PLAIN) {
      return JSON.textNode(text);
    }
    return switch (text) {
      case "", "~", "null", "Null", "NULL" -> JSON.nullNode();
      case "true", "True", "TRUE" -> JSON.booleanNode(true);
      case "false", "False", "FALSE" -> JSON.booleanNode(false);
      default -> convertNumber(text);
    };
  }

  private static JsonNode convertNumber(String text) {
    if (INTEGER.matcher(text).matches()) {
      BigInteger value = new BigInteger(text);
      if (value.bitLength() < Integer.SIZE) {
        return JSON.numberNode(value.intValue());
      }
      return value.bitLength() < Long.SIZE
          ? JSON.numberNode(value.longValue())
          : JSON.numberNode(value);
    }
    if (FLOAT.matcher(text).matches()) {
      return Double.isFinite(Double.parseDouble(text))
          ? ExactDecimalNodes.EXACT.numberNode(new BigDecimal(text))
          : JSON.textNode(text);
    }
    return JSON.textNode(text);
  }
}
