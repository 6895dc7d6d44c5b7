package io.signalbox.extension;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Refuses a damaged jar and a second copy of an extension, which Java would silently skip. */
public final class ExtensionJarValidator {
  private ExtensionJarValidator() {}

  /** Checks the jars among the entries of a class path. */
  public static void validate(List<String> classPath) {
    Map<String, String> jars = new HashMap<>();
    for (String entry : classPath) {
      for (String extension : readExtensions(entry)) {
        String other = jars.putIfAbsent(extension, entry);
        if (other != null && !other.equals(entry)) {
          throw new IllegalArgumentException(
              "Both %s and %s contain %s. Remove one of them.".formatted(other, entry, extension));
        }
      }
    }
  }

  private static List<String> readExtensions(String path) {
    if (!path.endsWith(".jar") || !Files.isRegularFile(Path.of(path))) {
      return List.of();
    }
    try (ZipFile jar = new ZipFile(path)) {
      ZipEntry list = jar.getEntry("META-INF/services/" + Extension.class.getName());
      return list == null
          ? List.of()
          : new String(jar.getInputStream(list).readAllBytes(), StandardCharsets.UTF_8)
              .lines()
              .map(it -> it.replaceFirst("#.*", "").strip())
              .filter(it -> !it.isEmpty())
              .toList();
    } catch (IOException e) {
      throw new IllegalArgumentException(path + " is not a readable jar. Replace or remove it.", e);
    }
  }
}
