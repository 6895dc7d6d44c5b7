package io.signalbox.protocol.support.concurrent;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the characters that taint tracking and guardrails read in this process, once for each pass
 * over a text. Unlike a time, the count does not depend on the machine, so tests can limit it.
 */
public final class AnalysedCharacters {

  private static final LongAdder TOTAL = new LongAdder();

  private AnalysedCharacters() {}

  public static void add(int characters) {
    TOTAL.add(characters);
  }

  /** Returns the count since the start of the process. */
  public static long total() {
    return TOTAL.sum();
  }
}
