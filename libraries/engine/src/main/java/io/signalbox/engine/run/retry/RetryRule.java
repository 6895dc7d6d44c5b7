package io.signalbox.engine.run.retry;

import static io.signalbox.engine.run.retry.RetryStep.ASK;
import static io.signalbox.engine.run.retry.RetryStep.EDIT;
import static io.signalbox.engine.run.retry.RetryStep.RESUME;
import static io.signalbox.engine.run.retry.RetryStep.REUSE;
import static io.signalbox.engine.run.retry.RetryStep.SEND;

/**
 * The table of retry rules. Each row has a kind of earlier call, the step for a request with the
 * same arguments, and the step for a changed one. The table in docs/reference/retries.md is
 * generated from it.
 */
public enum RetryRule {
  REJECTED("Was rejected by a person, or its edit lacked a quorum", ASK, ASK),
  EDITED("Was edited and approved", EDIT, ASK),
  SUCCEEDED("Wrote and succeeded", REUSE, ASK),
  IN_DOUBT("Wrote, and its outcome is unknown", RESUME, ASK),
  UNRESUMABLE("Wrote, but has no result and cannot be resumed", ASK, ASK),
  UNRESUMABLE_FOR_AGENT("Is an agent's write that has no result and cannot be resumed", REUSE, ASK),
  FAULTED_CHILD("Was a child run that faulted", RESUME, SEND),
  NO_EFFECT("Only read, failed, was never sent or was compensated", SEND, SEND);

  private final String earlierCall;
  private final RetryStep ifSame;
  private final RetryStep ifChanged;

  RetryRule(String earlierCall, RetryStep ifSame, RetryStep ifChanged) {
    this.earlierCall = earlierCall;
    this.ifSame = ifSame;
    this.ifChanged = ifChanged;
  }

  public String earlierCall() {
    return earlierCall;
  }

  public RetryStep stepFor(boolean isSame) {
    return isSame ? ifSame : ifChanged;
  }
}
