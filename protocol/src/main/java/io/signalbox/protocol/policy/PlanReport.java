package io.signalbox.protocol.policy;

import java.util.List;
import java.util.Optional;

/**
 * How a call compares with one plan. An approval shows it.
 *
 * @param rule the taint rule that asks for the plan
 * @param stated whether a model was to state the plan; otherwise it is a standing plan
 * @param differences empty if the call is planned, or if there is no plan
 * @param failure the reason why the call was judged without a plan
 */
public record PlanReport(
    String rule, boolean stated, List<PlanDifference> differences, Optional<String> failure) {
  public PlanReport {
    differences = List.copyOf(differences);
  }

  /** Returns a copy that quotes neither the user nor the call. */
  public PlanReport withoutContent() {
    return new PlanReport(rule, stated, List.of(), failure.map(_ -> "there is no usable plan"));
  }
}
