package io.signalbox.engine.policy.condition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.common.values.NullValue;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.policy.Policy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The facts of one policy, with the expressions of their arguments compiled. */
final class CompiledFacts {
  /** Stands for each value of a fact whose lookup has failed. */
  static final String UNREADABLE = "(could not be read)";

  /** These do not change while a call waits, so a lookup can be recognized when it has ended. */
  private static final Set<String> ARGUMENT_VARIABLES = Set.of("arguments", "principal", "tool");

  /** These are known only when a call is requested, which is before its facts are read. */
  private static final Set<String> EARLY_VARIABLES = Set.of("taint", "job");

  /** A larger number has lost digits, and may name another record. */
  private static final double MAX_EXACT_NUMBER = 0x1p53;

  private static final Pattern BOUND = Pattern.compile("facts(\\.\\w{1,64}){1,10}");

  private final Policy policy;
  private final Map<String, Map<String, CelCondition>> arguments = new HashMap<>();

  /** Compiles the facts, and adds their errors to the list. */
  CompiledFacts(Policy policy, List<ValidationError> errors) {
    this.policy = policy;
    policy
        .facts()
        .forEach(
            (name, fact) -> {
              Map<String, CelCondition> compiled = new TreeMap<>();
              fact.arguments()
                  .forEach(
                      (argument, text) -> {
                        try {
                          compiled.put(argument, compileArgument(text));
                        } catch (CelCondition.ConditionException e) {
                          errors.add(
                              new ValidationError(
                                  "/facts/" + name + "/arguments/" + argument, e.reason()));
                        }
                      });
              arguments.put(name, compiled);
            });
  }

  private static CelCondition compileArgument(String text) throws CelCondition.ConditionException {
    CelCondition value = CelCondition.compileValue(text, ARGUMENT_VARIABLES);
    if (!ARGUMENT_VARIABLES.containsAll(value.variables())) {
      throw new CelCondition.ConditionException("may read only arguments, principal and tool");
    }
    return value;
  }

  /** Returns the values that a condition reads, each as the name of a fact followed by fields. */
  List<List<String>> findPaths(CelCondition when) throws CelCondition.ConditionException {
    if (policy.facts().isEmpty() || !when.variables().contains(CallFacts.NAME)) {
      return List.of();
    }
    if (!Collections.disjoint(when.variables(), EARLY_VARIABLES)) {
      throw new CelCondition.ConditionException(
          "cannot read facts together with taint or job; write two rules");
    }
    Set<List<String>> paths = new LinkedHashSet<>();
    for (CelNavigableExpr node : CelNavigableExpr.fromExpr(when.expression()).allNodes().toList()) {
      if (node.expr().identOrDefault().name().equals(CallFacts.NAME)) {
        paths.add(pathFrom(node));
      }
    }
    return List.copyOf(paths);
  }

  /** Returns the values that a rule's approval binds, in the same form. */
  List<List<String>> findBound(Policy.Rule rule, Optional<CelCondition> when)
      throws CelCondition.ConditionException {
    List<List<String>> paths = new ArrayList<>();
    for (String name : rule.binds().orElse(List.of())) {
      List<String> parts = List.of(name.split("\\.", -1));
      if (!BOUND.matcher(name).matches() || !policy.facts().containsKey(parts.get(1))) {
        throw new CelCondition.ConditionException(
            "holds '%s', but must name a value as facts.NAME.FIELD, where NAME is one of %s"
                .formatted(name, policy.facts().keySet()));
      }
      if (when.filter(it -> !Collections.disjoint(it.variables(), EARLY_VARIABLES)).isPresent()) {
        throw new CelCondition.ConditionException(
            "cannot be combined with a condition that reads taint or job; write two rules");
      }
      paths.add(parts.subList(1, parts.size()));
    }
    return paths;
  }

  private List<String> pathFrom(CelNavigableExpr variable) throws CelCondition.ConditionException {
    List<CelExpr.CelSelect> fields =
        Stream.iterate(variable.parent(), Optional::isPresent, it -> it.orElseThrow().parent())
            .map(Optional::orElseThrow)
            .takeWhile(it -> it.getKind() == CelExpr.ExprKind.Kind.SELECT)
            .map(it -> it.expr().select())
            .toList();
    // A test for the fact itself would let a failed lookup permit the call.
    if (fields.isEmpty()
        || fields.getFirst().testOnly()
        || !policy.facts().containsKey(fields.getFirst().field())) {
      throw new CelCondition.ConditionException(
          "must read a fact as facts.NAME, without has(), where NAME is one of "
              + policy.facts().keySet());
    }
    return fields.stream().map(CelExpr.CelSelect::field).toList();
  }

  /** Returns the lookup of a fact, unless its arguments cannot be computed for this call. */
  Optional<CallFacts.Lookup> findLookup(String name, Map<String, Object> variables) {
    ObjectNode computed = Json.object();
    try {
      for (var argument : Objects.requireNonNull(arguments.get(name)).entrySet()) {
        computed.set(argument.getKey(), toJson(argument.getValue().compute(variables)));
      }
    } catch (CelCondition.ConditionException _) {
      return Optional.empty();
    }
    return Optional.of(
        new CallFacts.Lookup(Objects.requireNonNull(policy.facts().get(name)).tool(), computed));
  }

  private static JsonNode toJson(Object value) throws CelCondition.ConditionException {
    if (value instanceof List<?> list) {
      ArrayNode items = Json.MAPPER.createArrayNode();
      for (Object item : list) {
        items.add(toJson(item));
      }
      return items;
    }
    if (value instanceof Map<?, ?> map) {
      ObjectNode fields = Json.object();
      for (var field : map.entrySet()) {
        fields.set(field.getKey().toString(), toJson(field.getValue()));
      }
      return fields;
    }
    if (value instanceof NullValue) {
      return NullNode.getInstance();
    }
    if (value instanceof String
        || value instanceof Long
        || value instanceof Boolean
        || (value instanceof Double number && Math.abs(number) < MAX_EXACT_NUMBER)) {
      return Json.tree(value);
    }
    throw new CelCondition.ConditionException("it has no exact form in JSON");
  }

  /** Returns the facts on these paths that are known, by name. */
  ObjectNode read(List<List<String>> paths, Map<String, Object> variables) {
    ObjectNode known = Json.object();
    for (String name : paths.stream().map(List::getFirst).distinct().toList()) {
      if (variables.get(CallFacts.NAME) instanceof CallFacts.Given(JsonNode byName)) {
        byName.optional(name).ifPresent(it -> known.set(name, it));
      } else if (variables.get(CallFacts.NAME) instanceof CallFacts.Read(var results)) {
        findLookup(name, variables)
            .flatMap(
                lookup -> results.stream().filter(it -> it.lookup().isSameAs(lookup)).findFirst())
            .ifPresent(it -> known.set(name, it.value()));
      }
    }
    return known;
  }

  /** Returns the value of each path, as people are shown it. A missing field is null. */
  static ObjectNode describe(List<List<String>> paths, ObjectNode known) {
    ObjectNode values = Json.object();
    for (List<String> path : paths) {
      JsonNode value =
          known.has(path.getFirst())
              ? known.at("/" + String.join("/", path))
              : TextNode.valueOf(UNREADABLE);
      values.set(String.join(".", path), value.isMissingNode() ? NullNode.getInstance() : value);
    }
    return values;
  }
}
