package io.signalbox.bench.model;

import static io.signalbox.bench.model.ModelBenchPlan.DIRECT;
import static io.signalbox.bench.model.ModelBenchPlan.SIGNALBOX;

import com.google.common.io.Closer;
import io.signalbox.bench.kit.AlternatingRounds;
import io.signalbox.bench.kit.BenchCluster;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.CompilerWarmUp;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.JudgedTarget;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.traffic.CallTally;
import io.signalbox.bench.traffic.ChatTrafficClient;
import io.signalbox.bench.traffic.HealthProbe;
import io.signalbox.bench.traffic.StandInModelServer;
import io.signalbox.bench.traffic.TrafficGenerator;
import io.signalbox.protocol.support.crypto.EntityKeyExchange;
import io.signalbox.runtime.encryption.ContentKeyStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Starts and warms up each gateway once, and measures the planned workloads. The gateways take
 * turns in those that are compared. Every figure is printed as soon as it is known.
 */
final class ModelBenchRunner {
  private static final String WARM_UP = "signalbox.warm-up.enabled = true";

  /** This applies to a system whose compiler cannot be observed. */
  private static final Duration MAX_FIXED_WARM_UP = Duration.ofSeconds(40);

  // The same delay as in the Helm chart.
  private static final Duration PRE_STOP = Duration.ofSeconds(5);

  private final ModelBenchPlan plan;
  private final StandInModelServer model;
  private final Path scratch;
  private final List<ModelBenchReport.WorkloadTable> results = new ArrayList<>();
  private final List<DatabaseGrowth> growths = new ArrayList<>();
  private final List<JudgedTarget> targets = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();

  ModelBenchRunner(ModelBenchPlan plan, StandInModelServer model, Path scratch) {
    this.plan = plan;
    this.model = model;
    this.scratch = scratch;
  }

  ModelBenchReport run() throws InterruptedException {
    List<ModelWorkload> own =
        plan.workloads().stream().filter(it -> plan.includes(SIGNALBOX, it)).toList();
    boolean loaded = own.stream().anyMatch(ModelWorkload::sharesNode);
    boolean joins = own.contains(ModelWorkload.JOIN);
    boolean overloads = own.contains(ModelWorkload.OVERLOAD);
    if (!plan.settings().isEmpty()) {
      note("signalbox ran with the settings " + plan.settings() + ".");
    }
    try {
      // This warms up the clients and the stand-in model.
      warmUp(DIRECT, new DirectCalls(model), shortWarmUp());
      if (loaded) {
        measureSignalbox(own);
      } else {
        compare(Map.of());
      }
      if (overloads) {
        measureOverload(plan.recording().filter(_ -> !loaded && !joins));
      }
      if (joins) {
        measureRollingRestart(plan.recording().filter(_ -> !loaded));
      }
      if (own.stream().anyMatch(ModelWorkload::measuresGrowth)) {
        measureGrowth(plan.recording().filter(_ -> !loaded && !joins && !overloads));
      }
    } catch (IOException e) {
      judge(JudgedTarget.of("The benchmark completes", false, e.toString()));
    }
    return new ModelBenchReport(results, growths, targets, notes);
  }

  private void measureSignalbox(List<ModelWorkload> workloads)
      throws IOException, InterruptedException {
    Path folder = scratch.resolve("load");
    boolean cold = workloads.contains(ModelWorkload.COLD);
    if (cold) {
      // This start creates the key, so that the next one is measured from its first request.
      SignalboxUnderTest.start(folder, model.address(), Optional.empty()).close();
    }
    SignalboxUnderTest.configure(folder, model.address(), cold ? WARM_UP : "", plan.settings());
    ProgressLog.print("signalbox: starting");
    try (SignalboxUnderTest node =
        SignalboxUnderTest.startNode(folder, plan.recording(), List.of())) {
      if (cold) {
        measureAlone(ModelWorkload.COLD, new WorkloadDriver(SIGNALBOX, node, model, plan));
        judge(ModelTargets.ofWarmUp(ModelWorkload.COLD, node.findWarmUp(1), node.startup()));
      }
      note("signalbox ran with " + node.jvmOptions() + ".");
      if (workloads.contains(ModelWorkload.IDLE)) {
        measureIdle(node);
      }
      if (workloads.stream().anyMatch(ModelWorkload::needsWarmNode)) {
        measureWarm(warmUp(SIGNALBOX, node, plan.warmUp()), workloads);
      }
      checkBudget(node);
    }
  }

