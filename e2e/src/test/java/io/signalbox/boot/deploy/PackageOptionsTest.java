package io.signalbox.boot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the options of {@code signalbox package}. The slow steps only print their arguments. */
class PackageOptionsTest {
  @TempDir Path home;

  @BeforeEach
  void createCheckout() throws IOException {
    Path scripts = Files.createDirectories(home.resolve("deploy/distribution"));
    Files.copy(Path.of("../deploy/distribution/package"), scripts.resolve("package"));
    Files.createSymbolicLink(scripts.resolve("assemble"), Path.of("/bin/echo"));
    Files.createSymbolicLink(home.resolve("signalbox"), Path.of("/bin/echo"));
    Files.copy(Path.of("../pom.xml"), home.resolve("pom.xml"));
    createJdk("own", "Linux", "x86_64", "25.0.3");
    createJdk("mac/Contents/Home", "Darwin", "aarch64", "25.0.1");
    createJdk("old", "Linux", "aarch64", "21.0.9");
  }

  @ParameterizedTest
  @CsvSource({
    "--with=documents, linux-amd64, linux-x86_64 HOME/own documents embeddings documents",
    "--platform linux-arm64, linux-arm64v8, linux-aarch64 documents embeddings",
    "--platform darwin-amd64 --full, darwin-amd64, macos-x86_64 documents documents",
    "--platform macos-aarch64 --jdk mac, darwin-arm64v8,"
        + " macos-aarch64 HOME/mac/Contents/Home documents embeddings"
  })
  void thePlatformSelectsItsDatabaseRuntimeAndParts(String options, String postgres, String rest)
      throws Exception {
    assertThat(run(options, 0))
        .containsPattern(
            "-Ddistribution.postgres=" + postgres + " -Ddistribution.postgres.version=[0-9.]+ HOME")
        .endsWith(" HOME " + rest);
  }

  @ParameterizedTest
  @CsvSource({
    "--platform windows-x86_64, WSL",
    "--platform linux-riscv64, Choose linux-x86_64",
    "--platform, requires a value",
    "--with ocr, no part 'ocr'",
    "--platform macos-x86_64 --with embeddings, no part 'embeddings' for macos-x86_64",
    "--platform linux-aarch64 --jdk mac, is for macos-aarch64",
    "--platform linux-aarch64 --jdk old, has version 21.0.9"
  })
  void aMistakeIsRefusedBeforeTheBuild(String options, String message) throws Exception {
    assertThat(run(options, 2)).contains(message).doesNotContain("_build-distribution");
  }

  @Test
  void everyPatternOfAPartNamesAJarOfTheBuild() throws IOException {
    List<Path> jars =
        List.of(System.getProperty("java.class.path", "").split(":", -1)).stream()
            .map(Path::of)
            .map(Path::getFileName)
            .toList();
    for (String part : List.of("documents", "embeddings")) {
      assertThat(Files.readAllLines(Path.of("../deploy/distribution/parts", part + ".txt")))
          .filteredOn(line -> !line.startsWith("#"))
          .allSatisfy(
              pattern ->
                  assertThat(jars)
                      .as(pattern)
                      .anyMatch(home.getFileSystem().getPathMatcher("glob:" + pattern)::matches));
    }
  }

  private void createJdk(String name, String system, String processor, String version)
      throws IOException {
    Path jdk = home.resolve(name);
    Files.createFile(Files.createDirectories(jdk.resolve("jmods")).resolve("java.base.jmod"));
    Files.writeString(
        jdk.resolve("release"),
        "JAVA_VERSION=\"%s\"\nOS_NAME=\"%s\"\nOS_ARCH=\"%s\"\n"
            .formatted(version, system, processor));
  }

  private String run(String options, int exitCode) throws Exception {
    List<String> line = new ArrayList<>(List.of("sh", "deploy/distribution/package"));
    line.addAll(List.of(options.split(" ", -1)));
    var builder = new ProcessBuilder(line).directory(home.toFile()).redirectErrorStream(true);
    builder.environment().put("HOST_PLATFORM", "linux-x86_64");
    builder.environment().put("JAVA_HOME", home.toRealPath().resolve("own").toString());
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
    return output.replace(home.toRealPath().toString(), "HOME").replaceAll("\\s+", " ").strip();
  }
}
