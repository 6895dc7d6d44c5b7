package io.signalbox.agents.session;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What remains of the exchanges that the model no longer sees in full.
 *
 * @param turns the number of messages that the session has processed
 * @param summary the summary that the model wrote
 * @param gists excerpts of the exchanges that no summary covers; the first is never dropped
 * @param leftOut the number of exchanges of which nothing is kept
 */
record Earlier(int turns, String summary, List<String> gists, int leftOut, List<String> pinned) {
  static final Earlier NOTHING = new Earlier(0, "", List.of(), 0, List.of());
  static final int MOST_PINNED = 50;
  private static final int MOST_GISTS = 60;

  Earlier {
    gists = List.copyOf(gists);
    pinned = List.copyOf(pinned);
  }

  Earlier turned() {
    return new Earlier(turns + 1, summary, gists, leftOut, pinned);
  }

  Earlier pinning(String fact) {
    return new Earlier(
        turns,
        summary,
        gists,
        leftOut,
        Stream.concat(pinned.stream(), Stream.of(fact)).distinct().toList());
  }

  Earlier summed(String text) {
    return new Earlier(turns, Words.cut(text, 8_000), List.of(), leftOut, pinned);
  }

  Earlier with(String message, String reply) {
    List<String> more = new ArrayList<>(gists);
    more.add(
        "Asked: "
            + Words.cut(message, gists.isEmpty() ? 2_000 : 120)
            + " Answered: "
            + Words.cut(reply, 120));
    boolean full = more.size() > MOST_GISTS;
    if (full) {
      more.remove(1);
    }
    return new Earlier(turns, summary, more, leftOut + (full ? 1 : 0), pinned);
  }

  /** Returns the history as prompt text, which is empty if there is no history. */
  String text() {
    List<String> lines = new ArrayList<>();
    pinned.forEach(it -> lines.add("Pinned: " + it));
    lines.add(summary);
    lines.addAll(gists);
    if (leftOut > 0) {
      lines.add("(" + leftOut + " more exchanges are left out here.)");
    }
    return String.join("\n", lines).strip();
  }
}
