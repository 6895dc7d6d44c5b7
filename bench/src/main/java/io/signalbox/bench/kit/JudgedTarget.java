package io.signalbox.bench.kit;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.DoublePredicate;

/** One target for Signalbox, whether it was met, and the figures that decide it. */
public record JudgedTarget(String target, Verdict verdict, String figures) {
  /** A target is undecided if a figure that it needs was not measured. */
  public enum Verdict {
    MET,
    MISSED,
    UNDECIDED
  }

  public static JudgedTarget of(String target, boolean met, String figures) {
    return new JudgedTarget(target, met ? Verdict.MET : Verdict.MISSED, figures);
  }

  /** Judges a ratio by its median. */
  public static JudgedTarget ofRatio(
      String target, Optional<AlternatingRounds.MedianRange> ratio, DoublePredicate isMet) {
    return ratio
        .map(it -> of(target, isMet.test(it.median()), it.describe() + " times"))
        .orElse(new JudgedTarget(target, Verdict.UNDECIDED, "there is no figure to compare"));
  }

  /** Returns 1 if a target was missed, and otherwise 0. */
  public static int exitCode(List<JudgedTarget> targets) {
    return targets.stream().anyMatch(it -> it.verdict() == Verdict.MISSED) ? 1 : 0;
  }

  public String describe() {
    return String.format(Locale.ROOT, "%-9s %s: %s", verdict, target, figures);
  }
}
