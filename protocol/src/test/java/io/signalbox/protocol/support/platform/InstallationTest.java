package io.signalbox.protocol.support.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InstallationTest {
  @ParameterizedTest
  @CsvSource({
    "Linux, amd64, linux-x86_64, true",
    "Linux, aarch64, linux-aarch64, true",
    "Mac OS X, aarch64, macos-aarch64, true",
    "Mac OS X, x86_64, macos-x86_64, true",
    "Linux, riscv64, linux-riscv64, false",
    "Windows 11, amd64, windows 11-x86_64, false"
  })
  void javasNamesIdentifyThePlatform(
      String system, String processor, String id, boolean supported) {
    assertThat(Platform.of(system, processor).id()).isEqualTo(id);
    assertThat(Platform.of(system, processor).isSupported()).isEqualTo(supported);
  }

  @Test
  void aPartIsInstalledIfItsLibrariesAreOnTheClassPath(@TempDir Path folder) throws IOException {
    Path marker = folder.resolve(OptionalPart.DOCUMENTS.markerResource());
    Files.createDirectories(Objects.requireNonNull(marker.getParent()));
    Files.createFile(marker);
    try (var loader = new URLClassLoader(new URL[] {folder.toUri().toURL()}, null)) {
      Installation installation = Installation.detect(Platform.LINUX_AARCH64, loader);

      assertThat(installation.whyUnavailable(OptionalPart.DOCUMENTS)).isEmpty();
      assertThat(installation.whyUnavailable(OptionalPart.EMBEDDINGS).orElseThrow())
          .contains("unpack signalbox-embeddings-VERSION-linux-aarch64.tar.gz");
    }
  }

  @Test
  void anIntelMacHasNoLocalEmbeddingsEvenInASourceCheckout() {
    var installation = new Installation(Platform.MACOS_X86_64, Set.of(OptionalPart.values()));

    assertThat(installation.whyUnavailable(OptionalPart.EMBEDDINGS))
        .contains("The local embedding model is not available for macos-x86_64.");
    assertThat(installation.whyUnavailable(OptionalPart.DOCUMENTS)).isEmpty();
  }
}
