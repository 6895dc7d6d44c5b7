package io.signalbox.agents.guardrail.enforcement;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.guardrail.GuardrailAction;
import io.signalbox.protocol.guardrail.GuardrailFinding;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.text.pii.PseudonymText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Builds the outcome of a call or message that a guardrail stops. The gateway itself refuses it.
 */
public final class GuardrailRefusals {
  private static final Optional<Duration> RETRY_AFTER = Optional.of(Duration.ofSeconds(2));

  private GuardrailRefusals() {}

  /**
   * Returns a definite failure that names the guardrail of the most severe finding as the refusing
   * rule. It is retryable if only the outage of a service blocks the content.
   */
  public static Outcome.Failed toOutcome(Optional<GuardrailReport> report, String reason) {
    if (report.filter(GuardrailRefusals::isCausedByOutage).isPresent()) {
      String detail =
          "A guardrail service is unavailable, so the content was not checked. Retry later. Cause: "
              + reason;
      return unavailable(detail, rule(report));
    }
    return notAllowed(reason, rule(report));
  }

  static Outcome.Failed unresolved(String pseudonym) {
    return notAllowed(PseudonymText.explain(pseudonym), PseudonymText.RULE);
  }

  static Outcome.Failed unavailable(String detail, String rule) {
    WorkflowError error =
        WorkflowError.standard("communication", 503, "Unavailable", detail, "")
            .withRule(rule)
            .withCode(ErrorCode.UNAVAILABLE)
            .withRetryAfter(RETRY_AFTER);
    return new Outcome.Failed("communication", 503, detail, RETRY_AFTER, Optional.of(error));
  }

  private static Outcome.Failed notAllowed(String reason, String rule) {
    WorkflowError error = WorkflowError.standard("authorization", 403, "Not allowed", reason, "");
    return new Outcome.Failed(
        "authorization", 403, reason, Optional.empty(), Optional.of(error.withRule(rule)));
  }

  /** Returns the name of the rule that refuses, which is that of the most severe finding. */
  public static String rule(Optional<GuardrailReport> report) {
    var first = report.stream().flatMap(it -> it.findings().stream()).findFirst();
    return first.map(it -> "guardrail:" + it.guardrail()).orElse("guardrail");
  }

  private static boolean isCausedByOutage(GuardrailReport report) {
    List<GuardrailFinding> blocking =
        report.findings().stream().filter(it -> it.action() == GuardrailAction.BLOCK).toList();
    return !blocking.isEmpty() && blocking.stream().allMatch(GuardrailRefusals::isOutage);
  }

  /**
   * Returns whether the finding stands for a temporary failure of its service. The failures of a
   * judge are left out, because released clients expect a refusal for them.
   */
  private static boolean isOutage(GuardrailFinding finding) {
    return !finding.detector().equals("judge")
        && finding
            .rule()
            .matches(
                Pattern.quote(finding.detector()) + "-(unreachable|interrupted|408|429|5\\d\\d)");
  }
}
