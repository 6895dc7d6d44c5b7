package io.signalbox.agents.session;

import io.signalbox.protocol.conversation.Remark;
import io.signalbox.protocol.run.Recalled;
import java.util.List;
import java.util.stream.Stream;

/**
 * What an agent hears besides its message.
 *
 * @param leftOut remarks of its conversation that are too old to be shown
 * @param handed the work so far of the agent that has handed off to it
 * @param sensitive whether any member has read what is nobody's business outside
 */
record Overheard(List<Line> remarks, long leftOut, String handed, boolean sensitive) {
  static final Overheard NOTHING = new Overheard(List.of(), 0, "", false);
  private static final int JUDGED = 12;
  private static final int LONGEST = 1_500;

  /** A remark, and its text as the agent is shown it. */
  record Line(Remark remark, String text) {}

  /**
   * As the run is told of it: the first and the newest of the trusted, and the newest of the
   * others.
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
