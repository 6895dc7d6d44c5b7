package io.signalbox.runtime.policy.condition;

import dev.cel.common.CelFunctionDecl;
import dev.cel.common.CelOverloadDecl;
import dev.cel.common.types.CelType;
import dev.cel.common.types.SimpleType;
import dev.cel.runtime.CelFunctionBinding;
import java.util.List;

/**
 * Adds arithmetic between integers and decimals, which CEL lacks. An amount from JSON may be
 * either, and {@code amount * 2} must work for both.
 */
final class CelMixedArithmetic {
  private static final Class<Long> INTEGER = Long.class;
  private static final Class<Double> DECIMAL = Double.class;

  static final List<CelFunctionDecl> DECLARATIONS =
      List.of(
          declaration("_+_", "add"),
          declaration("_-_", "subtract"),
          declaration("_*_", "multiply"),
          declaration("_/_", "divide"));

  static final List<CelFunctionBinding> BINDINGS =
      List.of(
          CelFunctionBinding.from("add_int64_double", INTEGER, DECIMAL, (a, b) -> a + b),
          CelFunctionBinding.from("add_double_int64", DECIMAL, INTEGER, (a, b) -> a + b),
          CelFunctionBinding.from("subtract_int64_double", INTEGER, DECIMAL, (a, b) -> a - b),
          CelFunctionBinding.from("subtract_double_int64", DECIMAL, INTEGER, (a, b) -> a - b),
          CelFunctionBinding.from("multiply_int64_double", INTEGER, DECIMAL, (a, b) -> a * b),
          CelFunctionBinding.from("multiply_double_int64", DECIMAL, INTEGER, (a, b) -> a * b),
          CelFunctionBinding.from("divide_int64_double", INTEGER, DECIMAL, (a, b) -> a / b),
          CelFunctionBinding.from("divide_double_int64", DECIMAL, INTEGER, (a, b) -> a / b));

  private CelMixedArithmetic() {}

  private static CelFunctionDecl declaration(String operator, String name) {
    return CelFunctionDecl.newFunctionDeclaration(
        operator,
        overload(name + "_int64_double", SimpleType.INT, SimpleType.DOUBLE),
        overload(name + "_double_int64", SimpleType.DOUBLE, SimpleType.INT));
  }

  private static CelOverloadDecl overload(String id, CelType left, CelType right) {
    return CelOverloadDecl.newGlobalOverload(id, SimpleType.DOUBLE, left, right);
  }
}
