package io.signalbox.jq;

import io.signalbox.jq.JqAst.Pattern;
import io.signalbox.jq.JqDestructuring.Shape;
import io.signalbox.jq.JqScope.Kind;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Compiles a syntax tree to filters and records the external variables that it uses. */
final class JqCompiler {
  private static final int MAX_DEPTH = 400;

  /** The variables that are used but not bound. */
  final Set<String> freeVariables = new LinkedHashSet<>();

  /** Whether the expression calls {@code now}, which returns the time of the event batch. */
  boolean usesNow;

  private int depth;

  /** Thrown when an expression does not compile. */
  static final class CompileException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CompileException(String message) {
      super(message, null, false, false);
    }
  }

  JqFilter compile(JqAst ast, JqScope scope) {
    if (++depth > MAX_DEPTH) {
      throw new CompileException("it is nested too deeply");
    }
    JqFilter filter =
        switch (ast) {
          case JqAst.Identity _ -> new JqAccessFilters.Identity();
          case JqAst.Literal it -> new JqBasicFilters.Literal(it.value());
          case JqAst.Text it -> new JqBasicFilters.Text(compileAll(it.parts(), scope));
          case JqAst.Format it ->
              JqBuiltins.compileFormat(it.name())
                  .orElseThrow(() -> new CompileException(it.name() + " is not a valid format"));
          case JqAst.Variable it -> compileVariable(it.name(), scope);
          case JqAst.Location it ->
              new JqBasicFilters.Literal(
                  JqValues.newObject().put("file", "<top-level>").put("line", it.line()));
          case JqAst.Index it -> compileIndex(it, scope);
          case JqAst.Slice it -> compileSlice(it, scope);
          case JqAst.Elements it -> new JqAccessFilters.Elements(compile(it.target(), scope));
          case JqAst.Pipe it ->
              new JqBasicFilters.Pipe(compile(it.left(), scope), compile(it.right(), scope));
          case JqAst.Comma it -> new JqBasicFilters.Comma(compileAll(it.parts(), scope));
          case JqAst.Negated it -> new JqOperatorFilters.Negated(compile(it.target(), scope));
          case JqAst.Binary it -> compileBinary(it, scope);
          case JqAst.Update it -> compileUpdate(it, scope);
          case JqAst.ListOf it ->
              it.elements()
                  .<JqFilter>map(elements -> new JqBasicFilters.ListOf(compile(elements, scope)))
                  .orElseGet(() -> new JqBasicFilters.Literal(JqValues.newArray()));
          case JqAst.ObjectOf it -> compileObject(it, scope);
          case JqAst.If it ->
              new JqOperatorFilters.If(
                  compile(it.condition(), scope),
                  compile(it.thenBranch(), scope),
                  compile(it.elseBranch(), scope));
          case JqAst.Try it ->
              new JqControlFilters.Try(
                  compile(it.body(), scope),
                  it.handler().map(handler -> compile(handler, scope)).orElse(null));
          case JqAst.Bind it -> {
            Bindings bound = bind(it.patterns(), scope);
            yield new JqBindingFilters.As(
                compile(it.source(), scope), bound.pattern, compile(it.body(), bound.scope));
          }
          case JqAst.Reduce it -> {
            Bindings bound = bind(it.patterns(), scope);
            yield new JqBindingFilters.Reduce(
                compile(it.source(), scope),
                bound.pattern,
                compile(it.init(), scope),
                compile(it.update(), bound.scope));
          }
          case JqAst.Foreach it -> {
            Bindings bound = bind(it.patterns(), scope);
            yield new JqBindingFilters.Foreach(
                compile(it.source(), scope),
                bound.pattern,
                compile(it.init(), scope),
                compile(it.update(), bound.scope),
                compile(it.extract(), bound.scope));
          }
          case JqAst.Define it -> compileDefinition(it, scope);
          case JqAst.Call it -> compileCall(it, scope);
          case JqAst.Label it ->
              new JqControlFilters.Label(compile(it.body(), scope.with(Kind.LABEL, it.name())));
          case JqAst.Break it -> {
            JqScope label = scope.find(Kind.LABEL, it.name());
            if (label == null) {
              throw new CompileException("$*label-" + it.name() + " is not defined");
            }
            yield new JqControlFilters.Break(scope.depth() - label.depth());
          }
        };
    depth--;
    return filter;
  }

  private List<JqFilter> compileAll(List<JqAst> parts, JqScope scope) {
    return parts.stream().map(part -> compile(part, scope)).toList();
  }

  private JqFilter compileVariable(String name, JqScope scope) {
    JqScope bound = scope.find(Kind.VARIABLE, name);
    if (bound != null) {
      return new JqBasicFilters.Variable(scope.depth() - bound.depth());
    }
    freeVariables.add(name);
    return new JqBasicFilters.ExternalVariable(name);
  }

  private JqFilter compileIndex(JqAst.Index it, JqScope scope) {
    JqFilter target = compile(it.target(), scope);
    JqFilter key = compile(it.key(), scope);
    return key instanceof JqBasicFilters.Literal literal
        ? new JqAccessFilters.ConstantIndex(target, literal.value)
        : new JqAccessFilters.Index(target, key);
  }

  private JqFilter compileSlice(JqAst.Slice it, JqScope scope) {
    Optional<JqFilter> from = it.from().map(end -> compile(end, scope));
    Optional<JqFilter> to = it.to().map(end -> compile(end, scope));
    JqFilter none = new JqBasicFilters.Literal(JqValues.NULL);
    return new JqAccessFilters.Index(
        compile(it.target(), scope), new JqAccessFilters.Range(from.orElse(none), to.orElse(none)));
  }

  private JqFilter compileBinary(JqAst.Binary it, JqScope scope) {
    JqFilter left = compile(it.left(), scope);
    JqFilter right = compile(it.right(), scope);
    return switch (it.operator()) {
      case "and" -> new JqOperatorFilters.AndOr(true, left, right);
      case "or" -> new JqOperatorFilters.AndOr(false, left, right);
      case "//" -> new JqOperatorFilters.Alternative(left, right);
      default -> new JqOperatorFilters.Binary(JqOperator.of(it.operator()), left, right);
    };
  }

  private JqFilter compileUpdate(JqAst.Update it, JqScope scope) {
    JqFilter paths = compile(it.left(), scope);
    JqFilter right = compile(it.right(), scope);
    return switch (it.operator()) {
      case "|=" -> JqAssignmentFilter.of(paths, right);
      case "=" -> new JqAssignmentFilter(paths, right, (_, _, value) -> value, 0);
      case "//=" ->
          new JqAssignmentFilter(
              paths, right, (_, before, value) -> JqValues.isTruthy(before) ? before : value, 0);
      default -> {
        JqOperator operator = JqOperator.of(it.operator().substring(0, 1));
        yield new JqAssignmentFilter(paths, right, operator::apply, 0);
      }
    };
  }

  private JqFilter compileObject(JqAst.ObjectOf it, JqScope scope) {
    return new JqBasicFilters.ObjectOf(
        it.entries().stream()
            .map(e -> new JqBasicFilters.Entry(compile(e.key(), scope), compile(e.value(), scope)))
            .toList());
  }

  private record Bindings(JqDestructuring pattern, JqScope scope) {}

  private Bindings bind(List<Pattern> patterns, JqScope scope) {
    List<String> bound = new ArrayList<>();
    List<Shape> shapes = patterns.stream().map(it -> compilePattern(it, scope, bound)).toList();
    JqScope inner = scope;
    for (String name : bound) {
      inner = inner.with(Kind.VARIABLE, name);
    }
    return new Bindings(new JqDestructuring(shapes, bound.size()), inner);
  }

  private static int variableSlot(String name, List<String> bound) {
    if (!bound.contains(name)) {
      bound.add(name);
    }
    return bound.indexOf(name);
  }

  private Shape compilePattern(Pattern pattern, JqScope scope, List<String> bound) {
    return switch (pattern) {
      case Pattern.Name it -> new Shape.Name(variableSlot(it.name(), bound));
      case Pattern.Items it ->
          new Shape.Items(
              it.items().stream().map(item -> compilePattern(item, scope, bound)).toList());
      case Pattern.Fields it -> {
        List<Shape.Field> fields = new ArrayList<>();
        for (Pattern.Field field : it.fields()) {
          fields.add(
              new Shape.Field(
                  compile(field.key(), scope),
                  field.bound().map(name -> variableSlot(name, bound)).stream().toList(),
                  field.value().map(value -> compilePattern(value, scope, bound)).stream()
                      .toList()));
        }
        yield new Shape.Fields(fields);
      }
    };
  }

  private JqFilter compileDefinition(JqAst.Define it, JqScope scope) {
    JqAst.Function function = it.function();
    JqFunction compiled = compileFunction(function, scope);
    int parameters = function.parameters().size();
    return compile(it.rest(), scope.with(function.name(), parameters, compiled));
  }

  /**
   * Compiles a function in a scope that contains itself, its parameters and the enclosing bindings.
   */
  JqFunction compileFunction(JqAst.Function function, JqScope scope) {
    JqFunction compiled = new JqFunction(function.parameters());
    JqScope inner = scope.with(function.name(), function.parameters().size(), compiled);
    for (String parameter : function.parameters()) {
      String name = parameter.startsWith("$") ? parameter.substring(1) : parameter;
      inner = inner.with(Kind.PARAMETER, name);
    }
    for (String parameter : function.parameters()) {
      if (parameter.startsWith("$")) {
        inner = inner.with(Kind.VARIABLE, parameter.substring(1));
      }
    }
    compiled.define(compile(function.body(), inner));
    return compiled;
  }

  private JqFilter compileCall(JqAst.Call it, JqScope scope) {
    List<JqFilter> arguments = compileAll(it.arguments(), scope);
    JqScope callee = scope.findCallable(it.name(), arguments.size());
    if (callee == null) {
      String key = it.name() + "/" + arguments.size();
      if (JqBuiltins.DISALLOWED.contains(key)) {
        throw new CompileException(
            "function " + key + " is not allowed: a replay could get a different result");
      }
      usesNow |= key.equals("now/0");
      String hint = arguments.isEmpty() ? "; to read a field, write ." + it.name() : "";
      return JqBuiltins.compileCall(it.name(), arguments, scope.depth())
          .orElseThrow(() -> new CompileException("there is no function " + key + hint));
    }
    int distance = scope.depth() - callee.depth();
    JqFunction compiled = callee.function();
    return compiled == null
        ? new JqCallFilters.Parameter(distance)
        : new JqCallFilters.Call(compiled, distance, arguments);
  }
}
