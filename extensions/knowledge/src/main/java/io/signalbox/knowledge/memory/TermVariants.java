package io.signalbox.knowledge.memory;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the terms of an index that are compounds, parts or inflections of a query's term, such as
 * "urlaubsantrag" for "urlaub" and for "antrag". It needs no dictionary and no stemmer of the
 * language, because it compares the starts and ends of the terms. It is not thread-safe.
 */
final class TermVariants {
  private static final int MIN_PART = 4;
  private static final int MIN_STEM = 5;
  private static final int MAX_ENDING = 3;
  private static final int MAX_VARIANTS = 32;
  private final Map<String, Set<String>> byStartOrEnd = new HashMap<>();

  void add(String term) {
    keys(term).forEach(key -> byStartOrEnd.computeIfAbsent(key, _ -> new HashSet<>(2)).add(term));
  }

  void remove(String term) {
    for (String key : keys(term)) {
      Set<String> terms = byStartOrEnd.get(key);
      if (terms != null && terms.remove(term) && terms.isEmpty()) {
        byStartOrEnd.remove(key);
      }
    }
  }

  List<String> find(String term) {
    return keys(term).stream()
        .flatMap(key -> byStartOrEnd.getOrDefault(key, Set.of()).stream())
        .filter(it -> it.length() < term.length() ? related(it, term) : related(term, it))
        .filter(it -> !it.equals(term))
        .distinct()
        .sorted()
        .limit(MAX_VARIANTS)
        .toList();
  }

  /** Identifiers and numbers have no keys, because they must match exactly. */
  private static List<String> keys(String term) {
    return term.length() < MIN_PART || !term.chars().allMatch(Character::isLetter)
        ? List.of()
        : Stream.of(term.substring(0, MIN_PART), term.substring(term.length() - MIN_PART))
            .distinct()
            .toList();
  }

  private static boolean related(String shorter, String longer) {
    int stem = Math.min(shorter.length(), Math.max(MIN_STEM, shorter.length() - MAX_ENDING));
    return longer.regionMatches(0, shorter, 0, stem)
        || (longer.endsWith(shorter) && longer.length() - shorter.length() >= MAX_ENDING);
  }
}
