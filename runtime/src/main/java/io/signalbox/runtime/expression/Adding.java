package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;

/** Sums values as {@code +} does, but copies strings, arrays and objects only once. */
final class Adding {
  private final Env env;
  private JsonNode sum = Values.NULL;
  private @Nullable StringBuilder text;
  private boolean own;

  Adding(Env env) {
    this.env = env;
  }

  void add(JsonNode value) {
    Budget budget = env.all.budget();
    budget.look(1);
    if (value.isNull()) {
      return;
    }
    if (sum.isTextual() && value.isTextual()) {
      if (text == null) {
        text = new StringBuilder(sum.textValue());
      }
      budget.requireText((double) text.length() + value.textValue().length());
      text.append(value.textValue());
    } else if (sum.isArray() && value.isArray()) {
      budget.requireList((long) sum.size() + value.size());
      ArrayNode all = own ? (ArrayNode) sum : Values.list().addAll((ArrayNode) sum);
      sum = all.addAll((ArrayNode) value);
      own = true;
    } else if (sum.isObject() && value.isObject()) {
      ObjectNode all = own ? (ObjectNode) sum : Values.object().setAll((ObjectNode) sum);
      sum = all.setAll((ObjectNode) value);
      own = true;
    } else {
      sum = Operators.plus(env, sum(), value);
      text = null;
    }
  }

  JsonNode sum() {
    return text == null ? sum : Values.text(text.toString());
  }
}
