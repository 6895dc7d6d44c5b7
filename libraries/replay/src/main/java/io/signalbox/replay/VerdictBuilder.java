package io.signalbox.replay;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.recording.RecordedFailure;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.replay.CallPairing.Pair;
import io.signalbox.replay.TextDifference.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Collectors;

/**
 * Reaches the verdict of a comparison. It is {@code same} only if the replay has finished, and each
 * difference in its effects, their order and its final answer was excluded or accepted. It is pure.
 */
final class VerdictBuilder {
  private final Recording recorded;
  private final Recording replayed;
  private final CallComparator calls;
  private final ArgumentExclusions exclusions;
  private final Map<String, TextDecision> decisions;
  private final boolean isOpen;
  private final List<TextDifference> texts = new ArrayList<>();

  /** A sentence for each difference that is certain. */
  private final List<String> differences = new ArrayList<>();

  /** A sentence for each sign that the replay has not finished. */
  private final List<String> gaps = new ArrayList<>();

  private boolean hasCompared;

  VerdictBuilder(
      Recording recorded,
      Recording replayed,
      CallComparator calls,
      ArgumentExclusions exclusions,
      ComparisonOptions options) {
    this.recorded = recorded;
    this.replayed = replayed;
    this.calls = calls;
    this.exclusions = exclusions;
    this.decisions = options.decisions();
    this.isOpen = options.progress() == ComparisonOptions.Progress.OPEN;
    if (options.progress() == ComparisonOptions.Progress.UNFINISHED) {
      gaps.add("The replay's run has not completed.");
    }
  }

  void addDifference(String sentence) {
    hasCompared = true;
    differences.add(sentence);
  }

  void addGap(String sentence) {
    gaps.add(sentence);
  }

  /** Compares an effect, which has this row, with its counterpart. */
  void compareCall(int row, Pair pair) {
    String tool = pair.recorded().tool();
    RecordedStep.ToolStep before = pair.recorded().step();
    RecordedStep.ToolStep now = pair.replayed().step();
    compare(Optional.of(row), tool, before.arguments(), now.arguments());
    if (before.local() != now.local() && !recorded.source().kind().equals("thread")) {
      differences.add("The call of " + tool + " goes through the gateway on one side only.");
    } else if (before.local() != now.local() && now.refusedBy().isPresent()) {
      gaps.add("The call of " + tool + " is denied, and a thread does not show whether it was.");
    }
    if (before.outcome().isPresent() && now.outcome().isEmpty()) {
      gaps.add("The replay has not seen the end of its call of " + tool + ".");
    } else if (before.local()
        && now.local()
        && before.outcome().orElse(null) instanceof Outcome.Succeeded one
        && now.outcome().orElse(null) instanceof Outcome.Succeeded other) {
      // The result is the only evidence of what a tool did in the agent's own process.
      compareText(Kind.RESULT, Optional.of(row), tool, "(result)", one.result(), other.result());
    }
  }

  /**
   * Compares the order of the effects, which must be given in the order of the replay.
   *
   * @param overtaken the call that an effect depends on and now precedes, by the effect's index
   */
  void compareOrder(List<Pair> effects, Map<Integer, IndexedCall> overtaken) {
    SequencedMap<Integer, IndexedCall> now = new LinkedHashMap<>();
    for (Pair it : effects) {
      now.put(it.recorded().index(), it.recorded());
      Optional.ofNullable(overtaken.get(it.replayed().index()))
          .filter(read -> !read.isEffect())
          .ifPresent(read -> now.putLast(read.index(), read));
    }
    List<IndexedCall> moved = CallDependencies.findReordered(List.copyOf(now.values()));
    if (!exclusions.excludes(TextDifference.ORDER, "") && !moved.isEmpty()) {
      List<IndexedCall> before =
          moved.stream().sorted(Comparator.comparingInt(IndexedCall::index)).toList();
      add(Kind.ORDER, Optional.empty(), TextDifference.ORDER, "", lines(before), lines(moved));
    }
  }

  private static JsonNode lines(List<IndexedCall> calls) {
    var lines = calls.stream().map(it -> it.tool() + " " + it.step().arguments());
    return TextNode.valueOf(lines.collect(Collectors.joining("\n")));
  }

