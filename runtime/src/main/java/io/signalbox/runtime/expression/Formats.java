package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.function.UnaryOperator;

/** The jq formats, such as {@code @csv} and {@code @base64}. */
final class Formats {
  static final Map<String, Native.Function> FUNCTIONS =
      Map.ofEntries(
          Map.entry("@text", (e, in, _) -> TextFunctions.string(e, in)),
          Map.entry("@json", (e, in, _) -> Values.text(Print.json(in, e.all.budget()))),
          Map.entry("@csv", (e, in, _) -> row(e, in, ",", "csv", Formats::csv)),
          Map.entry("@tsv", (e, in, _) -> row(e, in, "\t", "tsv", Formats::tsv)),
          Map.entry("@html", (e, in, _) -> Values.text(html(Print.plain(in, e.all.budget())))),
          Map.entry("@sh", (e, in, _) -> shell(e, in)),
          Map.entry("@uri", (e, in, _) -> Values.text(uri(Print.plain(in, e.all.budget())))),
          Map.entry("@urid", (e, in, _) -> Values.text(urid(in, bytes(e, in)))),
          Map.entry(
              "@base64",
              (e, in, _) -> Values.text(Base64.getEncoder().encodeToString(bytes(e, in)))),
          Map.entry("@base64d", (e, in, _) -> decoded(in, Print.plain(in, e.all.budget()))),
          Map.entry("@base32", (e, in, _) -> Values.text(Base32.write(bytes(e, in)))),
          Map.entry(
              "@base32d",
              (e, in, _) ->
                  Values.text(
                      utf8(
                          Base32.read(Print.plain(in, e.all.budget()))
                              .orElseThrow(() -> Values.bad(in, "is not valid base32 data"))))));

  private Formats() {}

  private static byte[] bytes(Env env, JsonNode in) {
    return Print.plain(in, env.all.budget()).getBytes(StandardCharsets.UTF_8);
  }

  private static String utf8(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static JsonNode row(
      Env env, JsonNode in, String between, String name, UnaryOperator<String> quoted) {
    if (!in.isArray()) {
      throw Values.bad(in, "cannot be " + name + "-formatted, only an array can be");
    }
    StringBuilder row = new StringBuilder();
    for (int i = 0; i < in.size(); i++) {
      JsonNode cell = in.get(i);
      row.append(i == 0 ? "" : between);
      if (cell.isContainerNode()) {
        throw Values.bad(cell, "is not valid in a csv row");
      }
      if (cell.isTextual()) {
        row.append(quoted.apply(cell.textValue()));
      } else if (!cell.isNull()) {
        row.append(Print.json(cell, env.all.budget()));
      }
      env.all.budget().requireText(row.length());
    }
    return Values.text(row.toString());
  }

  private static String csv(String text) {
    return '"' + text.replace("\"", "\"\"") + '"';
  }

  private static String tsv(String text) {
    return text.replace("\\", "\\\\")
        .replace("\t", "\\t")
        .replace("\n", "\\n")
        .replace("\r", "\\r");
  }

  private static String html(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("'", "&#39;")
        .replace("\"", "&quot;");
  }

  private static JsonNode shell(Env env, JsonNode in) {
    JsonNode all = in.isArray() ? in : Values.list().add(in);
    StringBuilder line = new StringBuilder();
    for (JsonNode each : all) {
      if (each.isContainerNode()) {
        throw Values.bad(each, "can not be escaped for shell");
      }
      line.append(line.isEmpty() ? "" : " ");
      line.append(
          each.isTextual()
              ? "'" + each.textValue().replace("'", "'\\''") + "'"
              : Print.json(each, env.all.budget()));
      env.all.budget().requireText(line.length());
    }
    return Values.text(line.toString());
  }

  private static String uri(String text) {
    StringBuilder encoded = new StringBuilder(text.length());
    for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
      char c = (char) (each & 0xff);
      if ((c < 128 && Character.isLetterOrDigit(c)) || "-_.~".indexOf(c) >= 0) {
        encoded.append(c);
      } else {
        encoded
            .append('%')
            .append(Character.toUpperCase(Character.forDigit(c >> 4, 16)))
            .append(Character.toUpperCase(Character.forDigit(c & 15, 16)));
      }
    }
    return encoded.toString();
  }

  private static String urid(JsonNode in, byte[] text) {
    ByteArrayOutputStream decoded = new ByteArrayOutputStream(text.length);
    for (int i = 0; i < text.length; i++) {
      if (text[i] != '%') {
        decoded.write(text[i]);
        continue;
      }
      int high = i + 2 < text.length ? Character.digit(text[i + 1], 16) : -1;
      int low = i + 2 < text.length ? Character.digit(text[i + 2], 16) : -1;
      if (high < 0 || low < 0) {
        throw Values.bad(in, "is not a valid uri encoding");
      }
      decoded.write(high * 16 + low);
      i += 2;
    }
    return utf8(decoded.toByteArray());
  }

  private static JsonNode decoded(JsonNode in, String text) {
    String digits = text.replaceAll("={1,99}$", "");
    if (digits.length() % 4 == 1) {
      boolean plain = digits.matches("[A-Za-z0-9+/]*");
      throw Values.bad(in, plain ? "trailing base64 byte found" : "is not valid base64 data");
    }
    try {
      return Values.text(utf8(Base64.getDecoder().decode(digits)));
    } catch (IllegalArgumentException e) {
      throw Values.bad(in, "is not valid base64 data");
    }
  }
}
