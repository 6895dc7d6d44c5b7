package io.signalbox.protocol.job;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Prints;
import io.signalbox.protocol.model.Chat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A tool call as a model wrote it. */
public record Want(String id, String name, JsonNode arguments) {
  private static final Pattern SIGNS = Pattern.compile("[^a-z0-9]");

  /** Matches a name that was too long with its prefix and therefore ends in a digest. */
  private static final Pattern CUT = Pattern.compile(".{50,}_[0-9a-f]{8}");

  /** Returns the tool calls of one chat message. */
  public static List<Want> in(JsonNode message) {
    return message
        .path("tool_calls")
        .valueStream()
        .map(
            it ->
                new Want(
                    it.path("id").asText(),
                    it.at("/function/name").asText(),
                    Chat.arguments(it.at("/function/arguments"))))
        .toList();
  }

  /** Returns a digest that is equal for calls that differ only in their ids. */
  public String print() {
    return Prints.of(Json.object().set(name, arguments));
  }

  /**
   * Returns whether a client may have derived the given call from this one. Frameworks prefix
   * names, fill in defaults and convert values.
   */
  public boolean fits(String called, JsonNode sent) {
    return within(arguments, sent)
        && (letters(name).endsWith(letters(called)) || CUT.matcher(name).matches());
  }

  private static String letters(String name) {
    return SIGNS.matcher(name.toLowerCase(Locale.ROOT)).replaceAll("");
  }

  private static boolean within(JsonNode written, JsonNode sent) {
    if (written.isObject()) {
      return sent.isObject()
          && written.propertyStream().allMatch(it -> within(it.getValue(), sent.path(it.getKey())));
    }
    if (written.isArray()) {
      return written.size() == sent.size()
          && IntStream.range(0, sent.size()).allMatch(i -> within(written.path(i), sent.path(i)));
    }
    if (written.isNumber() && sent.isNumber()) {
      return written.doubleValue() == sent.doubleValue()
          && Prints.of(written).equals(Prints.of(sent));
    }
    return written.isNull() || written.asText().equals(sent.asText());
  }
}
