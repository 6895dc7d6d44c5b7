package io.signalbox.knowledge.memory;

import io.signalbox.text.search.Bm25;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The keyword evidence for one query in one index. Scores are fractions of the query's maximum, so
 * that those of different scopes are comparable.
 */
final class KeywordScores {
  private static final float TERM_WEIGHT = 1.2f;
  private static final float EPISODE_WEIGHT = 2f;
  private static final float PAIR_WEIGHT = 1f;
  private static final float COVERAGE_WEIGHT = 1f;

  /** The fraction of an occurrence that a compound or an inflection of a term counts as. */
  private static final float VARIANT_FREQUENCY = 0.5f;

  /** The number of memories on each side whose terms count towards a memory's coverage. */
  private static final int COVERAGE_REACH = 2;

  // Keywords count fully from the second share of the query on, and least up to the first.
  private static final float CHANCE_COVERAGE = 0.3f;
  private static final float CONVINCING_COVERAGE = 0.5f;
  private static final float MIN_CONFIDENCE = 0.1f;

  /** A query with this many distinct terms is a message, of which no memory covers much. */
  private static final int LONG_QUERY_TERMS = 12;

  /** Each slot's BM25 score and the score of its pairs of terms. */
  final float[] own;

  /** The share of the query's terms, by their rarity, that each slot and its neighbours have. */
  private final float[] coverage;

  private final float[] episodes;
  private final Map<String, PostingList> terms;
  private final TermVariants variants;
  private final EpisodeLayout layout;
  private float confidence = 1;

  private KeywordScores(
      Map<String, PostingList> terms, TermVariants variants, EpisodeLayout layout) {
    this.terms = terms;
    this.variants = variants;
    this.layout = layout;
    this.own = new float[layout.slotCount()];
    this.coverage = new float[layout.slotCount()];
    this.episodes = new float[layout.episodeCount()];
  }

  /** Scores passages by BM25 alone, because {@link PassageRescorer} does the rest for them. */
  static KeywordScores ofPassages(
      String query, Map<String, PostingList> terms, TermVariants variants, EpisodeLayout layout) {
    KeywordScores scores = new KeywordScores(terms, variants, layout);
    TextLanguage language = TextLanguage.of(query);
    scores.scoreTerms(
        scores.shares(MemoryTextAnalyzer.queryStems(query, language)), language, false);
    return scores;
  }

  static KeywordScores ofMemories(
      String query, Map<String, PostingList> terms, TermVariants variants, EpisodeLayout layout) {
    KeywordScores scores = new KeywordScores(terms, variants, layout);
    TextLanguage language = TextLanguage.of(query);
    Map<String, Float> shares =
        scores.shares(IrregularForms.normalize(MemoryTextAnalyzer.queryStems(query, language)));
    scores.scoreTerms(shares, language, true);
    scores.scorePairs(IrregularForms.normalize(MemoryTextAnalyzer.stems(query)), shares);
    scores.weighByConfidence(shares);
    return scores;
  }

  /** Returns the score that a slot has from its surroundings and its episode. */
  float ofContext(int slot) {
    return confidence * (COVERAGE_WEIGHT * coverage[slot] + episodes[layout.episodeOf(slot)]);
  }

  /** Returns each distinct term's share of the query, by its rarity. */
  private Map<String, Float> shares(List<String> stems) {
    Map<String, Float> shares = new LinkedHashMap<>();
    for (String stem : stems) {
      PostingList term = terms.get(stem);
      shares.put(stem, rarity(term == null ? 1 : term.memories()));
    }
    float sum = shares.values().stream().reduce(0f, Float::sum);
    shares.replaceAll((_, it) -> it / sum);
    return shares;
  }

  private float rarity(int memories) {
    return Bm25.inverseDocumentFrequency(memories, layout.liveCount());
  }

