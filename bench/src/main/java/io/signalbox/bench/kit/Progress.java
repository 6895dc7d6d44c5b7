package io.signalbox.bench.kit;

/** Prints progress to standard error, so that standard output contains only results. */
public final class Progress {
  private Progress() {}

  public static void say(String text) {
    System.err.println("  " + text);
  }
}
