package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows one object through expressions without evaluating them, and finds out whether they can
 * read certain of its fields. Copying the object is not reading it. Giving it to an operator, or to
 * a function that can see its fields, is. Not thread-safe.
 */
public final class FieldTracker {
  private static final String ANY_KEY = "*";
  private static final int MAX_DEPTH = 12;
  private static final int MAX_PATHS = 64;
  private static final int MAX_EXPANSIONS = 200;

  /** The built-in functions with at most one argument that see no field's value in their input. */
  private static final Pattern BLIND =
      Pattern.compile(
          "(now|empty|infinite|nan|env|builtins|halt|input.*|not|type|length|keys|keys_unsorted|paths)/0"
              + "|(first|last|range|error|isempty|isvalid|add|fromstream|has|path)/1");

  /** The only built-in functions with several arguments that use an object or array as input. */
  private static final Pattern SEEING = Pattern.compile("(setpath|until|while|recurse|JOIN)/2");

  private static final Set<String> MERGE_OPERATORS = Set.of("+", "*", "//");

  private final Set<String> fields;

  /** The functions that the current expression defines, and their parameters, by signature. */
  private final Map<String, JqAst.Function> functions = new HashMap<>();

  private int expansions;
  private boolean isRead;

  /** The paths within a value at which the object may be. Their number and length are limited. */
  public record Places(Set<List<String>> paths) {
    public static final Places NOWHERE = new Places(Set.of());
    public static final Places ROOT = new Places(Set.of(List.of()));

    public Places {
      paths = Set.copyOf(paths);
    }

    public boolean isEmpty() {
      return paths.isEmpty();
    }

    public Places plus(Places other) {
      return other.isEmpty() || paths.size() >= MAX_PATHS
          ? this
          : of(Stream.concat(paths.stream(), other.paths.stream()));
    }

    /** Returns the places in an object that has this value under the key. */
    public Places under(String key) {
      return of(
          paths.stream()
              .filter(it -> it.size() < MAX_DEPTH)
              .map(it -> Stream.concat(Stream.of(key), it.stream()).toList()));
    }

    /** Returns the places of the object's own part at this path. */
    public Places at(List<String> path) {
      return of(paths.stream().map(it -> Stream.concat(it.stream(), path.stream()).toList()));
    }

    /** Returns the places in an array that has this value as an element. */
    public Places inArray() {
      return under(ANY_KEY);
    }

    private static Places of(Stream<List<String>> paths) {
      return new Places(paths.collect(Collectors.toSet()));
    }
  }

  public FieldTracker(Set<String> fields) {
    this.fields = Set.copyOf(fields);
  }

  /** Returns whether anything that was followed so far can read one of the fields. */
  public boolean isRead() {
    return isRead;
  }

  /** Notes that every part of a value is read. */
  public void read(Places value) {
    isRead |= !value.isEmpty();
  }

  /** Notes that a schema checks the fields of this name anywhere in a value. */
  public void check(Places value, String field) {
    isRead |= !value.isEmpty() && fields.contains(field);
  }

  /** Notes the fields that URI templates among a call's arguments take from the input. */
  public void uriTemplates(JsonNode arguments, Places input) {
    isRead |=
        input.paths().contains(List.<String>of())
            && fields.stream().anyMatch(it -> arguments.toString().contains("{" + it + "}"));
  }

  /** Returns the places within any element of a value. */
  public Places element(Places value) {
    return field(value, ANY_KEY);
  }

  /** Returns the places within a field of a value. */
  public Places field(Places value, String key) {
    boolean isAny = key.equals(ANY_KEY);
    isRead |= value.paths().contains(List.<String>of()) && (isAny || fields.contains(key));
    return Places.of(
        value.paths().stream()
            .filter(it -> !it.isEmpty() && (isAny || List.of(key, ANY_KEY).contains(it.getFirst())))
            .map(it -> it.subList(1, it.size())));
  }

