package io.signalbox.engine.policy.tenant;

import io.signalbox.protocol.approval.ApprovalPolicy;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolTaint;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Compares the safeguards of two versions of a tool. Weakening one is administration. */
public final class ToolSafeguards {
  /** The permission that weakening a safeguard requires. */
  public static final String PERMISSION = "admin:tool:write";

  private static final Set<String> UNCHECKED_ARGUMENT_ROLES = Set.of("detail", "payload");

  private ToolSafeguards() {}

  /** Returns the fields in which the next version protects calls less than the previous one. */
  public static List<String> findWeakened(ToolDefinition previous, ToolDefinition next) {
    Map<String, Boolean> weakened = new LinkedHashMap<>();
    boolean hasApprovers = !previous.approvers().isEmpty();
    // A further approver is a further way to get a call approved.
    List<String> approvers = next.approvers();
    weakened.put(
        "approvers",
        hasApprovers && (approvers.isEmpty() || !previous.approvers().containsAll(approvers)));
    weakened.put("risk", next.risk().compareTo(previous.risk()) < 0);
    weakened.put("onUnknownOutcome", hasApprovers && !resends(previous) && resends(next));
    if (hasApprovers || previous.approval().isPresent()) {
      var before = previous.approval().orElse(ApprovalPolicy.PLAIN);
      compare(before, next.approval().orElse(ApprovalPolicy.PLAIN), weakened);
    }
    compare(previous.trust(), next.trust(), weakened);
    return weakened.keySet().stream().filter(weakened::get).toList();
  }

  private static boolean resends(ToolDefinition tool) {
    return tool.onUnknownOutcome() == OnUnknownOutcome.IDEMPOTENT
        || tool.onUnknownOutcome() == OnUnknownOutcome.PROBE;
  }

  private static void compare(
      ApprovalPolicy previous, ApprovalPolicy next, Map<String, Boolean> weakened) {
    weakened.put("approval.quorum", next.quorum() < previous.quorum());
    weakened.put("approval.reasonRequired", previous.reasonRequired() && !next.reasonRequired());
    weakened.put("approval.excludeOwner", previous.excludeOwner() && !next.excludeOwner());
    weakened.put("approval.delegable", !previous.delegable() && next.delegable());
    weakened.put(
        "approval.expires",
        previous
            .expires()
            .filter(limit -> next.expires().filter(it -> it.compareTo(limit) <= 0).isEmpty())
            .isPresent());
    weakened.put(
        "approval.escalate",
        next.escalate().stream()
            .anyMatch(
                step ->
                    previous.escalate().stream()
                        .noneMatch(
                            it ->
                                it.to().containsAll(step.to())
                                    && it.after().compareTo(step.after()) <= 0)));
  }

  private static void compare(ToolTaint previous, ToolTaint next, Map<String, Boolean> weakened) {
    weakened.put("taint.trusted", !previous.trusted() && next.trusted());
    weakened.put(
        "taint.trustedFields",
        !previous.trusted() && !previous.trustedFields().containsAll(next.trustedFields()));
    weakened.put(
        "taint.knownRecipients", !previous.knownRecipients().containsAll(next.knownRecipients()));
    weakened.put("taint.sensitive", previous.sensitive() && !next.sensitive());
    weakened.put("taint.outside", previous.outside() && !next.outside());
    weakened.put(
        "taint.arguments",
        !checkedArguments(next).containsAll(checkedArguments(previous))
            || !uncheckedArguments(previous).containsAll(uncheckedArguments(next)));
    weakened.put("taint.onTainted", strictness(next) < strictness(previous));
  }

  private static List<Map.Entry<String, String>> checkedArguments(ToolTaint taint) {
    return taint.arguments().entrySet().stream()
        .filter(it -> !UNCHECKED_ARGUMENT_ROLES.contains(it.getValue()))
        .toList();
  }

  private static List<Map.Entry<String, String>> uncheckedArguments(ToolTaint taint) {
    return taint.arguments().entrySet().stream()
        .filter(it -> UNCHECKED_ARGUMENT_ROLES.contains(it.getValue()))
        .toList();
  }

  private static int strictness(ToolTaint taint) {
    return List.of("allow", "", "ask", "block").indexOf(taint.onTainted().orElse(""));
  }
}
