package io.signalbox.protocol.calllog;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.Outcome;
import java.util.Optional;

/**
 * An entry of the call log: a model call that has no run.
 *
 * @param end absent while the call is in flight
 */
public record LoggedCall(CallStart start, Optional<CallEnd> end) {

  /** Returns whether the call ended with its node. Its real end may still arrive. */
  public boolean wasLost() {
    return end.isPresent()
        && end.get().outcome() instanceof Outcome.Failed failure
        && failure.errorCode() == ErrorCode.NODE_LOST;
  }
}
