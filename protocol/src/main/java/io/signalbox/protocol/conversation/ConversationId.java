package io.signalbox.protocol.conversation;

import io.signalbox.protocol.RunId;

/** Identifies one conversation of a run. The entity id is {@code tenant|run|name}. */
public record ConversationId(RunId run, String name) {
  /** The regular expression for valid conversation names. */
  public static final String NAME_PATTERN = "[A-Za-z0-9._-]{1,64}";

  public String text() {
    return run.text() + "|" + name;
  }

  public String persistenceId() {
    return "conversation|" + text();
  }
}
