package io.signalbox.protocol.conversation;

import java.time.Instant;
import java.util.List;

/**
 * Stores the conversations of all runs. Every method blocks, so call it on a virtual thread, and
 * may throw {@link Refusing}.
 */
public interface Conversations {
  /** A remark and its position, counted from 1. */
  record Entry(long position, Instant at, Remark remark) {}

  /**
   * The result of an append. {@code stalled} means that the speaker has repeated itself twice, and
   * no member has said anything new since the first time.
   */
  record Placed(long position, boolean stalled) {}

  /**
   * Appends a remark unless one with the same key exists.
   *
   * @param grounds the information that the speaker gathered; the same text with other evidence is
   *     not a repetition
   */
  Placed append(ConversationId id, Remark remark, String grounds);

  /**
   * Returns the entries after a position, limited in number and to a few MiB. The list is empty
   * only at the end.
   */
  List<Entry> after(ConversationId id, long position, int most);

  /** Returns the last position, or 0 for an empty conversation. */
  long end(ConversationId id);
}
