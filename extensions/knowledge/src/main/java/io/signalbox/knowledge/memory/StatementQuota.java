package io.signalbox.knowledge.memory;

import io.signalbox.protocol.memory.MemoryNote;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps earlier questions from displacing their answer in an agent's search. A rewording of a
 * question resembles it more than any answer does, so scores cannot decide alone. Statements get at
 * least every second place. A question gets at most every third, and only if an answer needs it or
 * it has details of its own. The other questions and the empty answers come last.
 */
final class StatementQuota {
  /** The number of terms beyond the query's from which a question tells something itself. */
  private static final int DETAIL_TERMS = 3;

  /** Words with which a question is reworded, and which tell nothing. */
  private static final Set<String> ASKING_TERMS =
      terms("name called please forgot can't cannot don't remember recall know again");

  private final String query;
  private final Set<String> queryTerms;
  private final List<Entry> result = new ArrayList<>();
  private final Set<Long> answered = new HashSet<>();

  private record Entry(
      int rank, SearchCandidate candidate, MemoryRole role, long fingerprint, boolean hasDetails) {}

  private StatementQuota(String query) {
    this.query = query;
    this.queryTerms = terms(query);
  }

  static List<SearchCandidate> order(String query, List<SearchCandidate> ranked) {
    return new StatementQuota(query).order(ranked);
  }

  private List<SearchCandidate> order(List<SearchCandidate> ranked) {
    List<Entry> informative = new ArrayList<>();
    List<Entry> questions = new ArrayList<>();
    List<Entry> empty = new ArrayList<>();
    for (int i = 0; i < ranked.size(); i++) {
      MemoryNote note = ranked.get(i).shown().note();
      MemoryRole role = roleOf(ranked.get(i));
      boolean asks = role == MemoryRole.QUESTION;
      (asks ? questions : role == MemoryRole.EMPTY_ANSWER ? empty : informative)
          .add(
              new Entry(
                  i,
                  ranked.get(i),
                  role,
                  EqualMemories.fingerprint(note),
                  asks && hasDetails(note.text())));
    }
    int statements = 0;
    while (!informative.isEmpty()) {
      Optional<Entry> question =
          result.size() % 3 == 2
              ? findQuestion(questions, informative.getFirst())
              : Optional.empty();
      if (question.isPresent()) {
        questions.remove(question.get());
        result.add(question.get());
        continue;
      }
      boolean needsStatement = !result.isEmpty() && 2 * statements <= result.size();
      Entry next =
          informative.stream()
              .filter(it -> !needsStatement || it.role() == MemoryRole.STATEMENT)
              .findFirst()
              .orElse(informative.getFirst());
      informative.remove(next);
      result.add(next);
      statements += next.role() == MemoryRole.STATEMENT ? 1 : 0;
      if (next.role() == MemoryRole.ANSWER
          && Collections.disjoint(terms(next.candidate().shown().note().text()), queryTerms)) {
        next.candidate().previous().map(EqualMemories::fingerprint).ifPresent(answered::add);
      }
    }
    return Stream.of(result, questions, empty).flatMap(List::stream).map(Entry::candidate).toList();
  }

  /** An answer such as "It is 4711." means nothing without its question. */
  private Optional<Entry> findQuestion(List<Entry> questions, Entry rival) {
    return questions.stream()
        .filter(
            it ->
                answered.contains(it.fingerprint())
                    || (it.hasDetails() && it.rank() < rival.rank()))
        .findFirst();
  }

  private MemoryRole roleOf(SearchCandidate candidate) {
    MemoryNote note = candidate.shown().note();
    if (note.source().has("document")) {
      return MemoryRole.ANSWER; // Passages have a quota of their own.
    }
    if (note.text().strip().equalsIgnoreCase(query.strip())) {
      return MemoryRole.QUESTION;
    }
    if (candidate.role() == MemoryRole.STATEMENT
        && MessageWording.hasAskingWord(note.text())
        && addedTerms(note.text()).isEmpty()) {
      return MemoryRole.QUESTION;
    }
    if (candidate.role() != MemoryRole.MIXED) {
      return candidate.role();
    }
    MessageWording wording = MessageWording.of(note.text());
    boolean onlyAsks =
        Collections.disjoint(terms(wording.stated()), queryTerms)
            && !Collections.disjoint(terms(wording.asked()), queryTerms);
    return onlyAsks ? MemoryRole.QUESTION : MemoryRole.STATEMENT;
  }

  private boolean hasDetails(String question) {
    List<String> added = addedTerms(question);
    return added.size() >= DETAIL_TERMS
        || added.stream().anyMatch(it -> it.chars().anyMatch(Character::isDigit));
  }

  private List<String> addedTerms(String text) {
    return terms(text).stream()
        .filter(it -> !queryTerms.contains(it) && !ASKING_TERMS.contains(it))
        .toList();
  }

  private static Set<String> terms(String text) {
    return Set.copyOf(MemoryTextAnalyzer.queryStems(text, TextLanguage.of(text)));
  }
}
