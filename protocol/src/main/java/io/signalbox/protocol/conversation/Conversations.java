package io.signalbox.protocol.conversation;

import java.time.Instant;
import java.util.List;

/**
 * The conversations of all runs. Every method waits, so it is for virtual threads, and may throw
 * {@link Refusing}.
 */
public interface Conversations {
  /** A remark in its place, counted from 1. */
  record Entry(long position, Instant at, Remark remark) {}

  /**
   * {@code stalled}: its speaker has repeated itself twice, and nobody has said anything new since
   * the first time.
   */
  record Placed(long position, boolean stalled) {}

  /**
   * Appends a remark, unless one with its key is there.
   *
   * @param grounds what its speaker learnt on the way; the same words on other grounds are no
   *     repetition
   */
  Placed append(ConversationId id, Remark remark, String grounds);

  /** At most so many entries and some MiB of them; none only where there are no more. */
  List<Entry> after(ConversationId id, long position, int most);

  /** The last position; 0 where nothing was said. */
  long end(ConversationId id);
}
