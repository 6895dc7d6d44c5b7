package io.signalbox.agents.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What remains of the exchanges that the model no longer sees in full.
 *
 * @param turns the number of messages that the session has processed
 * @param summary the summary that the model wrote
 * @param gists excerpts of the exchanges that no summary covers; the first is never dropped
 * @param leftOut the number of exchanges of which nothing is kept
 */
record CompactedHistory(
    int turns, String summary, List<String> gists, int leftOut, List<String> pinned) {
  static final CompactedHistory EMPTY = new CompactedHistory(0, "", List.of(), 0, List.of());
  static final int MAX_PINNED = 50;
  private static final int MAX_EXCERPTS = 60;

  CompactedHistory {
    gists = List.copyOf(gists);
    pinned = List.copyOf(pinned);
  }

  CompactedHistory withNextTurn() {
    return new CompactedHistory(turns + 1, summary, gists, leftOut, pinned);
  }

  CompactedHistory withPinned(String fact) {
    return new CompactedHistory(
        turns,
        summary,
        gists,
        leftOut,
        Stream.concat(pinned.stream(), Stream.of(fact)).distinct().toList());
  }

  CompactedHistory withSummary(String text) {
    return new CompactedHistory(
        turns, SessionText.truncate(text, 8_000), List.of(), leftOut, pinned);
  }

  CompactedHistory withExchange(String message, String reply, Optional<String> calls) {
    List<String> excerpts = new ArrayList<>(gists);
    excerpts.add(
        "Asked: "
            + SessionText.truncate(message, gists.isEmpty() ? 2_000 : 120)
            + " Answered: "
            + SessionText.truncate(reply, 120)
            + calls.map(it -> " Calls: " + SessionText.truncate(it, 600)).orElse(""));
    boolean full = excerpts.size() > MAX_EXCERPTS;
    if (full) {
      excerpts.remove(1);
    }
    return new CompactedHistory(turns, summary, excerpts, leftOut + (full ? 1 : 0), pinned);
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
