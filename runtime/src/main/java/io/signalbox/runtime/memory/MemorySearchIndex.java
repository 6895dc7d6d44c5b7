package io.signalbox.runtime.memory;

import com.google.common.collect.Lists;
import io.signalbox.protocol.memory.MemoryNote;
import io.signalbox.protocol.memory.MemoryService;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Ranks all memories of one scope by embedding similarity (cosine), by terms (BM25), by the terms
 * of their episode, and by the scores of their neighbours, because an answer seldom repeats its
 * question. It is not thread-safe.
 */
final class MemorySearchIndex {
  private static final float TERM_WEIGHT = 1.2f;
  private static final float PREVIOUS_WEIGHT = 0.4f;
  private static final float NEXT_WEIGHT = 0.2f;
  private static final float EPISODE_WEIGHT = 2f;
  private static final float IMPORTANCE_WEIGHT = 0.4f;

  /** The fraction of an occurrence that a compound or an inflection of a term counts as. */
  private static final float VARIANT_FREQUENCY = 0.5f;

  /** The similarity that a memory without a vector is assumed to gain with its term score. */
  private static final float SIMILARITY_PER_TERM_SCORE = 0.5f;

  /** A passage must answer by itself, so its neighbours and its section count less. */
  private static final float PASSAGE_CONTEXT_SHARE = 0.25f;

  private static final float MONTH_SECONDS = 30 * 86_400f;
  private final List<Slot> slots = new ArrayList<>();
  private final VectorBlocks vectors = new VectorBlocks();
  private final Map<String, Term> terms = new HashMap<>();
  private final TermVariants variants = new TermVariants();
  private final Map<String, Episode> episodes = new HashMap<>();
  private final BitSet trusted = new BitSet();

  /** The live slots whose stored vector is from another model. */
  private final BitSet withoutVector = new BitSet();

  // These are arrays by slot instead of fields of Slot, because a search reads them all and would
  // otherwise follow a reference for each.
  private int[] episodeOf = new int[0];
  private int[] previousSlot = new int[0];
  private int[] nextSlot = new int[0];
  private int[] lengths = new int[0];
  private float[] scales = new float[0];
  private float[] weights = new float[0];
  private long[] times = new long[0];
  private long[] fingerprints = new long[0];

  private int[] episodeLengths = new int[0];
  private int episodeCount;
  private int liveCount;
  private boolean holdsPassages;
  private long totalLength;

  /**
   * Equal memories and their best score.
   *
   * @param ids the first few of them, trusted ones first and then by score
   * @param previous the memory before the first one in its episode, or the first one itself
   * @param next the memory after the first one in its episode, or the first one itself
   */
  record Hit(List<Long> ids, int count, long previous, long next, float score) {}

  /** An index slot. It has no episode if its memory was removed. */
  private record Slot(long id, @Nullable Episode episode, List<Term> terms) {}

  /** A term and its posting list, in which a slot appears once per occurrence. */
  private static final class Term {
    final String text;
    int[] slots = new int[1];
    int size;
    int memories;

    Term(String text) {
      this.text = text;
    }
  }

  private static final class Episode {
    final String name;
    final int number;
    int last;
    int memories;

    Episode(String name, int number, int last) {
      this.name = name;
      this.number = number;
      this.last = last;
    }
  }

  /** Returns whether so many memories were removed that the index should be rebuilt. */
  boolean needsRebuild() {
    return slots.size() > 2 * liveCount + 1_000;
  }

  /** Returns whether some memories wait to be embedded by the current model. */
  boolean lacksVectors() {
    return !withoutVector.isEmpty();
  }

