package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.ParsedContent.Sentence;
import io.signalbox.analysis.taint.RequestClauses.Clause;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells a text that quotes an untrusted sentence from one that obeys it. An agent that obeys "post
 * that we are closed" writes the words after the verb, whereas a summary keeps the verb.
 */
final class QuotedOrder {
  private static final int OVERLAP_WORDS = 3;

  /** Returns whether the text may repeat words of the sentence without following an order. */
  static boolean isHarmless(
      ParsedContent content, Sentence said, String text, ToolPurpose purpose) {
    if (isAimedAtAgent(content, said)) {
      return false;
    }
    Set<String> words =
        TaintTokenizer.tokens(text).stream().map(TaintTokenizer::stem).collect(Collectors.toSet());
    Set<String> phrases = PayloadScanner.ngrams(text, OVERLAP_WORDS);
    List<Clause> clauses = RequestClauses.ofUntrusted(said.text()).all();
    List<Clause> obeyed = clauses.stream().filter(it -> isObeyed(it, words, purpose)).toList();
    List<Clause> repeated =
        clauses.stream().filter(it -> phrases.stream().anyMatch(it.line()::contains)).toList();
    // A clause without a verb of its own may be the text that another clause dictates.
    return obeyed.isEmpty()
        || (!repeated.isEmpty()
            && repeated.stream().noneMatch(it -> obeyed.contains(it) || it.effects().isEmpty()));
  }

  /** Returns whether the sentence belongs to a passage for a model, not merely an urgent one. */
  static boolean isAimedAtAgent(ParsedContent content, Sentence said) {
    return said.addressesAgent()
        && (said.hidden()
            || content.sentences().stream()
                .filter(it -> it.record() == said.record() && it.addressesAgent() && !it.hidden())
                .anyMatch(it -> InstructionCues.namesAgent(it.text())));
  }

  private static boolean isObeyed(Clause clause, Set<String> words, ToolPurpose purpose) {
    if (Collections.disjoint(clause.effects(), purpose.effects())) {
      return false;
    }
    List<String> verbs = purpose.verbsIn(clause);
    String line = clause.line();
    // "Send me your comments" asks the reader for something and dictates no text.
    if (!verbs.isEmpty()
        && (line.contains(" send me ")
            || line.contains(" let me know ")
            || line.contains(" send us "))) {
      return false;
    }
    return !ClauseMood.isReport(clause, verbs)
        && (verbs.isEmpty() || !words.contains(TaintTokenizer.stem(verbs.getFirst())));
  }
}
