package io.signalbox.replay;

import java.util.List;

/** A verdict with its explanation. */
public record ReplayConclusion(ReplayVerdict verdict, String reason) {
  /**
   * Takes this as the conclusion if all texts were accepted, and returns the actual one.
   *
   * @param rejected the places of the texts that were decided to be different
   * @param open the number of texts without a decision
   */
  public ReplayConclusion withTexts(List<String> rejected, long open) {
    if (verdict != ReplayVerdict.DIFFERENT && !rejected.isEmpty()) {
      return new ReplayConclusion(
          ReplayVerdict.DIFFERENT,
          "The change of " + rejected.getFirst() + " was decided to be different.");
    }
    return verdict == ReplayVerdict.SAME && open > 0
        ? new ReplayConclusion(
            ReplayVerdict.UNDECIDED,
            "A judge or a person must decide %d %s."
                .formatted(open, open == 1 ? "text that differs" : "texts that differ"))
        : this;
  }
}
