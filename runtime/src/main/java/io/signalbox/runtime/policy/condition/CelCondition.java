package io.signalbox.runtime.policy.condition;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelFunctionDecl;
import dev.cel.common.CelOptions;
import dev.cel.common.CelOverloadDecl;
import dev.cel.common.CelValidationException;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.types.CelType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.compiler.CelCompiler;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelRuntimeFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A CEL condition that is compiled and type-checked once. CEL only loops over existing data, and
 * length, nesting, iterations and regular expressions are bounded, so a condition cannot stall a
 * run.
 */
final class CelCondition {
  private static final int MAX_LENGTH = 4096;
  private static final CelOptions OPTIONS =
      CelOptions.current()
          // An amount in JSON may be an integer in one call and a decimal in the next.
          .enableHeterogeneousNumericComparisons(true)
          .maxExpressionCodePointSize(MAX_LENGTH)
          .maxParseRecursionDepth(64)
          .maxParseErrorRecoveryLimit(10)
          .comprehensionMaxIterations(10_000)
          .maxRegexProgramSize(2_000)
          .build();
  private static final CelType FIELDS = MapType.create(SimpleType.STRING, SimpleType.DYN);
  private static final CelCompiler COMPILER =
      CelCompilerFactory.standardCelCompilerBuilder()
          .setOptions(OPTIONS)
          .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
          .addVar("principal", FIELDS)
          .addVar("agent", FIELDS)
          .addVar("run", FIELDS)
          .addVar("tool", FIELDS)
          .addVar("arguments", FIELDS)
          .addVar(CallAmount.NAME, FIELDS)
          .addVar("usage", FIELDS)
          .addVar("taint", FIELDS)
          .addVar("job", FIELDS)
          .addVar("shell", FIELDS)
          .addVar("edit", FIELDS)
          .addVar("time", SimpleType.TIMESTAMP)
          .addVar(CelHistory.NAME, CelHistory.TYPE)
          .addFunctionDeclarations(CelHistory.DECLARATIONS)
          .addFunctionDeclarations(CelMixedArithmetic.DECLARATIONS)
          .setResultType(SimpleType.BOOL)
          .build();

  // Released conditions must keep their results, so the runtime is not exchanged for the planner.
  @SuppressWarnings("deprecation")
  private static final CelRuntime RUNTIME =
      CelRuntimeFactory.legacyCelRuntimeBuilder()
          .setOptions(OPTIONS)
          .addFunctionBindings(CelMixedArithmetic.BINDINGS)
          .addFunctionBindings(CelHistory.BINDINGS)
          .build();

  private final CelRuntime.Program program;
  private final List<ActionHistory.Window> windows;

  private CelCondition(CelRuntime.Program program, List<ActionHistory.Window> windows) {
    this.windows = List.copyOf(windows);
    this.program = program;
  }

  /**
   * Compiles a condition.
   *
   * @throws ConditionException if it is invalid; the message names the position
   */
  static CelCondition compile(String text) throws ConditionException {
    try {
      CelAbstractSyntaxTree tree = COMPILER.compile(text).getAst();
      return new CelCondition(RUNTIME.createProgram(tree), CelHistory.windows(tree.getExpr()));
    } catch (CelValidationException | CelEvaluationException e) {
      throw new ConditionException(String.valueOf(e.getMessage()));
    }
  }

  /** Returns the windows of the history that the condition reads. */
  List<ActionHistory.Window> windows() {
    return windows;
  }

  /** Returns the value of {@code duration(text)}, if the text is valid. */
  static Optional<Object> parseDuration(String text) {
    try {
      CelAbstractSyntaxTree tree =
          COMPILER
              .toCompilerBuilder()
              .addVar("text", SimpleType.STRING)
              .setResultType(SimpleType.DURATION)
              .build()
              .compile("duration(text)")
              .getAst();
      return Optional.of(RUNTIME.createProgram(tree).eval(Map.of("text", text)));
    } catch (CelValidationException | CelEvaluationException _) {
      return Optional.empty();
    }
  }

  /** Returns the syntax tree of a valid condition. */
  static Optional<CelExpr> parse(String text) {
    try {
      return Optional.of(COMPILER.parse(text).getAst().getExpr());
    } catch (CelValidationException _) {
      return Optional.empty();
    }
  }

  /** Returns whether the text is a valid condition that reads one of the variables. */
  static boolean reads(String text, Set<String> variables) {
    try {
      return COMPILER.compile(text).getAst().getReferenceMap().values().stream()
          .anyMatch(it -> variables.contains(it.name()));
    } catch (CelValidationException _) {
      return false;
    }
  }

  /**
   * Evaluates the condition.
   *
   * @throws ConditionException if it reads a missing value or exceeds a limit
   */
  boolean evaluate(Map<String, Object> variables) throws ConditionException {
    try {
      if (program.eval(variables) instanceof Boolean result) {
        return result;
      }
      throw new ConditionException("it depends on a value that is not known");
    } catch (CelEvaluationException | RuntimeException e) {
      // The library may throw anything for unusual data. The caller treats it as an evaluation
      // error.
      throw new ConditionException(String.valueOf(e.getMessage()));
    }
  }

  /** A condition that cannot be compiled or evaluated. */
  static final class ConditionException extends Exception {
    ConditionException(String reason) {
      super(reason, null, false, false);
    }

    String reason() {
      return String.valueOf(getMessage());
    }
  }

  /**
   * Adds arithmetic between integers and decimals, which CEL lacks. An amount from JSON may be
   * either, and {@code amount * 2} must work for both.
   */
  private static final class CelMixedArithmetic {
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
}
