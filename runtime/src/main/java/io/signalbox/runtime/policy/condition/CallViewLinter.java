package io.signalbox.runtime.policy.condition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import io.signalbox.analysis.shell.LocalCallViews;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.SimilarNames;
import io.signalbox.protocol.policy.PolicyLinter;
import io.signalbox.runtime.policy.condition.CallViewLinter.CallViewShape.Choice;
import io.signalbox.runtime.policy.condition.CallViewLinter.CallViewShape.Fields;
import io.signalbox.runtime.policy.condition.CallViewLinter.CallViewShape.Items;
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
import java.util.stream.Stream;

/**
 * Warns of unknown fields and values of {@code shell} and {@code edit}. The compiler does not check
 * them, because a stored policy must keep compiling.
 */
public final class CallViewLinter implements PolicyLinter {
  private static final int MAX_WARNINGS_PER_RULE = 10;
  private static final CallViewShape UNCHECKED = new CallViewShape.Unchecked();
  private static final Map<String, CallViewShape> VARIABLES = CallViewShape.ofVariables();

  @Override
  public List<ValidationError> findWarnings(JsonNode policy) {
    List<ValidationError> warnings = new ArrayList<>();
    for (int i = 0; i < policy.path("rules").size(); i++) {
      String pointer = "/rules/" + i + "/when";
      Set<String> found = new LinkedHashSet<>();
      Optional.ofNullable(policy.at(pointer).textValue())
          .filter(it -> it.contains("shell") || it.contains("edit"))
          .flatMap(CelCondition::parse)
          .ifPresent(it -> new Scope(VARIABLES, found).visit(it));
      if (!policy.path("rules").path(i).path("localTools").isEmpty()
          && CelCondition.reads(policy.at(pointer).asText(), Set.of(CelHistory.NAME))) {
        found.add(
            "reads history, which a local tool does not have, so the rule restricts every local call that reaches this part; remove it or localTools");
      }
      found.stream()
          .limit(MAX_WARNINGS_PER_RULE)
          .forEach(it -> warnings.add(new ValidationError(pointer, it)));
    }
    return warnings;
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
        warnings.add(
            "reads the field '%s', which does not exist; %s"
                .formatted(field, remedy(field, fields.keySet())));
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

  /** The fields and values that a part of the variables {@code shell} and {@code edit} can have. */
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
          "shell", of("shell", sample("Bash", "command", "cat a > b").shell()),
          "edit", of("edit", sample("Write", "file_path", "a").edit()));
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
