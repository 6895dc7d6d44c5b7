package io.signalbox.text.credential;

import io.signalbox.protocol.support.concurrent.YieldPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of a text in which a detector's formats can occur. A detector with dozens of formats
 * searches only these, which skips most of any prose.
 */
public record CandidateRegions(String text, List<Region> regions) {
  /** The characters from {@code start} to before {@code end}. */
  public record Region(int start, int end) {}

  /** Returns the matches of the clue, each widened by the margin, and joined where they touch. */
  public static CandidateRegions around(Pattern clue, int margin, String text) {
    return new CandidateRegions(text, List.of(new Region(0, text.length()))).around(clue, margin);
  }

  /** Returns the regions around those matches of a further clue that lie within these regions. */
  public CandidateRegions around(Pattern clue, int margin) {
    List<Region> found = new ArrayList<>();
    forEachMatch(
        clue,
        match -> {
          int start = Math.max(0, match.start() - margin);
          if (!found.isEmpty() && found.getLast().end() >= start) {
            start = found.removeLast().start();
          }
          found.add(new Region(start, Math.min(text.length(), match.end() + margin)));
        });
    return new CandidateRegions(text, found);
  }

  /** Passes on the format's matches in text order. The format can look beyond a region's ends. */
  public void forEachMatch(Pattern format, Consumer<MatchResult> action) {
    if (regions.isEmpty()) {
      return;
    }
    Matcher matcher = format.matcher(text).useTransparentBounds(true);
    for (Region region : regions) {
      YieldPoint.pass();
      matcher.region(region.start(), region.end());
      while (matcher.find()) {
        action.accept(matcher);
      }
    }
  }
}
