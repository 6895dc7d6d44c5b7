package io.signalbox.runtime.policy;

import java.util.List;

/**
 * Says whether calls of a tool wait for approval because of its approvers or the policies. Taint
 * tracking and guardrails may hold further calls, and a standing grant may answer a request.
 *
 * @param when {@code always}, {@code conditional}, {@code never}, or {@code denied} if the policies
 *     allow no call
 * @param rules the rules that ask or may ask
 */
public record ApprovalNeed(String when, List<String> approvers, List<String> rules) {
  public ApprovalNeed {
    approvers = List.copyOf(approvers);
    rules = List.copyOf(rules);
  }
}
