package io.signalbox.protocol.conversation;

import io.signalbox.protocol.Sent;

/**
 * How much a fork has in common with the conversation of the same name in another run; nothing at
 * position 0.
 */
public record Share(String run, long position) implements Sent {
  public static final Share NOTHING = new Share("", 0);
}
