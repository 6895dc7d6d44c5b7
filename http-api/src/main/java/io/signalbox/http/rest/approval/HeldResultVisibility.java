package io.signalbox.http.rest.approval;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.run.ApprovalView;

/** Shows a result that a guardrail holds only to its approvers, until it has been approved. */
final class HeldResultVisibility {
  private HeldResultVisibility() {}

  /** Returns the approval as the reader may see it. */
  static JsonNode toJson(ApprovalView approval, Principal reader) {
    ObjectNode json = (ObjectNode) Json.tree(approval);
    if (approval.concernsLocalCall()) {
      json.put(ApprovalView.LOCAL_FIELD, true);
    }
    // Only the approvals that guardrails request name a call and have no terms.
    boolean isGuardrailHold = approval.tool().isPresent() && approval.terms().isEmpty();
    return !isGuardrailHold || approval.status().equals("approved") || isApprover(approval, reader)
        ? json
        : json.set("details", HeldResults.conceal(approval.details()));
  }

  private static boolean isApprover(ApprovalView approval, Principal reader) {
    return reader.localAdmin()
        || (!reader.id().equals(approval.requestedBy()) && approval.asks(reader));
  }
}
