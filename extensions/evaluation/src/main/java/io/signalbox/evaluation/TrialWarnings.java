package io.signalbox.evaluation;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.evaluation.store.EvaluationStore;
import io.signalbox.evaluation.store.TextRules;
import io.signalbox.evaluation.store.Trial;
import io.signalbox.evaluation.suite.SuiteCheck;
import io.signalbox.replay.ReplayComparison;
import io.signalbox.replay.ReplayVerdict;
import io.signalbox.replay.TextDifference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Says what the result of a trial or an evaluation does not show. It is pure. */
final class TrialWarnings {
  private static final int MAX_ITEMS = 5;
  private static final int EXCERPT_LENGTH = 100;
  private static final int CONTEXT_LENGTH = 30;

  /** Returns the warnings of a trial, by the notes under which its evaluation counts them. */
  static Map<Trial.Note, String> of(TrialWork work, List<SuiteCheck> checks, TextRules rules) {
    Map<Trial.Note, String> warnings = new EnumMap<>(Trial.Note.class);
    SuiteCheck.findEmptiness(checks, rules, work.recorded())
        .ifPresent(it -> warnings.put(Trial.Note.CHECKS_NOTHING, it));
    if (rules.isReview()) {
      return warnings;
    }
    ReplayComparison comparison = work.comparison();
    var ofCalls =
        comparison.texts().stream().filter(it -> !it.tool().equals(TextDifference.ANSWER));
    List<String> texts = ofCalls.map(TextDifference::place).distinct().toList();
    if (comparison.same() && !texts.isEmpty()) {
      warnings.put(
          Trial.Note.TEXTS_UNCHECKED,
          "These texts differ from the recording, and their meaning was not checked: %s."
                  .formatted(list(texts))
              + TextDifference.adviseExclusions(comparison.texts()));
    }
    if (comparison.same() && comparison.verdict() == ReplayVerdict.DIFFERENT) {
      String unchecked = "This difference was not checked. " + comparison.reason();
      warnings.merge(Trial.Note.TEXTS_UNCHECKED, unchecked, (one, other) -> one + " " + other);
    }
    comparison
        .answer()
        .map(it -> describe("The final answer", textOf(it.recorded()), textOf(it.replayed())))
        .ifPresent(it -> warnings.put(Trial.Note.ANSWER_CHANGED, it));
    return warnings;
  }

  private static String textOf(JsonNode answer) {
    return answer.isTextual() ? answer.textValue() : answer.toString();
  }

  static String describe(TextDifference text) {
    boolean isAnswer = text.place().equals(TextDifference.ANSWER);
    return describe(isAnswer ? "The final answer" : text.place(), text.recorded(), text.replayed())
        + TextDifference.adviseExclusions(List.of(text));
  }

  /** Quotes both texts from shortly before their first difference. */
  private static String describe(String subject, String recorded, String replayed) {
    int[] one = recorded.codePoints().toArray();
    int[] other = replayed.codePoints().toArray();
    boolean isShort = Math.max(one.length, other.length) <= EXCERPT_LENGTH;
    int from = isShort ? 0 : Math.max(0, Arrays.mismatch(one, other) - CONTEXT_LENGTH);
    return "%s was \"%s\" and is now \"%s\"."
        .formatted(subject, excerpt(one, from), excerpt(other, from));
  }

  private static String excerpt(int[] text, int from) {
    int length = Math.min(EXCERPT_LENGTH, text.length - from);
    String suffix = from + length < text.length ? "..." : "";
    return (from > 0 ? "..." : "") + new String(text, from, length) + suffix;
  }

  /** Returns the warnings of an evaluation. They name cases, and quote none. */
  static List<String> summarize(List<EvaluationStore.Tally> tallies) {
    List<String> warnings = new ArrayList<>();
    for (Trial.Note note : Trial.Note.values()) {
      var noted = tallies.stream().filter(it -> it.notes().contains(note));
      List<String> cases = noted.map(EvaluationStore.Tally::caseName).distinct().toList();
      if (!cases.isEmpty()) {
        warnings.add(lead(note) + list(cases) + ".");
      }
    }
    return List.copyOf(warnings);
  }

  private static String lead(Trial.Note note) {
    return switch (note) {
      case CHECKS_NOTHING ->
          "No effect and no other check is compared, so any answer passes in these cases: ";
      case TEXTS_UNCHECKED ->
          "The suite lacks text: review, so texts that differ were not checked in these cases: ";
      case ANSWER_CHANGED -> "The final answer has changed in these cases: ";
    };
  }

  private static String list(List<String> items) {
    return items.stream().limit(MAX_ITEMS).collect(Collectors.joining(", "))
        + (items.size() > MAX_ITEMS ? " and " + (items.size() - MAX_ITEMS) + " more" : "");
  }
}
