package io.signalbox.boot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.testing.TestTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Executes the checks of the image's build in a shell. {@code deploy/test-image} builds it. */
class ContainerfileTest {
  @Test
  void theImageRefusesADistributionWithoutTheConsole(@TempDir Path home) throws Exception {
    Path jar = Files.createDirectory(home.resolve("lib")).resolve("http-api-1.0.jar");
    for (String entry : List.of("io/signalbox/Api.class", "console/index.html")) {
      try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
        zip.putNextEntry(new ZipEntry(entry));
      }
      assertThat(imageStepSucceeds("console/index.html", home, "x86_64"))
          .as(entry)
          .isEqualTo(entry.startsWith("console/"));
    }
  }

  @Test
  void theImageRequiresAStartupCacheOnEveryProcessor(@TempDir Path home) throws Exception {
    // Like the launcher after a failed training, this program succeeds without writing a cache.
    Files.createSymbolicLink(home.resolve("signalbox"), Path.of("/bin/true"));
    assertThat(imageStepSucceeds("server.aot", home, "aarch64")).isFalse();
    assertThat(imageStepSucceeds("server.aot", home, "x86_64")).isFalse();
    Files.createFile(Files.createDirectory(home.resolve("cache")).resolve("server.aot"));
    assertThat(imageStepSucceeds("server.aot", home, "x86_64")).isTrue();
  }

  @Test
  void theImageOfAnArchiveIsBuiltWithoutSources(@TempDir Path root) throws Exception {
    Path file = Files.createDirectory(root.resolve("deploy")).resolve("Containerfile");
    String rewrite = onlyLine("distribution/assemble", "Containerfile");
    assertThat(succeeds("home=.. root='%s'; %s".formatted(root, rewrite))).isTrue();
    assertThat(Files.readAllLines(file))
        .containsSubsequence(
            "ARG SOURCE=archive", "FROM ${BASE} AS archive", "FROM ${SOURCE:-archive} AS build")
        .doesNotContain("ARG SOURCE=checkout");
  }

  /** Executes the RUN instruction that contains the marker, on a distribution in {@code home}. */
  private static boolean imageStepSucceeds(String marker, Path home, String processor)
      throws Exception {
    String command =
        onlyLine("Containerfile", marker)
            .replaceFirst("^RUN ", "")
            .replaceAll(" && rm -rf .*", "") // This would delete the cache of the test's machine.
            .replaceAll("/opt/signalbox|/distribution", "'" + home + "'");
    return succeeds("uname() { echo %s; }; %s".formatted(processor, command));
  }

  private static String onlyLine(String file, String marker) throws IOException {
    List<String> lines =
        Files.readString(Path.of("../deploy", file))
            .replaceAll("(?m)^\\s*#.*$", "")
            .replace("\\\n", " ")
            .lines()
            .filter(it -> it.contains(marker))
            .toList();
    assertThat(lines).hasSize(1);
    return lines.getFirst();
  }

  private static boolean succeeds(String script) throws Exception {
    Process shell =
        new ProcessBuilder("sh", "-c", script)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    assertThat(shell.waitFor(TestTime.scale(30), TimeUnit.SECONDS)).as(script).isTrue();
    return shell.exitValue() == 0;
  }
}
