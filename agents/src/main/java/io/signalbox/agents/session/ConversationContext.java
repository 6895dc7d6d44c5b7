package io.signalbox.agents.session;

import io.signalbox.protocol.conversation.Remark;
import io.signalbox.protocol.run.RecalledMessage;
import java.util.List;
import java.util.stream.Stream;

/**
 * The context that an agent receives besides its message.
 *
 * @param leftOut the number of conversation messages that are too old to be shown
 * @param handoffWork the work so far of the agent that handed off to it
 * @param sensitive whether any member has read data that must not leave the organization
 */
record ConversationContext(
    List<ShownMessage> messages, long leftOut, String handoffWork, boolean sensitive) {
  static final ConversationContext EMPTY = new ConversationContext(List.of(), 0, "", false);
  private static final int MAX_REPORTED = 12;
  private static final int MAX_LENGTH = 1_500;

  /** A conversation message and its text as it is shown to the agent. */
  record ShownMessage(Remark remark, String text) {}

  /**
   * Returns the content to report to the run: the first and the newest trusted messages, and the
   * newest untrusted ones.
   */
  Stream<RecalledMessage> recalled() {
    List<String> trusted =
        messages.stream().map(it -> it.remark().vouched()).filter(it -> !it.isBlank()).toList();
    List<String> untrusted =
        Stream.concat(
                messages.stream()
                    .filter(it -> !isFullyTrusted(it.remark()))
                    .map(ShownMessage::text),
                Stream.of(handoffWork))
            .filter(it -> !it.isBlank())
            .toList();
    return Stream.concat(
        Stream.concat(trusted.stream().limit(1), newest(trusted))
            .distinct()
            .map(it -> new RecalledMessage(SessionText.truncate(it, MAX_LENGTH), "", "", false)),
        newest(untrusted)
            .map(
                it ->
                    new RecalledMessage(
                        "", SessionText.truncate(it, MAX_LENGTH), "", sensitive())));
  }

  private static boolean isFullyTrusted(Remark remark) {
    return remark.text().replaceAll("\\s", "").equals(remark.vouched().replaceAll("\\s", ""));
  }

  private static Stream<String> newest(List<String> all) {
    return all.stream().skip(Math.max(0, all.size() - MAX_REPORTED));
  }
}
