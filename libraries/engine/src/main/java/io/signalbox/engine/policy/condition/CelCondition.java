package io.signalbox.engine.policy.condition;

import com.google.common.collect.Sets;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelFunctionDecl;
import dev.cel.common.CelOptions;
import dev.cel.common.CelOverloadDecl;
import dev.cel.common.CelValidationException;
import dev.cel.common.CelVarDecl;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.navigation.CelNavigableExpr;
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
import java.util.stream.Collectors;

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
  private static final Map<String, CelType> VARIABLES =
      Map.ofEntries(
          Map.entry("principal", FIELDS),
          Map.entry("agent", FIELDS),
          Map.entry("run", FIELDS),
          Map.entry("tool", FIELDS),
          Map.entry("arguments", FIELDS),
          Map.entry(CallAmount.NAME, FIELDS),
          Map.entry("usage", FIELDS),
          Map.entry("taint", FIELDS),
          Map.entry("job", FIELDS),
          Map.entry("shell", FIELDS),
          Map.entry("edit", FIELDS),
          Map.entry("time", SimpleType.TIMESTAMP),
          Map.entry(CelHistory.NAME, CelHistory.TYPE));

  /** The standard library declares the names of its types, as in {@code type(x) == int}. */
  private static final Set<String> TYPE_NAMES =
      Set.of(
          "bool",
          "bytes",
          "double",
          "dyn",
          "google",
          "int",
          "list",
          "map",
          "null_type",
          "string",
          "type",
          "uint");

  private static final CelCompiler COMPILER =
      CelCompilerFactory.standardCelCompilerBuilder()
          .setOptions(OPTIONS)
          .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
          .addVarDeclarations(
              VARIABLES.entrySet().stream()
                  .map(it -> CelVarDecl.newVarDeclaration(it.getKey(), it.getValue()))
                  .toList())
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

  /** A policy without facts may use the word as the variable of a loop, as released ones could. */
  private static final CelCompiler WITH_FACTS =
      COMPILER.toCompilerBuilder().addVar(CallFacts.NAME, FIELDS).build();

  private static final CelCompiler OF_VALUES =
      COMPILER.toCompilerBuilder().setResultType(SimpleType.DYN).build();

  private final CelRuntime.Program program;
  private final List<ActionHistory.Window> windows;
  private final CelExpr expression;
  private final Set<String> variables;

  private CelCondition(CelAbstractSyntaxTree tree)
      throws ConditionException, CelEvaluationException {
    this.expression = tree.getExpr();
    this.windows = List.copyOf(CelHistory.windows(expression));
    this.program = RUNTIME.createProgram(tree);
    this.variables =
        CelNavigableExpr.fromExpr(expression)
            .allNodes()
            .filter(it -> it.getKind() == CelExpr.ExprKind.Kind.IDENT && !isLoopVariable(it))
            .map(it -> it.expr().ident().name())
            .collect(Collectors.toUnmodifiableSet());
  }

  private static boolean isLoopVariable(CelNavigableExpr identifier) {
    String name = identifier.expr().ident().name();
    for (var it = identifier; it.parent().isPresent(); it = it.parent().get()) {
      var loop = it.parent().get().expr().comprehensionOrDefault();
      if (loop.iterRange().id() != it.id()
          && (loop.iterVar().equals(name) || loop.accuVar().equals(name))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Compiles a condition.
   *
   * @throws ConditionException if it is invalid; the message names an unknown name or the position
   */
  static CelCondition compile(String text) throws ConditionException {
    return compile(COMPILER, text, VARIABLES.keySet());
  }

  /** Compiles a condition of a policy that has facts. */
  static CelCondition compileWithFacts(String text) throws ConditionException {
    return compile(WITH_FACTS, text, Sets.union(VARIABLES.keySet(), Set.of(CallFacts.NAME)));
  }

  /**
   * Compiles an expression of any type, whose value {@link #compute} returns.
   *
   * @param offered the variables that an error recommends
   */
  static CelCondition compileValue(String text, Set<String> offered) throws ConditionException {
    return compile(OF_VALUES, text, offered);
  }

  private static CelCondition compile(CelCompiler compiler, String text, Set<String> offered)
      throws ConditionException {
    try {
      return new CelCondition(compiler.compile(text).getAst());
    } catch (CelValidationException | CelEvaluationException e) {
      throw new ConditionException(
          explainUnknownName(text, offered).orElse(String.valueOf(e.getMessage())));
    }
  }

  /** Returns whether the text is well formed, but reads a name that no policy can have. */
  static boolean readsUnknownName(String text) {
    return findUnknownName(text, Set.of(CallFacts.NAME)).isPresent();
  }

  private static Optional<CelNavigableExpr> findUnknownName(String text, Set<String> offered) {
    Set<String> known = Sets.union(offered, Sets.union(VARIABLES.keySet(), TYPE_NAMES));
    return parse(text).stream()
        .flatMap(it -> CelNavigableExpr.fromExpr(it).allNodes())
        .filter(it -> it.getKind() == CelExpr.ExprKind.Kind.IDENT && !isLoopVariable(it))
        .filter(it -> !known.contains(it.expr().ident().name()))
        .findFirst();
  }

  private static Optional<String> explainUnknownName(String text, Set<String> offered) {
    return findUnknownName(text, offered)
        .map(
            it ->
                UnknownNameExplainer.explain(
                    it.expr().ident().name(),
                    it.parent()
                        .filter(p -> p.getKind() == CelExpr.ExprKind.Kind.SELECT)
                        .isPresent(),
                    offered));
  }

  CelExpr expression() {
    return expression;
  }

  /** Returns the names of the variables that it reads. */
  Set<String> variables() {
    return variables;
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
      return WITH_FACTS.compile(text).getAst().getReferenceMap().values().stream()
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
    if (compute(variables) instanceof Boolean result) {
      return result;
    }
    throw new ConditionException("it depends on a value that is not known");
  }

  Object compute(Map<String, Object> variables) throws ConditionException {
    try {
      return program.eval(variables);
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
