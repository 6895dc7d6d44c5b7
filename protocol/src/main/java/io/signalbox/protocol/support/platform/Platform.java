package io.signalbox.protocol.support.platform;

import java.util.Locale;

/**
 * An operating system and a processor. Code that differs between platforms takes this value, so
 * that tests can cover every platform on one machine.
 *
 * @param system {@code linux}, {@code macos}, or the lowercase name of an unsupported system
 * @param processor {@code x86_64}, {@code aarch64}, or the name of an unsupported processor
 */
public record Platform(String system, String processor) {
  public static final Platform LINUX_X86_64 = new Platform("linux", "x86_64");
  public static final Platform LINUX_AARCH64 = new Platform("linux", "aarch64");
  public static final Platform MACOS_X86_64 = new Platform("macos", "x86_64");
  public static final Platform MACOS_AARCH64 = new Platform("macos", "aarch64");

  /** Returns the platform of this JVM. */
  public static Platform current() {
    return of(System.getProperty("os.name", ""), System.getProperty("os.arch", ""));
  }

  /** Takes the names that Java and the makers of native libraries use. */
  public static Platform of(String systemName, String processorName) {
    String system = systemName.toLowerCase(Locale.ROOT);
    String processor = processorName.toLowerCase(Locale.ROOT);
    return new Platform(
        switch (system) {
          case "mac os x", "darwin", "osx" -> "macos";
          default -> system;
        },
        switch (processor) {
          case "amd64", "x64", "x86-64" -> "x86_64";
          case "arm64" -> "aarch64";
          default -> processor;
        });
  }

  public boolean isLinux() {
    return system.equals("linux");
  }

  public boolean isMacOs() {
    return system.equals("macos");
  }

  public boolean isArm() {
    return processor.equals("aarch64");
  }

  /** Returns whether Signalbox has an archive and an embedded database for this platform. */
  public boolean isSupported() {
    return (isLinux() || isMacOs()) && (isArm() || processor.equals("x86_64"));
  }

  /** Returns the name that archives carry, such as {@code linux-aarch64}. */
  public String id() {
    return system + "-" + processor;
  }
}
