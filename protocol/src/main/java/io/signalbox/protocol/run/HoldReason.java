package io.signalbox.protocol.run;

import io.signalbox.protocol.approval.ApprovalTerms;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Why a call waits. The reason is derived from the fields that every release has stored. */
public sealed interface HoldReason {
  /** The rule that holds a call while its service is down. */
  String SERVICE_RULE = "service-down";

  /** The rule that queues a write behind the earlier writes of its reply. */
  String ORDER_RULE = "write-order";

  /** Replaces {@link #ORDER_RULE} once an earlier write waits, for example for an approval. */
  String ORDER_WAIT_RULE = "write-order-wait";

  /** The rule that holds a call while its facts are read. Format level 12. */
  String FACTS_RULE = "facts";

  /** The rule and kind of the wait of a permitted action for a process that executes it. */
  String CALLER_RULE = "caller";

  /** The rule of each approval that a repair requests begins with this. */
  String REPAIR_RULE_PREFIX = "repair:";

  /** The requester of a question is this, followed by the ID of its run. */
  String QUESTION_REQUESTER_PREFIX = "run:";

  /** A wait for approvers. */
  enum Review implements HoldReason {
    /** A workflow's own {@code call: approval} task. */
    TASK,
    /** Such a task that asks for an answer, which grants no permission. */
    QUESTION,
    /** A repaired run asks whether a task may write. */
    REPAIR,
    /** A policy, a taint rule or the tool's definition requires the approval. */
    POLICY,
    /** A guardrail holds the call's arguments or its result. */
    GUARDRAIL
  }

  /** A wait that no approver can end. */
  enum Delay implements HoldReason {
    FREEZE,
    /** A budget or a rate limit has no capacity. */
    LIMIT,
    /** The tool's service is down. */
    SERVICE,
    /** The holder of an account must connect it. */
    CONSENT,
    /** The end user must confirm the call. */
    CONFIRMATION,
    /** The end user's client must report the result. */
    CLIENT,
    /** A process of the job's caller must collect the action. */
    CALLER,
    /** An earlier attempt may have taken effect, and the next step is not due yet. */
    UNKNOWN_OUTCOME,
    /** A job's call waits for evidence that it repeats no earlier call. */
    JOB_EVIDENCE,
    /** An earlier write of the same model reply has not ended. */
    ORDER,
    /** The facts that its rules need are being read, or will be read again after an outage. */
    FACTS,
    /** A replay repeats a recorded wait. */
    REPLAY;

    /** Returns whether the sender of the agent's message ends the wait. */
    public boolean isForSender() {
      return this == CONFIRMATION || this == CLIENT;
    }
  }

  static Review of(ApprovalView approval) {
    return review(approval.tool(), approval.terms(), approval.requestedBy());
  }

  static Review of(RunEvent.ApprovalRequested request) {
    return review(request.tool(), request.terms(), request.requestedBy());
  }

  static Delay of(RunEvent.CallHeld held) {
    return of(held.rule(), held.until());
  }

  /** Returns the reason of a hold with this rule and this time of the next try. */
  static Delay of(String rule, Optional<Instant> until) {
    return switch (rule) {
      case RunEvent.CallHeld.CONFIRMATION_RULE -> Delay.CONFIRMATION;
      case RunEvent.CallHeld.CLIENT_RULE -> Delay.CLIENT;
      case CALLER_RULE -> Delay.CALLER;
      case SERVICE_RULE -> Delay.SERVICE;
      case FACTS_RULE -> Delay.FACTS;
      case ORDER_RULE, ORDER_WAIT_RULE -> Delay.ORDER;
      case RunEvent.CallHeld.UNKNOWN_OUTCOME_RULE -> Delay.UNKNOWN_OUTCOME;
      case String it when it.startsWith(RunEvent.CallHeld.CONNECTION_KIND + ":") -> Delay.CONSENT;
      case String it when it.startsWith(RunEvent.CallHeld.JOB_RULE_PREFIX) -> Delay.JOB_EVIDENCE;
      case String it when it.startsWith(RunEvent.CallHeld.REPLAY_RULE_PREFIX) -> Delay.REPLAY;
      default -> until.isPresent() ? Delay.LIMIT : Delay.FREEZE;
    };
  }

  private static Review review(
      Optional<String> tool, Optional<ApprovalTerms> terms, String requester) {
    List<String> rules = terms.orElse(ApprovalTerms.NONE).rules();
    if (tool.isEmpty()) {
      return rules.stream().anyMatch(it -> it.startsWith(REPAIR_RULE_PREFIX))
          ? Review.REPAIR
          : requester.startsWith(QUESTION_REQUESTER_PREFIX) ? Review.QUESTION : Review.TASK;
    }
    // A guardrail's review has no rules. Its terms, if it has any, only bar people from deciding.
    return rules.isEmpty() ? Review.GUARDRAIL : Review.POLICY;
  }
}
