package io.signalbox.architecture;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Provides the compiled classes and the folder that the architecture rules check. */
final class CompiledClasses {
  static final String ROOT = "io.signalbox";
  static final String FIXTURES = ROOT + ".architecture.fixtures.";
  private static final Pattern MODULE = Pattern.compile("<module>(.*?)</module>");
  private static final Map<String, JavaClasses> IMPORTED = new HashMap<>();

  private CompiledClasses() {}

  /** Returns the production classes of every module. */
  static JavaClasses production() {
    JavaClasses all = everything();
    return IMPORTED.computeIfAbsent(
        "production",
        _ -> all.that(DescribedPredicate.describe("are shipped", CompiledClasses::isShipped)));
  }

  /** Returns the production and test classes of every module, without the fixtures. */
  static JavaClasses everything() {
    return IMPORTED.computeIfAbsent(
        "everything",
        _ ->
            new ClassFileImporter()
                .withImportOption(location -> !location.contains("/architecture/fixtures/"))
                .importPaths(folders()));
  }

  /**
   * Imports one package of fixtures by its folder, because importing by name searches every jar.
   */
  static JavaClasses fixture(String name) {
    Path classes = repository().resolve("e2e/target/test-classes");
    return new ClassFileImporter().importPath(classes.resolve((FIXTURES + name).replace('.', '/')));
  }

  /** The folder of the repository. */
  static Path repository() {
    Path folder = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(folder.resolve(".mvn"))) {
      Path parent = folder.getParent();
      if (parent == null) {
        throw new IllegalStateException("not inside the repository");
      }
      folder = parent;
    }
    return folder;
  }

  /** Frees the classes, which would fill much of the heap during the later tests of this JVM. */
  static void release() {
    IMPORTED.clear();
  }

  private static boolean isShipped(JavaClass type) {
    String file = type.getSource().orElseThrow().getUri().toString();
    return file.contains("/target/classes/io/signalbox/")
        && !file.contains("/target/classes/io/signalbox/bench/");
  }

  /** Reads the POM, because a search would fail if npm deleted a file at the same time. */
  private static List<Path> folders() {
    try {
      return MODULE
          .matcher(Files.readString(repository().resolve("pom.xml")))
          .results()
          .map(it -> repository().resolve(it.group(1), "target"))
          .flatMap(it -> Stream.of(it.resolve("classes"), it.resolve("test-classes")))
          .filter(Files::isDirectory)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
