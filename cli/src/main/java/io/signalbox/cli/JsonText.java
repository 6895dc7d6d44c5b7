package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Iterator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Fills the fields of a response into a line of output. Values are never read as templates. */
public final class JsonText {
  private static final Pattern PLACEHOLDER = Pattern.compile("%s|\\{([\\w/]+)(?::(\\w+))?}");

  private JsonText() {}

  /**
   * Replaces each {@code {field}} or {@code {nested/field}} with its value, and each {@code %s}
   * with the next argument. A field may name its format, as in {@code {startedAt:time}}.
   */
  public static String fill(JsonNode source, String template, Object... arguments) {
    Iterator<Object> rest = List.of(arguments).iterator();
    var placeholders = PLACEHOLDER.matcher(template);
    return placeholders.replaceAll(
        it ->
            Matcher.quoteReplacement(
                it.group(1) == null ? rest.next().toString() : format(source, it)));
  }

  private static String format(JsonNode source, MatchResult field) {
    JsonNode value = source.at("/" + field.group(1));
    return switch (field.group(2)) {
      case null -> value.asText();
      case "number" -> "%d".formatted(value.asLong());
      case "count" -> DisplayFormat.count(value.asLong());
      case "dollars" -> DisplayFormat.dollars(value.asLong());
      case "time" -> DisplayFormat.dateTime(value.asText());
      case "list" -> DisplayFormat.list(value);
      default -> throw new IllegalArgumentException(field.group() + " has an unknown format.");
    };
  }
}
