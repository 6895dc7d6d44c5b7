package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Writes values as JSON text in the same way as jq. */
final class JqJsonPrinter {
  private final StringBuilder text = new StringBuilder();
  private final int maxLength;

  private JqJsonPrinter(int maxLength) {
    this.maxLength = maxLength;
  }

  /** Returns the value as JSON. Stops the evaluation before the text exceeds the size limit. */
  static String toJson(JsonNode value, JqBudget budget) {
    if (!value.isContainerNode()) {
      return value.isTextual() ? quoted(value.textValue()) : scalar(value);
    }
    int maxLength = (int) Math.min(Integer.MAX_VALUE - 16, budget.limits().maxValueBytes());
    JqJsonPrinter printer = new JqJsonPrinter(maxLength);
    if (!printer.write(value, 0)) {
      budget.checkStringLength(maxLength + 1.0);
    }
    budget.chargeWork(printer.text.length() >> 3);
    return printer.text.toString();
  }

  /** Returns a string unchanged, and any other value as JSON. */
  static String toText(JsonNode value, JqBudget budget) {
    return value.isTextual() ? value.textValue() : toJson(value, budget);
  }

  /** Abbreviates a value for an error message to fewer than {@code size} bytes. */
  static String abbreviate(JsonNode value, int size) {
    JqJsonPrinter printer = new JqJsonPrinter(size);
    printer.write(value, 0);
    String json = printer.text.toString();
    if (json.getBytes(StandardCharsets.UTF_8).length < size) {
      return json;
    }
    String suffix = value.isTextual() ? "...\"" : "...";
    int remainingBytes = size - 1 - suffix.length();
    int position = 0;
    while (position < json.length()) {
      int next = json.offsetByCodePoints(position, 1);
      remainingBytes -= json.substring(position, next).getBytes(StandardCharsets.UTF_8).length;
      if (remainingBytes < 0) {
        break;
      }
      position = next;
    }
    return json.substring(0, position) + suffix;
  }

  /** Appends the value. Returns false once the length limit is exceeded. */
  private boolean write(JsonNode value, int depth) {
    if (depth > JqOrdering.MAX_DEPTH) {
      text.append("<skipped: too deep>");
      return true;
    }
    if (value.isObject()) {
      text.append('{');
      boolean first = true;
      for (Map.Entry<String, JsonNode> entry : value.properties()) {
        text.append(first ? "" : ",");
        first = false;
        quote(entry.getKey(), text, maxLength);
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
      quote(value.textValue(), text, maxLength);
    } else {
      text.append(scalar(value));
    }
    return text.length() <= maxLength;
  }

  private static String scalar(JsonNode value) {
    return value.isNumber() ? JqNumbers.format(value) : value.asText();
  }

  private static String quoted(String value) {
    StringBuilder text = new StringBuilder(value.length() + 2);
    quote(value, text, Integer.MAX_VALUE);
    return text.toString();
  }

  private static void quote(String value, StringBuilder text, int maxLength) {
    text.append('"');
    for (int i = 0; i < value.length() && text.length() <= maxLength; i++) {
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
