package io.signalbox.bench.conversations;

import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.CommitBuilds;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Plays recorded conversations through a gateway. It reports the calls that differ from the
 * recording, the people who were asked, and the personal data that reached the model's provider.
 */
public final class ConversationsBenchmark implements Benchmark {
  /** With fewer plays, the optimizing compiler would take much of the run's CPU time. */
  private static final int SHORT_PLAYS = 300;

  private static final List<String> QUICK_COMPILER =
      List.of("-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=240m");

  @Override
  public Set<String> options() {
    return Set.of(
        "data", "paths", "setups", "only", "sample", "writes", "apply", "rules", "callers", "from");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    PlaybackPlan plan = PlaybackPlan.of(options);
    try (ScratchDirectory scratch = ScratchDirectory.create();
        GatewayProcess gateway =
            startGateway(options.text("from"), scratch.folder(), plan.plays() < SHORT_PLAYS)) {
      ConversationsReport report = PlaybackRunner.run(plan, gateway);
      System.out.println(options.json() ? Json.tree(report).toString() : report.text());
      return report.failures().isEmpty() ? 0 : 1;
    }
  }

  static GatewayProcess startGateway(Optional<String> build, Path scratch, boolean isShort)
      throws IOException, InterruptedException {
    String classPath =
        build.isPresent()
            ? GatewayProcess.classPath(CommitBuilds.resolve(build.get(), scratch).toString())
            : GatewayProcess.CURRENT_CLASS_PATH;
    ProgressLog.print("Starting a gateway.");
    List<String> flags = new ArrayList<>(isShort ? QUICK_COMPILER : List.of());
    // No time is measured, so a cold gateway on a busy machine must not count as a fault.
    flags.add("-Dsignalbox.http.ask-timeout=20s");
    return GatewayProcess.startEmbedded(classPath, scratch.resolve("data"), flags);
  }
}
