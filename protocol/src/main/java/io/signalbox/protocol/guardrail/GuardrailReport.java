package io.signalbox.protocol.guardrail;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * The result of applying guardrails to a call or message. It is journalled with the outcome.
 *
 * @param approvers the people or roles who may approve held content
 * @param micros the duration of the inspection in microseconds
 */
public record GuardrailReport(
    Verdict verdict, List<GuardrailFinding> findings, List<String> approvers, long micros) {
  /**
   * The maximum number of findings reported for one piece of content. Further findings are dropped.
   */
  public static final int MAX_FINDINGS = 100;

  public GuardrailReport {
    findings = List.copyOf(findings.subList(0, Math.min(MAX_FINDINGS, findings.size())));
    approvers = List.copyOf(approvers);
  }

  /** Whether the content was passed, blocked or held for approval. */
  public enum Verdict {
    @JsonProperty("passed")
    PASSED,
    @JsonProperty("blocked")
    BLOCKED,
    @JsonProperty("held")
    HELD
  }

  /** Returns the names of the guardrails that ask for a review. */
  public List<String> askingGuardrails() {
    return findings.stream()
        .filter(it -> it.action() == GuardrailAction.ASK)
        .map(GuardrailFinding::guardrail)
        .distinct()
        .toList();
  }
}
