package io.signalbox.engine.eventfilter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.definition.EventFilter;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Matches events against filters. In an expression on an attribute, {@code .} is that attribute.
 * Anywhere within {@code data}, it is the event's data.
 */
public final class EventMatcher {
  private EventMatcher() {}

  /**
   * Matches without the listening run's variables. Conditions that need them pass, and the run
   * checks them later.
   */
  public static boolean mayMatch(EventFilter filter, JsonNode event) {
    return matches(filter, event, Optional.empty());
  }

  /** Matches with the run's variables, which gives the final decision. */
  public static boolean matches(
      EventFilter filter, JsonNode event, Map<String, JsonNode> variables) {
    return matches(filter, event, Optional.of(variables));
  }

  private static boolean matches(
      EventFilter filter, JsonNode event, Optional<Map<String, JsonNode>> variables) {
    return filter.with().entrySet().stream()
        .allMatch(e -> satisfies(e.getKey(), e.getValue(), event.path(e.getKey()), variables));
  }

  private static boolean satisfies(
      String attribute,
      JsonNode expected,
      JsonNode actual,
      Optional<Map<String, JsonNode>> variables) {
    if (attribute.equals("data")) {
      return matchesData(expected, actual, actual, variables);
    }
    if (attribute.equals("time")
        && expected.isTextual()
        && EventFilterLiterals.sameTime(expected.asText(), actual.asText())) {
      return true;
    }
    return matchesScalar(expected, actual, actual, variables);
  }

  /** An object must contain all expected fields, and an array must match element by element. */
  private static boolean matchesData(
      JsonNode expected,
      JsonNode actual,
      JsonNode data,
      Optional<Map<String, JsonNode>> variables) {
    if (expected.isObject()) {
      return actual.isObject()
          && expected.properties().stream()
              .allMatch(e -> matchesData(e.getValue(), actual.path(e.getKey()), data, variables));
    }
    if (expected.isArray()) {
      if (!actual.isArray() || actual.size() != expected.size()) {
        return false;
      }
      for (int i = 0; i < expected.size(); i++) {
        if (!matchesData(expected.get(i), actual.get(i), data, variables)) {
          return false;
        }
      }
      return true;
    }
    return matchesScalar(expected, actual, data, variables);
  }

  private static boolean matchesScalar(
      JsonNode expected,
      JsonNode actual,
      JsonNode input,
      Optional<Map<String, JsonNode>> variables) {
    if (expected.isTextual() && Expressions.isExpression(expected.textValue())) {
      return satisfies(expected.textValue(), input, variables);
    }
    if (actual.isMissingNode() || actual.isContainerNode()) {
      return false;
    }
    if (expected.isTextual()) {
      return EventFilterLiterals.accepts(expected.textValue(), actual.asText());
    }
    if (expected.isNumber() && actual.isNumber()) {
      return EventFilterLiterals.canonical(expected).equals(EventFilterLiterals.canonical(actual));
    }
    return expected.equals(actual)
        || (actual.isTextual() && expected.asText().equals(actual.textValue()));
  }

  private static boolean satisfies(
      String expression, JsonNode input, Optional<Map<String, JsonNode>> variables) {
    if (variables.isEmpty() && Expressions.validate(expression, Set.of()).isPresent()) {
      return true;
    }
    try {
      JsonNode value = input.isMissingNode() ? NullNode.getInstance() : input;
      return Expressions.isTrue(expression, value, variables.orElse(Map.of()));
    } catch (ExpressionException e) {
      // An expression that fails on an event does not match it.
      return false;
    }
  }

  /**
   * Returns the event's correlation values by name, if all are present and equal the expected
   * values.
   *
   * @param knownValues the values established by earlier events
   */
  public static Optional<Map<String, String>> correlate(
      EventFilter filter, JsonNode event, Map<String, String> knownValues) {
    Map<String, String> values = new HashMap<>();
    for (var entry : filter.correlations().entrySet()) {
      String name = entry.getKey();
      Optional<String> value = extract(entry.getValue().from(), event);
      var stated = entry.getValue().expect().flatMap(EventFilterLiterals::canonical);
      Optional<String> expected = stated.or(() -> Optional.ofNullable(knownValues.get(name)));
      boolean unconstrained = entry.getValue().expect().isEmpty() && expected.isEmpty();
      if (value.isEmpty() || !(unconstrained || expected.equals(value))) {
        return Optional.empty();
      }
      values.put(name, value.get());
    }
    return Optional.of(values);
  }

  static Optional<String> extract(String from, JsonNode event) {
    try {
      return EventFilterLiterals.canonical(Expressions.evaluateExpression(from, event, Map.of()));
    } catch (ExpressionException e) {
      // An event from which the value cannot be extracted does not correlate.
      return Optional.empty();
    }
  }
}
