package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Returns all values of an expression as jq prints them. */
final class JqEvaluation {
  private JqEvaluation() {}

  private static JqEnvironment env(JqStackLimits stackLimits) {
    return JqEnvironment.of(
        new JqEvaluationContext(
            new JqBudget(Expressions.limits(), stackLimits), Map.of(), Optional.empty()));
  }

  static JsonNode json(String text) {
    return JqJsonParser.parse(text, env(JqStackLimits.DEDICATED));
  }

  /** Without an input it is compiled only. */
  static List<JsonNode> all(String program, String input) {
    JqQuery query = JqQuery.of(program);
    if (!query.variables().isEmpty()) {
      throw new ExpressionException(program, "there is no variable $" + query.variables());
    }
    if (input.isEmpty()) {
      return List.of();
    }
    return JqEvaluationThread.run(
        () -> {
          JqEnvironment env = env(JqStackLimits.DEDICATED);
          List<JsonNode> values = new ArrayList<>();
          try {
            query.filter().run(env, json(input), null, (value, _) -> values.add(value));
          } catch (JqErrorException e) {
            // what came before the error counts
          } catch (JqBudget.LimitExceededException e) {
            throw new ExpressionException(program, String.valueOf(e.getMessage()));
          }
          return values.stream().map(JqResultSanitizer::replaceNonFinite).toList();
        });
  }

  static boolean same(List<JsonNode> values, List<String> expected) {
    JqOrdering order = new JqOrdering(env(JqStackLimits.DEDICATED).evaluation.budget());
    boolean same = values.size() == expected.size();
    for (int i = 0; same && i < values.size(); i++) {
      same =
          order.isEqual(values.get(i), JqResultSanitizer.replaceNonFinite(json(expected.get(i))));
    }
    return same;
  }
}
