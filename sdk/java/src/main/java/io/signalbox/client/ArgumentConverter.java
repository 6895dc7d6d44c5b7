package io.signalbox.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Converts the arguments of a protected function to JSON and back. It refuses an approver's edit
 * that the class of the arguments cannot hold, as when its constructor caps a value.
 */
final class ArgumentConverter {
  /** The function cannot get the permitted arguments, and has not run. */
  static final class UnfitEditException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnfitEditException(String reason) {
      super("The function did not run, because it cannot get the permitted arguments. " + reason);
    }
  }

  private static final List<Class<?>> TIME_TYPES =
      List.of(Instant.class, LocalDateTime.class, LocalTime.class, Duration.class);

  private ArgumentConverter() {}

  static JsonNode toJson(Object arguments) {
    return ClientJson.parse(ClientJson.write(arguments), ObjectNode.class);
  }

  /** Returns the caller's own object, unless it was edited or another thread has changed it. */
  @SuppressWarnings("unchecked") // The value has the class of the original, or both are maps.
  static <A> A restore(A original, JsonNode requested, JsonNode permitted) {
    if (permitted.equals(toJson(original))) {
      return original;
    }
    // The class of an unmodifiable map cannot be instantiated.
    boolean isFixedMap =
        original instanceof Map && original.getClass().getConstructors().length == 0;
    Class<?> type = isFixedMap ? Map.class : original.getClass();
    A restored;
    try {
      restored = (A) ClientJson.convert(permitted, type);
    } catch (IllegalArgumentException e) {
      throw new UnfitEditException(String.valueOf(e.getMessage()));
    }
    JsonNode actual = toJson(restored);
    if (!keeps(requested, permitted, actual)) {
      throw new UnfitEditException("Their class changes the approved values to " + actual + ".");
    }
    return restored;
  }

  /** Compares only the edited values, because a getter may derive another value from them. */
  private static boolean keeps(JsonNode requested, JsonNode edited, JsonNode actual) {
    if (isSame(edited, requested) || isSame(edited, actual)) {
      return true;
    }
    if (actual.isMissingNode()) { // A class may leave empty values out of its JSON.
      return edited.isNull() || (edited.isEmpty() && edited.asText().isEmpty());
    }
    if (edited.isObject() && actual.isObject()) {
      return edited.properties().stream()
          .allMatch(
              it -> keeps(requested.path(it.getKey()), it.getValue(), actual.path(it.getKey())));
    }
    if (edited.isArray() && actual.isArray()) {
      return edited.size() == actual.size()
          && (IntStream.range(0, edited.size())
                  .allMatch(i -> keeps(requested.path(i), edited.path(i), actual.path(i)))
              || sorted(edited).equals(sorted(actual))); // A set has an order of its own.
    }
    return false;
  }

  private static List<String> sorted(JsonNode array) {
    return IntStream.range(0, array.size())
        .mapToObj(i -> array.path(i).toString())
        .sorted()
        .toList();
  }

  private static boolean isSame(JsonNode edited, JsonNode other) {
    return edited.equals(other)
        || (edited.isValueNode() && other.isValueNode() && isSame(edited.asText(), other.asText()));
  }

  /** A number, a time, a UUID and the constant of an enum have several spellings. */
  private static boolean isSame(String edited, String actual) {
    try {
      var number = new BigDecimal(edited);
      // The JSON of a float has the digits of a double, so 0.1 becomes 0.10000000149011612.
      return number.compareTo(new BigDecimal(actual)) == 0
          || BigDecimal.valueOf((double) number.floatValue()).toString().equals(actual);
    } catch (NumberFormatException notNumbers) {
      return edited.equalsIgnoreCase(actual)
          || TIME_TYPES.stream().anyMatch(it -> isSameAs(it, edited, actual));
    }
  }

  private static boolean isSameAs(Class<?> type, String edited, String actual) {
    try {
      return Objects.equals(ClientJson.convert(edited, type), ClientJson.convert(actual, type));
    } catch (IllegalArgumentException otherType) {
      return false;
    }
  }
}
