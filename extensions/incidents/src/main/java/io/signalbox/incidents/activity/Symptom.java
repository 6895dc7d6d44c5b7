package io.signalbox.incidents.activity;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.rest.agent.JsonDifference;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** The kind and the error code of some trouble. It judges which edits can cause it, and is pure. */
public record Symptom(CallSeries series, ProblemKind kind, String code) {
  /** These errors judge a request or an answer, so no timeout can cause them. */
  private static final Set<String> IN_TIME =
      Set.of(
          "arguments_invalid",
          "authentication_failed",
          "expression_failed",
          "model_not_found",
          "tool_error");

  /** A model fails in these ways whatever it is asked. */
  private static final Set<String> WHATEVER_IS_ASKED =
      Set.of(
          "authentication_failed",
          "provider_quota_exhausted",
          "secret_missing",
          "service_unreachable");

  private static final Set<String> CALLERS = Set.of("agent", "workflow", "crew");

  /** The fields by which a caller's definition selects the models that it reaches. */
  private static final List<String> SELECTORS =
      List.of("model", "fallbacks", "agent", "members", "manager");

  /** How an edit can cause the trouble. Only the edits of the highest level are suspects. */
  enum Influence {
    NONE,
    /** A model reads the changed description, and may act differently. */
    WORDING,
    BEHAVIOUR,
    /** The edit changed the very rule that refused the calls. */
    RULE
  }

  /** An edit without a visible difference, such as that of a secret, counts in full. */
  Influence judge(SuspectFinder.Bodies edit, String resourceKind) {
    if (dependsOnlyOnChoiceOf(resourceKind) && choosesSameModels(edit)) {
      return Influence.NONE;
    }
    boolean isRule = SuspectFinder.RULES.contains(resourceKind);
    Influence influence =
        JsonDifference.between(edit.before(), edit.after()).stream()
            .map(it -> judge(it.pointer().replaceFirst("^(/document)?/([^/]*).*", "$2")))
            .max(Comparator.naturalOrder())
            .orElse(Influence.BEHAVIOUR);
    return isRule && influence == Influence.BEHAVIOUR ? Influence.RULE : influence;
  }

  /** Returns whether only another choice of models by this kind of resource can be the cause. */
  private boolean dependsOnlyOnChoiceOf(String resourceKind) {
    return CALLERS.contains(resourceKind)
        && (code.equals("model_not_found")
            || (series.target().startsWith("model:") && WHATEVER_IS_ASKED.contains(code)));
  }

  /** Any edit may change the result of an expression that computes a model. */
  private static boolean choosesSameModels(SuspectFinder.Bodies edit) {
    return SELECTORS.stream()
        .allMatch(
            field -> {
              Set<JsonNode> before = Set.copyOf(edit.before().findValues(field));
              return before.equals(Set.copyOf(edit.after().findValues(field)))
                  && !before.toString().contains("${");
            });
  }

  private Influence judge(String field) {
    boolean isOfMoney =
        kind == ProblemKind.COST || kind == ProblemKind.LIMIT || code.equals("model_not_priced");
    boolean isChosenByModel = series.target().isEmpty() || code.equals("arguments_invalid");
    return switch (field) {
      case "description" -> isChosenByModel ? Influence.WORDING : Influence.NONE;
      case "summary", "title", "version" -> Influence.NONE;
      case "prices" -> isOfMoney ? Influence.BEHAVIOUR : Influence.NONE;
      case "timeout" -> IN_TIME.contains(code) ? Influence.NONE : Influence.BEHAVIOUR;
      default -> Influence.BEHAVIOUR;
    };
  }
}
