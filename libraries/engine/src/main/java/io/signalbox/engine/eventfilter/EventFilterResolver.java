package io.signalbox.engine.eventfilter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.definition.EventConsumption;
import io.signalbox.protocol.definition.EventCorrelation;
import io.signalbox.protocol.definition.EventFilter;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Resolves a task's event filters when the task starts. An attribute expression that yields a
 * string or a number becomes the required value. Any other is a condition on the attribute and is
 * evaluated when an event arrives, as are all expressions on the data.
 */
public final class EventFilterResolver {
  private EventFilterResolver() {}

  /**
   * Resolves the filters. Throws {@link ExpressionException} if an expected correlation value
   * cannot be computed.
   */
  public static EventConsumption resolve(
      EventConsumption consumption, JsonNode input, Map<String, JsonNode> variables) {
    var filters = consumption.filters().stream().map(it -> resolve(it, input, variables)).toList();
    var until = consumption.untilHeard().map(it -> resolve(it, input, variables));
    return new EventConsumption(consumption.mode(), filters, consumption.untilHolds(), until);
  }

  private static EventFilter resolve(
      EventFilter filter, JsonNode input, Map<String, JsonNode> variables) {
    Map<String, JsonNode> with = new HashMap<>();
    for (var attribute : filter.with().entrySet()) {
      String name = attribute.getKey();
      JsonNode expected = attribute.getValue();
      with.put(name, name.equals("data") ? expected : resolveAttribute(expected, input, variables));
    }
    Map<String, EventCorrelation> correlate = new HashMap<>();
    for (var entry : filter.correlations().entrySet()) {
      var expected = entry.getValue().expect().map(it -> resolveExpected(it, input, variables));
      correlate.put(entry.getKey(), new EventCorrelation(entry.getValue().from(), expected));
    }
    return new EventFilter(with, Optional.of(correlate));
  }

  private static JsonNode resolveAttribute(
      JsonNode expected, JsonNode input, Map<String, JsonNode> variables) {
    if (!expected.isTextual() || !Expressions.isExpression(expected.textValue())) {
      return expected;
    }
    try {
      JsonNode value = Expressions.evaluateTemplate(expected, input, variables);
      if (value.isTextual()) {
        return TextNode.valueOf(EventFilterLiterals.quote(value.textValue()));
      }
      return value.isNumber() ? value : expected;
    } catch (ExpressionException e) {
      // The expression fails on the task's input because it is a condition on the attribute.
      return expected;
    }
  }

  private static JsonNode resolveExpected(
      JsonNode expect, JsonNode input, Map<String, JsonNode> variables) {
    String problem = "gives null, with which no event can correlate";
    return EventFilterLiterals.canonical(Expressions.evaluateTemplate(expect, input, variables))
        .map(TextNode::valueOf)
        .orElseThrow(() -> new ExpressionException(expect.asText(), problem));
  }
}
