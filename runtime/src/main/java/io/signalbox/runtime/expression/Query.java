package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A compiled jq expression. It has no access to the clock, the environment or modules. */
record Query(String text, Filter filter, Set<String> variables, boolean timed) {
  private static final int CACHED = 4096;
  private static final int DEEPEST = 100;
  private static final Map<String, Query> CACHE = new ConcurrentHashMap<>();

  Query {
    variables = Set.copyOf(variables);
  }

  /** Returns the compiled expression, or throws with the reason why it does not compile. */
  static Query of(String text) {
    Query known = CACHE.get(text);
    if (known != null) {
      return known;
    }
    Query query = compile(text);
    if (CACHE.size() >= CACHED) {
      // Clearing is cheaper than tracking recency on every use, and active expressions recompile
      // quickly.
      CACHE.clear();
    }
    CACHE.put(text, query);
    return query;
  }

  /** Returns the expression's only output, or JSON null if it has none. */
  JsonNode run(JsonNode dot, Evaluation evaluation) {
    Budget budget = evaluation.budget();
    try {
      budget.requireSmall(dot, budget.limits().value(), "the input");
      budget.enter(filter.height);
      JsonNode value = value(Env.of(evaluation), dot);
      budget.leave(filter.height);
      return value;
    } catch (Room.TooSmall | ExpressionFailed e) {
      throw e;
    } catch (Raised.Behind e) {
      throw new IllegalStateException(
          "A jq error escaped the try that should have unwrapped it.", e);
    } catch (RuntimeException e) {
      throw new ExpressionFailed(text, message(e));
    }
  }

  private JsonNode value(Env env, JsonNode dot) {
    if (filter.single) {
      return filter.one(env, dot);
    }
    @Nullable JsonNode[] only = new JsonNode[1];
    filter.run(
        env,
        dot,
        null,
        (value, _) -> {
          if (only[0] != null) {
            throw new Budget.Exceeded(
                "gives more than one value; wrap it in [ ] to collect them in a list");
          }
          only[0] = value;
        });
    JsonNode value = only[0];
    return value == null ? Values.NULL : value;
  }

  private static Query compile(String text) {
    if (text.isBlank()) {
      throw new ExpressionFailed(text, "is empty");
    }
    int longest = Expressions.limits().length();
    if (text.length() > longest) {
      throw new ExpressionFailed(text, "is longer than " + longest + " characters");
    }
    if (brackets(text) > DEEPEST) {
      throw new ExpressionFailed(text, "is nested deeper than " + DEEPEST + " brackets");
    }
    try {
      Compiler compiler = new Compiler();
      Filter filter = compiler.compile(Parser.parse(text), Names.NONE);
      return new Query(text, filter, compiler.variables, compiler.timed);
    } catch (Lexer.Unreadable e) {
      throw new ExpressionFailed(
          text, "is not valid jq: " + e.getMessage() + " (" + e.place(text) + ")");
    } catch (Compiler.Unknown e) {
      throw new ExpressionFailed(text, message(e));
    } catch (StackOverflowError e) {
      throw new ExpressionFailed(text, "is nested too deeply");
    }
  }

  /** Returns the maximum nesting depth of brackets, including those in strings. */
  private static int brackets(String text) {
    int open = 0;
    int most = 0;
    for (int i = 0; i < text.length(); i++) {
      switch (text.charAt(i)) {
        case '(', '[', '{' -> most = Math.max(most, ++open);
        case ')', ']', '}' -> open--;
        default -> {}
      }
    }
    return most;
  }

  private static String message(RuntimeException e) {
    String message = e.getMessage();
    return message == null ? e.getClass().getSimpleName() : message.strip().replaceAll("\\s+", " ");
  }
}
