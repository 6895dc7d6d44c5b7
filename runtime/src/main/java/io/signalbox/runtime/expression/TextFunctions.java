package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.regex.Pattern;

/** Built-in string functions. */
final class TextFunctions {
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?([0-9]{1,999}\\.?[0-9]{0,999}|\\.[0-9]{1,999})([eE][+-]?[0-9]{1,99})?");

  static final Map<String, Native.Function> FUNCTIONS =
      Map.ofEntries(
          Map.entry("tostring/0", (e, in, _) -> string(e, in)),
          Map.entry("tojson/0", (e, in, _) -> Values.text(Print.json(in, e.all.budget()))),
          Map.entry("fromjson/0", (e, in, _) -> Reader.read(text(in, "cannot be parsed"), e)),
          Map.entry("tonumber/0", (_, in, _) -> number(in)),
          Map.entry("toboolean/0", (_, in, _) -> bool(in)),
          Map.entry("startswith/1", (_, in, a) -> Values.bool(ends(in, a[0], true))),
          Map.entry("endswith/1", (_, in, a) -> Values.bool(ends(in, a[0], false))),
          Map.entry("ltrimstr/1", (_, in, a) -> without(in, a[0], true)),
          Map.entry("rtrimstr/1", (_, in, a) -> without(in, a[0], false)),
          Map.entry("trimstr/1", (_, in, a) -> without(without(in, a[0], true), a[0], false)),
          Map.entry("trim/0", (_, in, _) -> trim(in, true, true)),
          Map.entry("ltrim/0", (_, in, _) -> trim(in, true, false)),
          Map.entry("rtrim/0", (_, in, _) -> trim(in, false, true)),
          Map.entry("explode/0", (e, in, _) -> explode(e, in)),
          Map.entry("implode/0", (e, in, _) -> implode(e, in)),
          Map.entry("join/1", (e, in, a) -> join(e, in, a[0])),
          Map.entry("utf8bytelength/0", (_, in, _) -> bytes(in)),
          Map.entry(
              "ascii_downcase/0",
              (_, in, _) -> each(in, "ascii_downcase", c -> c >= 'A' && c <= 'Z' ? c + 32 : c)),
          Map.entry(
              "ascii_upcase/0",
              (_, in, _) -> each(in, "ascii_upcase", c -> c >= 'a' && c <= 'z' ? c - 32 : c)));

  private TextFunctions() {}

  private static String text(JsonNode in, String why) {
    if (!in.isTextual()) {
      throw Values.bad(in, why);
    }
    return in.textValue();
  }

  static JsonNode string(Env env, JsonNode in) {
    return in.isTextual() ? in : Values.text(Print.json(in, env.all.budget()));
  }

  private static JsonNode number(JsonNode in) {
    if (in.isNumber()) {
      return in;
    }
    String text = in.isTextual() ? in.textValue().strip() : "";
    if (!NUMBER.matcher(text).matches()) {
      throw Values.bad(in, "cannot be parsed as a number");
    }
    if (text.startsWith("-")) {
      return Numbers.negated(Numbers.read(text.substring(1)));
    }
    return Numbers.read(text.startsWith("+") ? text.substring(1) : text);
  }

  private static JsonNode bool(JsonNode in) {
    if (in.isBoolean()) {
      return in;
    }
    String text = in.isTextual() ? in.textValue() : "";
    if (!text.equals("true") && !text.equals("false")) {
      throw Values.bad(in, "cannot be parsed as a boolean");
    }
    return Values.bool(text.equals("true"));
  }

  private static boolean ends(JsonNode in, JsonNode part, boolean left) {
    if (!in.isTextual() || !part.isTextual()) {
      throw new Raised((left ? "startswith" : "endswith") + "() requires string inputs");
    }
    return left
        ? in.textValue().startsWith(part.textValue())
        : in.textValue().endsWith(part.textValue());
  }

  private static JsonNode without(JsonNode in, JsonNode part, boolean left) {
    if (!ends(in, part, left)) {
      return in;
    }
    String text = in.textValue();
    int length = part.textValue().length();
    return Values.text(left ? text.substring(length) : text.substring(0, text.length() - length));
  }

  private static boolean isSpace(char c) {
    return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == '\u0085';
  }

  private static JsonNode trim(JsonNode in, boolean left, boolean right) {
    if (!in.isTextual()) {
      throw new Raised("trim input must be a string");
    }
    String text = in.textValue();
    int from = 0;
    int to = text.length();
    while (left && from < to && isSpace(text.charAt(from))) {
      from++;
    }
    while (right && from < to && isSpace(text.charAt(to - 1))) {
      to--;
    }
    return from == 0 && to == text.length() ? in : Values.text(text.substring(from, to));
  }

  private static JsonNode explode(Env env, JsonNode in) {
    if (!in.isTextual()) {
      throw new Raised("explode input must be a string");
    }
    env.all.budget().requireList(in.textValue().length());
    ArrayNode codes = Values.list();
    in.textValue().codePoints().forEach(codes::add);
    return codes;
  }

  private static JsonNode implode(Env env, JsonNode in) {
    if (!in.isArray()) {
      throw new Raised("implode input must be an array");
    }
    env.all.budget().look(in.size());
    StringBuilder text = new StringBuilder(in.size());
    for (JsonNode code : in) {
      if (!code.isNumber() || Numbers.isNan(code)) {
        throw Values.bad(code, "can't be imploded, unicode codepoint needs to be numeric");
      }
      double point = code.doubleValue();
      boolean good = point > -1 && point < 0x110000 && (point < 0xD800 || point >= 0xE000);
      text.appendCodePoint(good ? (int) point : 0xFFFD);
    }
    return Values.text(text.toString());
  }

  private static JsonNode join(Env env, JsonNode in, JsonNode separator) {
    if (!in.isContainerNode()) {
      throw new Raised("Cannot iterate over " + Values.described(in));
    }
    StringBuilder text = new StringBuilder();
    boolean first = true;
    for (JsonNode value : in) {
      if (!first && !separator.isNull()) {
        if (!separator.isTextual()) {
          throw Values.bad(Values.text(text.toString()), separator, "cannot be added");
        }
        text.append(separator.textValue());
      }
      first = false;
      if (value.isContainerNode()) {
        throw Values.bad(Values.text(text.toString()), value, "cannot be added");
      }
      text.append(value.isNull() ? "" : Print.plain(value, env.all.budget()));
      env.all.budget().requireText(text.length());
      env.all.budget().look(1);
    }
    return Values.text(text.toString());
  }

  private static JsonNode bytes(JsonNode in) {
    String text = text(in, "only strings have UTF-8 byte length");
    return Numbers.of((long) text.getBytes(StandardCharsets.UTF_8).length);
  }

  private static JsonNode each(JsonNode in, String name, IntUnaryOperator change) {
    if (!in.isTextual()) {
      throw new Raised(name + " input must be a string");
    }
    char[] text = in.textValue().toCharArray();
    for (int i = 0; i < text.length; i++) {
      text[i] = (char) change.applyAsInt(text[i]);
    }
    return Values.text(new String(text));
  }
}
