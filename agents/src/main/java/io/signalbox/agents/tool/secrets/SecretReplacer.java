package io.signalbox.agents.tool.secrets;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.Splitter;
import io.signalbox.agents.tool.support.ErrorExcerpt;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.util.ByteString;

/**
 * Replaces secret values in text, bytes and JSON. It finds them in plain form and in the encodings
 * in which services echo them.
 */
public final class SecretReplacer {
  private static final int MIN_LENGTH = 4;

  /** Ordered longest first, because one value may be part of another. */
  private final Map<String, String> replacements =
      new TreeMap<>(
          Comparator.comparingInt(String::length)
              .reversed()
              .thenComparing(Comparator.naturalOrder()));

  /** Adds a secret and the text that takes its place. */
  public void add(String value, String replacement) {
    if (value.length() < MIN_LENGTH) {
      return; // Such a short value could match any text. The secret store never returns one.
    }
    var percent = URLEncoder.encode(value, StandardCharsets.UTF_8);
    var bytes = value.getBytes(StandardCharsets.UTF_8);
    replacements.putIfAbsent(value, replacement);
    replacements.putIfAbsent(ErrorExcerpt.singleLine(value), replacement);
    replacements.putIfAbsent(percent, replacement);
    replacements.putIfAbsent(percent.replace("+", "%20"), replacement);
    var quoted = jsonEscape(value);
    replacements.putIfAbsent(quoted, replacement);
    // Services that echo a request may nest JSON inside JSON.
    replacements.putIfAbsent(jsonEscape(quoted), replacement);
    replacements.putIfAbsent(value.replace("/", "\\/"), replacement);
    replacements.remove(""); // A value of white space has no single line.
    replacements.putIfAbsent(Base64.getEncoder().encodeToString(bytes), replacement);
    replacements.putIfAbsent(
        Base64.getUrlEncoder().withoutPadding().encodeToString(bytes), replacement);
  }

  void addAll(SecretReplacer other) {
    other.replacements.forEach(replacements::putIfAbsent);
  }

  private static String jsonEscape(String text) {
    return new String(JsonStringEncoder.getInstance().quoteAsString(text));
  }

  boolean isEmpty() {
    return replacements.isEmpty();
  }

  /** Returns the text with every secret replaced. */
  public String replaceIn(String text) {
    var result = replaceAll(text, replacements);
    return result.endsWith(ErrorExcerpt.ELLIPSIS) ? maskTruncatedEnd(result) : result;
  }

  /** A replacement is never searched again, or chosen values could grow a text without limit. */
  private static String replaceAll(String text, Map<String, String> replacements) {
    // The parts alternate between the original text and replacements.
    List<String> parts = List.of(text);
    for (var entry : replacements.entrySet()) {
      if (!text.contains(entry.getKey())) {
        continue;
      }
      List<String> next = new ArrayList<>();
      for (int i = 0; i < parts.size(); i += 2) {
        for (String piece : Splitter.on(entry.getKey()).split(parts.get(i))) {
          next.add(piece);
          next.add(entry.getValue());
        }
        next.set(next.size() - 1, i + 1 < parts.size() ? parts.get(i + 1) : "");
      }
      parts = next;
    }
    return parts.size() == 1 ? text : String.join("", parts);
  }

  /** Masks the end of a truncated text, which may stop in the middle of a secret. */
  private String maskTruncatedEnd(String truncated) {
    int end = truncated.length() - ErrorExcerpt.ELLIPSIS.length();
    int begin = end;
    String replacement = "";
    for (var entry : replacements.entrySet()) {
      int first = Math.max(0, end - entry.getKey().length());
      for (int at = first; at < begin && at <= end - MIN_LENGTH; at++) {
        if (entry.getKey().startsWith(truncated.substring(at, end))) {
          begin = at;
          replacement = entry.getValue();
        }
      }
    }
    return truncated.substring(0, begin) + replacement + truncated.substring(end);
  }

  /** Replaces secrets byte by byte, regardless of the content's encoding. */
  ByteString replaceIn(ByteString bytes) {
    if (replacements.isEmpty()) {
      return bytes;
    }
    var text = new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
    var result = replaceAll(text, latin1Replacements());
    return result.equals(text)
        ? bytes
        : ByteString.fromArrayUnsafe(result.getBytes(StandardCharsets.ISO_8859_1));
  }

  private Map<String, String> latin1Replacements() {
    var latin = new LinkedHashMap<String, String>();
    for (var entry : replacements.entrySet()) {
      byte[] bytes = entry.getKey().getBytes(StandardCharsets.UTF_8);
      latin.put(new String(bytes, StandardCharsets.ISO_8859_1), entry.getValue());
    }
    return latin;
  }

  JsonNode replaceIn(JsonNode node) {
    if (replacements.isEmpty()) {
      return node;
    }
    return switch (node) {
      case ObjectNode object -> {
        var copy = JsonNodeFactory.instance.objectNode();
        object
            .properties()
            .forEach(it -> copy.set(replaceIn(it.getKey()), replaceIn(it.getValue())));
        yield copy;
      }
      case ArrayNode array -> {
        var copy = JsonNodeFactory.instance.arrayNode();
        array.forEach(it -> copy.add(replaceIn(it)));
        yield copy;
      }
      case TextNode text -> TextNode.valueOf(replaceIn(text.textValue()));
      case JsonNode plain when replacements.containsKey(plain.asText()) ->
          TextNode.valueOf(replaceIn(plain.asText()));
      default -> node;
    };
  }
}
