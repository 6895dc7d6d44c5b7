package io.signalbox.engine.policy.condition;

import dev.cel.common.CelFunctionDecl;
import dev.cel.common.CelOverloadDecl;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.common.types.CelType;
import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.SimpleType;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelFunctionBinding;
import io.signalbox.engine.policy.condition.ActionHistory.Totals;
import io.signalbox.engine.policy.condition.ActionHistory.Window;
import io.signalbox.engine.policy.condition.CelCondition.ConditionException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The variable {@code history} of policy conditions. The arguments of its functions are constants,
 * so that the actions which a condition needs can be locked and read before it is evaluated.
 */
record CelHistory(Map<Window, Totals> totals) {
  static final String NAME = "history";
  static final CelType TYPE = OpaqueType.create("ActionHistory");

  /** The tool of a window that a condition names as {@code tool.name}. */
  static final String CALLED_TOOL = "";

  static final List<CelFunctionDecl> DECLARATIONS =
      List.of(declaration("count", SimpleType.INT), declaration("sum", SimpleType.DYN));

  private static final List<Class<?>> PARAMETERS =
      List.of(CelHistory.class, String.class, Object.class);

  static final List<CelFunctionBinding> BINDINGS =
      List.of(
          CelFunctionBinding.from("history_count", PARAMETERS, it -> find(it).count()),
          CelFunctionBinding.from("history_sum", PARAMETERS, CelHistory::sum));

  private static CelFunctionDecl declaration(String name, CelType result) {
    return CelFunctionDecl.newFunctionDeclaration(
        name,
        CelOverloadDecl.newMemberOverload(
            "history_" + name, result, TYPE, SimpleType.STRING, SimpleType.DURATION));
  }

  private static Totals find(Object[] arguments) throws CelEvaluationException {
    Window window = new Window((String) arguments[1], toDuration(arguments[2]));
    return Optional.ofNullable(((CelHistory) arguments[0]).totals.get(window))
        .orElseThrow(
            () -> new CelEvaluationException("the history of " + window.tool() + " is not known"));
  }

  /** A whole sum is an integer, as a whole number in the arguments is. */
  private static Object sum(Object[] arguments) throws CelEvaluationException {
    var total = find(arguments).sum();
    if (total.isEmpty()) {
      throw new CelEvaluationException(
          "an earlier call of " + arguments[1] + " has no valid amount");
    }
    BigDecimal sum = total.get();
    return sum.compareTo(BigDecimal.valueOf(sum.longValue())) == 0
        ? (Object) sum.longValue()
        : (Object) sum.doubleValue();
  }

  private static Duration toDuration(Object value) {
    return value instanceof com.google.protobuf.Duration it
        ? Duration.ofSeconds(it.getSeconds(), it.getNanos())
        : (Duration) value;
  }

  /** Returns the windows that a type-checked condition reads. */
  static List<Window> windows(CelExpr condition) throws ConditionException {
    List<Window> windows = new ArrayList<>();
    for (CelNavigableExpr node : CelNavigableExpr.fromExpr(condition).allNodes().toList()) {
      if (node.getKind() == Kind.CALL
          && List.of("count", "sum").contains(node.expr().call().function())) {
        List<CelExpr> arguments = node.expr().call().args();
        windows.add(new Window(tool(arguments.getFirst()), duration(arguments.getLast())));
      }
    }
    return windows;
  }

  private static String tool(CelExpr argument) throws ConditionException {
    CelExpr.CelSelect field = argument.selectOrDefault();
    String problem = "history needs a tool's name in quotes, or tool.name";
    return field.field().equals("name") && field.operand().identOrDefault().name().equals("tool")
        ? CALLED_TOOL
        : text(argument).orElseThrow(() -> new ConditionException(problem));
  }

  private static Duration duration(CelExpr argument) throws ConditionException {
    CelExpr.CelCall call = argument.callOrDefault();
    String problem =
        "history needs a constant, positive duration in hours, minutes or seconds, such as duration('24h')";
    return Optional.of(call)
        .filter(it -> it.function().equals("duration"))
        .flatMap(it -> text(it.args().getFirst()))
        .flatMap(CelCondition::parseDuration)
        .map(CelHistory::toDuration)
        .filter(it -> it.isPositive() && it.toDays() <= 36_500)
        .orElseThrow(() -> new ConditionException(problem));
  }

  private static Optional<String> text(CelExpr argument) {
    return Optional.of(argument.constantOrDefault())
        .filter(it -> it.getKind() == CelConstant.Kind.STRING_VALUE)
        .map(CelConstant::stringValue)
        .filter(it -> !it.isEmpty());
  }
}
