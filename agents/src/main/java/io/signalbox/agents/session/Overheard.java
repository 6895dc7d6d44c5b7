package io.signalbox.agents.session;

import io.signalbox.protocol.conversation.Remark;
import io.signalbox.protocol.run.Recalled;
import java.util.List;
import java.util.stream.Stream;

/**
 * The context that an agent receives besides its message.
 *
 * @param leftOut the number of conversation messages that are too old to be shown
 * @param handed the work so far of the agent that handed off to it
 * @param sensitive whether any member has read data that must not leave the organization
 */
record Overheard(List<Line> remarks, long leftOut, String handed, boolean sensitive) {
  static final Overheard NOTHING = new Overheard(List.of(), 0, "", false);
  private static final int JUDGED = 12;
  private static final int LONGEST = 1_500;

  /** A conversation message and its text as it is shown to the agent. */
  record Line(Remark remark, String text) {}

  /**
   * Returns the content to report to the run: the first and the newest trusted messages, and the
   * newest untrusted ones.
   */
  Stream<Recalled> recalled() {
    List<String> trusted =
        remarks.stream().map(it -> it.remark().vouched()).filter(it -> !it.isBlank()).toList();
    List<String> others =
        Stream.concat(
                remarks.stream().filter(it -> !vouched(it.remark())).map(Line::text),
                Stream.of(handed))
            .filter(it -> !it.isBlank())
            .toList();
    return Stream.concat(
        Stream.concat(trusted.stream().limit(1), newest(trusted))
            .distinct()
            .map(it -> new Recalled(Words.cut(it, LONGEST), "", "", false)),
        newest(others).map(it -> new Recalled("", Words.cut(it, LONGEST), "", sensitive())));
  }

  private static boolean vouched(Remark remark) {
    return remark.text().replaceAll("\\s", "").equals(remark.vouched().replaceAll("\\s", ""));
  }

  private static Stream<String> newest(List<String> all) {
    return all.stream().skip(Math.max(0, all.size() - JUDGED));
  }
}
