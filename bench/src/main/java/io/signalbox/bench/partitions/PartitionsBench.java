package io.signalbox.bench.partitions;

import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.CommitBuilds;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Plays random histories on real nodes under seeded faults, and checks that nothing is lost, done
 * twice unnoticed, done without permission or unexplained. The exit code is 1 if a rule is broken
 * or a scheduled fault never fired, and the logs and the evidence are then kept. It needs root to
 * create its network, unless {@code --url} names a running cluster, which gets no faults.
 */
public final class PartitionsBench implements Benchmark {
  private static final Set<String> FLAGS = Set.of("rollback", "discovery", "pgbouncer");
  private static final Set<String> OF_OWN_CLUSTER = Set.of("nodes", "kills", "only", "from");
  private static final Set<String> OF_RUNNING_CLUSTER = Set.of("url", "listen", "advertise");

  @Override
  public Set<String> options() {
    return Set.copyOf(
        Stream.of(
                Set.of("minutes", "seconds", "round", "seed", "history", "callers", "keep"),
                OF_OWN_CLUSTER,
                OF_RUNNING_CLUSTER)
            .flatMap(Set::stream)
            .toList());
  }

  @Override
  public Set<String> flags() {
    return FLAGS;
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    PartitionTestPlan plan = PartitionTestPlan.of(options);
    boolean isOwnCluster = options.text("url").isEmpty();
    for (String name : isOwnCluster ? OF_RUNNING_CLUSTER : OF_OWN_CLUSTER) {
      PartitionTestPlan.require(
          !options.flag(name), "--" + name + (isOwnCluster ? " needs --url." : " excludes --url."));
    }
    if (isOwnCluster) {
      requireRoot();
    }
    ProgressLog.print("seed " + plan.seed());
    if (options.text("keep").isPresent()) {
      return run(plan, options, Path.of(options.text("keep").get()).toAbsolutePath());
    }
    ScratchDirectory scratch = ScratchDirectory.create();
    int code = run(plan, options, scratch.folder());
    if (code == 0) {
      scratch.close();
    }
    return code;
  }

  private static int run(PartitionTestPlan plan, BenchmarkOptions options, Path folder)
      throws IOException, InterruptedException {
    Files.createDirectories(folder);
    int code =
        options.text("url").isPresent()
            ? RunningClusterCheck.run(plan, options, folder)
            : runInNamespaces(plan, options, folder);
    if (code != 0) {
      ProgressLog.print("The logs and the evidence are in " + folder + ".");
    }
    return code;
  }

  private static void requireRoot() throws IOException {
    if ((int) Files.getAttribute(Path.of("/proc/self"), "unix:uid") != 0) {
      throw new IOException(
          "The partitions benchmark needs a network of its own, which only root can create."
              + " Without root, pass the address of a running test cluster with --url.");
    }
  }

  /** Runs the test in its own namespaces, so that nothing remains when this process ends. */
  private static int runInNamespaces(PartitionTestPlan plan, BenchmarkOptions options, Path folder)
      throws IOException, InterruptedException {
    Map<String, String> values = new HashMap<>(options.values());
    values.put("seed", Long.toString(plan.seed()));
    values.put("keep", folder.toString());
    if (options.text("from").isPresent()) {
      // A build may need the network, which the namespace does not have.
      Path build = CommitBuilds.resolve(options.text("from").get(), folder);
      values.put("from", build.toRealPath().toString());
    }
    List<String> command = new ArrayList<>(List.of("setsid", "setpriv", "--pdeathsig", "KILL"));
    command.addAll(
        List.of("unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"));
    // The first process must reap orphaned processes, which Java does not do.
    command.addAll(List.of("sh", "-c", "\"$@\"; exit $?", "sh"));
    command.addAll(
        List.of(
            Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
            "-XX:-UseBASE64Intrinsics",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-Xmx1g",
            "-Djava.net.preferIPv4Stack=true",
            "-Dsignalbox.cache=" + NodeBuild.CURRENT.cache(),
            "-cp",
            NodeBuild.CURRENT.classPath(),
            PartitionTestRunner.class.getName()));
    values.forEach(
        (name, value) ->
            command.addAll(
                FLAGS.contains(name) ? List.of("--" + name) : List.of("--" + name, value)));
    command.addAll(options.quick() ? List.of("--quick") : List.of());
    command.addAll(options.json() ? List.of("--json") : List.of());
    Process process = new ProcessBuilder(command).start();
    Thread errors =
        Thread.ofVirtual().start(() -> process.errorReader().lines().forEach(System.err::println));
    try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
      output.lines().forEach(System.out::println);
      errors.join();
      return process.waitFor();
    } finally {
      process.destroyForcibly();
    }
  }
}
