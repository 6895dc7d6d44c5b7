package io.signalbox.knowledge.memory;

import io.signalbox.protocol.memory.MemoryNote;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Rescores the best passages of a search by how closely they hold the query's terms together. An
 * answer is usually in one sentence or one table row, which BM25 cannot tell from scattered terms.
 *
 * @param query the query's terms in order
 * @param weights each term's share of the query, by its rarity
 * @param inflections the query's term for each of its inflections and compounds in the index
 */
record PassageRescorer(
    List<String> query, Map<String, Float> weights, Map<String, String> inflections) {
  private static final double UNIT_WEIGHT = 0.4;
  private static final double PASSAGE_WEIGHT = 1;
  private static final double PAIR_WEIGHT = 0.2;

  /** The heading, the first lines with a table's header, and the unit before explain a unit. */
  private static final double CONTEXT_SHARE = 0.6;

  private static final Pattern UNIT_END = Pattern.compile("\\n+|(?<=\\p{L}{3}[.!?]) +|(?<=[。！？])");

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
            + PASSAGE_WEIGHT * share(it -> all.contains(it) ? 1 : 0)
            + PAIR_WEIGHT * adjacent);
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
