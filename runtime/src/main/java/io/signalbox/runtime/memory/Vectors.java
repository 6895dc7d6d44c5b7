package io.signalbox.runtime.memory;

/** Vectors with one byte for each number: a search is as fast as memory can be read. */
final class Vectors {
  private Vectors() {}

  static byte[] of(float[] exact) {
    float most = Float.MIN_NORMAL;
    for (float it : exact) {
      most = Math.max(most, Math.abs(it));
    }
    byte[] vector = new byte[exact.length];
    for (int i = 0; i < vector.length; i++) {
      vector[i] = (byte) Math.round(exact[i] / most * Byte.MAX_VALUE);
    }
    return vector;
  }

  /** What makes its length 1. */
  static float scale(byte[] vector) {
    long square = 0;
    for (byte it : vector) {
      square += (long) it * it;
    }
    return (float) (1 / Math.sqrt((double) Math.max(1, square)));
  }
}
