package io.signalbox.knowledge.memory;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The episode, the neighbours and the length in terms of each slot of an index. A memory without an
 * episode forms one by itself, and a slot without a neighbour refers to itself. The values are in
 * arrays because a search reads them all. It is not thread-safe.
 */
final class EpisodeLayout {
  private final Map<String, Episode> named = new HashMap<>();
  private final Map<Integer, Episode> numbered = new HashMap<>();
  private int[] episodeOf = new int[0];
  private int[] previous = new int[0];
  private int[] next = new int[0];
  private int[] lengths = new int[0];
  private int[] episodeLengths = new int[0];
  private int slotCount;
  private int episodeCount;
  private int liveCount;
  private long totalLength;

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

  /** Adds the next slot. */
  void add(Optional<String> name, int length) {
    int slot = slotCount++;
    if (slot == previous.length) {
      int size = slot * 3 / 2 + 1;
      episodeOf = Arrays.copyOf(episodeOf, size);
      previous = Arrays.copyOf(previous, size);
      next = Arrays.copyOf(next, size);
      lengths = Arrays.copyOf(lengths, size);
      episodeLengths = Arrays.copyOf(episodeLengths, size);
    }
    previous[slot] = slot;
    next[slot] = slot;
    if (name.isPresent()) {
      Episode episode =
          named.computeIfAbsent(name.get(), it -> new Episode(it, episodeCount++, slot));
      numbered.put(episode.number, episode);
      episodeOf[slot] = episode.number;
      previous[slot] = episode.last;
      next[episode.last] = slot;
      episode.last = slot;
      episode.memories++;
    } else {
      episodeOf[slot] = episodeCount++;
    }
    lengths[slot] = length;
    episodeLengths[episodeOf[slot]] += length;
    totalLength += length;
    liveCount++;
  }

  /** Removes a live slot. An episode's name is dropped with its last memory. */
  void remove(int slot) {
    Episode episode = numbered.get(episodeOf[slot]);
    if (episode != null && --episode.memories == 0) {
      named.remove(episode.name);
      numbered.remove(episode.number);
    }
    previous[slot] = slot;
    episodeLengths[episodeOf[slot]] -= lengths[slot];
    totalLength -= lengths[slot];
    liveCount--;
  }

  int episodeOf(int slot) {
    return episodeOf[slot];
  }

  int previous(int slot) {
    return previous[slot];
  }

  int next(int slot) {
    return next[slot];
  }

  float relativeLength(int slot) {
    return (float) lengths[slot] * liveCount / totalLength;
  }

  float relativeEpisodeLength(int episode) {
    return (float) episodeLengths[episode] * episodeCount / totalLength;
  }

  int slotCount() {
    return slotCount;
  }

  int episodeCount() {
    return episodeCount;
  }

  int liveCount() {
    return liveCount;
  }
}
