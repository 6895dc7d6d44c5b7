package io.signalbox.protocol.conversation;

import io.signalbox.protocol.Sent;

/**
 * The prefix that a forked conversation shares with the conversation of the same name in another
 * run. Position 0 means that nothing is shared.
 */
public record Share(String run, long position) implements Sent {
  public static final Share NONE = new Share("", 0);
}
