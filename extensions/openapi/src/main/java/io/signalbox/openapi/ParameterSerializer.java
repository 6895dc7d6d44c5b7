package io.signalbox.openapi;

import static io.signalbox.protocol.support.concurrent.Blocking.join;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.tool.http.HttpRequestEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Serializes parameter values into addresses, headers and cookies (OpenAPI 3.1.1, section 4.8.12).
 */
final class ParameterSerializer {
  /**
   * The characters that {@code allowReserved} leaves unencoded, except those that would end a value
   * or an address.
   */
  private static final Pattern RESERVED = Pattern.compile("%(3A|2F|3F|40|21|24|27|28|29|2C|3B|3D)");

  /**
   * The characters that a cookie value cannot contain (RFC 6265, section 4.1.1), except the commas
   * of a list.
   */
  private static final Pattern ILLEGAL_COOKIE_CHARACTERS =
      Pattern.compile("[^!#-+\\--:<-\\[\\]-~]+");

  /**
   * Returns the reason why the parameter's style cannot serialize the value without loss, if there
   * is one.
   */
  static Optional<String> findStyleError(OpenApiParameter parameter, JsonNode value) {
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

  static String path(OpenApiParameter parameter, JsonNode value) {
    if (!parameter.type().isEmpty()) {
      return HttpRequestEncoder.encode(content(parameter, value));
    }
    Function<JsonNode, String> encoder = it -> HttpRequestEncoder.encode(text(it));
    boolean explode = parameter.explode();
    return switch (parameter.style()) {
      case "label" -> "." + join(value, explode ? "." : ",", explode, encoder);
      case "matrix" -> matrix(parameter, value, encoder);
      default -> join(value, ",", explode, encoder);
    };
  }

  private static String matrix(
      OpenApiParameter parameter, JsonNode value, Function<JsonNode, String> encoder) {
    var name = ";" + HttpRequestEncoder.encode(parameter.name());
    if (parameter.explode() && value.isArray()) {
      return value.valueStream().map(it -> name + "=" + encoder.apply(it)).collect(joining(""));
    }
    if (parameter.explode() && value.isObject()) {
      return ";" + join(value, ";", true, encoder);
    }
    var text = join(value, ",", false, encoder);
    return text.isEmpty() ? name : name + "=" + text;
  }

  /** Returns the encoded name-value pairs for a query or a form. */
  static List<String> query(OpenApiParameter parameter, JsonNode value) {
    var name = HttpRequestEncoder.encode(parameter.name());
    if (!parameter.type().isEmpty()) {
      return List.of(name + "=" + HttpRequestEncoder.encode(content(parameter, value)));
    }
    Function<JsonNode, String> encoder =
        it -> {
          var text = HttpRequestEncoder.encode(text(it));
          return parameter.reserved()
              ? RESERVED
                  .matcher(text)
                  .replaceAll(at -> "\\" + (char) Integer.parseInt(at.group(1), 16))
              : text;
        };
    if (parameter.style().equals("deepObject") && !value.isValueNode()) {
      var pairs = new ArrayList<String>();
      addDeepObject(parameter.name(), value, encoder, pairs);
      return pairs;
    }
    if (parameter.explode() && value.isArray()) {
      return value.valueStream().map(it -> name + "=" + encoder.apply(it)).toList();
    }
    if (parameter.explode() && value.isObject()) {
      return List.of(join(value, "&", true, encoder));
    }
    var separator =
        switch (parameter.style()) {
          case "spaceDelimited" -> "%20";
          case "pipeDelimited" -> "%7C";
          case "tabDelimited" -> "%09";
          default -> ",";
        };
    return List.of(name + "=" + join(value, separator, false, encoder));
  }

  /**
   * OpenAPI defines one level of nesting. Deeper levels use the notation of PHP, Rails and Stripe.
   */
  private static void addDeepObject(
      String name, JsonNode value, Function<JsonNode, String> encoder, List<String> pairs) {
    value
        .properties()
        .forEach(
            it -> addDeepObject(name + "[" + it.getKey() + "]", it.getValue(), encoder, pairs));
    boolean plain = value.valueStream().allMatch(JsonNode::isValueNode);
    for (int i = 0; value.isArray() && i < value.size(); i++) {
      addDeepObject(name + (plain ? "[]" : "[" + i + "]"), value.get(i), encoder, pairs);
    }
    if (value.isValueNode()) {
      pairs.add(HttpRequestEncoder.encode(name) + "=" + encoder.apply(value));
    }
  }

  /** Header values are not percent-encoded. */
  static String header(OpenApiParameter parameter, JsonNode value) {
    return parameter.type().isEmpty()
        ? join(value, ",", parameter.explode(), ParameterSerializer::text)
        : escapeNonAscii(content(parameter, value));
  }

  /** Returns the name-value pairs for the Cookie header. */
  static List<String> cookie(OpenApiParameter parameter, JsonNode value) {
    Function<JsonNode, String> encoder =
        it ->
            ILLEGAL_COOKIE_CHARACTERS
                .matcher(text(it))
                .replaceAll(at -> HttpRequestEncoder.encode(at.group()).replace("%2C", ","));
    if (!parameter.type().isEmpty()) {
      return List.of(parameter.name() + "=" + HttpRequestEncoder.encode(content(parameter, value)));
    }
    return parameter.explode() && value.isObject()
        ? List.of(join(value, "; ", true, encoder))
        : List.of(parameter.name() + "=" + join(value, ",", false, encoder));
  }

  /** Formats a scalar for addresses, headers and forms: 3.0 becomes 3, and 1e3 becomes 1000. */
  static String text(JsonNode value) {
    if (!value.isNumber() || value.isIntegralNumber()) {
      return value.asText();
    }
    var plain = value.decimalValue().stripTrailingZeros();
    int digits = Math.abs(plain.scale()) + plain.precision();
    return digits <= OperationSchemas.MAX_DIGITS ? plain.toPlainString() : plain.toString();
  }

  private static String content(OpenApiParameter parameter, JsonNode value) {
    return parameter.type().contains("json") ? value.toString() : text(value);
  }

  /** Returns equivalent JSON that contains only ASCII characters. */
  private static String escapeNonAscii(String json) {
    var text = new StringBuilder(json.length());
    json.chars()
        .forEach(it -> text.append(it < 127 ? Character.toString(it) : "\\u%04x".formatted(it)));
    return text.toString();
  }

  private static String join(
      JsonNode value, String separator, boolean pairs, Function<JsonNode, String> encoder) {
    if (value.isValueNode()) {
      return encoder.apply(value);
    }
    if (value.isArray()) {
      return value.valueStream().map(encoder).collect(joining(separator));
    }
    String assignment = pairs ? "=" : separator;
    UnaryOperator<String> key = name -> encoder.apply(TextNode.valueOf(name));
    return value.properties().stream()
        .map(it -> key.apply(it.getKey()) + assignment + encoder.apply(it.getValue()))
        .collect(joining(separator));
  }
}
