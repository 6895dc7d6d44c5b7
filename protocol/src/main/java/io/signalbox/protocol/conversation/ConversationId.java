package io.signalbox.protocol.conversation;

import io.signalbox.protocol.RunId;

/** One of a run's conversations; as entity id {@code tenant|run|name}. */
public record ConversationId(RunId run, String name) {
  /** What a name looks like. */
  public static final String FORM = "[A-Za-z0-9._-]{1,64}";

  public String text() {
    return run.text() + "|" + name;
  }

  public String persistenceId() {
    return "conversation|" + text();
  }
}
