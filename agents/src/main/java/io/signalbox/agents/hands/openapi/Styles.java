package io.signalbox.agents.hands.openapi;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.hands.web.Bodies;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Serializes parameter values into addresses, headers and cookies (OpenAPI 3.1.1, section 4.8.12).
 */
final class Styles {
  /**
   * The characters that {@code allowReserved} leaves unencoded, except those that would end a value
   * or an address.
   */
  private static final Pattern RESERVED = Pattern.compile("%(3A|2F|3F|40|21|24|27|28|29|2C|3B|3D)");

  /**
   * The characters that a cookie value cannot contain (RFC 6265, section 4.1.1), except the commas
   * of a list.
   */
  private static final Pattern NO_COOKIE = Pattern.compile("[^!#-+\\--:<-\\[\\]-~]+");

  private Styles() {}

  /**
   * Returns the reason why the parameter's style cannot serialize the value without loss, if there
   * is one.
   */
  static Optional<String> misfit(Parameter parameter, JsonNode value) {
    if (!parameter.type().isEmpty()) {
      return parameter.type().contains("json") || value.isValueNode()
          ? Optional.empty()
          : Optional.of("must be a string, which is sent as " + parameter.type());
    }
    boolean deep = parameter.style().equals("deepObject");
    return deep || value.valueStream().allMatch(JsonNode::isValueNode)
        ? Optional.empty()
        : Optional.of(
            "must hold plain values only: style '%s' cannot write a list or an object within it"
                .formatted(parameter.style()));
  }

  static String path(Parameter parameter, JsonNode value) {
    if (!parameter.type().isEmpty()) {
      return Bodies.encode(content(parameter, value));
    }
    Function<JsonNode, String> encoded = it -> Bodies.encode(Values.text(it));
    boolean explode = parameter.explode();
    return switch (parameter.style()) {
      case "label" -> "." + joined(value, explode ? "." : ",", explode, encoded);
      case "matrix" -> matrix(parameter, value, encoded);
      default -> joined(value, ",", explode, encoded);
    };
  }

  private static String matrix(
      Parameter parameter, JsonNode value, Function<JsonNode, String> encoded) {
    var name = ";" + Bodies.encode(parameter.name());
    if (parameter.explode() && value.isArray()) {
      return value.valueStream().map(it -> name + "=" + encoded.apply(it)).collect(joining(""));
    }
    if (parameter.explode() && value.isObject()) {
      return ";" + joined(value, ";", true, encoded);
    }
    var text = joined(value, ",", false, encoded);
    return text.isEmpty() ? name : name + "=" + text;
  }

  /** Returns the encoded name-value pairs for a query or a form. */
  static List<String> query(Parameter parameter, JsonNode value) {
    var name = Bodies.encode(parameter.name());
    if (!parameter.type().isEmpty()) {
      return List.of(name + "=" + Bodies.encode(content(parameter, value)));
    }
    Function<JsonNode, String> encoded =
        it -> {
          var text = Bodies.encode(Values.text(it));
          return parameter.reserved()
              ? RESERVED
                  .matcher(text)
                  .replaceAll(at -> "\\" + (char) Integer.parseInt(at.group(1), 16))
              : text;
        };
    if (parameter.style().equals("deepObject") && !value.isValueNode()) {
      var pairs = new ArrayList<String>();
      deep(parameter.name(), value, encoded, pairs);
      return pairs;
    }
    if (parameter.explode() && value.isArray()) {
      return value.valueStream().map(it -> name + "=" + encoded.apply(it)).toList();
    }
    if (parameter.explode() && value.isObject()) {
      return List.of(joined(value, "&", true, encoded));
    }
    var between =
        switch (parameter.style()) {
          case "spaceDelimited" -> "%20";
          case "pipeDelimited" -> "%7C";
          case "tabDelimited" -> "%09";
          default -> ",";
        };
    return List.of(name + "=" + joined(value, between, false, encoded));
  }

  /**
   * OpenAPI defines one level of nesting. Deeper levels use the notation of PHP, Rails and Stripe.
   */
  private static void deep(
      String name, JsonNode value, Function<JsonNode, String> encoded, List<String> pairs) {
    value
        .properties()
        .forEach(it -> deep(name + "[" + it.getKey() + "]", it.getValue(), encoded, pairs));
    boolean plain = value.valueStream().allMatch(JsonNode::isValueNode);
    for (int i = 0; value.isArray() && i < value.size(); i++) {
      deep(name + (plain ? "[]" : "[" + i + "]"), value.get(i), encoded, pairs);
    }
    if (value.isValueNode()) {
      pairs.add(Bodies.encode(name) + "=" + encoded.apply(value));
    }
  }

  /** Header values are not percent-encoded. */
  static String header(Parameter parameter, JsonNode value) {
    return parameter.type().isEmpty()
        ? joined(value, ",", parameter.explode(), Values::text)
        : ascii(content(parameter, value));
  }

  /** Returns the name-value pairs for the Cookie header. */
  static List<String> cookie(Parameter parameter, JsonNode value) {
    Function<JsonNode, String> encoded =
        it ->
            NO_COOKIE
                .matcher(Values.text(it))
                .replaceAll(at -> Bodies.encode(at.group()).replace("%2C", ","));
    if (!parameter.type().isEmpty()) {
      return List.of(parameter.name() + "=" + Bodies.encode(content(parameter, value)));
    }
    return parameter.explode() && value.isObject()
        ? List.of(joined(value, "; ", true, encoded))
        : List.of(parameter.name() + "=" + joined(value, ",", false, encoded));
  }

  private static String content(Parameter parameter, JsonNode value) {
    return parameter.type().contains("json") ? value.toString() : Values.text(value);
  }

  /** Returns equivalent JSON that contains only ASCII characters. */
  private static String ascii(String json) {
    var text = new StringBuilder(json.length());
    json.chars()
        .forEach(it -> text.append(it < 127 ? Character.toString(it) : "\\u%04x".formatted(it)));
    return text.toString();
  }

  private static String joined(
      JsonNode value, String between, boolean pairs, Function<JsonNode, String> encoded) {
    if (value.isValueNode()) {
      return encoded.apply(value);
    }
    if (value.isArray()) {
      return value.valueStream().map(encoded).collect(joining(between));
    }
    return value.properties().stream()
        .map(
            it ->
                encoded.apply(TextNode.valueOf(it.getKey()))
                    + (pairs ? "=" : between)
                    + encoded.apply(it.getValue()))
        .collect(joining(between));
  }
}
