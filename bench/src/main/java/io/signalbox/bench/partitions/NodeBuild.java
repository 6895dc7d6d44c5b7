package io.signalbox.bench.partitions;

import io.signalbox.bench.kit.GatewayProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A build of the gateway from which nodes start.
 *
 * @param cache its startup cache, which need not exist; Java ignores one that does not match
 */
record NodeBuild(String name, String classPath, String cache) {
  /** The build that contains this benchmark. */
  static final NodeBuild CURRENT =
      new NodeBuild(
          "this build",
          GatewayProcess.CURRENT_CLASS_PATH,
          System.getProperty("signalbox.cache", ""));

  /** Returns the build in a checkout. Its startup cache is not used, as it may have been moved. */
  static NodeBuild in(Path checkout) {
    return new NodeBuild("the earlier release", GatewayProcess.classPath(checkout.toString()), "");
  }

  /** Returns the command of a node that starts fast and stays small. Speed is not measured. */
  List<String> command() {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
                "-XX:-UseBASE64Intrinsics",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xms192m",
                "-Xmx640m",
                "-Xss4m",
                "-XX:MetaspaceSize=256m",
                "-XX:ReservedCodeCacheSize=128m",
                "-XX:-UsePerfData",
                "-XX:+ExitOnOutOfMemoryError",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dfile.encoding=UTF-8"));
    if (!cache.isEmpty() && Files.exists(Path.of(cache))) {
      // The cache is valid only with the object headers of its training.
      command.addAll(List.of("-XX:AOTCache=" + cache, "-XX:+UseCompactObjectHeaders"));
    }
    command.addAll(List.of("-cp", classPath, "io.signalbox.boot.Main"));
    return command;
  }
}