  /** Compares how both sides ended, and returns the final answers if they differ. */
  Optional<ReplayComparison.Answer> compareEnding() {
    Optional<String> error = RecordedFailure.codeOfRun(replayed);
    Optional<String> recordedError = RecordedFailure.codeOfRun(recorded);
    if (error.isPresent() != recordedError.isPresent()) {
      Optional<String> newFailure =
          error.map(it -> "The replay failed with " + it + ", unlike the recorded run.");
      addDifference(newFailure.orElse("The recorded run failed, and the replay has not."));
    } else if (!error.equals(recordedError)) {
      gaps.add("The replay failed with another error than the recorded run.");
    }
    if (replayed.steps().isEmpty() && !recorded.steps().isEmpty()) {
      gaps.add("The replay has received no call.");
    } else if (RecordedAnswers.awaitsModel(replayed) && !RecordedAnswers.awaitsModel(recorded)) {
      gaps.add("The agent has not given its final answer.");
    }
    TextNode earlierRecorded =
        TextNode.valueOf(RecordedAnswers.earlierTexts(recorded, recorded, replayed));
    TextNode earlierReplayed =
        TextNode.valueOf(RecordedAnswers.earlierTexts(replayed, recorded, replayed));
    compareText(
        Kind.TEXT,
        Optional.empty(),
        TextDifference.ANSWER,
        "(earlier)",
        earlierRecorded,
        earlierReplayed);
    JsonNode before = exclusions.apply(TextDifference.ANSWER, RecordedAnswers.answer(recorded));
    JsonNode now = exclusions.apply(TextDifference.ANSWER, RecordedAnswers.answer(replayed));
    if (before.equals(now)) {
      hasCompared |= before.isContainerNode() ? !before.isEmpty() : !before.asText().isEmpty();
      return Optional.empty();
    }
    int known = texts.size() + differences.size();
    if (before.isTextual() || now.isTextual()) {
      add(Kind.TEXT, Optional.empty(), TextDifference.ANSWER, "", before, now);
    } else {
      compare(Optional.empty(), TextDifference.ANSWER, before, now);
    }
    return Optional.of(new ReplayComparison.Answer(before, now))
        .filter(_ -> texts.size() + differences.size() > known);
  }

  private void compare(Optional<Integer> row, String tool, JsonNode before, JsonNode now) {
    hasCompared = true;
    for (ExactComparator.Difference it :
        calls.compareExactly(tool, exclusions.apply(tool, before), exclusions.apply(tool, now))) {
      if (it.doubt().isPresent()) {
        add(it.doubt().get(), row, tool, it.path(), it.recorded(), it.replayed());
      } else {
        differences.add(StepSummaries.sentence(tool, it));
      }
    }
  }

  /** Compares two values as wholes, under a name by which a user can exclude them. */
  private void compareText(
      Kind kind, Optional<Integer> row, String tool, String name, JsonNode before, JsonNode now) {
    if (!before.equals(now) && !exclusions.excludes(tool, name)) {
      add(kind, row, tool, "/" + name, before, now);
    }
  }

  private void add(
      Kind kind, Optional<Integer> row, String tool, String path, JsonNode before, JsonNode now) {
    // Unless both are texts, both are shown as JSON, so that "10" and 10 are another pair.
    boolean arePlain = before.isTextual() && now.isTextual();
    String was = arePlain ? before.textValue() : json(before);
    String is = arePlain ? now.textValue() : json(now);
    String id = TextDifference.id(tool, path, was, is);
    Optional<TextDecision> decision = Optional.ofNullable(decisions.get(id));
    ReplayVerdict verdict = decision.map(TextDecision::verdict).orElse(ReplayVerdict.UNDECIDED);
    hasCompared = true;
    texts.add(new TextDifference(id, kind, row, tool, path, was, is, verdict, decision));
  }

  private static String json(JsonNode value) {
    return value instanceof MissingNode ? "(absent)" : value.toString();
  }

  List<TextDifference> texts() {
    return texts;
  }

  /** Returns whether there was an effect or a final answer to compare. */
  boolean hasCompared() {
    return hasCompared;
  }

  ReplayConclusion conclude() {
    var different = texts.stream().filter(it -> it.verdict() == ReplayVerdict.DIFFERENT);
    long undecided = texts.stream().filter(it -> it.verdict() == ReplayVerdict.UNDECIDED).count();
    ReplayConclusion actual =
        concludeAtBest().withTexts(different.map(TextDifference::place).toList(), undecided);
    String note =
        switch (actual.verdict()) {
          case UNDECIDED -> TextDifference.adviseExclusions(texts);
          case SAME ->
              isOpen ? " The replay has not ended, so a further call can change this." : "";
          case DIFFERENT -> "";
        };
    return new ReplayConclusion(actual.verdict(), actual.reason() + note);
  }

  private ReplayConclusion concludeAtBest() {
    if (!differences.isEmpty()) {
      return new ReplayConclusion(ReplayVerdict.DIFFERENT, differences.getFirst());
    }
    if (!gaps.isEmpty()) {
      return new ReplayConclusion(ReplayVerdict.UNDECIDED, gaps.getFirst());
    }
    return new ReplayConclusion(
        ReplayVerdict.SAME,
        !hasCompared
            ? "There was no effect and no final answer to compare."
            : texts.isEmpty()
                ? "Everything that was compared is equal."
                : "Every text that differs was decided to be the same.");
  }
}
