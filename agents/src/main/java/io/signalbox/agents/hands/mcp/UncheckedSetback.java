package io.signalbox.agents.hands.mcp;

import io.signalbox.agents.hands.kit.Setback;

/** Carries a {@link Setback} through SDK code that allows only unchecked exceptions. */
final class UncheckedSetback extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final Setback setback;

  UncheckedSetback(Setback setback) {
    super(setback);
    this.setback = setback;
  }

  Setback setback() {
    return setback;
  }
}
