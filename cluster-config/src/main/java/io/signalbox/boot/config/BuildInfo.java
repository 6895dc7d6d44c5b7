package io.signalbox.boot.config;

import java.util.Optional;

/** Information about this build. */
public final class BuildInfo {
  private BuildInfo() {}

  /** Returns the version from the JAR manifest, or nothing when running from class files. */
  public static Optional<String> version() {
    return Optional.ofNullable(BuildInfo.class.getPackage().getImplementationVersion());
  }
}
