package io.signalbox.journey;

import java.nio.file.Path;
import java.util.List;

/** Builds the command for a JVM that runs a program on the class path of the tests. */
final class ChildJvm {
  private ChildJvm() {}

  /** Returns the command. The JVM lives for seconds, so its options favour a cheap start. */
  static List<String> command(String mainClass, int heapMegabytes) {
    return List.of(
        Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
        "-Xmx" + heapMegabytes + "m",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-XX:+UnlockDiagnosticVMOptions",
        "-XX:-BytecodeVerificationRemote",
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        "-cp",
        System.getProperty("java.class.path", ""),
        mainClass);
  }
}
