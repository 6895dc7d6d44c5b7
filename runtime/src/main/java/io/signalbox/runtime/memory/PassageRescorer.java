package io.signalbox.runtime.memory;

import io.signalbox.protocol.memory.MemoryNote;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Rescores the best passages of a search by how closely they hold the query's terms together. An
 * answer is usually in one sentence or one table row, which BM25 cannot tell from scattered terms.
 *
 * @param query the query's terms in order
 * @param weights each term's share of the query, by its rarity
 * @param inflections the query's term for each of its inflections and compounds in the index
 * @param derivations the English query's term for each term with its root, such as "europ" for
 *     "european"
 * @param openings the first terms of a passage's document, by the passage's id
 */
record PassageRescorer(
    List<String> query,
    Map<String, Float> weights,
    Map<String, String> inflections,
    Map<String, String> derivations,
    LongFunction<List<String>> openings) {
  private static final double UNIT_WEIGHT = 0.4;
  private static final double PASSAGE_WEIGHT = 1;
  private static final double PAIR_WEIGHT = 0.2;

  /** The heading, the first lines with a table's header, and the unit before explain a unit. */
  private static final double CONTEXT_SHARE = 0.6;

  /**
   * A question names its subject, which a document states in its title and then takes for granted.
   * These first terms of a document therefore count for all its passages.
   */
  private static final int TITLE_TERMS = 30;

  private static final double TITLE_SHARE = 0.8;
  private static final double DERIVATION_SHARE = 0.4;
  private static final int ROOT_LENGTH = 4;

  private static final Pattern UNIT_END = Pattern.compile("\\n+|(?<=\\p{L}{3}[.!?]) +|(?<=[。！？])");

  static PassageRescorer of(
      String query,
      ToDoubleFunction<String> rarity,
      TermVariants variants,
      LongFunction<List<String>> openings) {
    Map<String, Float> shares = new HashMap<>();
    Map<String, String> inflections = new HashMap<>();
    Map<String, String> derivations = new HashMap<>();
    TextLanguage language = TextLanguage.of(query);
    for (String stem : MemoryTextAnalyzer.queryStems(query, language)) {
      for (String variant : variants.find(stem)) {
        if (language.kind() != TextLanguage.Kind.ENGLISH) {
          inflections.putIfAbsent(variant, stem);
        } else if (variant.regionMatches(0, stem, 0, ROOT_LENGTH)) {
          derivations.putIfAbsent(variant, stem);
        }
      }
      inflections.put(stem, stem);
      shares.put(stem, (float) rarity.applyAsDouble(stem));
    }
    float sum = shares.values().stream().reduce(0f, Float::sum);
    shares.replaceAll((_, it) -> it / sum);
    return new PassageRescorer(
        MemoryTextAnalyzer.stems(query), shares, inflections, derivations, openings);
  }

  SearchCandidate rescore(SearchCandidate candidate) {
    MemoryNote note = candidate.shown().note();
    List<List<String>> units =
        UNIT_END
            .splitAsStream(note.text())
            .map(it -> unify(MemoryTextAnalyzer.passageStems(it)))
            .toList();
    Set<String> context =
        new HashSet<>(unify(MemoryTextAnalyzer.passageStems(MemoryTextAnalyzer.context(note))));

    Set<String> all = new HashSet<>(context);
    Set<List<String>> pairs =
        new HashSet<>(
            pairs(unify(MemoryTextAnalyzer.stems(MemoryTextAnalyzer.searchableText(note)))));
    double best = 0;
    for (int i = 0; i < units.size(); i++) {
      List<String> unit = units.get(i);
      List<String> before = units.get(Math.max(0, i - 1));
      best =
          Math.max(
              best,
              share(
                  it ->
                      unit.contains(it)
                          ? 1
                          : context.contains(it) || before.contains(it) ? CONTEXT_SHARE : 0));
      all.addAll(unit);
      context.addAll(i < 2 ? unit : List.of());
    }
    double adjacent =
        pairs(query).stream()
            .distinct()
            .filter(pairs::contains)
            .mapToDouble(
                it ->
                    (weights.getOrDefault(it.getFirst(), 0f)
                            + weights.getOrDefault(it.getLast(), 0f))
                        / 2)
            .sum();
    return candidate.withScore(
        candidate.score()
            + UNIT_WEIGHT * best
            + PASSAGE_WEIGHT * coverage(all, candidate.shown().id())
            + PAIR_WEIGHT * adjacent);
  }

  /** Returns the share of the query that a passage with these terms covers. */
  private double coverage(Set<String> terms, long id) {
    List<String> title = unify(openings.apply(id).stream().limit(TITLE_TERMS).toList());
    Set<String> derived =
        derivations.keySet().stream()
            .filter(terms::contains)
            .map(derivations::get)
            .collect(Collectors.toSet());
    return share(
        it ->
            terms.contains(it)
                ? 1
                : title.contains(it) ? TITLE_SHARE : derived.contains(it) ? DERIVATION_SHARE : 0);
  }

  private List<String> unify(List<String> terms) {
    return terms.stream().map(it -> inflections.getOrDefault(it, it)).toList();
  }

  private double share(ToDoubleFunction<String> presence) {
    return weights.entrySet().stream()
        .mapToDouble(it -> it.getValue() * presence.applyAsDouble(it.getKey()))
        .sum();
  }

  private static List<List<String>> pairs(List<String> terms) {
    return IntStream.range(1, terms.size()).mapToObj(i -> terms.subList(i - 1, i + 1)).toList();
  }
}
