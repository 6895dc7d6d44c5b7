package io.signalbox.boot;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.extension.ExtensionJarValidator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a node skips none of an operator's jars. */
class ExtensionJarsTest {
  @Test
  void aDamagedJarIsRefused(@TempDir Path folder) throws IOException {
    String jar = Files.writeString(folder.resolve("cut.jar"), "PK").toString();
    assertThatThrownBy(() -> ExtensionJarValidator.validate(List.of(jar)))
        .hasMessageContaining("cut.jar is not a readable jar");
  }

  @Test
  void twoVersionsOfOneExtensionAreRefused(@TempDir Path folder) throws IOException {
    String first = jar(folder.resolve("crm-1.jar"), "# Acme\nacme.Crm\n");
    String second = jar(folder.resolve("crm-2.jar"), "acme.Crm # new\r\n");
    ExtensionJarValidator.validate(List.of(first, jar(folder.resolve("b.jar"), "# Acme\nacme.B")));
    assertThatThrownBy(() -> ExtensionJarValidator.validate(List.of(first, second)))
        .hasMessageContainingAll("crm-1.jar", "crm-2.jar", "acme.Crm");
  }

  private static String jar(Path file, String services) throws IOException {
    try (var zip = new ZipOutputStream(Files.newOutputStream(file))) {
      zip.putNextEntry(new ZipEntry("META-INF/services/io.signalbox.extension.Extension"));
      zip.write(services.getBytes(StandardCharsets.UTF_8));
    }
    return file.toString();
  }
}
