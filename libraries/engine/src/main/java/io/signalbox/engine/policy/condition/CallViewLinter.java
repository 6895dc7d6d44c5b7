package io.signalbox.engine.policy.condition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import io.signalbox.analysis.shell.LocalCallViews;
import io.signalbox.engine.policy.condition.CallViewLinter.CallViewShape.Choice;
import io.signalbox.engine.policy.condition.CallViewLinter.CallViewShape.Fields;
import io.signalbox.engine.policy.condition.CallViewLinter.CallViewShape.Items;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.SimilarNames;
import io.signalbox.protocol.policy.PolicyLinter;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Warns of the unknown fields and values that a condition reads. The compiler does not check them,
 * because a stored policy must keep compiling.
 */
public final class CallViewLinter implements PolicyLinter {
  private static final int MAX_WARNINGS_PER_RULE = 10;
  private static final int MAX_LISTED_ARGUMENTS = 20;
  private static final CallViewShape UNCHECKED = new CallViewShape.Unchecked();
  private static final Map<String, CallViewShape> VARIABLES = CallViewShape.ofVariables();

  @Override
  public List<ValidationError> findWarnings(JsonNode policy, Function<String, JsonNode> tools) {
    List<ValidationError> warnings = new ArrayList<>();
    Map<String, CallViewShape> facts = new TreeMap<>();
    policy
        .path("facts")
        .forEachEntry(
            (name, it) ->
                facts.put(name, shapeOf(tools.apply(it.path("tool").asText()).path("result"))));
    for (int i = 0; i < policy.path("rules").size(); i++) {
      String pointer = "/rules/" + i + "/when";
      Set<String> found = new LinkedHashSet<>();
      Map<String, CallViewShape> variables = new HashMap<>(VARIABLES);
      if (!facts.isEmpty()) {
        variables.put(CallFacts.NAME, new Fields(facts));
      }
      if (policy.at(pointer).asText().contains("arguments")) {
        variables.put("arguments", argumentsOf(policy.path("rules").path(i), tools));
      }
      Optional.ofNullable(policy.at(pointer).textValue())
          .flatMap(CelCondition::parse)
          .ifPresent(it -> new Scope(variables, found).visit(it));
      // This is no slip in the condition, because the names may be those of protected functions.
      if (!policy.path("rules").path(i).path("localTools").isEmpty()
          && CelCondition.reads(policy.at(pointer).asText(), Set.of(CelHistory.NAME))) {
        warnings.add(
            new ValidationError(
                "/rules/" + i + "/localTools",
                "should name only protected functions, because the condition reads history and restricts every call of another local tool that reaches that part"));
      }
      found.stream()
          .limit(MAX_WARNINGS_PER_RULE)
          .forEach(it -> warnings.add(new ValidationError(pointer, it)));
      checkBinds(policy.path("rules").path(i), variables, "/rules/" + i + "/binds", warnings);
    }
    policy.path("facts").forEachEntry((name, _) -> warnings.addAll(checkFact(policy, name, tools)));
    return warnings;
  }

  @Override
  public Optional<String> suggestArguments(JsonNode rule, Function<String, JsonNode> tools) {
    return CelCondition.readsUnknownName(rule.path("when").asText())
            && argumentsOf(rule, tools) instanceof Fields(Map<String, CallViewShape> known)
        ? Optional.of(listArguments(known.keySet()))
        : Optional.empty();
  }

  private static String listArguments(Set<String> names) {
    var listed = names.stream().limit(MAX_LISTED_ARGUMENTS).map(it -> "arguments." + it).toList();
    int others = names.size() - listed.size();
    return "The rule's tools have %s%s."
        .formatted(String.join(", ", listed), others > 0 ? " and " + others + " more" : "");
  }

  /** A fact that limits the arguments, such as a balance, is usually moved by other calls. */
  private static void checkBinds(
      JsonNode rule,
      Map<String, CallViewShape> variables,
      String pointer,
      List<ValidationError> warnings) {
    String when = rule.path("when").asText();
    if (rule.path("effect").asText().equals("ask")
        && !rule.hasNonNull("binds")
        && CelCondition.reads(when, Set.of(CallFacts.NAME))
        && CelCondition.reads(when, Set.of("arguments"))) {
      warnings.add(
          new ValidationError(
              pointer,
              "is missing, so any change of a fact that the condition reads asks again, and a value that keeps moving never lets the call through; list the values that an approval binds, or write []"));
    }
    for (int i = 0; i < rule.path("binds").size(); i++) {
      Set<String> found = new LinkedHashSet<>();
      CelCondition.parse(rule.path("binds").path(i).asText())
          .ifPresent(new Scope(variables, found)::visit);
      for (String message : found) {
        warnings.add(new ValidationError(pointer + "/" + i, message));
      }
    }
  }

