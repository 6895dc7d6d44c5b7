package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses JSON from a string and reports errors with jq's messages. */
final class JqJsonParser {
  private static final int MAX_DEPTH = 10_000;
  private static final int MAX_SHOWN_LENGTH = 200;
  private static final Pattern NUMBER =
      Pattern.compile("-?[0-9]{1,999}(\\.[0-9]{1,999})?([eE][+-]?[0-9]{1,99})?");

  private final String text;
  private final JqBudget budget;
  private int position;

  private JqJsonParser(String text, JqBudget budget) {
    this.text = text;
    this.budget = budget;
  }

  static JsonNode parse(String text, JqEnvironment env) {
    JqJsonParser parser = new JqJsonParser(text, env.evaluation.budget());
    parser.skipWhitespace();
    if (parser.position == text.length()) {
      return JqValues.NULL;
    }
    JsonNode value = parser.parseValue(0);
    parser.skipWhitespace();
    if (parser.position < text.length()) {
      throw parser.error("Unexpected extra JSON values");
    }
    return value;
  }

  private JqErrorException error(String reason) {
    String shown =
        text.length() > MAX_SHOWN_LENGTH ? text.substring(0, MAX_SHOWN_LENGTH) + "..." : text;
    return new JqErrorException(reason + " (while parsing '" + shown + "')");
  }

  private JqErrorException errorAtPosition(String reason) {
    int end = Math.min(position, text.length());
    int line = 1 + (int) text.substring(0, end).chars().filter(c -> c == '\n').count();
    int column = end - text.lastIndexOf('\n', end - 1) - 1;
    String eof = end == text.length() ? " at EOF" : "";
    return error(reason + eof + " at line " + line + ", column " + column);
  }

  private void skipWhitespace() {
    while (position < text.length() && " \t\r\n\uFEFF".indexOf(text.charAt(position)) >= 0) {
      position++;
    }
  }

  private char peek() {
    return position < text.length() ? text.charAt(position) : '\0';
  }

  private JsonNode parseValue(int depth) {
    budget.chargeWork(1);
    skipWhitespace();
    if (depth >= MAX_DEPTH && (peek() == '[' || peek() == '{')) {
      throw errorAtPosition("Exceeds depth limit for parsing");
    }
    return switch (peek()) {
      case '[' -> parseArray(depth);
      case '{' -> parseObject(depth);
      case '"' -> JqValues.text(parseString());
      default -> parseLiteral();
    };
  }

  private JsonNode parseArray(int depth) {
    ArrayNode list = JqValues.newArray();
    position++;
    skipWhitespace();
    if (peek() == ']') {
      position++;
      return list;
    }
    while (true) {
      list.add(parseValue(depth + 1));
      if (consumeSeparator(']')) {
        return list;
      }
    }
  }

  private JsonNode parseObject(int depth) {
    ObjectNode object = JqValues.newObject();
    position++;
    skipWhitespace();
    if (peek() == '}') {
      position++;
      return object;
    }
    while (true) {
      skipWhitespace();
      if (peek() == '\'') {
        position += 4;
        throw errorAtPosition("Invalid string literal; expected \", but got '");
      }
      if (peek() != '"') {
        throw errorAtPosition("Object keys must be strings");
      }
      String key = parseString();
      skipWhitespace();
      if (peek() != ':') {
        throw errorAtPosition("Objects must consist of key:value pairs");
      }
      position++;
      object.set(key, parseValue(depth + 1));
      if (consumeSeparator('}')) {
        return object;
      }
    }
  }

  private boolean consumeSeparator(char end) {
    skipWhitespace();
    char c = peek();
    position++;
    if (c != end && c != ',') {
      throw errorAtPosition(
          c == '\0' ? "Unfinished JSON term" : "Expected separator between values");
    }
    return c == end;
  }

  private String parseString() {
    StringBuilder string = new StringBuilder();
    position++;
    while (true) {
      if (position >= text.length()) {
        throw errorAtPosition("Unfinished string");
      }
      char c = text.charAt(position++);
      if (c == '"') {
        return string.toString();
      }
      if (c == '\\') {
        parseEscape(string);
      } else {
        string.append(c);
      }
    }
  }

  private void parseEscape(StringBuilder string) {
    char c = peek();
    position++;
    int plain = "\"\\/bfnrt".indexOf(c);
    if (plain >= 0) {
      string.append("\"\\/\b\f\n\r\t".charAt(plain));
    } else if (c == 'u' && position + 4 <= text.length()) {
      try {
        string.append((char) Integer.parseInt(text, position, position + 4, 16));
      } catch (NumberFormatException e) {
        throw errorAtPosition("Invalid escape");
      }
      position += 4;
    } else {
      throw errorAtPosition("Invalid escape");
    }
  }

  private JsonNode parseLiteral() {
    int from = position;
    while (position < text.length() && " \t\r\n,:]}[{\"'".indexOf(text.charAt(position)) < 0) {
      position++;
    }
    String word = text.substring(from, position);
    switch (word) {
      case "true", "false" -> {
        return JqValues.bool(word.equals("true"));
      }
      case "null" -> {
        return JqValues.NULL;
      }
      case "nan", "NaN", "-NaN", "-nan" -> {
        budget.markNonFinite();
        return DoubleNode.valueOf(Double.NaN);
      }
      case "Infinity", "-Infinity" -> {
        budget.markNonFinite();
        return DoubleNode.valueOf(Double.parseDouble(word));
      }
      default -> {}
    }
    if (peek() == '\'' && word.isEmpty()) {
      position++;
      throw errorAtPosition("Invalid string literal; expected \", but got '");
    }
    Matcher number = NUMBER.matcher(word);
    if (!number.matches()) {
      throw errorAtPosition("Invalid numeric literal");
    }
    return word.startsWith("-")
        ? JqNumbers.negate(JqNumbers.parse(word.substring(1)))
        : JqNumbers.parse(word);
  }
}
