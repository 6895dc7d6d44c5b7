package io.signalbox.jq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Each limit of an evaluation ends it with what it was. */
@Isolated("the limits are those of the process")
class ExpressionLimitsTest {
  private static final JsonNode ZERO = JsonNodeFactory.instance.numberNode(0);

  @AfterEach
  void back() {
    Expressions.setLimits(ExpressionLimits.DEFAULTS);
  }

  private static void ends(ExpressionLimits limits, String expression, String why) {
    Expressions.setLimits(limits);
    assertThatThrownBy(() -> Expressions.evaluateExpression(expression, ZERO, Map.of()))
        .isInstanceOf(ExpressionException.class)
        .hasMessageContaining(why);
  }

  @Test
  void theLengthOfAnExpressionIsLimited() {
    ends(new ExpressionLimits(10, 9, 9, 9, 9, 9, 9), "1 + 2 + 3 + 4", "longer than 10 characters");
  }

  @Test
  void evaluationStepsAreLimited() {
    ends(
        new ExpressionLimits(99, 50, 999, 9999, 9999, 9999, 9),
        "[range(100)] | length",
        "takes more than 50 steps");
  }

  @Test
  void inspectedDataIsLimited() {
    ends(
        new ExpressionLimits(99, 99_999, 20, 9999, 9999, 9999, 9),
        "[range(100)] | length",
        "handles too much data");
  }

  @Test
  void totalIntermediateDataIsLimited() {
    ends(
        new ExpressionLimits(99, 99_999, 99_999, 100, 9999, 9999, 9),
        "[range(100)] | length",
        "makes more than 100 bytes of intermediate data");
  }

  @Test
  void eachIntermediateValueIsLimited() {
    ends(
        new ExpressionLimits(99, 99_999, 99_999, 9999, 100, 9999, 9),
        "[range(100)] | length",
        "makes a value of more than 100 bytes");
    ends(
        new ExpressionLimits(99, 99_999, 99_999, 9999, 100, 9999, 9),
        "\"ab\" * 99",
        "makes a text of more than 100 bytes");
  }

  @Test
  void theSizeOfTheResultIsLimited() {
    ends(
        new ExpressionLimits(99, 99_999, 99_999, 9999, 9999, 100, 9),
        "[range(100)]",
        "the result is larger than 100 bytes");
  }

  @Test
  void theDepthOfValuesIsLimited() {
    ends(
        new ExpressionLimits(99, 99_999, 99_999, 9999, 9999, 9999, 3),
        "[[[[[1]]]]]",
        "nested deeper than 3");
  }

  @Test
  void anExpressionWithinTheLimitsCompletes() {
    Expressions.setLimits(new ExpressionLimits(99, 999, 999, 999, 999, 999, 3));
    assertThat(Expressions.evaluateExpression("[range(3)] | length", ZERO, Map.of()).intValue())
        .isEqualTo(3);
  }
}
