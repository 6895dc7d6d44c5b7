package io.signalbox.runtime.run.effect;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.runtime.run.state.CallEventApplier;
import io.signalbox.runtime.run.state.RunStartInfo;
import java.util.Optional;

/**
 * Removes approvers, rules and reasons from the outcomes that an agent gets while it talks to the
 * holder of a browser token, because its model could repeat them. The run's history keeps them. It
 * is pure.
 */
final class EndUserOutcomes {
  /** The rule that stands for every other, so that the outcome still counts as a refusal. */
  private static final String RULE = "undisclosed";

  private static final String WITHHELD = "withheld";

  private EndUserOutcomes() {}

  /** Returns the outcome as the run's agents may see it. */
  static Outcome of(RunStartInfo startInfo, Outcome outcome) {
    if (!startInfo.repliesToBrowser()) {
      return outcome;
    }
    return switch (outcome) {
      case Outcome.Failed it ->
          describeRefusal(it)
              .<Outcome>map(
                  text -> CallEventApplier.refusal(text, "", RULE).withCode(it.errorCode()))
              .orElse(it);
      case Outcome.Succeeded it when it.result().size() == 1 && it.result().has(WITHHELD) ->
          new Outcome.Succeeded(
              Json.object().put(WITHHELD, "The call was made, but its result cannot be shown."),
              it.usage());
      case Outcome.Succeeded _, Outcome.Unknown _, Outcome.Absent _ -> outcome;
    };
  }

  private static Optional<String> describeRefusal(Outcome.Failed failure) {
    if (failure.limited().isPresent() || failure.errorCode() == ErrorCode.CONNECTION_REQUIRED) {
      return Optional.of("This call cannot be made at the moment.");
    }
    return failure
        .error()
        .flatMap(WorkflowError::rule)
        .map(
            rule ->
                rule.equals("tool-approvers")
                    ? "This call was not approved, so it was not made."
                    : "This call is not allowed.");
  }
}
