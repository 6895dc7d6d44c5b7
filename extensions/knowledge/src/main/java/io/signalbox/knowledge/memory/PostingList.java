package io.signalbox.knowledge.memory;

import java.util.Arrays;

/** The occurrences of one term, in ascending order of slot. It is not thread-safe. */
final class PostingList {
  final String term;
  private int[] slots = new int[1];

  /** The hash code of the term after each occurrence, by which pairs of terms are found. */
  private int[] successors = new int[1];

  private int size;
  private int memories;

  PostingList(String term) {
    this.term = term;
  }

  /** Adds an occurrence, and returns whether it is the first one in its slot. */
  boolean add(int slot, String successor) {
    boolean isFirst = size == 0 || slots[size - 1] != slot;
    if (size == slots.length) {
      slots = Arrays.copyOf(slots, size * 3 / 2 + 1);
      successors = Arrays.copyOf(successors, slots.length);
    }
    successors[size] = successor.hashCode();
    slots[size++] = slot;
    memories += isFirst ? 1 : 0;
    return isFirst;
  }

  /** Removes all occurrences in a slot that has the term. */
  void remove(int slot) {
    int from = Arrays.binarySearch(slots, 0, size, slot);
    int to = from;
    while (from > 0 && slots[from - 1] == slot) {
      from--;
    }
    while (to < size && slots[to] == slot) {
      to++;
    }
    System.arraycopy(slots, to, slots, from, size - to);
    System.arraycopy(successors, to, successors, from, size - to);
    Arrays.fill(successors, size - (to - from), size, 0);
    size -= to - from;
    memories--;
  }

  /** Returns the number of memories that have the term. */
  int memories() {
    return memories;
  }

  int firstSlot() {
    return slots[0];
  }

  void count(float each, TermFrequencies into) {
    for (int i = 0; i < size; i++) {
      into.add(slots[i], each);
    }
  }

  /** Adds the weight once to each slot in which the successor directly follows the term. */
  void scorePair(String successor, float weight, float[] scores) {
    int wanted = successor.hashCode();
    int last = -1;
    for (int i = 0; i < size; i++) {
      if (successors[i] == wanted && slots[i] != last) {
        last = slots[i];
        scores[last] += weight;
      }
    }
  }
}
