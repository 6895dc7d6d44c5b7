package io.signalbox.jq;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that no expression runs forever, exhausts memory or breaks the evaluator. */
class JqResourceLimitsTest {
  private static final JsonNode LETTERS = TextNode.valueOf("a".repeat(5000) + "!");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "test(\"(a+)+$\")",
        "[range(1000)] | map(\"aaaaaaaaaaaaaaaaaaaaaaaaaaaa!\" | test(\"(a|aa)+$\"))",
        "[limit(1000000000; repeat(1))]",
        "[range(30) | [0, 1]] | [combinations]",
        "reduce range(40) as $i (.; . + .) | explode",
        "[.[0:1] * range(100000)]",
        ".[500000000] = 1",
        "def f(g): f(g | g); f(.)",
        "reduce range(100000) as $i (1; [.])",
        "until(false; . + \"a\")"
      })
  void endsWithAClearError(String expression) {
    JsonNode input = expression.startsWith(".[5") ? JqValues.newArray() : LETTERS;
    assertThatExceptionOfType(ExpressionException.class)
        .isThrownBy(() -> Expressions.evaluateExpression(expression, input, Map.of()));
  }

  /** These expressions take many seconds to reach the limit. */
  @Tag("long")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "[range(200000)] | map(tostring) as $all | $all - $all",
        "[range(100000)] | [range(100000) as $i | index($i)]"
      })
  void quadraticWorkEndsWithAClearError(String expression) {
    endsWithAClearError(expression);
  }

  @Test
  void anySourceGivesAValueOrAnExpressionError() {
    String[] words = {
      ".",
      ".a",
      ".[]",
      "[",
      "]",
      "(",
      ")",
      "{",
      "}",
      "|",
      ",",
      ":",
      ";",
      "as",
      "$x",
      "$y",
      "def",
      "f",
      "reduce",
      "foreach",
      "if",
      "then",
      "else",
      "end",
      "try",
      "catch",
      "?",
      "//",
      "?//",
      "=",
      "|=",
      "+",
      "-",
      "*",
      "/",
      "1",
      "0",
      "\"a\"",
      "\"\\(.)\"",
      "..",
      "map",
      "select",
      "path",
      "label",
      "break",
      "@csv",
      "limit",
      "first",
      "range",
      "sort",
      "not",
      "empty",
      "error",
      "null"
    };
    Random random = new Random(7);
    for (int i = 0; i < 20_000; i++) {
      StringBuilder text = new StringBuilder();
      for (int n = random.nextInt(12); n >= 0; n--) {
        text.append(words[random.nextInt(words.length)]).append(random.nextBoolean() ? " " : "");
      }
      try {
        Expressions.evaluateExpression(
            text.toString(), JqValues.newArray().add(1).add("a"), Map.of());
      } catch (ExpressionException e) {
        // as it should
      }
    }
  }
}
