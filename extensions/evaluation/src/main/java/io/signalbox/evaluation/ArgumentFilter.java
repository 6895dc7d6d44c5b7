package io.signalbox.evaluation;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.model.ChatFormat;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Tests whether a call has the arguments that a check names. It may have others too. It is pure.
 */
record ArgumentFilter(JsonNode wanted) {
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?(\\d{1,400}(\\.\\d{0,400})?|\\.\\d{1,400})([eE][+-]?\\d{1,4})?");

  /** Returns whether the call has the values with their types. */
  boolean matches(JsonNode arguments) {
    return contains(arguments, wanted);
  }

  /**
   * Returns whether a tool could read the values from the call, as by converting "40" to 40 or by
   * using a default of its schema. This is true for every call that {@link #matches}.
   */
  boolean mayMatch(JsonNode arguments, JsonNode schema) {
    return wanted.isEmpty() || resembles(arguments, wanted, schema);
  }

  private static boolean contains(JsonNode actual, JsonNode wanted) {
    return wanted.isObject()
        ? actual.isObject()
            && wanted
                .propertyStream()
                .allMatch(it -> contains(actual.path(it.getKey()), it.getValue()))
        : JsonDigest.of(actual).equals(JsonDigest.of(wanted));
  }

  private static boolean resembles(JsonNode given, JsonNode wanted, JsonNode schema) {
    boolean isAbsent = given.isMissingNode() || given.isNull();
    if (wanted.isNull()) {
      return isAbsent;
    }
    JsonNode actual = isAbsent ? schema.path("default") : given;
    if (wanted.isObject()) {
      JsonNode object = actual.isTextual() ? ChatFormat.arguments(actual) : actual;
      return object.isObject()
          && wanted
              .propertyStream()
              .allMatch(
                  it ->
                      resembles(
                          object.path(it.getKey()),
                          it.getValue(),
                          schema.path("properties").path(it.getKey())));
    }
    if (wanted.isArray()) {
      return actual.isArray()
          && actual.size() == wanted.size()
          && IntStream.range(0, wanted.size())
              .allMatch(i -> resembles(actual.get(i), wanted.get(i), schema.path("items")));
    }
    return contains(actual, wanted) || isConversion(actual, wanted) || isConversion(wanted, actual);
  }

  /** Two texts are never converted, because "1.10" and "1.1" may be versions. */
  private static boolean isConversion(JsonNode text, JsonNode value) {
    if (!text.isTextual()) {
      return false;
    }
    String plain = text.textValue().strip();
    return value.isBoolean()
        ? plain.equalsIgnoreCase(value.asText())
        : value.isNumber()
            && parse(plain)
                .flatMap(one -> parse(value.asText()).filter(it -> it.compareTo(one) == 0))
                .isPresent();
  }

  private static Optional<BigDecimal> parse(String text) {
    return Optional.of(text).filter(NUMBER.asMatchPredicate()).map(BigDecimal::new);
  }
}
