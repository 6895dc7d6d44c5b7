package io.signalbox.boot;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The programs that some tests need, and that a contributor's machine may lack. */
public final class OptionalPrograms {
  private OptionalPrograms() {}

  /** Skips the test if the program is missing. CI installs every program, so it skips no test. */
  public static void require(String program) {
    boolean installed =
        Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    assumeTrue(installed || System.getenv("CI") != null, program + " is not installed");
  }
}
