package io.signalbox.bench.model;

import io.signalbox.bench.kit.ExternalCommand;
import io.signalbox.bench.kit.LatencyRecorder;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.traffic.CallTally;
import io.signalbox.bench.traffic.ChatTrafficClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs a Python program that times a protected function through this checkout's SDK. */
final class ProtectedFunctionCaller {
  private static final Path HOME =
      Path.of(System.getProperty("signalbox.home", ".")).toAbsolutePath();
  private static final String INSTALL =
      "python3 bench/frameworks/packages.py bench/frameworks --reinstall-package signalbox sdk/python";
  private static final Duration INSTALL_TIMEOUT = Duration.ofMinutes(10);
  private static final Duration GRACE = Duration.ofMinutes(1);

  private ProtectedFunctionCaller() {}

  /** Installs the SDK, which needs the network. The other workloads run even if this fails. */
  static void install() throws InterruptedException {
    ProgressLog.print("installing the Python SDK");
    try {
      ExternalCommand.run(HOME, INSTALL_TIMEOUT, Map.of(), List.of(INSTALL.split(" ")));
    } catch (IOException e) {
      ProgressLog.print("The Python SDK cannot be installed: " + e.getMessage());
    }
  }

  /** Returns the times that the protection added to the calls, or the program's failure. */
  static CallTally.Totals call(ChatTrafficClient.Target gateway, Duration duration)
      throws InterruptedException {
    String key = gateway.headers().replace("Authorization: Bearer", "").strip();
    LatencyRecorder added = new LatencyRecorder();
    Map<String, Integer> failures = Map.of();
    try {
      ExternalCommand.run(
              HOME,
              duration.plus(GRACE),
              Map.of("SIGNALBOX_URL", gateway.address().toString(), "SIGNALBOX_KEY", key),
              List.of(
                  HOME.resolve("target/python/frameworks/bin/python").toString(),
                  "bench/frameworks/protected_function.py",
                  Long.toString(duration.toSeconds())))
          .lines()
          .mapToLong(Long::parseLong)
          .forEach(added::add);
    } catch (IOException e) {
      failures = Map.of(String.valueOf(e.getMessage()).strip(), 1);
    }
    return new CallTally.Totals(
        added.count(),
        failures,
        added.quantileMillis(0.5),
        added.quantileMillis(0.99),
        added.quantileMillis(1),
        0,
        0);
  }
}
