package io.signalbox.analysis.taint;

import java.util.BitSet;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * A Bloom filter of the tokens in one piece of content. It lets a search skip the content that
 * cannot contain a value, which is most of a long transcript.
 */
final class TokenFilter {

  private static final int BITS_PER_CHAR = 2;

  private final BitSet bits = new BitSet();
  private final int mask;

  /** Creates the filter for lines in the form of {@link TaintTokenizer#tokenLine}. */
  TokenFilter(List<String> lines) {
    int chars = lines.stream().mapToInt(String::length).sum();
    mask = Integer.highestOneBit(Math.clamp(2L * BITS_PER_CHAR * chars, 64, 1 << 24)) - 1;
    lines.forEach(line -> forEachHash(line, hash -> bits.set(hash & mask)));
  }

  /** Returns the hashes of the tokens in a line. */
  static int[] hashes(String line) {
    IntStream.Builder hashes = IntStream.builder();
    forEachHash(line, hashes);
    return hashes.build().toArray();
  }

  private static void forEachHash(String line, IntConsumer hashes) {
    int hash = 0;
    for (int i = 1; i < line.length(); i++) {
      char c = line.charAt(i);
      if (c != ' ') {
        hash = (hash + c) * 0x9E3779B1;
      } else if (line.charAt(i - 1) != ' ') {
        hashes.accept(hash ^ (hash >>> 15));
        hash = 0;
      }
    }
  }

  /** Returns false only if one of the tokens is certainly absent. */
  boolean mayContainAll(int[] hashes) {
    for (int hash : hashes) {
      if (!bits.get(hash & mask)) {
        return false;
      }
    }
    return true;
  }
}
