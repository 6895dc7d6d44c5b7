package io.signalbox.runtime.memory;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Holds all vectors of a scope for an exhaustive comparison with a query. They are stored by
 * dimension, four components per int, because the JIT compiler vectorizes a loop over such a column
 * but not a dot product of bytes.
 */
final class VectorBlocks {
  private static final int BLOCK = 1024;
  private final List<int[][]> blocks = new ArrayList<>();

  /** Sets the vector of a slot. New slots must be set in order. An empty vector wipes the slot. */
  void set(int slot, byte[] vector) {
    if (slot / BLOCK == blocks.size()) {
      blocks.add(new int[0][]);
    }
    int[][] block = blocks.get(slot / BLOCK);
    int at = slot % BLOCK;
    if (block.length * 4 < vector.length) {
      int had = block.length;
      block = Arrays.copyOf(block, (vector.length + 3) / 4);
      Arrays.fill(block, had, block.length, new int[0]);
      blocks.set(slot / BLOCK, block);
    }
    ByteBuffer bytes = ByteBuffer.wrap(Arrays.copyOf(vector, block.length * 4));
    for (int d = 0; d < block.length; d++) {
      if (block[d].length <= at) {
        block[d] = Arrays.copyOf(block[d], slot >= BLOCK ? BLOCK : Math.min(BLOCK, 2 * at + 1));
      }
      block[d][at] = bytes.getInt();
    }
  }

  /** Returns the dot product of the query with each slot's vector. */
  int[] times(byte[] query, int slots) {
    int[] all = new int[slots];
    int[] sums = new int[Math.min(BLOCK, slots)];
    byte[] q = Arrays.copyOf(query, (query.length + 3) / 4 * 4);
    for (int b = 0; b < blocks.size(); b++) {
      int[][] block = blocks.get(b);
      int count = Math.min(BLOCK, slots - b * BLOCK);
      Arrays.fill(sums, 0);
      for (int d = 0; d < Math.min(block.length, q.length / 4); d++) {
        add(sums, block[d], count, q[4 * d], q[4 * d + 1], q[4 * d + 2], q[4 * d + 3]);
      }
      System.arraycopy(sums, 0, all, b * BLOCK, count);
    }
    return all;
  }

  private static void add(int[] sums, int[] column, int count, int a, int b, int c, int d) {
    for (int i = 0; i < count; i++) {
      int four = column[i];
      sums[i] +=
          (four >> 24) * a
              + (four << 8 >> 24) * b
              + (four << 16 >> 24) * c
              + (four << 24 >> 24) * d;
    }
  }
}
