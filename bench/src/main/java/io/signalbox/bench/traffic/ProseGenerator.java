package io.signalbox.bench.traffic;

import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;

/**
 * Generates text that compresses about as well as source code. Its 20,000 words follow a Zipf
 * distribution. The text is valid inside a JSON string. An instance is not thread-safe.
 */
public final class ProseGenerator {
  private static final int WORDS = 20_000;
  private static final int WORDS_PER_LINE = 12;

  /** Each word fills a share of this table that equals its probability. */
  private static final byte[][] TABLE = buildTable(1 << 18);

  private final SplittableRandom random;

  public ProseGenerator(long seed) {
    this.random = new SplittableRandom(seed);
  }

  private static byte[][] buildTable(int size) {
    double total = 0;
    for (int rank = 0; rank < WORDS; rank++) {
      total += weight(rank);
    }
    byte[][] table = new byte[size][];
    double sum = 0;
    int filled = 0;
    for (int rank = 0; rank < WORDS; rank++) {
      sum += weight(rank);
      // The multiplication scatters the ranks over the words of up to five letters and digits.
      byte[] word =
          Long.toString((rank + 1) * 2_654_435_761L % 60_466_176, 36)
              .getBytes(StandardCharsets.US_ASCII);
      while (filled < Math.round(size * sum / total)) {
        table[filled++] = word;
      }
    }
    return table;
  }

  private static double weight(int rank) {
    return Math.pow(8 + rank, -1.1);
  }

  /** Returns whole words that fill at least the given number of bytes. */
  public String next(int bytes) {
    byte[] text = new byte[bytes + 8];
    int length = 0;
    while (length < bytes) {
      byte[] word = TABLE[random.nextInt(TABLE.length)];
      System.arraycopy(word, 0, text, length, word.length);
      length += word.length;
      if (random.nextInt(WORDS_PER_LINE) == 0) {
        text[length++] = '\\';
        text[length++] = 'n';
      } else {
        text[length++] = ' ';
      }
    }
    return new String(text, 0, length, StandardCharsets.ISO_8859_1);
  }
}
