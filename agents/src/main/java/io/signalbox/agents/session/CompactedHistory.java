package io.signalbox.agents.session;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.signalbox.agents.session.ContextWindow.LearnedLimit;
import io.signalbox.protocol.run.ShownContent;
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
 * @param opening an excerpt of the first exchange, which usually states the task and so outlives
 *     every summary
 * @param sensitive present if any of these exchanges had read sensitive data
 * @param modelLimit what the last overflow has shown about the model's context
 * @param actions the notes of a chat that has delegated or was edited, oldest first
 * @param answers the sender's newest answers about steered values
 * @param trusted whether every turn so far, shown or not, has read only trusted content
 */
record CompactedHistory(
    int turns,
    String summary,
    List<String> gists,
    int leftOut,
    List<String> pinned,
    Optional<String> opening,
    Optional<Boolean> sensitive,
    Optional<LearnedLimit> modelLimit,
    Optional<List<ActionNote>> actions,
    Optional<List<String>> answers,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean trusted) {

  static final CompactedHistory EMPTY =
      new CompactedHistory(
          0,
          "",
          List.of(),
          0,
          List.of(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          true);
  static final int MAX_PINNED = 50;
  private static final int MAX_ANSWERS = 200;
  private static final int MAX_EXCERPTS = 60;
  private static final int MAX_SUMMARY_LENGTH = 12_000;

  CompactedHistory {
    gists = List.copyOf(gists);
    pinned = List.copyOf(pinned);
  }

  CompactedHistory withNextTurn() {
    int count = turns + 1;
    return new CompactedHistory(
        count,
        summary,
        gists,
        leftOut,
        pinned,
        opening,
        sensitive,
        modelLimit,
        actions,
        answers,
        trusted);
  }

  /** Returns the history after a turn has ended or was overtaken. Lost trust never returns. */
  CompactedHistory withTrustOf(AgentExchange turn) {
    boolean remains = trusted && new TurnTrust(turn).isTrusted();
    return new CompactedHistory(
        turns,
        summary,
        gists,
        leftOut,
        pinned,
        opening,
        sensitive,
        modelLimit,
        actions,
        answers,
        remains);
  }

  /** Returns whether the model sees only trusted history. A note may quote any tool's result. */
  boolean showsOnlyTrusted() {
    return trusted && ActionNote.describe(notes()).isEmpty();
  }

  CompactedHistory withPinned(String fact) {
    List<String> facts = Stream.concat(pinned.stream(), Stream.of(fact)).distinct().toList();
    return new CompactedHistory(
        turns,
        summary,
        gists,
        leftOut,
        facts,
        opening,
        sensitive,
        modelLimit,
        actions,
        answers,
        trusted);
  }

  CompactedHistory withModelLimit(Optional<LearnedLimit> limit) {
    return new CompactedHistory(
        turns, summary, gists, leftOut, pinned, opening, sensitive, limit, actions, answers,
        trusted);
  }

  CompactedHistory withAnswer(String answer) {
    List<String> all = SessionState.appendBounded(answers.orElse(List.of()), answer, MAX_ANSWERS);
    var kept = Optional.of(all);
    return new CompactedHistory(
        turns,
        summary,
        gists,
        leftOut,
        pinned,
        opening,
        sensitive,
        modelLimit,
        actions,
        kept,
        trusted);
  }

  /** Returns the answers for the run that decides a call. */
  Stream<ShownContent> shownAnswers() {
    return answers.stream()
        .flatMap(List::stream)
        .map(it -> ShownContent.of(ShownContent.Kind.ANSWER, it, false));
  }

  List<ActionNote> notes() {
    return actions.orElse(List.of());
  }

  CompactedHistory withActions(List<ActionNote> notes, boolean areSensitive) {
    Optional<Boolean> marked = areSensitive ? Optional.of(true) : sensitive;
    var noted = Optional.of(List.copyOf(notes));
    return new CompactedHistory(
        turns,
        summary,
        gists,
        leftOut,
        pinned,
        opening,
        marked,
        modelLimit,
        noted,
        answers,
        trusted);
  }

  /** Returns the history with a summary that covers it and the given turns. */
  CompactedHistory withSummary(String text, List<RememberedTurn> covered, boolean keepsOpening) {
    Optional<String> first =
        Stream.concat(gists.stream(), covered.stream().map(it -> it.excerpt(true)))
            .findFirst()
            .filter(_ -> keepsOpening && summary.isEmpty());
    String shortened = SessionText.truncate(text, MAX_SUMMARY_LENGTH);
    var opener = opening.or(() -> first);
    Optional<Boolean> marked = sensitiveWith(covered);
    return new CompactedHistory(
        turns,
        shortened,
        List.of(),
        leftOut,
        pinned,
        opener,
        marked,
        modelLimit,
        actions,
        answers,
        trusted);
  }

  /** Returns the history with excerpts of these turns. All excerpts share {@code maxTokens}. */
  CompactedHistory withExcerpts(List<RememberedTurn> removed, int maxTokens) {
    List<String> excerpts = new ArrayList<>(gists);
    removed.forEach(it -> excerpts.add(it.excerpt(excerpts.isEmpty())));
    int count = excerpts.size();
    int tokens = excerpts.stream().mapToInt(PromptTokens::of).sum();
    while (excerpts.size() > MAX_EXCERPTS || (excerpts.size() > 1 && tokens > maxTokens)) {
      tokens -= PromptTokens.of(excerpts.remove(1));
    }
    var omitted = leftOut + count - excerpts.size();
    Optional<Boolean> marked = sensitiveWith(removed);
    return new CompactedHistory(
        turns,
        summary,
        excerpts,
        omitted,
        pinned,
        opening,
        marked,
        modelLimit,
        actions,
        answers,
        trusted);
  }

  private Optional<Boolean> sensitiveWith(List<RememberedTurn> added) {
    return added.stream().anyMatch(RememberedTurn::sensitive) ? Optional.of(true) : sensitive;
  }

  /** Returns the history as prompt text, which is empty if there is no history. */
  String text() {
    return (exchangesText() + "\n" + ActionNote.describe(notes())).strip();
  }

  String exchangesText() {
    List<String> lines = new ArrayList<>();
    pinned.forEach(it -> lines.add("Pinned: " + it));
    opening.ifPresent(it -> lines.add("The first exchange: " + it));
    lines.add(summary);
    lines.addAll(gists);
    if (leftOut > 0) {
      lines.add("(" + leftOut + " more exchanges are left out here.)");
    }
    return String.join("\n", lines).strip();
  }
}
