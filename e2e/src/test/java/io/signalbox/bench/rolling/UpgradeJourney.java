package io.signalbox.bench.rolling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.signalbox.bench.kit.BenchmarkOptions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replaces three nodes of the previous release with nodes of this build, one at a time and under
 * load, which includes model calls under a budget, and then finalizes the upgrade. The property
 * {@code signalbox.upgrade.from} lists other builds, separated by commas. Each is a commit or the
 * folder of a built checkout.
 */
@Tag("long")
class UpgradeJourney {
  private static final String LATEST_RELEASE = "9a3c54c17";

  static List<String> releases() {
    return List.of(System.getProperty("signalbox.upgrade.from", LATEST_RELEASE).split(",", -1));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void noRequestFailsWhileNodesOfTwoVersionsAreOneCluster(String release) throws Exception {
    if (release.equals(LATEST_RELEASE)) {
      // A shallow clone or a source archive lacks the commit. A release that was asked for by
      // name must exist.
      assumeThat(
              new ProcessBuilder("git", "cat-file", "-e", release + "^{commit}").start().waitFor())
          .as("the clone contains the commit of the latest release")
          .isZero();
    }
    RollingRestartBenchmark bench = new RollingRestartBenchmark();
    BenchmarkOptions options =
        BenchmarkOptions.parse(
            List.of("--quick", "--rate", "10", "--from", release), bench.options(), bench.flags());
    assertThat(bench.run(options)).isZero();
  }
}
