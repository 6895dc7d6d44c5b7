package io.signalbox.runtime.view;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.run.state.ApprovalEventApplier;
import java.time.Instant;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Applies an event to the approvals of its run. */
final class ApprovalProjection {
  private ApprovalProjection() {}

  /** Puts the updated approval that the event concerns into {@code approvals}. */
  static void apply(RunEvent event, RunId run, Instant at, Map<String, ApprovalView> approvals) {
    switch (event) {
      case RunEvent.ApprovalRequested it ->
          approvals.put(it.approvalId(), ApprovalEventApplier.requested(it, run.id(), at));
      case RunEvent.ApprovalEscalated it ->
          update(approvals, it.approvalId(), v -> ApprovalEventApplier.escalated(v, it));
      case RunEvent.ApprovalDecided it ->
          update(approvals, it.approvalId(), v -> ApprovalEventApplier.voted(v, it));
      case RunEvent.ApprovalExpired it ->
          update(approvals, it.approvalId(), v -> withStatus(v, "expired"));
      case RunEvent.ApprovalClaimed it ->
          update(approvals, it.approvalId(), v -> ApprovalEventApplier.claimed(v, it));
      case RunEvent.ApprovalReleased it ->
          update(approvals, it.approvalId(), ApprovalEventApplier::released);
      case RunEvent.ApprovalDelegated it ->
          update(approvals, it.approvalId(), v -> ApprovalEventApplier.delegated(v, it));
      default -> {} // Other events do not concern approvals.
    }
  }

  private static void update(
      Map<String, ApprovalView> approvals, String id, UnaryOperator<ApprovalView> change) {
    approvals.computeIfPresent(id, (_, view) -> change.apply(view));
  }

  static ApprovalView withStatus(ApprovalView view, String status) {
    return ApprovalEventApplier.withStatus(view, status);
  }
}
