package io.signalbox.http.rest.support;

import io.signalbox.protocol.access.TeamNames;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.quota.Budget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds budget scopes that no call can match. Only new budgets are checked, so stored ones still
 * load.
 *
 * @param providers the names of the model providers, or none if they are not known
 */
public record BudgetScopeValidator(Set<String> providers) {
  /** The kinds of principal that can start a run. */
  private static final List<String> PRINCIPAL_KINDS =
      List.of("service", "user", "agent", "hook", "schedule", "event", "system");

  public BudgetScopeValidator {
    providers = Set.copyOf(providers);
  }

  /** Returns the reasons why the scope never matches, as continuations of the field's name. */
  public List<String> findErrors(Map<String, String> scope) {
    List<String> errors = new ArrayList<>();
    for (var entry : new TreeMap<>(scope).entrySet()) {
      String prefix = "never matches " + entry.getKey() + ":" + entry.getValue() + ": ";
      findError(entry.getKey(), entry.getValue()).ifPresent(it -> errors.add(prefix + it));
    }
    if (scope.containsKey(Budget.TOOL) && scope.containsKey(Budget.MODEL)) {
      errors.add("never matches, because no call has both a tool and a model: use two budgets");
    }
    if (scope.containsKey(Budget.TOOL) && scope.containsKey(Budget.TAG)) {
      errors.add("never matches, because only model calls have tags: remove the tool");
    }
    if (scope.containsKey(Budget.END_USER)
        && !scope.containsKey(Budget.TEAM)
        && !scope.containsKey(Budget.KEY)) {
      errors.add(
          "needs a team or a key besides endUser, because the names of end users belong to a team");
    }
    return errors;
  }

  private Optional<String> findError(String dimension, String value) {
    boolean isEachPerson = dimension.equals(Budget.KEY) && value.equals(Budget.EACH_PERSON);
    if (value.equals(Budget.EACH) || isEachPerson || value.isBlank()) {
      return Optional.empty();
    }
    if (value.contains(Budget.EACH)) {
      return Optional.of(
          "patterns are not supported, so write a whole name or * alone, or key:user:* for each person");
    }
    if (!value.equals(value.strip())) {
      return Optional.of("remove the spaces around the name");
    }
    return switch (dimension) {
      case Budget.TEAM -> findTeamError(value);
      case Budget.KEY -> findKeyError(value);
      case Budget.MODEL -> findModelError(value);
      case Budget.TAG ->
          Optional.of("a tag whose value is its name counts under the name alone")
              .filter(_ -> value.matches("([^=]+)=\\1"));
      default -> Optional.empty();
    };
  }

  private static Optional<String> findTeamError(String team) {
    return TeamNames.isValid(team)
        ? Optional.empty()
        : Optional.of("write only the team's name, such as team:support for service:support/bot");
  }

  private static Optional<String> findKeyError(String principal) {
    String[] parts = principal.split(":", 2);
    return parts.length == 2 && PRINCIPAL_KINDS.contains(parts[0]) && !parts[1].isEmpty()
        ? Optional.empty()
        : Optional.of(
            "write the principal as KIND:NAME, such as key:service:billing, where KIND is one of "
                + PRINCIPAL_KINDS);
  }

  private Optional<String> findModelError(String model) {
    if (model.startsWith(ModelRoute.PREFIX)) {
      return Optional.of("a call counts for the model that its route chose, so name that model");
    }
    String[] parts = model.split("/", 2);
    if (parts.length < 2 || parts[0].isEmpty() || parts[1].isEmpty()) {
      return Optional.of("write the model as PROVIDER/MODEL, such as model:openai/gpt-5-mini");
    }
    return providers.isEmpty() || providers.contains(parts[0])
        ? Optional.empty()
        : Optional.of("the provider must be one of " + new TreeSet<>(providers));
  }
}
