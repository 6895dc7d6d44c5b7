package io.signalbox.journey;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Builds the command for a JVM that runs a program on the class path of the tests. */
final class ChildJvm {
  private ChildJvm() {}

  /** Returns the command. The JVM lives for seconds, so its options favour a cheap start. */
  static List<String> command(String mainClass, int heapMegabytes) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
                "-Xmx" + heapMegabytes + "m",
                "-Xms" + heapMegabytes + "m",
                "-XX:MetaspaceSize=256m",
                "-XX:+IgnoreUnrecognizedVMOptions",
                "-XX:+UseTransparentHugePages",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                System.getProperty("java.class.path", "")));
    // The test runner names its class archive here.
    Stream.of(System.getProperty("signalbox.flags", "").split(" "))
        .filter(it -> !it.isEmpty())
        .forEach(command::add);
    command.add(mainClass);
    return List.copyOf(command);
  }
}
