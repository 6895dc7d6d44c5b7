package io.signalbox.http.rest.approval;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.approval.UserRequest;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.run.ApprovalView;

/**
 * Limits what the reader of an approval sees. A result that a guardrail holds is shown only to its
 * approvers until it is approved. The user's request and the end user are shown to them, and to
 * those who may read the run.
 */
final class ApprovalVisibility {
  private ApprovalVisibility() {}

  /** Returns the approval as the reader may see it. */
  static JsonNode toJson(ApprovalView approval, Principal reader) {
    ObjectNode json = (ObjectNode) Json.tree(approval);
    if (approval.concernsLocalCall()) {
      json.put(ApprovalView.LOCAL_FIELD, true);
    }
    // Only the approvals that guardrails request name a call and have no terms.
    boolean isGuardrailHold = approval.tool().isPresent() && approval.terms().isEmpty();
    JsonNode details =
        !isGuardrailHold || approval.status().equals("approved") || isApprover(approval, reader)
            ? approval.details()
            : HeldResults.conceal(approval.details());
    return json.set(
        "details",
        approval.tool().isEmpty() || mayReadRequest(approval, reader)
            ? details
            : withoutRequest(details));
  }

  /** The routes have checked the run's owner and namespace, but not the permission to read runs. */
  private static boolean mayReadRequest(ApprovalView approval, Principal reader) {
    // The messages of an outside agent are in its thread, which has a permission of its own.
    String permission =
        approval.details().has(UserRequest.REFERENCE_FIELD) ? "thread:read" : "run:read";
    return isApprover(approval, reader)
        || reader.id().equals(approval.requestedBy())
        || reader.rights().allowsInAllNamespaces(permission);
  }

  /** Large details are a blob reference, which would give access to the request. */
  private static JsonNode withoutRequest(JsonNode details) {
    ObjectNode visible =
        details instanceof ObjectNode fields ? Json.object().setAll(fields) : Json.object();
    UserRequest.removeFrom(visible);
    return visible.without(ApprovalView.END_USER_FIELD);
  }

  private static boolean isApprover(ApprovalView approval, Principal reader) {
    return reader.localAdmin()
        || (!reader.id().equals(approval.requestedBy()) && approval.asks(reader));
  }
}
