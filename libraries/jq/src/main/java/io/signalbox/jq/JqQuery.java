package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A compiled jq expression. It has no access to the clock, the environment or modules. */
record JqQuery(String text, JqFilter filter, Set<String> variables, boolean usesNow) {
  private static final int MAX_CACHED_QUERIES = 4096;
  private static final int MAX_BRACKET_DEPTH = 100;
  private static final Map<String, JqQuery> CACHE = new ConcurrentHashMap<>();

  JqQuery {
    variables = Set.copyOf(variables);
  }

  /** Returns the compiled expression, or throws with the reason why it does not compile. */
  static JqQuery of(String text) {
    JqQuery cached = CACHE.get(text);
    if (cached != null) {
      return cached;
    }
    JqQuery query = compile(text);
    if (CACHE.size() >= MAX_CACHED_QUERIES) {
      // Clearing is cheaper than tracking recency on every use, and active expressions recompile
      // quickly.
      CACHE.clear();
    }
    CACHE.put(text, query);
    return query;
  }

  /** Returns the expression's only output, or JSON null if it has none. */
  JsonNode run(JsonNode input, JqEvaluationContext evaluation) {
    JqBudget budget = evaluation.budget();
    try {
      budget.checkSize(input, budget.limits().maxValueBytes(), "the input");
      budget.enter(filter.height);
      JsonNode value = singleResult(JqEnvironment.of(evaluation), input);
      budget.leave(filter.height);
      return value;
    } catch (JqStackLimits.RestartRequiredException | ExpressionException e) {
      throw e;
    } catch (JqErrorException.DownstreamErrorException e) {
      throw new IllegalStateException(
          "A jq error escaped the try that should have unwrapped it.", e);
    } catch (RuntimeException e) {
      throw new ExpressionException(text, message(e));
    }
  }

  private JsonNode singleResult(JqEnvironment env, JsonNode input) {
    if (filter.singleValued) {
      return filter.evaluateSingle(env, input);
    }
    @Nullable JsonNode[] result = new JsonNode[1];
    filter.run(
        env,
        input,
        null,
        (value, _) -> {
          if (result[0] != null) {
            throw new JqBudget.LimitExceededException(
                "gives more than one value; wrap it in [ ] to collect them in a list");
          }
          result[0] = value;
        });
    JsonNode value = result[0];
    return value == null ? JqValues.NULL : value;
  }

  private static JqQuery compile(String text) {
    if (text.isBlank()) {
      throw new ExpressionException(text, "it is empty");
    }
    int maxLength = Expressions.limits().maxLength();
    if (text.length() > maxLength) {
      throw new ExpressionException(text, "it is longer than " + maxLength + " characters");
    }
    if (bracketDepth(text) > MAX_BRACKET_DEPTH) {
      throw new ExpressionException(
          text, "it is nested deeper than " + MAX_BRACKET_DEPTH + " brackets");
    }
    try {
      JqCompiler compiler = new JqCompiler();
      JqFilter filter = compiler.compile(JqParser.parse(text), JqScope.EMPTY);
      return new JqQuery(text, filter, compiler.freeVariables, compiler.usesNow);
    } catch (JqLexer.SyntaxException e) {
      throw new ExpressionException(
          text, "it is not valid jq: " + e.getMessage() + " (" + e.describePosition(text) + ")");
    } catch (JqCompiler.CompileException e) {
      throw new ExpressionException(text, message(e));
    } catch (StackOverflowError e) {
      throw new ExpressionException(text, "it is nested too deeply");
    }
  }

  /** Returns the maximum nesting depth of brackets, including those in strings. */
  private static int bracketDepth(String text) {
    int open = 0;
    int maxDepth = 0;
    for (int i = 0; i < text.length(); i++) {
      switch (text.charAt(i)) {
        case '(', '[', '{' -> maxDepth = Math.max(maxDepth, ++open);
        case ')', ']', '}' -> open--;
        default -> {}
      }
    }
    return maxDepth;
  }

  private static String message(RuntimeException e) {
    String message = e.getMessage();
    return message == null ? e.getClass().getSimpleName() : message.strip().replaceAll("\\s+", " ");
  }
}
