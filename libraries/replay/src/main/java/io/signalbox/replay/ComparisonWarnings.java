package io.signalbox.replay;

import com.google.common.base.Ascii;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.recording.ReplayOptions;
import io.signalbox.protocol.run.ReplayMatch;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists what a reader must know beside the verdict of a comparison. It is pure. */
final class ComparisonWarnings {
  private static final int MAX_ITEMS = 5;
  private static final int MAX_ITEM_LENGTH = 400;

  private ComparisonWarnings() {}

  /**
   * Returns the warnings.
   *
   * @param reordered a clause for each effect that has moved without changing the verdict
   */
  static List<ReplayWarning> of(
      Recording recorded,
      Recording replayed,
      List<ReplayOptions.StandIn> standIns,
      List<String> reordered) {
    List<ReplayWarning> warnings = new ArrayList<>();
    ReplayWarning.ofLocalTools(
            Stream.concat(recorded.localTools().stream(), replayed.localTools().stream())
                .distinct()
                .toList())
        .ifPresent(warnings::add);
    long inexact = replayed.modelSteps().filter(it -> has(it, ReplayMatch.SIMILAR)).count();
    if (inexact > 0) {
      warnings.add(
          new ReplayWarning(
              "inexact-requests",
              "%d of %d model requests differ from the recorded ones and got the recorded replies. A live model might answer differently."
                  .formatted(inexact, replayed.modelSteps().count())));
    }
    // The recorded request of a hosted agent holds only its message, so nothing else is compared.
    if (replayed.modelSteps().anyMatch(it -> it.agent().isPresent() && it.match().isPresent())) {
      warnings.add(
          new ReplayWarning(
              "instructions-not-tested",
              "A hosted agent got recorded replies, which cannot show the effect of changed instructions or another model. Use a live model to test such a change."));
    }
    add(
        warnings,
        "not-recorded",
        "These calls got an error, because the recording has no answer to them",
        replayed.steps().stream()
            .filter(it -> has(it, ReplayMatch.MISSING))
            .map(it -> it instanceof RecordedStep.ToolStep call ? call.tool() : "a model call")
            .distinct()
            .toList());
    add(
        warnings,
        "reordered",
        "Effects without a known dependency have changed their order",
        reordered);
    add(
        warnings,
        "unused-stand-ins",
        "A stand-in answers only a call that the recording lacks, and these answered none",
        unused(standIns, replayed));
    if (replayed.steps().isEmpty() && !recorded.steps().isEmpty()) {
      warnings.add(
          new ReplayWarning(
              "no-calls",
              "The replay has received no call. Check that the agent uses the replay's addresses."));
    }
    return warnings;
  }

  /** Returns the warnings about what the comparison has left out. */
  static List<ReplayWarning> ofUnchecked(
      boolean same, VerdictBuilder verdict, List<String> unusedExclusions) {
    List<ReplayWarning> warnings = new ArrayList<>();
    add(
        warnings,
        ReplayWarning.TEXTS_NOT_CHECKED,
        "These texts differ, and neither a judge nor a person has checked them",
        verdict.texts().stream()
            .filter(it -> same && it.verdict() == ReplayVerdict.UNDECIDED)
            .map(TextDifference::place)
            .distinct()
            .toList());
    add(
        warnings,
        ReplayWarning.UNUSED_EXCLUSIONS,
        "These exclusions match nothing",
        unusedExclusions);
    if (!verdict.hasCompared()) {
      warnings.add(
          new ReplayWarning(
              ReplayWarning.NOTHING_COMPARED,
              "The comparison checks nothing, because there is no effect and no final answer to compare."));
    }
    return warnings;
  }

  private static List<String> unused(List<ReplayOptions.StandIn> standIns, Recording replayed) {
    Set<ReplayOptions.StandIn> unused = new LinkedHashSet<>(standIns);
    replayed
        .toolSteps()
        .filter(it -> has(it, ReplayMatch.STAND_IN))
        .flatMap(
            it -> RecordedToolMatcher.findStandIn(standIns, it.tool(), it.arguments()).stream())
        .forEach(unused::remove);
    return unused.stream()
        .map(it -> it.tool() + it.arguments().map(arguments -> " with " + arguments).orElse(""))
        .toList();
  }

  private static void add(
      List<ReplayWarning> warnings, String code, String lead, List<String> items) {
    if (!items.isEmpty()) {
      String shown =
          items.stream()
              .limit(MAX_ITEMS)
              .map(it -> Ascii.truncate(it, MAX_ITEM_LENGTH, "..."))
              .collect(Collectors.joining("; "));
      String more = items.size() > MAX_ITEMS ? "; and " + (items.size() - MAX_ITEMS) + " more" : "";
      warnings.add(new ReplayWarning(code, lead + ": " + shown + more + "."));
    }
  }

  private static boolean has(RecordedStep step, ReplayMatch match) {
    return step.match().equals(Optional.of(match));
  }
}
