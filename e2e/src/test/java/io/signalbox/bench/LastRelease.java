package io.signalbox.bench;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.signalbox.boot.OptionalPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Names the release from which this build must upgrade, and to which it must be able to return. */
public final class LastRelease {
  private LastRelease() {}

  /**
   * Returns the value of the property, or else the release's commit. Without the property, the test
   * is skipped in a shallow clone or a source archive, which lacks that commit.
   */
  public static String orProperty(String property) throws IOException, InterruptedException {
    return orProperty(
        property, Files.readString(Path.of("../e2e/release/last-release.txt")).strip());
  }

  /** Does the same for the release of another commit. */
  public static String orProperty(String property, String commit)
      throws IOException, InterruptedException {
    String chosen = System.getProperty(property);
    if (chosen != null) {
      return chosen;
    }
    OptionalPrograms.require("git");
    assumeTrue(
        new ProcessBuilder("git", "cat-file", "-e", commit + "^{commit}").start().waitFor() == 0,
        "This clone lacks the commit of the release.");
    return commit;
  }
}
