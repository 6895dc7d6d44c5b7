package io.signalbox.runtime.memory;

import com.google.common.collect.Lists;
import io.signalbox.protocol.memory.Memories;
import io.signalbox.protocol.memory.Note;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Ranks all memories of one scope by embedding similarity (cosine), by terms (BM25), by the terms
 * of their episode, and by the scores of their neighbours, because an answer seldom repeats its
 * question. It is not thread-safe.
 */
final class ScopeIndex {
  private static final float WORDS = 1.2f;
  private static final float BEFORE = 0.4f;
  private static final float AFTER = 0.2f;
  private static final float EPISODE = 2f;
  private static final float IMPORTANCE = 0.4f;
  private static final float SATURATION = 1.2f;
  private static final float BY_LENGTH = 0.4f;
  private static final float MONTH = 30 * 86_400f;
  private final List<Slot> slots = new ArrayList<>();
  private final VectorBlocks vectors = new VectorBlocks();
  private final Map<String, Word> words = new HashMap<>();
  private final Map<String, Episode> episodes = new HashMap<>();

  // These are arrays by slot instead of fields of Slot, because a search reads them all and would
  // otherwise follow a reference for each.
  private int[] episodeOf = new int[0];
  private int[] before = new int[0];
  private int[] lengths = new int[0];
  private float[] scales = new float[0];
  private float[] weights = new float[0];
  private long[] times = new long[0];

  private int[] episodeLengths = new int[0];
  private int episodesEver;
  private int live;
  private long length;

  /** A memory and its score. */
  record Hit(long id, float score) {}

  /** An index slot. It has no episode if its memory was removed. */
  private record Slot(long id, @Nullable Episode episode, List<Word> words) {}

  /** A term and its posting list, in which a slot appears once per occurrence. */
  private static final class Word {
    final String text;
    int[] slots = new int[1];
    int size;
    int memories;

