package io.signalbox.bench.promise;

import java.util.List;
import java.util.Optional;

/**
 * A held call, as its caller or an approver sees it. An ID that does not apply is empty.
 *
 * @param run the run that holds the call
 * @param waitId the ID in the caller's chat
 * @param id the ID of the approval, or the key of the call whose outcome is unknown
 * @param payment the arguments that were shown. An approval, a confirmation and an unknown outcome
 *     always have them.
 * @param rules the rules that an approval names as its reasons
 * @param sent whether the call may have been sent already, so that its chat cannot withdraw it
 */
public record OpenWait(
    Kind kind,
    int caller,
    String run,
    String waitId,
    String id,
    Optional<Order.Payment> payment,
    List<String> rules,
    boolean sent) {
  /** Begins the rule of an approval that other people decide than a tool's own approvers. */
  public static final String OTHER_REVIEW = "review-by:";

  public OpenWait {
    rules = List.copyOf(rules);
  }

  /** What the call waits for. */
  public enum Kind {
    APPROVAL,
    CONFIRMATION,
    OUTCOME,
    /** A consent, a freeze or a budget. */
    OTHER
  }

  /** Returns whether the request applies to this wait. */
  public boolean accepts(Step.WaitRequest request) {
    return switch (request) {
      case Step.Withdraw _ -> !waitId.isEmpty();
      case Step.Confirm _ -> kind == Kind.CONFIRMATION;
      case Step.Decide _ -> kind == Kind.APPROVAL;
      case Step.Resolve _ -> kind == Kind.OUTCOME;
    };
  }

  /** Returns whether the call is known to pay this booking. */
  public boolean pays(String booking) {
    return payment.filter(it -> it.booking().equals(booking)).isPresent();
  }
}
