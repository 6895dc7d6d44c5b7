package io.signalbox.boot.deploy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The chart as Helm itself renders it. */
public final class Chart {
  private static final Path FOLDER =
      Path.of("../deploy/helm/signalbox").toAbsolutePath().normalize();

  private Chart() {}

  /** The release {@code signalbox}; more options of {@code helm template} come last, and win. */
  public static String render(String... more) throws Exception {
    List<String> words =
        new ArrayList<>(
            List.of("template", "signalbox", FOLDER.toString(), "--namespace=signalbox"));
    words.addAll(List.of(more));
    return Tools.helm(words.toArray(String[]::new));
  }
}