  /** A fact's arguments must be those of its tool, and read those of the rules that use it. */
  private static List<ValidationError> checkFact(
      JsonNode policy, String name, Function<String, JsonNode> tools) {
    JsonNode fact = policy.path("facts").path(name);
    Map<String, CallViewShape> variables = new HashMap<>(VARIABLES);
    policy
        .path("rules")
        .valueStream()
        .filter(it -> it.path("when").asText().contains("facts." + name))
        .map(it -> argumentsOf(it, tools))
        .reduce(CallViewLinter::union)
        .ifPresent(it -> variables.put("arguments", it));
    JsonNode schema = tools.apply(fact.path("tool").asText()).path("parameters");
    CallViewShape parameters = shapeOf(schema);
    List<ValidationError> warnings = new ArrayList<>();
    for (JsonNode required : schema.path("required")) {
      if (!fact.path("arguments").has(required.asText())) {
        warnings.add(
            new ValidationError(
                "/facts/" + name + "/arguments/" + required.asText(),
                "is missing, and the tool requires it"));
      }
    }
    for (var argument : fact.path("arguments").properties()) {
      Set<String> found = new LinkedHashSet<>();
      if (parameters instanceof Fields(Map<String, CallViewShape> known)
          && !known.containsKey(argument.getKey())) {
        found.add("is not a parameter of the tool; " + remedy(argument.getKey(), known.keySet()));
      }
      CelCondition.parse(argument.getValue().asText())
          .ifPresent(new Scope(variables, found)::visit);
      String pointer = "/facts/" + name + "/arguments/" + argument.getKey();
      found.forEach(it -> warnings.add(new ValidationError(pointer, it)));
    }
    return warnings;
  }

  /** A rule's arguments are known if it names only gateway tools whose schemas list them. */
  private static CallViewShape argumentsOf(JsonNode rule, Function<String, JsonNode> tools) {
    if (!rule.path("localTools").isEmpty()) {
      return UNCHECKED;
    }
    return rule.path("tools")
        .valueStream()
        .map(it -> shapeOf(tools.apply(it.asText()).path("parameters")))
        .reduce(CallViewLinter::union)
        .orElse(UNCHECKED);
  }

  /** A schema that lists no properties, or that has further ones elsewhere, may have any. */
  private static CallViewShape shapeOf(JsonNode schema) {
    if (Stream.of("$ref", "allOf", "anyOf", "oneOf", "then", "patternProperties")
            .anyMatch(schema::has)
        || schema.path("additionalProperties").isObject()
        || schema.path("additionalProperties").booleanValue()) {
      return UNCHECKED;
    }
    if (schema.path("items").isObject()) {
      return new Items(shapeOf(schema.path("items")));
    }
    Map<String, CallViewShape> fields = new TreeMap<>();
    schema.path("properties").forEachEntry((name, it) -> fields.put(name, shapeOf(it)));
    return fields.isEmpty() ? UNCHECKED : new Fields(fields);
  }

  private static CallViewShape union(CallViewShape one, CallViewShape other) {
    if (one instanceof Fields first && other instanceof Fields second) {
      Map<String, CallViewShape> fields = new TreeMap<>(first.byName());
      second.byName().forEach((name, it) -> fields.merge(name, it, CallViewLinter::union));
      return new Fields(fields);
    }
    return one.equals(other) ? one : UNCHECKED;
  }

  private record Scope(Map<String, CallViewShape> variables, Set<String> warnings) {
    /** Checks an expression, and returns the shape of its value. */
    CallViewShape visit(CelExpr expression) {
      return switch (expression.getKind()) {
        case IDENT -> variables.getOrDefault(expression.ident().name(), UNCHECKED);
        case SELECT -> select(visit(expression.select().operand()), expression.select().field());
        case CALL -> call(expression.call());
        case COMPREHENSION -> loop(expression.comprehension());
        case LIST ->
            new Items(first(expression.list().elements().stream().map(this::visit).toList()));
        default -> UNCHECKED;
      };
    }

    private CallViewShape select(CallViewShape owner, String field) {
      if (!(owner instanceof Fields(Map<String, CallViewShape> fields))) {
        return UNCHECKED;
      }
      if (!fields.containsKey(field)) {
        String remedy = remedy(field, fields.keySet());
        // A guess may be wrong, and no manual lists the arguments of a tool.
        boolean isGuess = SimilarNames.closest(field, fields.keySet(), 2).isPresent();
        if (isGuess && owner.equals(variables.get("arguments"))) {
          remedy += " " + listArguments(fields.keySet());
        }
        warnings.add("reads the field '%s', which does not exist; %s".formatted(field, remedy));
      }
      return fields.getOrDefault(field, UNCHECKED);
    }

    /** The step of {@code map} and {@code filter} appends to a list, so it has their shape. */
    private CallViewShape loop(CelExpr.CelComprehension loop) {
      Map<String, CallViewShape> inner = new HashMap<>(variables);
      inner.put(loop.iterVar(), itemOf(visit(loop.iterRange())));
      return new Scope(inner, warnings).visit(loop.loopStep());
    }