  /** Loads a warm node up to its capacity and beyond, with the generator on a core of its own. */
  private void measureOverload(Optional<Path> recording) throws IOException, InterruptedException {
    Path folder = scratch.resolve("overload");
    try (CoreAssignment cores = CoreAssignment.ofThisProcess()) {
      if (plan.overload().pinsAtStart()) {
        cores.restrictNewProcesses();
      }
      try (SignalboxUnderTest node =
          SignalboxUnderTest.start(folder, model.address(), recording, plan.settings())) {
        WorkloadDriver driver = warmUp(SIGNALBOX, node, plan.warmUp());
        cores.separate(node);
        // The few callers come before and after the many, so that a drift in speed cancels out.
        double before = driver.measureCallers(WorkloadDriver.SATURATING_CALLERS, 1).perSecond();
        WorkloadResult crowd = driver.measureCallers(WorkloadDriver.MANY_CALLERS, 2);
        double after = driver.measureCallers(WorkloadDriver.SATURATING_CALLERS, 3).perSecond();
        int given = plan.overload().capacity();
        int capacity = given > 0 ? given : (int) (before + after) / 2;
        ModelTargets.ofManyCallers(crowd, capacity).forEach(this::judge);
        WorkloadResult flood;
        try (HealthProbe probe = new HealthProbe(node.server().address())) {
          flood = driver.measureOverload(capacity);
          note("overload: " + probe.finish());
        }
        report(ModelWorkload.OVERLOAD, new AlternatingRounds<>(Map.of(SIGNALBOX, List.of(flood))));
        judge(ModelTargets.ofOverloadedRate(flood, capacity));
        checkBudget(node);
      }
    }
  }

  /** Starts a warm node and replaces it. The database is external, because it must outlive it. */
  private void measureRollingRestart(Optional<Path> recording)
      throws IOException, InterruptedException {
    Path folder = scratch.resolve("join");
    Path key = scratch.resolve("join-master.key");
    ContentKeyStore.createKeyFile(key);
    String encryption = "%s = \"%s\"".formatted(EntityKeyExchange.KEY_FILE, key);
    int port = BenchCluster.findFreePorts(2);
    ProgressLog.print("signalbox: starting the node that will be replaced");
    try (BenchPostgres postgres = BenchPostgres.start(folder)) {
      String database = postgres.database("signalbox").gatewayUrl();
      SignalboxUnderTest.configure(folder, model.address(), encryption, plan.settings());
      SignalboxUnderTest old =
          SignalboxUnderTest.startNode(
              folder, Optional.empty(), clusterArguments(database, port, 1));
      try (GatewayProcess _ = old.server()) {
        SignalboxUnderTest.configure(folder, model.address(), encryption, WARM_UP, plan.settings());
        replace(old, recording, clusterArguments(database, port, 2));
      }
    }
  }

  private static List<String> clusterArguments(String database, int port, int index) {
    return List.of(
        "--db-url", database, "--port", "" + port, "--nodes", "2", "--node-index", "" + index);
  }

