package io.signalbox.cli;

import java.util.Objects;
import picocli.CommandLine.IVersionProvider;

/** Supplies the answer to {@code --version}, from the jar's manifest and the launcher. */
public final class VersionProvider implements IVersionProvider {
  @Override
  public String[] getVersion() {
    String version =
        Objects.requireNonNullElse(getClass().getPackage().getImplementationVersion(), "0.0.0");
    return new String[] {
      "signalbox " + describe(version, System.getProperty("io.signalbox.commit", ""))
    };
  }

  /** Formats a build as {@code VERSION (COMMIT)}, or as its version if the commit is empty. */
  static String describe(String version, String commit) {
    return commit.isEmpty() ? version : version + " (" + commit + ")";
  }
}
