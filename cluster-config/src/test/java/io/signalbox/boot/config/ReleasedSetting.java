package io.signalbox.boot.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A setting of a released version, with its current path and a value that is not its default. */
record ReleasedSetting(String oldPath, String path, String value) {
  static List<ReleasedSetting> all() throws IOException {
    return Files.readAllLines(Path.of("../cluster-config/src/test/resources/settings-d3201c79.txt"))
        .stream()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.split(" \\| ", -1))
        .map(
            it ->
                new ReleasedSetting(
                    "signalbox." + it[0],
                    "signalbox." + (it[1].equals("-") ? it[0] : it[1]),
                    it[2]))
        .toList();
  }

  static List<ReleasedSetting> renamed() throws IOException {
    return all().stream().filter(it -> !it.oldPath().equals(it.path())).toList();
  }

  static String toHocon(List<ReleasedSetting> settings, Function<ReleasedSetting, String> name) {
    return settings.stream()
        .map(it -> name.apply(it) + " = " + it.value())
        .collect(Collectors.joining("\n"));
  }
}
