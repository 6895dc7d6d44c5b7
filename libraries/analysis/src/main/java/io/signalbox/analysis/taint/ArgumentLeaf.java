package io.signalbox.analysis.taint;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A scalar value in a call's arguments, with its pointer and the top-level argument that contains
 * it.
 */
record ArgumentLeaf(String pointer, String argument, String name, JsonNode value) {
  /** Flattening stops at this many values. */
  static final int MAX_LEAVES = 500;

  private static final Pattern ADDRESS_LIST =
      Pattern.compile("(?>[^\\s,;]+@[^\\s,;]+)(?:\\s*+[,;]\\s*+[^\\s,;]+@[^\\s,;]+)++");

  static List<ArgumentLeaf> flatten(JsonNode arguments) {
    List<ArgumentLeaf> leaves = new ArrayList<>();
    walk("", "", "", arguments, leaves);
    return leaves;
  }

  private static void walk(
      String pointer, String argument, String name, JsonNode node, List<ArgumentLeaf> leaves) {
    if (leaves.size() >= MAX_LEAVES) {
      return;
    }
    if (node.isObject()) {
      for (Map.Entry<String, JsonNode> field : node.properties()) {
        String key = field.getKey();
        String childPointer = pointer + "/" + key.replace("~", "~0").replace("/", "~1");
        walk(childPointer, argument.isEmpty() ? key : argument, key, field.getValue(), leaves);
      }
    } else if (node.isArray()) {
      for (int i = 0; i < node.size(); i++) {
        walk(pointer + "/" + i, argument, name, node.get(i), leaves);
      }
    } else if (node.isTextual() && ADDRESS_LIST.matcher(node.textValue()).matches()) {
      for (String element : node.textValue().split("[,;]", -1)) {
        leaves.add(new ArgumentLeaf(pointer, argument, name, TextNode.valueOf(element.strip())));
      }
    } else if (!node.isNull() && !node.isMissingNode()) {
      leaves.add(new ArgumentLeaf(pointer, argument, name, node));
    }
  }

  String text() {
    String text = value.asText();
    return value.isNumber() && text.endsWith(".0") ? text.substring(0, text.length() - 2) : text;
  }

  String tokenLine() {
    return TaintTokenizer.tokenLine(text());
  }

  boolean isBlank() {
    return text().isBlank();
  }
}
