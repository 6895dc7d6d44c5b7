package io.signalbox.agents.tool.mcp;

import io.signalbox.agents.tool.support.CallException;

/** Carries a {@link CallException} through code that allows only unchecked exceptions. */
final class UncheckedCallException extends RuntimeException {
  private final CallException failure;

  UncheckedCallException(CallException failure) {
    super(failure);
    this.failure = failure;
  }

  CallException unwrap() {
    return failure;
  }
}
