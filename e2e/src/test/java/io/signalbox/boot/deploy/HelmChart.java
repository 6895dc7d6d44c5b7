package io.signalbox.boot.deploy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Renders the chart with Helm. */
public final class HelmChart {
  private static final Path FOLDER =
      Path.of("../deploy/helm/signalbox").toAbsolutePath().normalize();

  private HelmChart() {}

  /** The release {@code signalbox}; more options of {@code helm template} come last, and win. */
  public static String render(String... more) throws Exception {
    List<String> words =
        new ArrayList<>(
            List.of("template", "signalbox", FOLDER.toString(), "--namespace=signalbox"));
    words.addAll(List.of(more));
    return DeploymentTools.helm(words.toArray(String[]::new));
  }
}
