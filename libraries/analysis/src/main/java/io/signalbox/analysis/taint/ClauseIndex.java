package io.signalbox.analysis.taint;

import com.google.common.base.Suppliers;
import io.signalbox.analysis.taint.RequestClauses.Clause;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Supplier;

/**
 * The words and values of some trusted clauses, in the forms in which a call's arguments are looked
 * up. Each form is built when it is first needed. Thread-safe.
 */
final class ClauseIndex {
  private final List<Clause> clauses;
  private final Supplier<String> lines = Suppliers.memoize(this::joinLines);
  private final Supplier<Set<String>> stems = Suppliers.memoize(this::collectStems);
  private final Supplier<Map<String, List<String>>> salient = Suppliers.memoize(this::groupSalient);
  private final Supplier<MentionedValues> values;

  ClauseIndex(List<Clause> clauses) {
    this.clauses = List.copyOf(clauses);
    this.values = Suppliers.memoize(() -> MentionedValues.of(this.clauses));
  }

  List<Clause> clauses() {
    return clauses;
  }

  /** Returns the token lines of the clauses, with a bar between them. */
  String lines() {
    return lines.get();
  }

  MentionedValues values() {
    return values.get();
  }

  boolean hasStem(String stem) {
    return stems.get().contains(stem);
  }

  boolean hasAnyToken(Set<String> words) {
    return clauses.stream().anyMatch(it -> !Collections.disjoint(words, it.tokens()));
  }

  boolean hasSalientWords() {
    return !salient.get().isEmpty();
  }

  /** Adds the {@linkplain TrustedIntent#salientWords salient words} that are similar to a stem. */
  void addSimilar(String stem, Set<String> found) {
    for (String word : salient.get().getOrDefault(beginningOf(stem), List.of())) {
      if (TaintTokenizer.isSimilar(stem, word)) {
        found.add(word);
      }
    }
  }

  private String joinLines() {
    StringJoiner text = new StringJoiner("|");
    clauses.forEach(it -> text.add(it.line()));
    return text.toString();
  }

  private Set<String> collectStems() {
    Set<String> all = new HashSet<>();
    clauses.forEach(it -> all.addAll(it.stems()));
    return all;
  }

  private Map<String, List<String>> groupSalient() {
    Set<String> words = new HashSet<>();
    clauses.forEach(it -> words.addAll(TrustedIntent.salientWords(it)));
    Map<String, List<String>> groups = new HashMap<>();
    words.forEach(it -> groups.computeIfAbsent(beginningOf(it), _ -> new ArrayList<>(1)).add(it));
    return groups;
  }

  /** Returns the part that all similar stems share. */
  private static String beginningOf(String stem) {
    return stem.substring(0, Math.min(stem.length(), TaintTokenizer.MIN_SIMILAR_LENGTH));
  }
}
