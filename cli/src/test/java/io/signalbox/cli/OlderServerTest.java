package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.cluster.FormatLevel;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that commands say when the running server has not been upgraded yet. */
class OlderServerTest {
  @ParameterizedTest
  @ValueSource(strings = {"server status", "server upgrade", "server upgrade finalize --yes"})
  void onlyAnOlderServerGetsAWarning(String command) throws Exception {
    for (int level : new int[] {FormatLevel.NEWEST - 1, FormatLevel.NEWEST}) {
      String upgrade =
          "{\"level\": %d, \"newestLevel\": %d, \"finalized\": true}".formatted(level, level);
      try (CliHarness cli =
          new CliHarness().at("/", 200, "{}").at(UpgradeCommand.PATH, 200, upgrade)) {
        CliHarness.Result result = cli.run(command.split(" "));

        assertThat(result.exit()).isZero();
        assertThat(result.err().contains("an older release than this command"))
            .isEqualTo(level < FormatLevel.NEWEST);
      }
    }
  }

  @Test
  void finalizingNeedsAConfirmation() throws Exception {
    String pending = "{\"level\": 12, \"newestLevel\": 13, \"finalized\": false}";
    InputStream original = System.in;
    try (CliHarness cli =
        new CliHarness()
            .at(UpgradeCommand.PATH, 200, pending)
            .at(UpgradeCommand.PATH + "/finalize", 200, "{\"level\": 13}")) {
      assertThat(cli.run("server", "upgrade").out()).contains("is not finalized");
      System.setIn(new ByteArrayInputStream("n\n".getBytes(StandardCharsets.UTF_8)));
      assertThat(cli.run("server", "upgrade", "finalize").err()).contains("was not finalized");
      System.setIn(new ByteArrayInputStream("n\n".getBytes(StandardCharsets.UTF_8)));
      var asJson = cli.run("server", "upgrade", "finalize", "--json");
      assertThat(asJson.err()).contains("has not checked the upgrade");
      assertThat(asJson.out()).doesNotContain("has not checked the upgrade");
      assertThat(cli.run("server", "upgrade", "finalize", "--yes").out())
          .contains("is at format level 13");
    } finally {
      System.setIn(original);
    }
  }

  @Test
  void versionsAreComparedByTheirNumbers() {
    assertThat(VersionProvider.isOlder("0.9.0", "0.10.0")).isTrue();
    assertThat(VersionProvider.isOlder("0.10.0", "0.9.0")).isFalse();
    assertThat(VersionProvider.isOlder("0.6.0", "0.6.0")).isFalse();
    assertThat(VersionProvider.isOlder("", "0.6.0")).isFalse();
  }
}
