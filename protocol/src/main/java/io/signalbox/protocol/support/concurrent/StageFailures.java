package io.signalbox.protocol.support.concurrent;

import java.util.concurrent.CompletionException;

/** Reads the failures of completion stages. */
public final class StageFailures {
  private StageFailures() {}

  /** Returns the original failure, which a dependent stage receives inside a wrapper. */
  public static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }
}
