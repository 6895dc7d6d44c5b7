package io.signalbox.bench.kit;

/** Thrown when a benchmark's command line is invalid. */
public final class BenchmarkUsageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public BenchmarkUsageException(String message) {
    super(message);
  }
}
