package io.signalbox.protocol.conversation;

import io.signalbox.protocol.RefusalException;
import java.time.Instant;
import java.util.List;

/**
 * Stores the conversations of all runs. Every method blocks, so call it on a virtual thread, and
 * may throw {@link RefusalException}.
 */
public interface ConversationStore {
  /** A remark and its position, counted from 1. */
  record Entry(long position, Instant at, Remark remark) {}

  /**
   * The result of an append. {@code stalled} means that the speaker has repeated itself twice, and
   * no member has said anything new since the first time.
   */
  record AppendResult(long position, boolean stalled) {}

  /**
   * Appends a remark unless one with the same key exists.
   *
   * @param evidence the information that the speaker gathered; the same text with other evidence is
   *     not a repetition
   */
  AppendResult append(ConversationId id, Remark remark, String evidence);

  /**
   * Returns the entries after a position, limited in number and to a few MiB. The list is empty
   * only at the end.
   */
  List<Entry> readAfter(ConversationId id, long position, int limit);

  /** Returns the last position, or 0 for an empty conversation. */
  long lastPosition(ConversationId id);
}
