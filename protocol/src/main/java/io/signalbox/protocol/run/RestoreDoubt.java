package io.signalbox.protocol.run;

/** What is known about the work that the original of a restored database may have done. */
public enum RestoreDoubt {
  /** The original may have done the work in a run with the same ID, and so under the same keys. */
  SAME_KEYS,
  /** The original may have done the work under keys that are not known. */
  OTHER_KEYS,
  /** The work undoes an earlier task, on which the original may have built. */
  COMPENSATION;

  /** The extension attribute of an event that the original may have emitted too. */
  public static final String EVENT_ATTRIBUTE = "signalboxrestored";
}