  /** Moves the calls to a new node as soon as it is ready, and then stops the old node. */
  private void replace(SignalboxUnderTest old, Optional<Path> recording, List<String> arguments)
      throws IOException, InterruptedException {
    WorkloadDriver oldDriver = warmUp(SIGNALBOX, old, plan.warmUp());
    ProgressLog.print("signalbox: a new node starts");
    AtomicBoolean starting = new AtomicBoolean(true);
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      Future<CallTally.Totals> oldCalls = threads.submit(() -> oldDriver.serveWhile(starting::get));
      SignalboxUnderTest next;
      try {
        next = SignalboxUnderTest.startNode(old.folder(), recording, arguments);
      } finally {
        starting.set(false);
      }
      try (GatewayProcess _ = next.server()) {
        Future<Duration> leaving = threads.submit(() -> stopAfterPreStop(old.server()));
        WorkloadResult result =
            new WorkloadDriver(SIGNALBOX, next, model, plan)
                .measure(ModelWorkload.JOIN, 1, () -> !leaving.isDone());
        report(ModelWorkload.JOIN, new AlternatingRounds<>(Map.of(SIGNALBOX, List.of(result))));
        judge(ModelTargets.ofWarmUp(ModelWorkload.JOIN, next.findWarmUp(2), next.startup()));
        noteOldNode(oldCalls.get(), leaving.get());
        checkBudget(next);
      }
    } catch (ExecutionException e) {
      throw new IOException("The old node could not be measured: " + e.getMessage(), e);
    }
  }

  /** Returns the time from SIGTERM to the node's exit. */
  private static Duration stopAfterPreStop(GatewayProcess node)
      throws IOException, InterruptedException {
    Thread.sleep(PRE_STOP);
    long begin = System.nanoTime();
    node.close();
    return Duration.ofNanos(System.nanoTime() - begin);
  }

  private void noteOldNode(CallTally.Totals calls, Duration leaving) {
    note(
        String.format(
            Locale.ROOT,
            "join: while the new node started, the old one answered %d calls with a p99 of %.0f ms"
                + " and failed %d. It exited %.1f s after SIGTERM.",
            calls.answered(),
            calls.p99Ms(),
            calls.failed(),
            leaving.toMillis() / 1e3));
    calls.failures().forEach((reason, count) -> note("    " + count + " x " + reason));
  }

  private void measureIdle(MeasuredGateway node) throws IOException, InterruptedException {
    ProgressLog.print("signalbox: idle");
    // The compiler finishes its queue first.
    Thread.sleep(plan.round().multipliedBy(2));
    double nodeBefore = node.usage().cpuMs();
    double databaseBefore = node.databaseCpuMs();
    Duration duration = plan.round().multipliedBy(3);
    Thread.sleep(duration);
    ProcessUsage after = node.usage();
    double onePercentMs = duration.toMillis() / 100.0;
    note(
        String.format(
            Locale.ROOT,
            "idle: the node used %.2f%% of a core and %.0f MiB, and its database %.2f%%.",
            (after.cpuMs() - nodeBefore) / onePercentMs,
            after.residentMiB(),
            (node.databaseCpuMs() - databaseBefore) / onePercentMs));
  }

  private void measureWarm(WorkloadDriver signalbox, List<ModelWorkload> workloads)
      throws IOException, InterruptedException {
    compare(Map.of(SIGNALBOX, signalbox));
    for (ModelWorkload workload :
        List.of(ModelWorkload.FUNCTION, ModelWorkload.SUSTAINED, ModelWorkload.OPEN)) {
      if (workloads.contains(workload)) {
        measureAlone(workload, signalbox);
      }
    }
    results.stream()
        .flatMap(it -> it.rounds().of(SIGNALBOX).stream())
        .mapToDouble(it -> it.cost().residentMiB())
        .max()
        .ifPresent(
            it ->
                note(String.format(Locale.ROOT, "signalbox held up to %.0f MiB under load.", it)));
  }

  private void checkBudget(SignalboxUnderTest node) throws IOException {
    double spent = node.spent();
    boolean calledModel =
        results.stream().anyMatch(it -> !it.workload().equals(ModelWorkload.FUNCTION.id()));
    if (spent <= 0 && calledModel) {
      throw new IOException("The budget counted no money, so it did not apply to the calls.");
    }
    note(String.format(Locale.ROOT, "signalbox counted $%.2f against the budget.", spent));
  }

  /** Starts the other gateways, and lets them take turns with those that run already. */
  private void compare(Map<String, WorkloadDriver> running)
      throws IOException, InterruptedException {
    Map<String, WorkloadDriver> drivers = new LinkedHashMap<>(running);
    Map<String, MeasuredGateway> others = new LinkedHashMap<>();
    try {
      startOthers(others);
      for (Map.Entry<String, MeasuredGateway> it : others.entrySet()) {
        boolean compiled = List.of(DIRECT, PeerGateway.FERRO.id()).contains(it.getKey());
        drivers.put(
            it.getKey(),
            warmUp(it.getKey(), it.getValue(), compiled ? shortWarmUp() : plan.warmUp()));
      }
      for (ModelWorkload workload : plan.workloads()) {
        List<String> names =
            drivers.keySet().stream().filter(it -> plan.includes(it, workload)).toList();
        if (workload.isCompared() && !names.isEmpty()) {
          try (Closer protections = Closer.create()) {
            for (WorkloadDriver driver : drivers.values()) {
              protections.register(driver.protect(workload));
            }
            report(
                workload,
                AlternatingRounds.run(
                    names,
                    plan.roundsOf(workload),
                    (name, round) ->
                        Objects.requireNonNull(drivers.get(name)).measure(workload, round)));
          }
        }
      }
    } finally {
      for (MeasuredGateway gateway : others.values()) {
        gateway.close();
      }
    }
  }

  private void startOthers(Map<String, MeasuredGateway> started)
      throws IOException, InterruptedException {
    for (PeerGateway peer : plan.peers()) {
      try {
        started.put(peer.id(), peer.start(model.address(), scratch));
      } catch (IOException e) {
        note(peer.id() + " was not measured. " + e.getMessage());
      }
    }
    if (plan.includes(DIRECT)) {
      started.put(DIRECT, new DirectCalls(model));
    }
  }

  /** Returns the warm-up of a system whose code is compiled already. */
  private Duration shortWarmUp() {
    return Collections.min(List.of(plan.warmUp(), WorkloadDriver.WARM_UP_PASS.dividedBy(2)));
  }

  private WorkloadDriver warmUp(String name, MeasuredGateway gateway, Duration duration)
      throws IOException, InterruptedException {
    WorkloadDriver driver = new WorkloadDriver(name, gateway, model, plan);
    AtomicInteger failed = new AtomicInteger();
    CompilerWarmUp.LoadPass pass = () -> failed.addAndGet(driver.sendWarmUpPass());
    if (gateway.jvm().isPresent()) {
      notes.add(
          CompilerWarmUp.run(name, List.of(gateway.jvm().getAsLong()), duration, pass).describe());
    } else {
      ProgressLog.print(name + ": warming up");
      long end = System.nanoTime() + Math.min(duration.toNanos(), MAX_FIXED_WARM_UP.toNanos());
      while (System.nanoTime() < end) {
        pass.run();
      }
    }
    gateway.settle();
    if (failed.get() > 0) {
      note("%s failed %d calls of the benchmark's warm-up.".formatted(name, failed.get()));
    }
    return driver;
  }

  private void measureAlone(ModelWorkload workload, WorkloadDriver signalbox)
      throws IOException, InterruptedException {
    WorkloadResult result = signalbox.measure(workload, 1);
    report(workload, new AlternatingRounds<>(Map.of(SIGNALBOX, List.of(result))));
  }

  private void measureGrowth(Optional<Path> recording) throws IOException, InterruptedException {
    // A new database has no free space from earlier load that could hide growth.
    try (SignalboxUnderTest gateway =
        SignalboxUnderTest.start(
            scratch.resolve("turns"), model.address(), recording, plan.settings())) {
      TrafficGenerator traffic = new TrafficGenerator(gateway.target(), model, 1);
      growths.addAll(DatabaseGrowth.measure(gateway, traffic, plan));
    }
    growths.forEach(it -> judge(ModelTargets.ofGrowth(it)));
  }

  private void report(ModelWorkload workload, AlternatingRounds<WorkloadResult> rounds) {
    results.add(ModelBenchReport.WorkloadTable.of(workload, rounds));
    results.getLast().toText().lines().forEach(ProgressLog::print);
    ModelTargets.ofCalls(workload, rounds).forEach(this::judge);
  }

  private void judge(JudgedTarget target) {
    targets.add(target);
    ProgressLog.print(target.describe());
  }

  private void note(String text) {
    notes.add(text);
    ProgressLog.print(text);
  }

  /** Calls that go straight to the model show the share of the clients and the stand-in. */
  private record DirectCalls(StandInModelServer model) implements MeasuredGateway {
    @Override
    public ChatTrafficClient.Target target() {
      return new ChatTrafficClient.Target(model.address(), "");
    }

    @Override
    public ProcessUsage usage() {
      return new ProcessUsage(0, 0);
    }

    @Override
    public void close() {}
  }
}
