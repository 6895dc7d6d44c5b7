package io.signalbox.agents.guardrail.enforcement;

import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.WorkflowError;
import java.util.Optional;

/**
 * Builds the outcome of a call or message that a guardrail stops. The gateway itself refuses it.
 */
public final class GuardrailRefusals {
  private GuardrailRefusals() {}

  /**
   * Returns a definite failure that names the guardrail of the most severe finding as the refusing
   * rule.
   */
  public static Outcome.Failed toOutcome(Optional<GuardrailReport> report, String reason) {

    return new Outcome.Failed(
        "authorization",
        403,
        reason,
        Optional.empty(),
        Optional.of(
            WorkflowError.standard("authorization", 403, "Not allowed", reason, "")
                .withRule(rule(report))));
  }

  /** Returns the name of the rule that refuses, which is that of the most severe finding. */
  public static String rule(Optional<GuardrailReport> report) {
    return report.stream()
        .flatMap(it -> it.findings().stream())
        .findFirst()
        .map(it -> "guardrail:" + it.guardrail())
        .orElse("guardrail");
  }
}
