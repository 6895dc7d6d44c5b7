package io.signalbox.protocol.run;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/**
 * The approval that a recorded call needed.
 *
 * @param decision {@code approved}, {@code rejected}, {@code expired}, {@code granted} for a
 *     standing grant, or {@code open} if it was never decided
 * @param rules the rules that required it
 * @param edited the arguments with which the approver replaced the agent's
 */
public record RecordedApproval(String decision, List<String> rules, Optional<JsonNode> edited) {
  /** The rule of an approval that a guardrail required. */
  public static final String GUARDRAIL = "guardrail";

  /** The rule of an approval that only a restart of the agent required. */
  public static final String RESTART = "job-changed-effect";

  public RecordedApproval {
    rules = List.copyOf(rules);
  }

  /** Returns whether a replay under the same policies needs this approval too. */
  public boolean followsFromPolicy() {
    return rules.stream().anyMatch(it -> !it.equals(GUARDRAIL) && !it.equals(RESTART));
  }

  /** Returns whether the call was let through. */
  public boolean allowsCall() {
    return decision.equals("approved") || decision.equals("granted");
  }
}
