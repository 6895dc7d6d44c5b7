package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import java.util.HashMap;
import java.util.Map;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;

/** Built-in math functions. Their results are the same on every machine. */
final class MathFunctions {
  static final Map<String, Native.Function> FUNCTIONS = functions();

  private static final double LN2 = 0.6931471805599453;

  private MathFunctions() {}

  private static Map<String, Native.Function> functions() {
    Map<String, Native.Function> all = new HashMap<>();
    rounding(all);
    one(all, "sqrt", StrictMath::sqrt);
    one(all, "cbrt", StrictMath::cbrt);
    one(all, "sin", StrictMath::sin);
    one(all, "cos", StrictMath::cos);
    one(all, "tan", StrictMath::tan);
    one(all, "asin", StrictMath::asin);
    one(all, "acos", StrictMath::acos);
    one(all, "atan", StrictMath::atan);
    one(all, "sinh", StrictMath::sinh);
    one(all, "cosh", StrictMath::cosh);
    one(all, "tanh", StrictMath::tanh);
    one(all, "asinh", x -> Math.copySign(StrictMath.log(Math.abs(x) + root(x, 1)), x));
    one(all, "acosh", x -> StrictMath.log(x + root(x, -1)));
    one(all, "atanh", x -> StrictMath.log1p(2 * x / (1 - x)) / 2);
    one(all, "exp", StrictMath::exp);
    one(all, "exp2", x -> StrictMath.pow(2, x));
    one(all, "exp10", x -> StrictMath.pow(10, x));
    one(all, "expm1", StrictMath::expm1);
    one(all, "log", StrictMath::log);
    one(all, "log2", MathFunctions::log2);
    one(all, "log10", StrictMath::log10);
    one(all, "log1p", StrictMath::log1p);
    one(all, "significand", x -> x == 0 ? x : Math.scalb(x, -Math.getExponent(x)));
    one(all, "logb", x -> x == 0 ? Double.NEGATIVE_INFINITY : Math.getExponent(x));
    one(all, "lgamma", Gamma::log);
    one(all, "gamma", Gamma::log);
    one(all, "lgamma_r", Gamma::log);
    one(all, "tgamma", Gamma::of);
    two(all, "pow", StrictMath::pow);
    two(all, "atan2", StrictMath::atan2);
    two(all, "hypot", StrictMath::hypot);
    two(all, "fmod", (x, y) -> x % y);
    two(all, "drem", StrictMath::IEEEremainder);
    two(all, "fmin", (x, y) -> Double.isNaN(x) ? y : Double.isNaN(y) ? x : Math.min(x, y));
    two(all, "fmax", (x, y) -> Double.isNaN(x) ? y : Double.isNaN(y) ? x : Math.max(x, y));
    two(all, "fdim", (x, y) -> x > y ? x - y : 0);
    two(all, "copysign", Math::copySign);
    two(all, "nextafter", Math::nextAfter);
    two(all, "nexttoward", Math::nextAfter);
    two(all, "ldexp", MathFunctions::scaled);
    two(all, "scalb", MathFunctions::scaled);
    two(all, "scalbln", MathFunctions::scaled);
    all.put("fma/3", (_, _, a) -> Numbers.plus(Numbers.times(n(a[0]), n(a[1])), n(a[2])));
    all.put("abs/0", (_, in, _) -> in.isNumber() ? abs(in) : in);
    all.put("infinite/0", (_, _, _) -> DoubleNode.valueOf(Double.POSITIVE_INFINITY));
    all.put("nan/0", (_, _, _) -> DoubleNode.valueOf(Double.NaN));
    all.put("isnan/0", (_, in, _) -> Values.bool(Double.isNaN(n(in).doubleValue())));
    all.put("isinfinite/0", (_, in, _) -> Values.bool(Double.isInfinite(n(in).doubleValue())));
    all.put("isnormal/0", (_, in, _) -> Values.bool(isNormal(n(in).doubleValue())));
    all.put("frexp/0", (_, in, _) -> parts(n(in).doubleValue()));
    all.put("modf/0", (_, in, _) -> cut(n(in).doubleValue()));
    return Map.copyOf(all);
  }

  /** Integers are returned unchanged, regardless of their size. */
  private static void rounding(Map<String, Native.Function> all) {
    Map.<String, DoubleUnaryOperator>of(
            "floor", Math::floor,
            "ceil", Math::ceil,
            "round", MathFunctions::rounded,
            "trunc", x -> x < 0 ? Math.ceil(x) : Math.floor(x),
            "rint", Math::rint,
            "nearbyint", Math::rint)
        .forEach(
            (name, rounded) ->
                all.put(
                    name + "/0",
                    (_, in, _) ->
                        n(in).isIntegralNumber()
                            ? in
                            : Numbers.of(rounded.applyAsDouble(in.doubleValue()))));
    all.put("fabs/0", (_, in, _) -> abs(n(in)));
  }

  /** Rounds halves away from zero. */
  private static double rounded(double x) {
    double whole = Math.floor(Math.abs(x));
    return Math.copySign(Math.abs(x) - whole >= 0.5 ? whole + 1 : whole, x);
  }

  private static void one(
      Map<String, Native.Function> all, String name, DoubleUnaryOperator function) {
    all.put(name + "/0", (_, in, _) -> Numbers.of(function.applyAsDouble(n(in).doubleValue())));
  }

  private static void two(
      Map<String, Native.Function> all, String name, DoubleBinaryOperator function) {
    all.put(
        name + "/2",
        (_, _, a) ->
            Numbers.of(function.applyAsDouble(n(a[0]).doubleValue(), n(a[1]).doubleValue())));
  }

  private static JsonNode n(JsonNode value) {
    if (!value.isNumber()) {
      throw Values.bad(value, "number required");
    }
    return value;
  }

  static JsonNode abs(JsonNode value) {
    return Numbers.compare(value, Numbers.of(0L)) < 0 && !Numbers.isNan(value)
        ? Numbers.negated(value)
        : value;
  }

  private static double root(double x, int plus) {
    return StrictMath.sqrt(x * x + plus);
  }

  /** The result is exact for powers of two. */
  private static double log2(double x) {
    int exponent = Math.getExponent(x);
    return x > 0 && isNormal(x) && x == Math.scalb(1.0, exponent)
        ? exponent
        : StrictMath.log(x) / LN2;
  }

  private static boolean isNormal(double x) {
    return Double.isFinite(x) && Math.abs(x) >= Double.MIN_NORMAL;
  }

  private static double scaled(double x, double by) {
    return Math.scalb(x, (int) Math.clamp(by, -5000, 5000));
  }

  private static JsonNode parts(double x) {
    int exponent = x == 0 || !Double.isFinite(x) ? 0 : Math.getExponent(x) + 1;
    return Values.list().add(Numbers.of(Math.scalb(x, -exponent))).add(exponent);
  }

  private static JsonNode cut(double x) {
    double whole = x < 0 ? Math.ceil(x) : Math.floor(x);
    double rest = Double.isInfinite(x) ? 0 : x - whole;
    return Values.list().add(Numbers.of(rest)).add(Numbers.of(whole));
  }
}
