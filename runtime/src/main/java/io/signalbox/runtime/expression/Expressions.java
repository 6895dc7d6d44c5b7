package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Evaluates jq expressions deterministically: the same text, input and variables always give the
 * same value or the same {@link ExpressionFailed}. Variable names are given without {@code $}.
 */
public final class Expressions {
  private static final int DEEPEST = 200;

  /**
   * The limits are process-wide, like the memory they protect. They are set at startup, before the
   * first evaluation.
   */
  private static volatile ExpressionLimits limits = ExpressionLimits.STANDARD;

  private static final ScopedValue<Instant> NOW = ScopedValue.newInstance();

  private Expressions() {}

  /** Sets the limits for all later evaluations. */
  public static void bound(ExpressionLimits by) {
    limits = by;
  }

  static ExpressionLimits limits() {
    return limits;
  }

  /**
   * Runs the work with {@code now} fixed to the time of the event batch, so that expressions never
   * read the clock.
   */
  public static <T> T during(Instant turn, Supplier<T> work) {
    return ScopedValue.where(NOW, turn).call(work::get);
  }

  /**
   * Returns the template with every string of the form <code>${ ... }</code> replaced by its value.
   */
  public static JsonNode evaluate(
      JsonNode template, JsonNode dot, Map<String, JsonNode> variables) {
    String text = template.isTextual() ? template.textValue() : "template";
    return result(text, variables, evaluation -> fill(template, dot, evaluation, 0));
  }

  /** Evaluates a string that is always an expression, with or without <code>${ }</code>. */
  public static JsonNode expression(String text, JsonNode dot, Map<String, JsonNode> variables) {
    return result(text, variables, evaluation -> Query.of(bare(text)).run(dot, evaluation));
  }

  /**
   * Evaluates a {@code from} or {@code as} filter. A string is an expression, and any other value
   * is a template.
   */
  public static JsonNode filter(JsonNode filter, JsonNode dot, Map<String, JsonNode> variables) {
    return filter.isTextual()
        ? expression(filter.textValue(), dot, variables)
        : evaluate(filter, dot, variables);
  }

  /** Returns whether the expression's value is neither false nor null. */
  public static boolean holds(String text, JsonNode dot, Map<String, JsonNode> variables) {
    return Values.holds(
        apart(
            text,
            variables,
            evaluation -> Values.bool(Values.holds(Query.of(bare(text)).run(dot, evaluation)))));
  }

  /**
   * Returns the reason why the expression cannot be deployed with these variables, if there is one.
   */
  public static Optional<String> fault(String text, Set<String> variables) {
    try {
      Query query = Query.of(bare(text));
      if (query.timed() && !variables.contains("runtime")) {
        return Optional.of(
            "'now' is available within a run only, and this expression is evaluated outside a run");
      }
      return query.variables().stream()
          .filter(name -> !variables.contains(name))
          .sorted()
          .findFirst()
          .map(name -> "there is no variable $" + name + " here; " + known(variables));
    } catch (ExpressionFailed e) {
      return Optional.of(e.reason());
    }
  }

  /** Returns whether a string in a template is an expression rather than a literal. */
  public static boolean isExpression(String text) {
    String stripped = text.strip();
    return stripped.startsWith("${") && stripped.endsWith("}");
  }

  /** Returns the expression without <code>${ }</code>. */
  public static String bare(String text) {
    String stripped = text.strip();
    return isExpression(stripped) ? stripped.substring(2, stripped.length() - 1).strip() : stripped;
  }

  private static String known(Set<String> variables) {
    return variables.isEmpty()
        ? "no variables are available"
        : "the available variables are " + list(variables);
  }

  private static String list(Set<String> variables) {
    return String.join(", ", variables.stream().sorted().map(name -> "$" + name).toList());
  }

  private static JsonNode result(
      String text, Map<String, JsonNode> variables, Function<Evaluation, JsonNode> work) {
    return apart(
        text,
        variables,
        evaluation -> {
          JsonNode value = work.apply(evaluation);
          Budget budget = evaluation.budget();
          try {
            budget.requireResult(value);
          } catch (Budget.Exceeded e) {
            throw new ExpressionFailed(text, String.valueOf(e.getMessage()));
          }
          return budget.isStrange() ? Result.plain(value) : value;
        });
  }

  /**
   * Evaluates on the calling thread, which nearly always suffices, and otherwise restarts on a
   * dedicated thread.
   */
  private static JsonNode apart(
      String text, Map<String, JsonNode> variables, Function<Evaluation, JsonNode> work) {
    Optional<Instant> now = NOW.isBound() ? Optional.of(NOW.get()) : Optional.empty();
    ExpressionLimits by = limits;
    try {
      return work.apply(new Evaluation(new Budget(by, Room.HERE), variables, now));
    } catch (Room.TooSmall | StackOverflowError e) {
      return Apart.run(
          () -> {
            try {
              return work.apply(new Evaluation(new Budget(by, Room.APART), variables, now));
            } catch (StackOverflowError again) {
              throw new ExpressionFailed(text, "calls itself too deeply");
            }
          });
    }
  }

  private static JsonNode fill(JsonNode template, JsonNode dot, Evaluation evaluation, int depth) {
    if (depth > DEEPEST) {
      throw new ExpressionFailed("template", "is nested deeper than " + DEEPEST);
    }
    return switch (template) {
      case ObjectNode object -> {
        ObjectNode filled = JsonNodeFactory.instance.objectNode();
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
          filled.set(entry.getKey(), fill(entry.getValue(), dot, evaluation, depth + 1));
        }
        yield filled;
      }
      case ArrayNode array -> {
        ArrayNode filled = JsonNodeFactory.instance.arrayNode(array.size());
        for (JsonNode element : array) {
          filled.add(fill(element, dot, evaluation, depth + 1));
        }
        yield filled;
      }
      case JsonNode text when text.isTextual() && isExpression(text.textValue()) ->
          Query.of(bare(text.textValue())).run(dot, evaluation);
      case JsonNode literal -> literal;
    };
  }
}
