package io.signalbox.engine.eventfilter;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.definition.EventFilter;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The index key of an event filter: the event type and a hash of every other value that the filter
 * fixes. A publisher extracts the same values from its event, and so finds the matching filters
 * through an index, however many others exist.
 *
 * @param type the only event type accepted, or empty for any
 * @param shape a hash of the extractors; there are few distinct shapes
 * @param extractors the values to extract: {@code a:} and an attribute, or {@code c:} and an
 *     expression
 * @param key a hash of the values
 */
public record EventRoutingKey(String type, String shape, List<String> extractors, String key) {
  public EventRoutingKey {
    extractors = List.copyOf(extractors);
  }

  /** Returns whether a task's filter ties events to its run, by a correlation or by one subject. */
  public static boolean isCorrelated(EventFilter filter) {
    return filter.correlate().isPresent()
        || Optional.ofNullable(filter.with().get("subject"))
            .flatMap(EventRoutingKey::singleValue)
            .isPresent();
  }

  public static EventRoutingKey of(EventFilter filter) {
    Map<String, String> exactValues = new TreeMap<>();
    for (var attribute : filter.with().entrySet()) {
      String name = attribute.getKey();
      if (!name.equals("data") && !name.equals("time") && !name.equals("type")) {
        singleValue(attribute.getValue()).ifPresent(value -> exactValues.put("a:" + name, value));
      }
    }
    for (var it : filter.correlations().values()) {
      it.expect()
          .flatMap(EventFilterLiterals::canonical)
          .ifPresent(value -> exactValues.put("c:" + it.from(), value));
    }
    List<String> extractors = List.copyOf(exactValues.keySet());
    return new EventRoutingKey(
        Optional.ofNullable(filter.with().get("type"))
            .flatMap(EventRoutingKey::singleValue)
            // PostgreSQL cannot store NUL. The filter itself is still checked later.
            .filter(type -> type.indexOf('\0') < 0)
            .orElse(""),
        hash(extractors),
        extractors,
        hash(List.copyOf(exactValues.values())));
  }

  /**
   * Returns the key of the filters with these extractors that could match the event, or empty if
   * none could.
   */
  public static Optional<String> of(List<String> extractors, JsonNode event) {
    List<String> values = new ArrayList<>();
    for (String extractor : extractors) {
      String argument = extractor.substring(2);
      Optional<String> value =
          extractor.startsWith("a:")
              ? EventFilterLiterals.canonical(event.path(argument))
              : EventMatcher.extract(argument, event);
      if (value.isEmpty()) {
        return Optional.empty();
      }
      values.add(value.get());
    }
    return Optional.of(hash(values));
  }

  private static Optional<String> singleValue(JsonNode expected) {
    if (!expected.isTextual()) {
      return EventFilterLiterals.canonical(expected).filter(_ -> expected.isValueNode());
    }
    return Expressions.isExpression(expected.textValue())
        ? Optional.empty()
        : EventFilterLiterals.singleValue(expected.textValue());
  }

  private static String hash(List<String> parts) {
    if (parts.isEmpty()) {
      return "";
    }
    MessageDigest digest = Sha256.newDigest();
    for (String part : parts) {
      byte[] bytes = part.getBytes(StandardCharsets.UTF_8);
      digest.update((bytes.length + ":").getBytes(StandardCharsets.UTF_8));
      digest.update(bytes);
    }
    return HexFormat.of().formatHex(digest.digest(), 0, 16);
  }
}