  /** Follows the object through {@link Expressions#evaluateFilter}. */
  public Places filter(JsonNode filter, Places input, Map<String, Places> variables) {
    return filter.isTextual()
        ? expression(filter.textValue(), input, variables)
        : template(filter, input, variables);
  }

  /** Follows the object through {@link Expressions#evaluateTemplate}. */
  public Places template(JsonNode template, Places input, Map<String, Places> variables) {
    if (template.isTextual() && Expressions.isExpression(template.textValue())) {
      return expression(template.textValue(), input, variables);
    }
    return union(
        template.isArray()
            ? template.valueStream().map(it -> template(it, input, variables).inArray())
            : template
                .propertyStream()
                .map(it -> template(it.getValue(), input, variables).under(it.getKey())));
  }

  /** Follows the object through {@link Expressions#evaluateExpression}. */
  public Places expression(String text, Places input, Map<String, Places> variables) {
    if (input.isEmpty() && variables.values().stream().allMatch(Places::isEmpty)) {
      return Places.NOWHERE;
    }
    functions.clear();
    expansions = 0;
    try {
      return follow(JqParser.parse(Expressions.unwrap(text)), input, variables);
    } catch (JqLexer.SyntaxException | StackOverflowError _) {
      return Places.NOWHERE; // An expression that cannot be compiled reads nothing.
    }
  }

  private Places follow(JqAst ast, Places input, Map<String, Places> variables) {
    Function<JqAst, Places> of = it -> follow(it, input, variables);
    return switch (ast) {
      case JqAst.Identity _ -> input;
      case JqAst.Literal _, JqAst.Location _, JqAst.Break _ -> Places.NOWHERE;
      case JqAst.Variable it -> variables.getOrDefault(it.name(), Places.NOWHERE);
      case JqAst.Index it -> field(of.apply(it.target()), key(it.key(), of));
      case JqAst.Elements it -> element(of.apply(it.target()));
      case JqAst.Slice it -> {
        readAll(Stream.concat(it.from().stream(), it.to().stream()).map(of));
        yield element(of.apply(it.target())).inArray();
      }
      case JqAst.Pipe it -> follow(it.right(), of.apply(it.left()), variables);
      case JqAst.Comma it -> union(it.parts().stream().map(of));
      case JqAst.ListOf it -> union(it.elements().stream().map(of)).inArray();
      case JqAst.ObjectOf it ->
          union(
              it.entries().stream()
                  .map(entry -> of.apply(entry.value()).under(key(entry.key(), of))));
      case JqAst.Binary it when MERGE_OPERATORS.contains(it.operator()) ->
          of.apply(it.left()).plus(of.apply(it.right()));
      case JqAst.Binary it -> readAll(Stream.of(it.left(), it.right()).map(of));
      case JqAst.Update it -> {
        Places old = of.apply(it.left());
        Places value = follow(it.right(), it.operator().equals("|=") ? old : input, variables);
        yield input.plus(assign(it.left(), value, of));
      }
      case JqAst.If it -> {
        // The object itself is true, whatever its fields hold.
        var _ = of.apply(it.condition());
        yield of.apply(it.thenBranch()).plus(of.apply(it.elseBranch()));
      }
      case JqAst.Try it ->
          of.apply(it.body())
              .plus(
                  union(
                      it.handler().stream()
                          .map(handler -> follow(handler, Places.NOWHERE, variables))));
      case JqAst.Bind it -> {
        Map<String, Places> inner = new HashMap<>(variables);
        Places source = of.apply(it.source());
        it.patterns().forEach(pattern -> bind(pattern, source, inner, of));
        yield follow(it.body(), input, inner);
      }
      case JqAst.Label it -> of.apply(it.body());
      case JqAst.Define it -> {
        define(it.function());
        yield of.apply(it.rest());
      }
      case JqAst.Call it -> call(it, input, variables);
      case JqAst.Format _ -> readAll(Stream.of(input));
      case JqAst.Text it -> readAll(it.parts().stream().map(of));
      case JqAst.Negated it -> of.apply(it.target());
      case JqAst.Reduce it ->
          readAll(
              Stream.of(
                  of.apply(it.source()),
                  of.apply(it.init()),
                  follow(it.update(), Places.NOWHERE, variables)));
      case JqAst.Foreach it ->
          readAll(
              Stream.of(
                  of.apply(it.source()),
                  of.apply(it.init()),
                  follow(new JqAst.Pipe(it.update(), it.extract()), Places.NOWHERE, variables)));
    };
  }

