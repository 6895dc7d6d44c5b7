package io.signalbox.incidents.activity;

import io.signalbox.http.rest.agent.JsonDifference;
import java.util.Comparator;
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
  Influence judge(SuspectFinder.Bodies edit, boolean isRule) {
    Influence influence =
        JsonDifference.between(edit.before(), edit.after()).stream()
            .map(it -> judge(it.pointer().replaceFirst("^(/document)?/([^/]*).*", "$2")))
            .max(Comparator.naturalOrder())
            .orElse(Influence.BEHAVIOUR);
    return isRule && influence == Influence.BEHAVIOUR ? Influence.RULE : influence;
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
