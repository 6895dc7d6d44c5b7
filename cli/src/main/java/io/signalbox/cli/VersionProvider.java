package io.signalbox.cli;

import java.lang.module.ModuleDescriptor.Version;
import java.util.Objects;
import picocli.CommandLine.IVersionProvider;

/** Supplies the answer to {@code --version}, from the jar's manifest and the launcher. */
public final class VersionProvider implements IVersionProvider {
  static final String VERSION =
      Objects.requireNonNullElse(
          VersionProvider.class.getPackage().getImplementationVersion(), "0.0.0");

  @Override
  public String[] getVersion() {
    return new String[] {
      "signalbox " + describe(VERSION, System.getProperty("io.signalbox.commit", ""))
    };
  }

  /** Returns whether the first version is known and precedes the second. */
  static boolean isOlder(String version, String other) {
    return version.matches("[0-9].*") && Version.parse(version).compareTo(Version.parse(other)) < 0;
  }

  /** Formats a build as {@code VERSION (COMMIT)}, or as its version if the commit is empty. */
  static String describe(String version, String commit) {
    return commit.isEmpty() ? version : version + " (" + commit + ")";
  }
}
