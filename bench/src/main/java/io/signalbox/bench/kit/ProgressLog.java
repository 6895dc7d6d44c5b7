package io.signalbox.bench.kit;

/** Prints progress to standard error, so that standard output contains only results. */
public final class ProgressLog {
  private ProgressLog() {}

  public static void print(String text) {
    System.err.println("  " + text);
  }
}
