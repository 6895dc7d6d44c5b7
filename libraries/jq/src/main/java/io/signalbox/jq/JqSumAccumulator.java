package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;

/** Sums values as {@code +} does, but copies strings, arrays and objects only once. */
final class JqSumAccumulator {
  private final JqEnvironment env;
  private JsonNode sum = JqValues.NULL;
  private @Nullable StringBuilder text;
  private boolean ownsSum;

  JqSumAccumulator(JqEnvironment env) {
    this.env = env;
  }

  void add(JsonNode value) {
    JqBudget budget = env.evaluation.budget();
    budget.chargeWork(1);
    if (value.isNull()) {
      return;
    }
    if (sum.isTextual() && value.isTextual()) {
      if (text == null) {
        text = new StringBuilder(sum.textValue());
      }
      budget.checkStringLength((double) text.length() + value.textValue().length());
      text.append(value.textValue());
    } else if (sum.isArray() && value.isArray()) {
      budget.checkArrayLength((long) sum.size() + value.size());
      ArrayNode combined = ownsSum ? (ArrayNode) sum : JqValues.newArray().addAll((ArrayNode) sum);
      sum = combined.addAll((ArrayNode) value);
      ownsSum = true;
    } else if (sum.isObject() && value.isObject()) {
      ObjectNode combined =
          ownsSum ? (ObjectNode) sum : JqValues.newObject().setAll((ObjectNode) sum);
      sum = combined.setAll((ObjectNode) value);
      ownsSum = true;
    } else {
      sum = JqOperator.plus(env, sum(), value);
      text = null;
    }
  }

  JsonNode sum() {
    return text == null ? sum : JqValues.text(text.toString());
  }
}
