package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Evaluates jq expressions deterministically: the same text, input and variables always give the
 * same value or the same {@link ExpressionException}. Variable names are given without {@code $}.
 */
public final class Expressions {
  private static final int MAX_TEMPLATE_DEPTH = 200;

  /**
   * The limits are process-wide, like the memory they protect. They are set at startup, before the
   * first evaluation.
   */
  private static volatile ExpressionLimits limits = ExpressionLimits.DEFAULTS;

  private static final ScopedValue<Instant> NOW = ScopedValue.newInstance();

  private Expressions() {}

  /** Sets the limits for all later evaluations. */
  public static void setLimits(ExpressionLimits effectiveLimits) {
    limits = effectiveLimits;
  }

  static ExpressionLimits limits() {
    return limits;
  }

  /**
   * Runs the work with {@code now} fixed to the time of the event batch, so that expressions never
   * read the clock.
   */
  public static <T> T withNow(Instant batchTime, Supplier<T> work) {
    return ScopedValue.where(NOW, batchTime).call(work::get);
  }

  /**
   * Returns the template with every string of the form <code>${ ... }</code> replaced by its value.
   */
  public static JsonNode evaluateTemplate(
      JsonNode template, JsonNode input, Map<String, JsonNode> variables) {
    String text = template.isTextual() ? template.textValue() : "template";
    return evaluateChecked(
        text, variables, evaluation -> fillTemplate(template, input, evaluation, 0));
  }

  /** Evaluates a string that is always an expression, with or without <code>${ }</code>. */
  public static JsonNode evaluateExpression(
      String text, JsonNode input, Map<String, JsonNode> variables) {
    return evaluateChecked(
        text, variables, evaluation -> JqQuery.of(unwrap(text)).run(input, evaluation));
  }

  /**
   * Evaluates a {@code from} or {@code as} filter. A string is an expression, and any other value
   * is a template.
   */
  public static JsonNode evaluateFilter(
      JsonNode filter, JsonNode input, Map<String, JsonNode> variables) {
    return filter.isTextual()
        ? evaluateExpression(filter.textValue(), input, variables)
        : evaluateTemplate(filter, input, variables);
  }

  /** Returns whether the expression's value is neither false nor null. */
  public static boolean isTrue(String text, JsonNode input, Map<String, JsonNode> variables) {
    return JqValues.isTruthy(
        evaluateWithStackFallback(
            text,
            variables,
            evaluation ->
                JqValues.bool(JqValues.isTruthy(JqQuery.of(unwrap(text)).run(input, evaluation)))));
  }

  /**
   * Returns the reason why the expression cannot be deployed with these variables, if there is one.
   */
  public static Optional<String> validate(String text, Set<String> variables) {
    try {
      JqQuery query = JqQuery.of(unwrap(text));
      if (query.usesNow() && !variables.contains("runtime")) {
        return Optional.of(
            "'now' is available within a run only, and this expression is evaluated outside a run");
      }
      return query.variables().stream()
          .filter(name -> !variables.contains(name))
          .sorted()
          .findFirst()
          .map(name -> "there is no variable $" + name + " here; " + describeAvailable(variables));
    } catch (ExpressionException e) {
      return Optional.of(e.reason());
    }
  }

  /** Reads an optional field with an expression that has no variables, and reports its errors. */
  public static Optional<String> parseField(JsonFieldReader fields, String name) {
    Optional<String> text = fields.text(name);
    text.flatMap(it -> validate(it, Set.of()))
        .ifPresent(it -> fields.addError(name, "is not a valid expression: " + it));
    return text;
  }

  /** Returns whether a string in a template is an expression rather than a literal. */
  public static boolean isExpression(String text) {
    String stripped = text.strip();
    return stripped.startsWith("${") && stripped.endsWith("}");
  }

  /** Returns the expression without <code>${ }</code>. */
  public static String unwrap(String text) {
    String stripped = text.strip();
    return isExpression(stripped) ? stripped.substring(2, stripped.length() - 1).strip() : stripped;
  }

  private static String describeAvailable(Set<String> variables) {
    return variables.isEmpty()
        ? "no variables are available"
        : "the available variables are " + formatNames(variables);
  }

  private static String formatNames(Set<String> variables) {
    return String.join(", ", variables.stream().sorted().map(name -> "$" + name).toList());
  }

  private static JsonNode evaluateChecked(
      String text, Map<String, JsonNode> variables, Function<JqEvaluationContext, JsonNode> work) {
    return evaluateWithStackFallback(
        text,
        variables,
        evaluation -> {
          JsonNode value = work.apply(evaluation);
          JqBudget budget = evaluation.budget();
          try {
            budget.checkResult(value);
          } catch (JqBudget.LimitExceededException e) {
            throw new ExpressionException(text, String.valueOf(e.getMessage()));
          }
          return budget.hasNonFinite() ? JqResultSanitizer.replaceNonFinite(value) : value;
        });
  }

  /**
   * Evaluates on the calling thread, which nearly always suffices, and otherwise restarts on a
   * dedicated thread.
   */
  private static JsonNode evaluateWithStackFallback(
      String text, Map<String, JsonNode> variables, Function<JqEvaluationContext, JsonNode> work) {
    Optional<Instant> now = NOW.isBound() ? Optional.of(NOW.get()) : Optional.empty();
    ExpressionLimits effectiveLimits = limits;
    try {
      return work.apply(
          new JqEvaluationContext(
              new JqBudget(effectiveLimits, JqStackLimits.INLINE), variables, now));
    } catch (JqStackLimits.RestartRequiredException | StackOverflowError e) {
      return JqEvaluationThread.run(
          () -> {
            try {
              return work.apply(
                  new JqEvaluationContext(
                      new JqBudget(effectiveLimits, JqStackLimits.DEDICATED), variables, now));
            } catch (StackOverflowError overflow) {
              throw new ExpressionException(text, "calls itself too deeply");
            }
          });
    }
  }

  private static JsonNode fillTemplate(
      JsonNode template, JsonNode input, JqEvaluationContext evaluation, int depth) {
    if (depth > MAX_TEMPLATE_DEPTH) {
      throw new ExpressionException("template", "it is nested deeper than " + MAX_TEMPLATE_DEPTH);
    }
    return switch (template) {
      case ObjectNode object -> {
        ObjectNode filled = JsonNodeFactory.instance.objectNode();
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
          filled.set(entry.getKey(), fillTemplate(entry.getValue(), input, evaluation, depth + 1));
        }
        yield filled;
      }
      case ArrayNode array -> {
        ArrayNode filled = JsonNodeFactory.instance.arrayNode(array.size());
        for (JsonNode element : array) {
          filled.add(fillTemplate(element, input, evaluation, depth + 1));
        }
        yield filled;
      }
      case JsonNode text when text.isTextual() && isExpression(text.textValue()) ->
          JqQuery.of(unwrap(text.textValue())).run(input, evaluation);
      case JsonNode literal -> literal;
    };
  }
}
