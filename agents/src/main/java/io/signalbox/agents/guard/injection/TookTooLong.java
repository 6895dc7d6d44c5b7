package io.signalbox.agents.guard.injection;

/** Thrown when the deadline passes before a text has been inspected completely. */
public final class TookTooLong extends DetectorDown {
  private static final long serialVersionUID = 1L;

  public TookTooLong() {
    super("took-too-long", "The inspection timed out before all of the content was checked.");
  }
}
