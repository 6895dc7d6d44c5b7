package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses JSON from a string and reports errors with jq's messages. */
final class Reader {
  private static final int DEEPEST = 10_000;
  private static final int SHOWN = 200;
  private static final Pattern NUMBER =
      Pattern.compile("-?[0-9]{1,999}(\\.[0-9]{1,999})?([eE][+-]?[0-9]{1,99})?");

  private final String text;
  private final Budget budget;
  private int at;

  private Reader(String text, Budget budget) {
    this.text = text;
    this.budget = budget;
  }

  static JsonNode read(String text, Env env) {
    Reader reader = new Reader(text, env.all.budget());
    reader.skip();
    if (reader.at == text.length()) {
      return Values.NULL;
    }
    JsonNode value = reader.value(0);
    reader.skip();
    if (reader.at < text.length()) {
      throw reader.wrong("Unexpected extra JSON values");
    }
    return value;
  }

  private Raised wrong(String why) {
    String shown = text.length() > SHOWN ? text.substring(0, SHOWN) + "..." : text;
    return new Raised(why + " (while parsing '" + shown + "')");
  }

  private Raised wrongHere(String why) {
    int end = Math.min(at, text.length());
    int line = 1 + (int) text.substring(0, end).chars().filter(c -> c == '\n').count();
    int column = end - text.lastIndexOf('\n', end - 1) - 1;
    String eof = end == text.length() ? " at EOF" : "";
    return wrong(why + eof + " at line " + line + ", column " + column);
  }

  private void skip() {
    while (at < text.length() && " \t\r\n\uFEFF".indexOf(text.charAt(at)) >= 0) {
      at++;
    }
  }

  private char peek() {
    return at < text.length() ? text.charAt(at) : '\0';
  }

  private JsonNode value(int depth) {
    budget.look(1);
    skip();
    if (depth >= DEEPEST && (peek() == '[' || peek() == '{')) {
      throw wrongHere("Exceeds depth limit for parsing");
    }
    return switch (peek()) {
      case '[' -> list(depth);
      case '{' -> object(depth);
      case '"' -> Values.text(string());
      default -> word();
    };
  }

  private JsonNode list(int depth) {
    ArrayNode list = Values.list();
    at++;
    skip();
    if (peek() == ']') {
      at++;
      return list;
    }
    while (true) {
      list.add(value(depth + 1));
      if (last(']')) {
        return list;
      }
    }
  }

  private JsonNode object(int depth) {
    ObjectNode object = Values.object();
    at++;
    skip();
    if (peek() == '}') {
      at++;
      return object;
    }
    while (true) {
      skip();
      if (peek() == '\'') {
        at += 4;
        throw wrongHere("Invalid string literal; expected \", but got '");
      }
      if (peek() != '"') {
        throw wrongHere("Object keys must be strings");
      }
      String key = string();
      skip();
      if (peek() != ':') {
        throw wrongHere("Objects must consist of key:value pairs");
      }
      at++;
      object.set(key, value(depth + 1));
      if (last('}')) {
        return object;
      }
    }
  }

  private boolean last(char end) {
    skip();
    char c = peek();
    at++;
    if (c != end && c != ',') {
      throw wrongHere(c == '\0' ? "Unfinished JSON term" : "Expected separator between values");
    }
    return c == end;
  }

  private String string() {
    StringBuilder string = new StringBuilder();
    at++;
    while (true) {
      if (at >= text.length()) {
        throw wrongHere("Unfinished string");
      }
      char c = text.charAt(at++);
      if (c == '"') {
        return string.toString();
      }
      if (c == '\\') {
        escape(string);
      } else {
        string.append(c);
      }
    }
  }

  private void escape(StringBuilder string) {
    char c = peek();
    at++;
    int plain = "\"\\/bfnrt".indexOf(c);
    if (plain >= 0) {
      string.append("\"\\/\b\f\n\r\t".charAt(plain));
    } else if (c == 'u' && at + 4 <= text.length()) {
      try {
        string.append((char) Integer.parseInt(text, at, at + 4, 16));
      } catch (NumberFormatException e) {
        throw wrongHere("Invalid escape");
      }
      at += 4;
    } else {
      throw wrongHere("Invalid escape");
    }
  }

  private JsonNode word() {
    int from = at;
    while (at < text.length() && " \t\r\n,:]}[{\"'".indexOf(text.charAt(at)) < 0) {
      at++;
    }
    String word = text.substring(from, at);
    switch (word) {
      case "true", "false" -> {
        return Values.bool(word.equals("true"));
      }
      case "null" -> {
        return Values.NULL;
      }
      case "nan", "NaN", "-NaN", "-nan" -> {
        budget.strange();
        return DoubleNode.valueOf(Double.NaN);
      }
      case "Infinity", "-Infinity" -> {
        budget.strange();
        return DoubleNode.valueOf(Double.parseDouble(word));
      }
      default -> {}
    }
    if (peek() == '\'' && word.isEmpty()) {
      at++;
      throw wrongHere("Invalid string literal; expected \", but got '");
    }
    Matcher number = NUMBER.matcher(word);
    if (!number.matches()) {
      throw wrongHere("Invalid numeric literal");
    }
    return word.startsWith("-")
        ? Numbers.negated(Numbers.read(word.substring(1)))
        : Numbers.read(word);
  }
}
