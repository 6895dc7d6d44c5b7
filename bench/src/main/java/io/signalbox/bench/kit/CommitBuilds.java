package io.signalbox.bench.kit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Builds other commits for compatibility checks. */
public final class CommitBuilds {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private CommitBuilds() {}

  /**
   * Returns the directory of a build.
   *
   * @param name a build directory, or a commit, which is then built under {@code scratch}
   * @throws IOException if git does not know the commit or the build fails
   */
  public static Path resolve(String name, Path scratch) throws IOException, InterruptedException {
    Path folder = Path.of(name);
    if (Files.isDirectory(folder)) {
      return folder;
    }
    Path home = Path.of(System.getProperty("signalbox.home", ".."));
    Path commit = Files.createDirectories(scratch.resolve("commit"));
    Path sources = scratch.resolve("commit.tar");
    run(home, "git", "archive", "--output=" + sources, name);
    run(commit, "tar", "-xf", sources.toString());
    ProgressLog.print("building " + name);
    disableLinters(commit.resolve("pom.xml"));
    String mvn = System.getProperty("signalbox.mvn", "mvn");
    run(
        commit,
        mvn,
        "-B",
        "-q",
        "-T1C",
        "-Dfast",
        "-Dmaven.test.skip",
        "-pl",
        "cluster-config",
        "-am",
        "package");
    return commit;
  }

  /** Older commits ignore {@code -Dfast}, and Error Prone would take most of their build time. */
  private static void disableLinters(Path pom) throws IOException {
    Files.writeString(
        pom, Files.readString(pom).replaceAll("<arg>-Xplugin:ErrorProne[^<]*</arg>", ""));
  }

  private static void run(Path folder, String... command) throws IOException, InterruptedException {
    Map<String, String> java = Map.of("JAVA_HOME", System.getProperty("java.home", ""));
    ExternalCommand.run(folder, TIMEOUT, java, List.of(command));
  }
}