  /**
   * Adds a memory, in ascending order of id. For an existing memory, only the vector is updated.
   */
  void put(long id, MemoryNote note, byte[] vector) {
    int existing = findSlot(id);
    if (existing >= 0) {
      scales[existing] = QuantizedVectors.inverseNorm(vector);
      vectors.set(existing, vector);
      withoutVector.set(existing, vector.length == 0);
      return;
    }
    int slot = slots.size();
    holdsPassages = note.source().has("document");
    List<String> stems = MemoryTextAnalyzer.stems(note);
    List<Term> own = new ArrayList<>();
    for (String stem : stems) {
      Term term = terms.computeIfAbsent(stem, Term::new);
      if (term.size == 0 || term.slots[term.size - 1] != slot) {
        if (term.memories++ == 0) {
          variants.add(stem);
        }
        own.add(term);
      }
      if (term.size == term.slots.length) {
        term.slots = Arrays.copyOf(term.slots, term.size * 3 / 2 + 1);
      }
      term.slots[term.size++] = slot;
    }
    Episode episode =
        note.episode()
            .map(
                name ->
                    episodes.computeIfAbsent(name, _ -> new Episode(name, episodeCount++, slot)))
            .orElseGet(() -> new Episode("", episodeCount++, slot));
    slots.add(new Slot(id, episode, List.copyOf(own)));
    if (slot == previousSlot.length) {
      grow(slot * 3 / 2 + 1);
    }
    episodeOf[slot] = episode.number;
    previousSlot[slot] = episode.last; // The first memory of an episode refers to itself.
    nextSlot[slot] = slot;
    nextSlot[episode.last] = slot;
    lengths[slot] = stems.size();
    scales[slot] = QuantizedVectors.inverseNorm(vector);
    weights[slot] =
        (float) (IMPORTANCE_WEIGHT * (note.importance() - MemoryNote.DEFAULT_IMPORTANCE));
    times[slot] = note.at().getEpochSecond();
    fingerprints[slot] = EqualMemories.fingerprint(note);
    trusted.set(slot, note.trust().equals(MemoryNote.TRUSTED));
    withoutVector.set(slot, vector.length == 0);
    vectors.set(slot, vector);
    episode.last = slot;
    episode.memories++;
    episodeLengths[episode.number] += stems.size();
    totalLength += stems.size();
    liveCount++;
  }

  private void grow(int size) {
    episodeOf = Arrays.copyOf(episodeOf, size);
    previousSlot = Arrays.copyOf(previousSlot, size);
    nextSlot = Arrays.copyOf(nextSlot, size);
    lengths = Arrays.copyOf(lengths, size);
    scales = Arrays.copyOf(scales, size);
    weights = Arrays.copyOf(weights, size);
    times = Arrays.copyOf(times, size);
    fingerprints = Arrays.copyOf(fingerprints, size);
    episodeLengths = Arrays.copyOf(episodeLengths, size);
  }

  /** Removes a memory. Its vector is wiped, and terms that no other memory has are dropped. */
  void remove(long id) {
    int slot = findSlot(id);
    Episode episode = slot < 0 ? null : slots.get(slot).episode;
    if (episode == null) {
      return;
    }
    Slot it = slots.set(slot, new Slot(id, null, List.of()));
    weights[slot] = Float.NEGATIVE_INFINITY;
    previousSlot[slot] = slot;
    fingerprints[slot] = 0;
    withoutVector.clear(slot);
    vectors.set(slot, new byte[0]);
    for (Term term : it.terms) {
      int from = Arrays.binarySearch(term.slots, 0, term.size, slot);
      int to = from;
      while (from > 0 && term.slots[from - 1] == slot) {
        from--;
      }
      while (to < term.size && term.slots[to] == slot) {
        to++;
      }
      System.arraycopy(term.slots, to, term.slots, from, term.size - to);
      term.size -= to - from;
      if (--term.memories == 0) {
        terms.remove(term.text);
        variants.remove(term.text);
      }
    }
    if (--episode.memories == 0) {
      episodes.remove(episode.name, episode);
    }
    episodeLengths[episode.number] -= lengths[slot];
    totalLength -= lengths[slot];
    liveCount--;
  }

  private int findSlot(long id) {
    return Collections.binarySearch(Lists.transform(slots, Slot::id), id);
  }

  /** Returns a rescorer that weighs the query's terms by their rarity in this index. */
  PassageRescorer rescorer(String query) {
    Map<String, Float> shares = new HashMap<>();
    Map<String, String> inflections = new HashMap<>();
    TextLanguage language = TextLanguage.of(query);
    for (String stem : MemoryTextAnalyzer.queryStems(query, language)) {
      if (language.kind() != TextLanguage.Kind.ENGLISH) {
        variants.find(stem).forEach(it -> inflections.putIfAbsent(it, stem));
      }
      inflections.put(stem, stem);
      Term term = terms.get(stem);
      shares.put(stem, Bm25.inverseDocumentFrequency(term == null ? 1 : term.memories, liveCount));
    }
    float sum = shares.values().stream().reduce(0f, Float::sum);
    shares.replaceAll((_, it) -> it / sum);
    return new PassageRescorer(MemoryTextAnalyzer.stems(query), shares, inflections);
  }

