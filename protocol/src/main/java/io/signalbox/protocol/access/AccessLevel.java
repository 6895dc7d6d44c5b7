package io.signalbox.protocol.access;

/**
 * How much a caller may do with a thing that has an owner. Each level includes the earlier ones.
 */
public enum AccessLevel {
  /** The thing does not exist for the caller. */
  NONE,
  /** The caller sees names, times, states and costs, but no content. It may use a definition. */
  METADATA,
  /** The caller reads the content. */
  READ,
  /** The caller also stops, continues and deletes the work, but cannot speak for its owner. */
  CONTROL,
  /** The caller does everything that the owner can. */
  FULL;

  /** Returns whether this level includes the other. */
  public boolean allows(AccessLevel needed) {
    return compareTo(needed) >= 0;
  }
}