    private CallViewShape call(CelExpr.CelCall call) {
      call.target().ifPresent(this::visit);
      List<CelExpr> arguments = call.args();
      List<CallViewShape> shapes = arguments.stream().map(this::visit).toList();
      return switch (call.function()) {
        case "_+_", "_?_:_" -> first(shapes);
        case "_[_]" ->
            texts(arguments.getLast())
                .findFirst()
                .map(field -> select(shapes.getFirst(), field))
                .orElseGet(() -> itemOf(shapes.getFirst()));
        case "_==_", "_!=_", "@in" -> {
          if (call.function().equals("@in")) {
            texts(arguments.getFirst()).forEach(field -> select(shapes.getLast(), field));
          }
          compare(shapes.getFirst(), arguments.getLast());
          compare(shapes.getLast(), arguments.getFirst());
          yield UNCHECKED;
        }
        default -> UNCHECKED;
      };
    }

    private void compare(CallViewShape shape, CelExpr other) {
      if ((shape instanceof Items items ? items.item() : shape) instanceof Choice choice) {
        // The operation of a call that touches no file is empty.
        texts(other)
            .filter(it -> !it.isEmpty() && !choice.values().contains(it))
            .map(
                it ->
                    "compares %s with '%s', which never occurs; %s"
                        .formatted(choice.field(), it, remedy(it, choice.values())))
            .forEach(warnings::add);
      }
    }
  }

  private static CallViewShape first(List<CallViewShape> shapes) {
    return shapes.stream().filter(it -> !it.equals(UNCHECKED)).findFirst().orElse(UNCHECKED);
  }

  private static CallViewShape itemOf(CallViewShape shape) {
    return shape instanceof Items items ? items.item() : UNCHECKED;
  }

  private static Stream<String> texts(CelExpr expression) {
    if (expression.getKind() == CelExpr.ExprKind.Kind.LIST) {
      return expression.list().elements().stream().flatMap(CallViewLinter::texts);
    }
    return expression.getKind() == CelExpr.ExprKind.Kind.CONSTANT
            && expression.constant().getKind() == CelConstant.Kind.STRING_VALUE
        ? Stream.of(expression.constant().stringValue())
        : Stream.empty();
  }

  private static String remedy(String name, Collection<String> known) {
    return SimilarNames.closest(name, known, 2)
        .map(it -> "did you mean '" + it + "'?")
        .orElseGet(() -> "use one of " + String.join(", ", known));
  }

  /** The fields and values that a variable, or a part of one, can have. */
  sealed interface CallViewShape {
    /** A value about which nothing is known. */
    record Unchecked() implements CallViewShape {}

    /** An object that always has exactly these fields. */
    record Fields(Map<String, CallViewShape> byName) implements CallViewShape {}

    /** A list. */
    record Items(CallViewShape item) implements CallViewShape {}

    /** A text from a fixed list. */
    record Choice(String field, List<String> values) implements CallViewShape {}

    /** Reads the fields from the views of sample calls, so that they follow the analysis. */
    static Map<String, CallViewShape> ofVariables() {
      return Map.of(
          "shell",
          of("shell", sample("Bash", "command", "cat a > b").shell()),
          "edit",
          of("edit", sample("Write", "file_path", "a").edit()),
          "principal",
          named("id", "kind", "roles", "onBehalfOf", "owner", "team", "teams", "endUser"),
          "agent",
          named("name"),
          "run",
          named("id", "namespace", "workflow", "version", "labels"),
          "tool",
          new Fields(
              new TreeMap<>(
                  Map.of(
                      "name",
                      new Unchecked(),
                      "kind",
                      new Unchecked(),
                      "risk",
                      new Choice("risk", List.of("read", "write", "destructive"))))),
          "action",
          named("amount", "unit"),
          "usage",
          named("calls", "inputTokens", "outputTokens", "costMicros"),
          "job",
          named("changed", "earlier"),
          "taint",
          named(
              "known",
              "steered",
              "call",
              "arguments",
              "untrusted",
              "sensitive",
              "sources",
              "sensitiveSources"));
    }

    private static CallViewShape named(String... names) {
      Map<String, CallViewShape> fields = new TreeMap<>();
      Stream.of(names).forEach(it -> fields.put(it, new Unchecked()));
      return new Fields(fields);
    }

    private static LocalCallViews sample(String tool, String argument, String value) {
      return LocalCallViews.of(tool, Json.object().put(argument, value), Optional.empty());
    }

    private static CallViewShape of(String field, Object sample) {
      if (field.equals("actions")) {
        return new Items(new Choice(field, actions()));
      }
      if (field.equals("operation")) {
        return new Choice(field, List.of("read", "write", "delete", "use"));
      }
      if (sample instanceof Map<?, ?> object) {
        Map<String, CallViewShape> fields = new TreeMap<>();
        object.forEach((name, value) -> fields.put(name.toString(), of(name.toString(), value)));
        return new Fields(fields);
      }
      return sample instanceof List<?> list && !list.isEmpty()
          ? new Items(of(field, list.getFirst()))
          : new Unchecked();
    }

    /** Returns the actions that the table of programs defines. */
    private static List<String> actions() {
      try (InputStream in = LocalCallViews.class.getResourceAsStream("programs.yaml")) {
        JsonNode actions = new YAMLMapper().readTree(in).required("actions");
        return actions.propertyStream().map(Map.Entry::getKey).toList();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
