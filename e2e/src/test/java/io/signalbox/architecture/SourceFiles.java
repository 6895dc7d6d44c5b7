package io.signalbox.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Lists the source files, without build output and files that tools generate. */
final class SourceFiles {
  private static final Set<String> LEFT_OUT = Set.of("target", "node_modules", "dist", "data");

  /** What the builds of console and SDK write among their sources. */
  private static final Set<String> MADE = Set.of("schema.d.ts", "schema.ts");

  private SourceFiles() {}

  /** Returns the packages directly below io.signalbox of the modules whose folders match. */
  static List<String> rootPackages(String moduleGlob) {
    Path repository = CompiledClasses.repository();
    PathMatcher sources =
        repository
            .getFileSystem()
            .getPathMatcher("glob:" + moduleGlob + "/src/main/java/io/signalbox/**");
    try {
      return files(repository, "java").stream()
          .map(repository::relativize)
          .filter(sources::matches)
          .map(it -> it.toString().replaceFirst(".*/io/signalbox/([^/]+)/.*", "$1"))
          .distinct()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static List<Path> files(Path root, String... endings) throws IOException {
    List<Path> found = new ArrayList<>();
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            String name = String.valueOf(folder.getFileName());
            boolean out = LEFT_OUT.contains(name) || name.startsWith(".");
            return out && !folder.equals(root)
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            for (String ending : endings) {
              if (file.toString().endsWith("." + ending)
                  && MADE.stream().noneMatch(file::endsWith)) {
                found.add(file);
              }
            }
            return FileVisitResult.CONTINUE;
          }
        });
    found.sort(null);
    return found;
  }
}
