package io.signalbox.protocol;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.ValueNode;
import java.math.BigDecimal;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Creates nodes for fractional numbers that are written exactly as they were read. A number becomes
 * a double if that preserves its digits, and a decimal otherwise.
 */
public final class ExactDecimalNodes extends JsonNodeFactory {
  public static final ExactDecimalNodes EXACT = new ExactDecimalNodes();

  /**
   * Numbers with a larger exponent become doubles, because writing out their digits would exhaust
   * memory.
   */
  private static final int MAX_EXPONENT = 2000;

  private ExactDecimalNodes() {}

  @Override
  public ValueNode numberNode(@Nullable BigDecimal value) {
    if (value == null) {
      return nullNode();
    }
    double nearestDouble = value.doubleValue();
    boolean exponentTooLarge = Math.abs((long) value.precision() - value.scale()) > MAX_EXPONENT;
    return exponentTooLarge || hasSameText(nearestDouble, value)
        ? DoubleNode.valueOf(nearestDouble)
        : super.numberNode(value);
  }

  /** Returns the same number in a form that is written as {@code 50} and not as {@code 5E+1}. */
  public static BigDecimal withoutExponent(BigDecimal value) {
    return value.scale() < 0 ? value.setScale(0) : value;
  }

  private static boolean hasSameText(double nearestDouble, BigDecimal value) {
    String text = value.toString();
    return Double.toString(nearestDouble).equals(text)
        || (text.indexOf('E') > 0
            && Double.isFinite(nearestDouble)
            && BigDecimal.valueOf(nearestDouble).toString().equals(text));
  }

  /**
   * Returns the tree with decimals replaced by doubles of equal value. Digests use this form so
   * that they do not depend on number formatting.
   */
  public static JsonNode asDoubles(JsonNode tree) {
    return switch (tree) {
      case ObjectNode object -> {
        ObjectNode plain = instance.objectNode();
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
          plain.set(entry.getKey(), asDoubles(entry.getValue()));
        }
        yield plain;
      }
      case ArrayNode array -> {
        ArrayNode plain = instance.arrayNode(array.size());
        array.forEach(element -> plain.add(asDoubles(element)));
        yield plain;
      }
      case JsonNode number when number.isBigDecimal() -> {
        double nearestDouble = number.doubleValue();
        boolean same =
            Double.isFinite(nearestDouble)
                && BigDecimal.valueOf(nearestDouble).compareTo(number.decimalValue()) == 0;
        yield same ? DoubleNode.valueOf(nearestDouble) : number;
      }
      case JsonNode other -> other;
    };
  }
}
