package io.signalbox.knowledge.memory;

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
  private static final int BLOCK_SIZE = 1024;
  private final List<int[][]> blocks = new ArrayList<>();

  /** Sets the vector of a slot. New slots must be set in order. An empty vector wipes the slot. */
  void set(int slot, byte[] vector) {
    if (slot / BLOCK_SIZE == blocks.size()) {
      blocks.add(new int[0][]);
    }
    int[][] block = blocks.get(slot / BLOCK_SIZE);
    int offset = slot % BLOCK_SIZE;
    if (block.length * 4 < vector.length) {
      int oldLength = block.length;
      block = Arrays.copyOf(block, (vector.length + 3) / 4);
      Arrays.fill(block, oldLength, block.length, new int[0]);
      blocks.set(slot / BLOCK_SIZE, block);
    }
    ByteBuffer bytes = ByteBuffer.wrap(Arrays.copyOf(vector, block.length * 4));
    for (int d = 0; d < block.length; d++) {
      if (block[d].length <= offset) {
        block[d] =
            Arrays.copyOf(
                block[d], slot >= BLOCK_SIZE ? BLOCK_SIZE : Math.min(BLOCK_SIZE, 2 * offset + 1));
      }
      block[d][offset] = bytes.getInt();
    }
  }

  /** Returns the dot product of the query with each slot's vector. */
  int[] dotProducts(byte[] query, int slots) {
    int[] products = new int[slots];
    int[] sums = new int[Math.min(BLOCK_SIZE, slots)];
    byte[] paddedQuery = Arrays.copyOf(query, (query.length + 3) / 4 * 4);
    for (int b = 0; b < blocks.size(); b++) {
      int[][] block = blocks.get(b);
      int count = Math.min(BLOCK_SIZE, slots - b * BLOCK_SIZE);
      Arrays.fill(sums, 0);
      for (int d = 0; d < Math.min(block.length, paddedQuery.length / 4); d++) {
        accumulate(
            sums,
            block[d],
            // A column ends early while the later slots have no vector.
            Math.min(count, block[d].length),
            paddedQuery[4 * d],
            paddedQuery[4 * d + 1],
            paddedQuery[4 * d + 2],
            paddedQuery[4 * d + 3]);
      }
      System.arraycopy(sums, 0, products, b * BLOCK_SIZE, count);
    }
    return products;
  }

  private static void accumulate(int[] sums, int[] column, int count, int a, int b, int c, int d) {
    for (int i = 0; i < count; i++) {
      int packed = column[i];
      sums[i] +=
          (packed >> 24) * a
              + (packed << 8 >> 24) * b
              + (packed << 16 >> 24) * c
              + (packed << 24 >> 24) * d;
    }
  }
}
