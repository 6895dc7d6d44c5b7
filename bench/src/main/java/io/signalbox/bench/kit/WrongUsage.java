package io.signalbox.bench.kit;

/** Thrown when a benchmark's command line is invalid. */
public final class WrongUsage extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public WrongUsage(String message) {
    super(message);
  }
}
