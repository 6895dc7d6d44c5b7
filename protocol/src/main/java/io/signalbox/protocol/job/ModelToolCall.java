package io.signalbox.protocol.job;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.model.ChatFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A tool call as a model wrote it. */
public record ModelToolCall(String id, String name, JsonNode arguments) {
  private static final Pattern NON_ALPHANUMERIC = Pattern.compile("[^a-z0-9]");

  /** Matches a name that was too long with its prefix and therefore ends in a digest. */
  private static final Pattern TRUNCATED_NAME = Pattern.compile(".{50,}_[0-9a-f]{8}");

  /** Returns the tool calls of one chat message. */
  public static List<ModelToolCall> fromMessage(JsonNode message) {
    List<ModelToolCall> calls = new ArrayList<>();
    for (JsonNode call : message.path("tool_calls")) {
      var arguments = ChatFormat.arguments(call.at("/function/arguments"));
      calls.add(
          new ModelToolCall(
              call.path("id").asText(), call.at("/function/name").asText(), arguments));
    }
    return List.copyOf(calls);
  }

  /** Returns a digest that is equal for calls that differ only in their ids. */
  public String digest() {
    return JsonDigest.of(Json.object().set(name, arguments));
  }

  /**
   * Returns whether a client may have derived the given call from this one. Frameworks prefix
   * names, fill in defaults and convert values.
   */
  public boolean matches(String calledName, JsonNode sent) {
    return isSubset(arguments, sent)
        && (normalize(name).endsWith(normalize(calledName))
            || TRUNCATED_NAME.matcher(name).matches());
  }

  private static String normalize(String name) {
    return NON_ALPHANUMERIC.matcher(name.toLowerCase(Locale.ROOT)).replaceAll("");
  }

  private static boolean isSubset(JsonNode written, JsonNode sent) {
    if (written.isObject()) {
      return sent.isObject()
          && written
              .propertyStream()
              .allMatch(it -> isSubset(it.getValue(), sent.path(it.getKey())));
    }
    if (written.isArray()) {
      return written.size() == sent.size()
          && IntStream.range(0, sent.size()).allMatch(i -> isSubset(written.path(i), sent.path(i)));
    }
    if (written.isNumber() && sent.isNumber()) {
      return written.doubleValue() == sent.doubleValue()
          && JsonDigest.of(written).equals(JsonDigest.of(sent));
    }
    return written.isNull() || written.asText().equals(sent.asText());
  }
}