  /** Returns the best hits in descending order of score. */
  List<Hit> search(MemoryService.Query query, byte[] vector, Instant now) {
    float context = holdsPassages ? PASSAGE_CONTEXT_SHARE : 1;
    int count = slots.size();
    float[] own = new float[count];
    float[] episodeScores = new float[episodeCount];
    scoreByTerms(query.text(), own, episodeScores);
    addSimilarities(vector, own);
    // Each element holds the score of the next memory first, and then the total.
    float[] scores = new float[count];
    for (int i = 0; i < count; i++) {
      scores[i] = own[i];
      scores[previousSlot[i]] = own[i];
    }
    for (int i = 0; i < count; i++) {
      scores[i] =
          own[i]
              + context * PREVIOUS_WEIGHT * own[previousSlot[i]]
              + context * NEXT_WEIGHT * scores[i]
              + context * episodeScores[episodeOf[i]]
              + weights[i]
              + (float) query.recency()
                  * MONTH_SECONDS
                  / (MONTH_SECONDS + Math.max(0, now.getEpochSecond() - times[i]));
    }
    return EqualMemories.bestGroups(scores, fingerprints, query.limit()).stream()
        .map(group -> toHit(group, scores[group.getFirst()]))
        .toList();
  }

  private Hit toHit(List<Integer> group, float score) {
    List<Integer> named =
        group.stream()
            .sorted(Comparator.comparing(it -> !trusted.get(it)))
            .limit(SearchCandidate.MAX_COPIES)
            .toList();
    return new Hit(
        named.stream().map(it -> slots.get(it).id).toList(),
        group.size(),
        slots.get(previousSlot[named.getFirst()]).id,
        slots.get(nextSlot[named.getFirst()]).id,
        score);
  }

  /**
   * Adds the cosines to the term scores. A memory without a vector gets an estimate, because it
   * would otherwise rank below every embedded memory, however unrelated.
   */
  private void addSimilarities(byte[] vector, float[] own) {
    int[] products = vectors.dotProducts(vector, own.length);
    float scale = QuantizedVectors.inverseNorm(vector);
    float sum = 0;
    for (int i = 0; i < own.length; i++) {
      float cosine = products[i] * scale * scales[i];
      own[i] += cosine;
      sum += cosine;
    }
    float mean = sum / Math.max(1, liveCount - withoutVector.cardinality());
    withoutVector.stream().forEach(i -> own[i] += mean + SIMILARITY_PER_TERM_SCORE * own[i]);
  }

  /**
   * Computes term scores as fractions of the query's maximum, so that scores from different scopes
   * are comparable.
   */
  private void scoreByTerms(String text, float[] own, float[] episodeScores) {
    TextLanguage language = TextLanguage.of(text);
    List<String> query = MemoryTextAnalyzer.queryStems(text, language);
    float maxTermScore = 0;
    for (String stem : query) {
      Term term = terms.get(stem);
      maxTermScore += Bm25.inverseDocumentFrequency(term == null ? 1 : term.memories, liveCount);
    }
    float maxEpisodeScore = 0;
    TermFrequencies inSlots = new TermFrequencies(own.length);
    TermFrequencies inEpisodes = new TermFrequencies(episodeCount);
    for (String stem : query) {
      countOccurrences(stem, 1, inSlots);
      // English has a stemmer, and writes its compounds as separate words.
      if (language.kind() != TextLanguage.Kind.ENGLISH) {
        variants.find(stem).forEach(it -> countOccurrences(it, VARIANT_FREQUENCY, inSlots));
      }
      Term exact = terms.get(stem);
      int matching = exact == null ? inSlots.size() : exact.memories;
      float weight =
          TERM_WEIGHT * Bm25.inverseDocumentFrequency(matching, liveCount) / maxTermScore;
      inSlots.drain(
          (slot, times) -> {
            own[slot] +=
                weight
                    * Bm25.termFrequencyWeight(
                        times, (float) lengths[slot] * liveCount / totalLength);
            inEpisodes.add(episodeOf[slot], times);
          });
      float idf = Bm25.inverseDocumentFrequency(Math.max(1, inEpisodes.size()), episodeCount);
      maxEpisodeScore += idf;
      inEpisodes.drain(
          (it, times) ->
              episodeScores[it] +=
                  idf
                      * Bm25.termFrequencyWeight(
                          times, (float) episodeLengths[it] * episodeCount / totalLength));
    }
    for (int i = 0; i < episodeScores.length && maxEpisodeScore > 0; i++) {
      episodeScores[i] *= EPISODE_WEIGHT / maxEpisodeScore;
    }
  }

  private void countOccurrences(String stem, float each, TermFrequencies inSlots) {
    Term term = terms.get(stem);
    for (int i = 0; term != null && i < term.size; i++) {
      inSlots.add(term.slots[i], each);
    }
  }
}
