package io.signalbox.agents.guardrail;

/** Thrown when the deadline passes before a text has been inspected completely. */
public final class InspectionTimeoutException extends DetectorUnavailableException {
  public InspectionTimeoutException() {
    super("took-too-long", "The inspection timed out before all of the content was checked.");
  }
}
