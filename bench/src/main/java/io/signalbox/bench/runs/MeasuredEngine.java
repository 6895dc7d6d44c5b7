package io.signalbox.bench.runs;

import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;

/** A running workflow engine that has the five-step workflow. */
interface MeasuredEngine extends AutoCloseable {
  /** Has the callers start runs one after another, and measures those that end after the ramp. */
  ConcurrencyLevelResult measure(int callers, Duration ramp, Duration duration)
      throws IOException, InterruptedException;

  /** Returns the id of its process, if that is a JVM. */
  default OptionalLong jvm() {
    return OptionalLong.empty();
  }

  @Override
  default void close() throws IOException {}
}
