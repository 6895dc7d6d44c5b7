package io.signalbox.runtime.run;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.ApprovalView.Claimed;
import io.signalbox.protocol.run.ApprovalView.Delegation;
import java.time.Instant;
import java.util.Optional;

/** The rules that determine who may decide an approval. All methods are pure. */
public final class Approvals {
  private Approvals() {}

  /**
   * Returns a refusal if the principal may not decide now. The single user of local mode holds
   * every role and may decide their own requests; otherwise a single-user installation could never
   * continue (decision 0003).
   */
  public static Optional<Refusal> objection(ApprovalView approval, Principal by, Instant now) {
    Optional<Refusal> stranger = stranger(approval, by);
    if (stranger.isPresent()) {
      return stranger;
    }
    Optional<Claimed> claim = claim(approval, now).filter(it -> !it.by().equals(by.id()));
    if (claim.isPresent()) {
      return Optional.of(
          new Refusal.Conflict(
                  "%s has claimed %s until %s."
                      .formatted(claim.get().by(), approval.id(), claim.get().until()))
              .withCode(ErrorCode.APPROVAL_CONFLICT));
    }
    return voted(approval, by);
  }

  /** Returns a refusal if the principal is not eligible to decide at all. */
  static Optional<Refusal> stranger(ApprovalView approval, Principal by) {
    if (by.localAdmin()) {
      return Optional.empty();
    }
    if (by.id().equals(approval.requestedBy())) {
      return no("The requester may not decide on its own request.", "approval-four-eyes");
    }
    if (approval.bound().neverBy().stream().anyMatch(by::matches)) {
      return no(by.id() + " is excluded from deciding on this request.", "approval-four-eyes");
    }
    if (approval.approvers().stream().noneMatch(by::matches) && delegator(approval, by).isEmpty()) {
      return no(
          by.id() + " is not one of the approvers " + String.join(", ", approval.approvers()) + ".",
          "approval-approvers");
    }
    return Optional.empty();
  }

  /** Each person has one vote. An approver and their delegate share one vote. */
  private static Optional<Refusal> voted(ApprovalView approval, Principal by) {
    if (approval.decisions().stream()
        .anyMatch(vote -> vote.by().equals(by.id()) && approval.current(vote))) {
      return no(by.id() + " has voted already.", "approval-one-voice");
    }
    for (Delegation it : approval.delegated()) {
      if (it.by().equals(by.id()) && !by.localAdmin()) {
        return no(
            by.id() + " has delegated the decision to " + it.to() + ".", "approval-one-voice");
      }
    }
    return Optional.empty();
  }

  /** Returns the approver who delegated the decision to this principal, if any. */
  static Optional<String> delegator(ApprovalView approval, Principal by) {
    return approval.delegated().stream()
        .filter(it -> it.to().equals(by.id()))
        .map(Delegation::by)
        .findFirst();
  }

  /** Returns the unexpired claim on the approval, if any. */
  static Optional<Claimed> claim(ApprovalView approval, Instant now) {
    return approval.claim().filter(it -> it.until().isAfter(now));
  }

  private static Optional<Refusal> no(String why, String rule) {
    return Optional.of(new Refusal.NotAllowed(why, rule));
  }
}
