package io.signalbox.boot;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The programs that some tests need, and that a contributor's machine may lack. */
public final class OptionalPrograms {
  private OptionalPrograms() {}

  /** Skips the test if the program is missing. {@code .ci/run} counts such a skip as a failure. */
  public static void require(String program) {
    boolean installed =
        Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    assumeTrue(installed, program + " is not installed");
  }
}
