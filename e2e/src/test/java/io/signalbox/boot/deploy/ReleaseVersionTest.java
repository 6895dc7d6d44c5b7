package io.signalbox.boot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that every copy of the version equals that of the root POM. */
class ReleaseVersionTest {
  @ParameterizedTest
  @CsvSource(
      delimiterString = " has ",
      textBlock =
          """
          deploy/helm/signalbox/Chart.yaml has ^version: (.+)
          deploy/helm/signalbox/Chart.yaml has ^appVersion: (.+)
          deploy/kubernetes/signalbox.yaml has (?:image: "signalbox:|/version: ")(.+)"
          deploy/kubernetes/connector.example.yaml has image: signalbox:(.+)
          docs/operations/kubernetes.md has (?:/signalbox:|image.tag=)(\\S+)
          sdk/java/README.md has <version>(.+)</version>
          examples/java/workflow-test/pom.xml has signalbox-client</artifactId><version>(.+?)<
          sdk/tests/java/paying-agent/pom.xml has signalbox-client</artifactId><version>(.+?)<
          sdk/python/pyproject.toml has ^version = "(.+)"
          sdk/typescript/package.json has "version": "(.+)"
          sdk/typescript/package-lock.json has "name": "signalbox",\\s+"version": "(.+)"
          CHANGELOG.md has \\A(?s:.*?)^\\| \\[(\\d[^]]*)]
          """)
  void aFileCarriesTheVersion(String file, String pattern) throws IOException {
    assertThat(find(file, pattern)).as(file).containsOnly(version());
  }

  @Test
  void theLauncherPrintsTheVersionWithoutBuilding() throws Exception {
    for (String option : List.of("--version", "version")) {
      Process launcher = new ProcessBuilder("../signalbox", option).start();
      assertThat(new String(launcher.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .matches(
              "signalbox " + Pattern.quote(version()) + "( \\(\\p{XDigit}+(-modified)?\\))?\n");
      assertThat(launcher.waitFor()).isZero();
    }
  }

  private static String version() throws IOException {
    return find("pom.xml", "^  <version>(.+)</version>").getFirst();
  }

  private static List<String> find(String file, String pattern) throws IOException {
    return Pattern.compile(pattern, Pattern.MULTILINE)
        .matcher(Files.readString(Path.of("..", file)))
        .results()
        .map(it -> it.group(1))
        .toList();
  }
}
