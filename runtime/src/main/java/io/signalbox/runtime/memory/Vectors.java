package io.signalbox.runtime.memory;

/** Quantizes vectors to one byte per component, because a search is limited by memory bandwidth. */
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

  /** Returns the factor that scales the vector to unit length. */
  static float scale(byte[] vector) {
    long square = 0;
    for (byte it : vector) {
      square += (long) it * it;
    }
    return (float) (1 / Math.sqrt((double) Math.max(1, square)));
  }
}
