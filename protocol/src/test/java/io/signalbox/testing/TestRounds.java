package io.signalbox.testing;

/** Shortens the tests that generate their cases, if {@code SIGNALBOX_TEST_ROUNDS} is "few". */
public final class TestRounds {
  private static final boolean FEW = "few".equals(System.getenv("SIGNALBOX_TEST_ROUNDS"));

  private TestRounds() {}

  /** Returns how many of these rounds to play: a tenth in the first tier, and otherwise all. */
  public static int of(int all) {
    return FEW ? Math.ceilDiv(all, 10) : all;
  }
}
