package io.signalbox.protocol;

/** Marks a row that deletes all earlier rows of its session or conversation. */
public enum JournalDeletion {
  /** The key is destroyed as well, and the entity accepts no further events. */
  FINAL,
  /** The session keeps its key, and starts empty when it gets another message. */
  REUSABLE
}
