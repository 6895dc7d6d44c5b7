package io.signalbox.protocol.definition;

/** The part of an event that a {@code listen} task outputs ({@code listen.read}). */
public enum EventReadMode {
  /** The event's data. */
  DATA,
  /** The event with all its attributes. */
  ENVELOPE,
  /** The event's data as text, exactly as it was sent. */
  RAW
}
