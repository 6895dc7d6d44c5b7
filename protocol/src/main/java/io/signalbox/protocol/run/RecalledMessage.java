package io.signalbox.protocol.run;

import java.util.stream.Stream;

/**
 * An earlier message of a conversation, as it is shown to the model again.
 *
 * @param said the part that has a trusted author
 * @param rest the untrusted part
 * @param reply the agent's reply, which may repeat anything that it read
 * @param sensitive whether it may contain sensitive data
 */
public record RecalledMessage(String said, String rest, String reply, boolean sensitive) {

  /** Returns the parts of this message. */
  public Stream<ShownContent> contents() {
    return Stream.of(
        ShownContent.of(ShownContent.Kind.TASK, said, false),
        ShownContent.of(ShownContent.Kind.MESSAGE, rest, sensitive),
        ShownContent.of(ShownContent.Kind.REPLY, reply, false));
  }
}