  private void define(JqAst.Function function) {
    functions.put(function.name() + "/" + function.parameters().size(), function);
  }

  private Places call(JqAst.Call call, Places input, Map<String, Places> variables) {
    List<JqAst> arguments = call.arguments();
    String signature = call.name() + "/" + arguments.size();
    JqAst.Function defined = functions.get(signature);
    if (defined != null) {
      return ++expansions > MAX_EXPANSIONS
          ? Places.NOWHERE
          : expand(defined, arguments, input, variables);
    }
    Places first = union(arguments.stream().limit(1).map(it -> follow(it, input, variables)));
    return switch (signature) {
      case "select/1", "debug/0", "debug/1", "stderr/0", "values/0", "objects/0", "del/1" -> input;
      // The second argument gets the results of the first.
      case "any/2", "all/2", "INDEX/2" ->
          readAll(Stream.of(first, follow(arguments.get(1), first, variables)));
      default -> {
        boolean seesInput =
            arguments.size() < 2
                ? !BLIND.matcher(signature).matches()
                : SEEING.matcher(signature).matches();
        read(seesInput ? input.plus(first) : first);
        yield readAll(arguments.stream().skip(1).map(it -> follow(it, input, variables)));
      }
    };
  }

  private Places expand(
      JqAst.Function function, List<JqAst> arguments, Places input, Map<String, Places> variables) {
    Map<String, Places> inner = new HashMap<>(variables);
    for (int i = 0; i < arguments.size(); i++) {
      String name = function.parameters().get(i).replace("$", "");
      inner.merge(name, follow(arguments.get(i), input, variables), Places::plus);
      define(new JqAst.Function(name, List.of(), arguments.get(i)));
    }
    return follow(function.body(), input, inner);
  }

  private Places assign(JqAst path, Places value, Function<JqAst, Places> of) {
    if (path instanceof JqAst.Index it) {
      return assign(it.target(), value.under(key(it.key(), of)), of);
    }
    return path instanceof JqAst.Identity ? value : readAll(Stream.of(value));
  }

  private void bind(
      JqAst.Pattern pattern,
      Places value,
      Map<String, Places> variables,
      Function<JqAst, Places> of) {
    switch (pattern) {
      case JqAst.Pattern.Name it -> variables.merge(it.name(), value, Places::plus);
      case JqAst.Pattern.Items it ->
          it.items().forEach(item -> bind(item, element(value), variables, of));
      case JqAst.Pattern.Fields it -> {
        for (JqAst.Pattern.Field field : it.fields()) {
          Places inner = field(value, key(field.key(), of));
          field.bound().ifPresent(name -> variables.merge(name, inner, Places::plus));
          field.value().ifPresent(nested -> bind(nested, inner, variables, of));
        }
      }
    }
  }

  private String key(JqAst key, Function<JqAst, Places> of) {
    read(of.apply(key));
    return key instanceof JqAst.Literal(JsonNode value)
            && value.isValueNode()
            && !value.asText().startsWith("-")
        ? value.asText()
        : ANY_KEY;
  }

  private Places readAll(Stream<Places> values) {
    values.forEach(this::read);
    return Places.NOWHERE;
  }

  private static Places union(Stream<Places> values) {
    return values.reduce(Places.NOWHERE, Places::plus);
  }
}