    Word(String text) {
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
  boolean sparse() {
    return slots.size() > 2 * live + 1_000;
  }

  /**
   * Adds a memory, in ascending order of id. For an existing memory, only the vector is updated.
   */
  void put(long id, Note note, byte[] vector) {
    int known = find(id);
    if (known >= 0) {
      scales[known] = Vectors.scale(vector);
      vectors.set(known, vector);
      return;
    }
    int slot = slots.size();
    List<String> stems = Stems.of(note);
    List<Word> own = new ArrayList<>();
    for (String stem : stems) {
      Word word = words.computeIfAbsent(stem, Word::new);
      if (word.size == 0 || word.slots[word.size - 1] != slot) {
        word.memories++;
        own.add(word);
      }
      if (word.size == word.slots.length) {
        word.slots = Arrays.copyOf(word.slots, word.size * 3 / 2 + 1);
      }
      word.slots[word.size++] = slot;
    }
    Episode episode =
        note.episode()
            .map(
                name ->
                    episodes.computeIfAbsent(name, _ -> new Episode(name, episodesEver++, slot)))
            .orElseGet(() -> new Episode("", episodesEver++, slot));
    slots.add(new Slot(id, episode, List.copyOf(own)));
    if (slot == before.length) {
      grow(slot * 3 / 2 + 1);
    }
    episodeOf[slot] = episode.number;
    before[slot] = episode.last; // The first memory of an episode refers to itself.
    lengths[slot] = stems.size();
    scales[slot] = Vectors.scale(vector);
    weights[slot] = (float) (IMPORTANCE * (note.importance() - Note.USUAL));
    times[slot] = note.at().getEpochSecond();
    vectors.set(slot, vector);
    episode.last = slot;
    episode.memories++;
    episodeLengths[episode.number] += stems.size();
    length += stems.size();
    live++;
  }

  private void grow(int size) {
    episodeOf = Arrays.copyOf(episodeOf, size);
    before = Arrays.copyOf(before, size);
    lengths = Arrays.copyOf(lengths, size);
    scales = Arrays.copyOf(scales, size);
    weights = Arrays.copyOf(weights, size);
    times = Arrays.copyOf(times, size);
    episodeLengths = Arrays.copyOf(episodeLengths, size);
  }

  /** Removes a memory. Its vector is wiped, and terms that no other memory has are dropped. */
  void remove(long id) {
    int slot = find(id);
    Episode episode = slot < 0 ? null : slots.get(slot).episode;
    if (episode == null) {
      return;
    }
    Slot it = slots.set(slot, new Slot(id, null, List.of()));
    weights[slot] = Float.NEGATIVE_INFINITY;
    before[slot] = slot;
    vectors.set(slot, new byte[0]);
    for (Word word : it.words) {
      int from = Arrays.binarySearch(word.slots, 0, word.size, slot);
      int to = from;
      while (from > 0 && word.slots[from - 1] == slot) {
        from--;
      }
      while (to < word.size && word.slots[to] == slot) {
        to++;
      }
      System.arraycopy(word.slots, to, word.slots, from, word.size - to);
      word.size -= to - from;
      if (--word.memories == 0) {
        words.remove(word.text);
      }
    }
    if (--episode.memories == 0) {
      episodes.remove(episode.name, episode);
    }
    episodeLengths[episode.number] -= lengths[slot];
    length -= lengths[slot];
    live--;
  }

  private int find(long id) {
    return Collections.binarySearch(Lists.transform(slots, Slot::id), id);
  }

  /** Returns the best hits in descending order of score. */
  List<Hit> best(Memories.Query query, byte[] vector, Instant now) {
    int count = slots.size();
    float[] own = new float[count];
    float[] around = new float[episodesEver];
    byWords(Stems.of(query.text()).stream().distinct().toList(), own, around);
    int[] products = vectors.times(vector, count);
    float scale = Vectors.scale(vector);
    float[] after = new float[count];
    for (int i = 0; i < count; i++) {
      own[i] += products[i] * scale * scales[i];
      after[i] = own[i];
      after[before[i]] = own[i];
    }
    PriorityQueue<Hit> best = new PriorityQueue<>(Comparator.comparingDouble(Hit::score));
    float least = Float.NEGATIVE_INFINITY;
    for (int i = count - 1; i >= 0; i--) {
      float score =
          own[i]
              + BEFORE * own[before[i]]
              + AFTER * after[i]
              + around[episodeOf[i]]
              + weights[i]
              + (float) query.recency()
                  * MONTH
                  / (MONTH + Math.max(0, now.getEpochSecond() - times[i]));
      if (score > least) {
        best.add(new Hit(slots.get(i).id, score));
        if (best.size() > query.limit()) {
          least = best.remove().score();
        }
      }
    }
    return best.stream().sorted(Comparator.comparingDouble(Hit::score).reversed()).toList();
  }

  /**
   * Computes term scores as fractions of the query's maximum, so that scores from different scopes
   * are comparable.
   */
  private void byWords(List<String> query, float[] own, float[] around) {
    float most = 0;
    for (String stem : query) {
      Word word = words.get(stem);
      most += rarity(word == null ? 1 : word.memories, live);
    }
    float mostAround = 0;
    int[] within = new int[episodesEver];
    int[] found = new int[episodesEver];
    for (String stem : query) {
      Word word = words.getOrDefault(stem, new Word(stem));
      float worth = WORDS * rarity(word.memories, live) / most;
      int count = 0;
      for (int from = 0, to = 0; from < word.size; from = to) {
        while (to < word.size && word.slots[to] == word.slots[from]) {
          to++;
        }
        int slot = word.slots[from];
        own[slot] += worth * often(to - from, (float) lengths[slot] * live / length);
        if (within[episodeOf[slot]] == 0) {
          found[count++] = episodeOf[slot];
        }
        within[episodeOf[slot]] += to - from;
      }
      float rare = rarity(Math.max(1, count), episodesEver);
      mostAround += rare;
      for (int i = 0; i < count; i++) {
        int it = found[i];
        around[it] += rare * often(within[it], (float) episodeLengths[it] * episodesEver / length);
        within[it] = 0;
      }
    }
    for (int i = 0; i < around.length && mostAround > 0; i++) {
      around[i] *= EPISODE / mostAround;
    }
  }

  private static float rarity(int having, int all) {
    return (float) Math.log1p((Math.max(0, all - having) + 0.5) / (having + 0.5));
  }

  private static float often(int times, float relativeLength) {
    return times / (times + SATURATION * (1 - BY_LENGTH + BY_LENGTH * relativeLength));
  }
}
