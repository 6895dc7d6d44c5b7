package io.signalbox.journey;

import io.signalbox.protocol.support.platform.BuildInfo;
import io.signalbox.protocol.support.platform.Platform;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Lays out the launcher as a distribution whose jars and Java runtime are those of the running
 * test. The launcher therefore runs the code under test and builds nothing.
 */
final class TestDistribution {
  private TestDistribution() {}

  /** Returns a new temporary folder that contains the distribution. */
  static Path create(String name) throws IOException {
    Path folder = TestDataFolders.make(name);
    Files.copy(
        Path.of("../signalbox"), folder.resolve("signalbox"), StandardCopyOption.COPY_ATTRIBUTES);
    Files.createSymbolicLink(
        folder.resolve("runtime"), Path.of(System.getProperty("java.home", "")));
    Files.createSymbolicLink(folder.resolve("scripts"), Path.of("../scripts").toRealPath());
    Path lib = Files.createDirectory(folder.resolve("lib"));
    List<String> names = new ArrayList<>();
    for (String part : System.getProperty("java.class.path", "").split(File.pathSeparator, -1)) {
      if (Files.exists(Path.of(part))) {
        String link = names.size() + "-" + Path.of(part).getFileName();
        Files.createSymbolicLink(lib.resolve(link), Path.of(part).toAbsolutePath());
        names.add(link);
      }
    }
    Files.write(lib.resolve("cluster-config.jars"), names);
    Files.write(lib.resolve("cli.jars"), names);
    Files.writeString(
        lib.resolve("release"), BuildInfo.VERSION + " " + Platform.current().id() + "\n");
    return folder;
  }
}
