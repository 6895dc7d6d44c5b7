package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Writes values as JSON text in the same way as jq. */
final class Print {
  private final StringBuilder text = new StringBuilder();
  private final int most;

  private Print(int most) {
    this.most = most;
  }

  /** Returns the value as JSON. Stops the evaluation before the text exceeds the size limit. */
  static String json(JsonNode value, Budget budget) {
    if (!value.isContainerNode()) {
      return value.isTextual() ? quoted(value.textValue()) : scalar(value);
    }
    int most = (int) Math.min(Integer.MAX_VALUE - 16, budget.limits().value());
    Print print = new Print(most);
    if (!print.write(value, 0)) {
      budget.requireText(most + 1.0);
    }
    budget.look(print.text.length() >> 3);
    return print.text.toString();
  }

  /** Returns a string unchanged, and any other value as JSON. */
  static String plain(JsonNode value, Budget budget) {
    return value.isTextual() ? value.textValue() : json(value, budget);
  }

  /** Abbreviates a value for an error message to fewer than {@code size} bytes. */
  static String shortened(JsonNode value, int size) {
    Print print = new Print(size);
    print.write(value, 0);
    String all = print.text.toString();
    if (all.getBytes(StandardCharsets.UTF_8).length < size) {
      return all;
    }
    String end = value.isTextual() ? "...\"" : "...";
    int room = size - 1 - end.length();
    int at = 0;
    while (at < all.length()) {
      int next = all.offsetByCodePoints(at, 1);
      room -= all.substring(at, next).getBytes(StandardCharsets.UTF_8).length;
      if (room < 0) {
        break;
      }
      at = next;
    }
    return all.substring(0, at) + end;
  }

  /** Appends the value. Returns false once the length limit is exceeded. */
  private boolean write(JsonNode value, int depth) {
    if (depth > Order.DEEPEST) {
      text.append("<skipped: too deep>");
      return true;
    }
    if (value.isObject()) {
      text.append('{');
      boolean first = true;
      for (Map.Entry<String, JsonNode> entry : value.properties()) {
        text.append(first ? "" : ",");
        first = false;
        quote(entry.getKey(), text, most);
        text.append(':');
        if (!write(entry.getValue(), depth + 1)) {
          return false;
        }
      }
      text.append('}');
    } else if (value.isArray()) {
      text.append('[');
      for (int i = 0; i < value.size(); i++) {
        text.append(i == 0 ? "" : ",");
        if (!write(value.get(i), depth + 1)) {
          return false;
        }
      }
      text.append(']');
    } else if (value.isTextual()) {
      quote(value.textValue(), text, most);
    } else {
      text.append(scalar(value));
    }
    return text.length() <= most;
  }

  private static String scalar(JsonNode value) {
    return value.isNumber() ? Numbers.text(value) : value.asText();
  }

  private static String quoted(String value) {
    StringBuilder text = new StringBuilder(value.length() + 2);
    quote(value, text, Integer.MAX_VALUE);
    return text.toString();
  }

  private static void quote(String value, StringBuilder text, int most) {
    text.append('"');
    for (int i = 0; i < value.length() && text.length() <= most; i++) {
      char c = value.charAt(i);
      switch (c) {
        case '"' -> text.append("\\\"");
        case '\\' -> text.append("\\\\");
        case '\n' -> text.append("\\n");
        case '\r' -> text.append("\\r");
        case '\t' -> text.append("\\t");
        case '\b' -> text.append("\\b");
        case '\f' -> text.append("\\f");
        default -> {
          if (c < ' ' || c == 127) {
            text.append("\\u00").append(Character.forDigit(c >> 4, 16));
            text.append(Character.forDigit(c & 15, 16));
          } else {
            text.append(c);
          }
        }
      }
    }
    text.append('"');
  }
}
