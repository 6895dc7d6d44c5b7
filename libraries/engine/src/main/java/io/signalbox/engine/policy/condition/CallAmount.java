package io.signalbox.engine.policy.condition;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.tool.ActionDeclaration;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The declared amount of the call that a policy decides. Conditions read it as the variable {@code
 * action}, or among the arguments.
 *
 * @param pointer where the amount is in the arguments; absent if the tool declares none
 * @param value absent if the amount is missing, negative, no number or without its unit
 */
public record CallAmount(
    JsonNode arguments, Optional<String> pointer, Optional<BigDecimal> value, String unit) {
  public static final String NAME = "action";

  /** Evaluates a rule's condition with these variables. */
  interface Condition {
    boolean holds(Map<String, Object> variables) throws CelCondition.ConditionException;
  }

  public static CallAmount of(Optional<ActionDeclaration> declared, JsonNode arguments) {
    var amount = declared.flatMap(it -> it.amountOf(arguments));
    String unit = declared.map(it -> it.unitOf(arguments)).orElse("");
    return new CallAmount(arguments, declared.flatMap(ActionDeclaration::amount), amount, unit);
  }

  /**
   * Evaluates a condition. A decimal string counts as a number where the condition needs one, and
   * an invalid amount passes no condition that needs its value or a sum.
   *
   * @param passes the result with which the rule lets the call pass
   */
  boolean evaluate(Condition condition, Map<String, Object> given, boolean passes)
      throws CelCondition.ConditionException {
    Map<String, Object> variables = new HashMap<>(given);
    ObjectNode action = Json.object().put("unit", unit);
    value.ifPresent(it -> action.put("amount", it));
    variables.put(NAME, CelValues.of(action));
    if (pointer.isEmpty()) {
      return condition.holds(variables);
    }
    try {
      boolean result = condition.holds(variables);
      if (value.isPresent() || result != passes) {
        return result;
      }
    } catch (CelCondition.ConditionException e) {
      if (value.isEmpty()) {
        throw invalid();
      }
      variables.put("arguments", argumentsWith(action.required("amount")));
      return condition.holds(variables);
    }
    // No comparison or arithmetic accepts a list, so a condition fails if it needs the amount.
    variables.put("arguments", argumentsWith(action.arrayNode()));
    variables.computeIfPresent(CelHistory.NAME, (_, it) -> ((ActionHistory) it).withoutSums());
    try {
      var _ = condition.holds(variables);
      return passes;
    } catch (CelCondition.ConditionException e) {
      throw invalid();
    }
  }

  private CelCondition.ConditionException invalid() {
    return new CelCondition.ConditionException(
        "the amount "
            + pointer.orElseThrow()
            + " is missing, negative, not a number or without its unit");
  }

  private Map<String, Object> argumentsWith(JsonNode amount) {
    JsonPointer at = JsonPointer.compile(pointer.orElseThrow());
    JsonNode copy = arguments.deepCopy();
    boolean isGiven = !copy.at(at).isMissingNode() && !copy.at(at).isNull();
    if (isGiven && copy.at(at.head()) instanceof ObjectNode parent) {
      parent.set(at.last().getMatchingProperty(), amount);
    } else if (isGiven && copy.at(at.head()) instanceof ArrayNode parent) {
      parent.set(at.last().getMatchingIndex(), amount);
    }
    return CelValues.of(copy);
  }
}