  private void scoreTerms(Map<String, Float> shares, TextLanguage language, boolean covers) {
    float maxEpisodeScore = 0;
    TermFrequencies inSlots = new TermFrequencies(own.length);
    TermFrequencies inEpisodes = new TermFrequencies(episodes.length);
    // This holds the last term that covered each slot, so that a term counts once for it.
    int[] coveredBy = new int[covers ? own.length : 0];
    int termNumber = 0;
    for (Map.Entry<String, Float> entry : shares.entrySet()) {
      int number = ++termNumber;
      PostingList exact = terms.get(entry.getKey());
      count(entry.getKey(), 1, inSlots);
      // English has a stemmer, and writes its compounds as separate words.
      if (language.kind() != TextLanguage.Kind.ENGLISH) {
        variants.find(entry.getKey()).forEach(it -> count(it, VARIANT_FREQUENCY, inSlots));
      }
      float share = entry.getValue() * (exact == null ? rarity(inSlots.size()) / rarity(1) : 1);
      inSlots.drain(
          (slot, times) -> {
            own[slot] +=
                TERM_WEIGHT * share * Bm25.termFrequencyWeight(times, layout.relativeLength(slot));
            inEpisodes.add(layout.episodeOf(slot), times);
            if (covers) {
              cover(slot, share * Math.min(1, times), number, coveredBy);
            }
          });
      float idf = Bm25.inverseDocumentFrequency(Math.max(1, inEpisodes.size()), episodes.length);
      maxEpisodeScore += idf;
      inEpisodes.drain(
          (it, times) ->
              episodes[it] +=
                  idf * Bm25.termFrequencyWeight(times, layout.relativeEpisodeLength(it)));
    }
    for (int i = 0; i < episodes.length && maxEpisodeScore > 0; i++) {
      episodes[i] *= EPISODE_WEIGHT / maxEpisodeScore;
    }
  }

  private void count(String stem, float each, TermFrequencies inSlots) {
    PostingList term = terms.get(stem);
    if (term != null) {
      term.count(each, inSlots);
    }
  }

  private void cover(int slot, float share, int term, int[] coveredBy) {
    int before = slot;
    int after = slot;
    for (int step = 0; step <= COVERAGE_REACH; step++) {
      coverage[before] += coveredBy[before] == term ? 0 : share;
      coveredBy[before] = term;
      coverage[after] += coveredBy[after] == term ? 0 : share;
      coveredBy[after] = term;
      before = layout.previous(before);
      after = layout.next(after);
    }
  }

  private void scorePairs(List<String> stems, Map<String, Float> shares) {
    for (List<String> pair :
        IntStream.range(1, stems.size())
            .mapToObj(i -> stems.subList(i - 1, i + 1))
            .distinct()
            .toList()) {
      PostingList first = terms.get(pair.getFirst());
      Float firstShare = shares.get(pair.getFirst());
      Float secondShare = shares.get(pair.getLast());
      if (first != null && firstShare != null && secondShare != null) {
        first.scorePair(pair.getLast(), PAIR_WEIGHT * (firstShare + secondShare) / 2, own);
      }
    }
  }

  /**
   * Lowers all scores if no memory has much of the query. The answer is then in other words, and
   * the matches are by chance. A number or an identifier keeps the full weight, because embeddings
   * hardly tell one from another.
   */
  private void weighByConfidence(Map<String, Float> shares) {
    if (shares.keySet().stream()
        .anyMatch(it -> terms.containsKey(it) && it.chars().anyMatch(Character::isDigit))) {
      return;
    }
    float best = 0;
    for (float it : coverage) {
      best = Math.max(best, it);
    }
    // A word of two Chinese characters yields about four terms.
    double words =
        shares.keySet().stream()
            .mapToDouble(it -> Character.isIdeographic(it.codePointAt(0)) ? 0.25 : 1)
            .sum();
    best *= (float) Math.max(1, words / LONG_QUERY_TERMS);
    confidence =
        Math.clamp(
            (best - CHANCE_COVERAGE) / (CONVINCING_COVERAGE - CHANCE_COVERAGE), MIN_CONFIDENCE, 1);
    for (int i = 0; i < own.length && confidence < 1; i++) {
      own[i] *= confidence;
    }
  }
}
