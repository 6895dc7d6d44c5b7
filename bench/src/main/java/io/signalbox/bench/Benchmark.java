package io.signalbox.bench;

import io.signalbox.bench.kit.BenchmarkOptions;
import java.io.IOException;
import java.util.Set;

/** A benchmark that can be run from the command line. */
public interface Benchmark {
  /** Returns the names of its options other than {@code quick} and {@code json}. */
  default Set<String> options() {
    return Set.of();
  }

  /** Returns the names of its options that take no value. */
  default Set<String> flags() {
    return Set.of();
  }

  /** Runs the benchmark, prints the results and returns the exit code. */
  int run(BenchmarkOptions options) throws IOException, InterruptedException;
}
