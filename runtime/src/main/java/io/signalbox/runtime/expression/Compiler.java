package io.signalbox.runtime.expression;

import io.signalbox.runtime.expression.Ast.Pattern;
import io.signalbox.runtime.expression.Destructuring.Shape;
import io.signalbox.runtime.expression.Names.Kind;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Compiles a syntax tree to filters and records the external variables that it uses. */
final class Compiler {
  private static final int DEEPEST = 400;

  /** The variables that are used but not bound. */
  final Set<String> variables = new LinkedHashSet<>();

  /** Whether the expression calls {@code now}, which returns the time of the event batch. */
  boolean timed;

  private int depth;

  /** Thrown when an expression does not compile. */
  static final class Unknown extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Unknown(String what) {
      super(what, null, false, false);
    }
  }

  Filter compile(Ast ast, Names names) {
    if (++depth > DEEPEST) {
      throw new Unknown("is nested too deeply");
    }
    Filter filter =
        switch (ast) {
          case Ast.Here _ -> new Access.Here();
          case Ast.Literal it -> new Basics.Literal(it.value());
          case Ast.Text it -> new Basics.Text(all(it.parts(), names));
          case Ast.Format it ->
              Builtins.format(it.name())
                  .orElseThrow(() -> new Unknown(it.name() + " is not a valid format"));
          case Ast.Variable it -> variable(it.name(), names);
          case Ast.Location it ->
              new Basics.Literal(Values.object().put("file", "<top-level>").put("line", it.line()));
          case Ast.Index it -> index(it, names);
          case Ast.Slice it -> slice(it, names);
          case Ast.Elements it -> new Access.Elements(compile(it.of(), names));
          case Ast.Pipe it ->
              new Basics.Pipe(compile(it.left(), names), compile(it.right(), names));
          case Ast.Comma it -> new Basics.Comma(all(it.parts(), names));
          case Ast.Negated it -> new Logic.Negated(compile(it.of(), names));
          case Ast.Binary it -> binary(it, names);
          case Ast.Update it -> update(it, names);
          case Ast.ListOf it ->
              it.elements()
                  .<Filter>map(elements -> new Basics.ListOf(compile(elements, names)))
                  .orElseGet(() -> new Basics.Literal(Values.list()));
          case Ast.ObjectOf it -> object(it, names);
          case Ast.If it ->
              new Logic.If(
                  compile(it.condition(), names),
                  compile(it.yes(), names),
                  compile(it.no(), names));
          case Ast.Try it ->
              new Control.Try(
                  compile(it.body(), names),
                  it.handler().map(handler -> compile(handler, names)).orElse(null));
          case Ast.Bind it -> {
            Bindings bound = bind(it.patterns(), names);
            yield new Binding.As(
                compile(it.source(), names), bound.pattern, compile(it.body(), bound.names));
          }
          case Ast.Reduce it -> {
            Bindings bound = bind(it.patterns(), names);
            yield new Binding.Reduce(
                compile(it.source(), names),
                bound.pattern,
                compile(it.init(), names),
                compile(it.update(), bound.names));
          }
          case Ast.Foreach it -> {
            Bindings bound = bind(it.patterns(), names);
            yield new Binding.Foreach(
                compile(it.source(), names),
                bound.pattern,
                compile(it.init(), names),
                compile(it.update(), bound.names),
                compile(it.extract(), bound.names));
          }
          case Ast.Define it -> define(it, names);
          case Ast.Call it -> call(it, names);
          case Ast.Label it ->
              new Control.Label(compile(it.body(), names.with(Kind.LABEL, it.name())));
          case Ast.Break it -> {
            Names label = names.find(Kind.LABEL, it.name());
            if (label == null) {
              throw new Unknown("$*label-" + it.name() + " is not defined");
            }
            yield new Control.Break(names.depth() - label.depth());
          }
        };
    depth--;
    return filter;
  }

  private List<Filter> all(List<Ast> parts, Names names) {
    return parts.stream().map(part -> compile(part, names)).toList();
  }

  private Filter variable(String name, Names names) {
    Names bound = names.find(Kind.VARIABLE, name);
    if (bound != null) {
      return new Basics.Variable(names.depth() - bound.depth());
    }
    variables.add(name);
    return new Basics.Given(name);
  }

  private Filter index(Ast.Index it, Names names) {
    Filter of = compile(it.of(), names);
    Filter key = compile(it.key(), names);
    return key instanceof Basics.Literal literal
        ? new Access.Fixed(of, literal.value)
        : new Access.Index(of, key);
  }

  private Filter slice(Ast.Slice it, Names names) {
    Optional<Filter> from = it.from().map(end -> compile(end, names));
    Optional<Filter> to = it.to().map(end -> compile(end, names));
    Filter none = new Basics.Literal(Values.NULL);
    return new Access.Index(
        compile(it.of(), names), new Access.Range(from.orElse(none), to.orElse(none)));
  }

  private Filter binary(Ast.Binary it, Names names) {
    Filter left = compile(it.left(), names);
    Filter right = compile(it.right(), names);
    return switch (it.operator()) {
      case "and" -> new Logic.Both(true, left, right);
      case "or" -> new Logic.Both(false, left, right);
      case "//" -> new Logic.Alternative(left, right);
      default -> new Logic.Binary(Operators.of(it.operator()), left, right);
    };
  }

  private Filter update(Ast.Update it, Names names) {
    Filter places = compile(it.left(), names);
    Filter right = compile(it.right(), names);
    return switch (it.operator()) {
      case "|=" -> Updating.of(places, right);
      case "=" -> new Updating(places, right, (_, _, value) -> value, 0);
      case "//=" ->
          new Updating(
              places, right, (_, before, value) -> Values.holds(before) ? before : value, 0);
      default -> {
        Operators operator = Operators.of(it.operator().substring(0, 1));
        yield new Updating(places, right, operator::apply, 0);
      }
    };
  }

  private Filter object(Ast.ObjectOf it, Names names) {
    return new Basics.ObjectOf(
        it.entries().stream()
            .map(e -> new Basics.Entry(compile(e.key(), names), compile(e.value(), names)))
            .toList());
  }

  private record Bindings(Destructuring pattern, Names names) {}

  private Bindings bind(List<Pattern> patterns, Names names) {
    List<String> bound = new ArrayList<>();
    List<Shape> shapes = patterns.stream().map(it -> shape(it, names, bound)).toList();
    Names inner = names;
    for (String name : bound) {
      inner = inner.with(Kind.VARIABLE, name);
    }
    return new Bindings(new Destructuring(shapes, bound.size()), inner);
  }

  private static int number(String name, List<String> bound) {
    if (!bound.contains(name)) {
      bound.add(name);
    }
    return bound.indexOf(name);
  }

  private Shape shape(Pattern pattern, Names names, List<String> bound) {
    return switch (pattern) {
      case Pattern.Name it -> new Shape.Name(number(it.name(), bound));
      case Pattern.Items it ->
          new Shape.Items(it.items().stream().map(item -> shape(item, names, bound)).toList());
      case Pattern.Fields it -> {
        List<Shape.Field> fields = new ArrayList<>();
        for (Pattern.Field field : it.fields()) {
          fields.add(
              new Shape.Field(
                  compile(field.key(), names),
                  field.bound().map(name -> number(name, bound)).stream().toList(),
                  field.value().map(value -> shape(value, names, bound)).stream().toList()));
        }
        yield new Shape.Fields(fields);
      }
    };
  }

  private Filter define(Ast.Define it, Names names) {
    Ast.Function function = it.function();
    Routine routine = function(function, names);
    int parameters = function.parameters().size();
    return compile(it.rest(), names.with(function.name(), parameters, routine));
  }

  /**
   * Compiles a function in a scope that contains itself, its parameters and the enclosing bindings.
   */
  Routine function(Ast.Function function, Names names) {
    Routine routine = new Routine(function.parameters());
    Names inner = names.with(function.name(), function.parameters().size(), routine);
    for (String parameter : function.parameters()) {
      String name = parameter.startsWith("$") ? parameter.substring(1) : parameter;
      inner = inner.with(Kind.PARAMETER, name);
    }
    for (String parameter : function.parameters()) {
      if (parameter.startsWith("$")) {
        inner = inner.with(Kind.VARIABLE, parameter.substring(1));
      }
    }
    routine.define(compile(function.body(), inner));
    return routine;
  }

  private Filter call(Ast.Call it, Names names) {
    List<Filter> arguments = all(it.arguments(), names);
    Names called = names.called(it.name(), arguments.size());
    if (called == null) {
      String key = it.name() + "/" + arguments.size();
      if (Builtins.REFUSED.contains(key)) {
        throw new Unknown(
            "function " + key + " is not allowed: a replay could get a different result");
      }
      timed |= key.equals("now/0");
      return Builtins.call(it.name(), arguments, names.depth())
          .orElseThrow(() -> new Unknown("there is no function " + key));
    }
    int up = names.depth() - called.depth();
    Routine routine = called.routine();
    return routine == null ? new Calls.Parameter(up) : new Calls.Call(routine, up, arguments);
  }
}
