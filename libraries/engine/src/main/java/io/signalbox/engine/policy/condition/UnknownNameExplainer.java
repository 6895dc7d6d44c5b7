package io.signalbox.engine.policy.condition;

import io.signalbox.protocol.access.SimilarNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Says what a condition's author probably meant by a name that is no variable. It is pure. */
final class UnknownNameExplainer {
  /** The fields that an author is likely to write without their variable. */
  private static final Map<String, List<String>> FIELDS =
      new TreeMap<>(
          Map.of(
              "principal", List.of("roles", "team", "teams", "endUser", "onBehalfOf"),
              "run", List.of("namespace", "workflow", "labels"),
              "tool", List.of("risk"),
              "usage", List.of("inputTokens", "outputTokens", "costMicros")));

  private static final Set<String> WORDS_FOR_ARGUMENTS = Set.of("args", "input", "params");

  private UnknownNameExplainer() {}

  /**
   * Returns the error as complete sentences.
   *
   * @param hasField whether the condition reads a field of the name
   * @param variables the names that the expression may read
   */
  static String explain(String name, boolean hasField, Set<String> variables) {
    return "The name '%s' is not known. %s You can read %s."
        .formatted(
            name, advise(name, hasField, variables), String.join(", ", new TreeSet<>(variables)));
  }

  private static String advise(String name, boolean hasField, Set<String> variables) {
    if (name.equals(CallFacts.NAME)) {
      return "Only the rules of a policy that declares facts can read them.";
    }
    Optional<String> variable =
        WORDS_FOR_ARGUMENTS.contains(name)
            ? Optional.of("arguments")
            : SimilarNames.closest(name, variables, name.length() > 5 ? 2 : 1);
    if (hasField && variable.isPresent()) {
      return "Did you mean %s?".formatted(variable.get());
    }
    Optional<String> other =
        FIELDS.entrySet().stream()
            .filter(it -> variables.contains(it.getKey()) && it.getValue().contains(name))
            .map(it -> "Did you mean %s.%s? ".formatted(it.getKey(), name))
            .findFirst();
    return other.orElse("")
        + "For an argument of the call, write arguments.%s.".formatted(name)
        + (hasField ? "" : " For a text, write \"%s\" in quotes.".formatted(name));
  }
}
