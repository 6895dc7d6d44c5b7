package io.signalbox.bench.partitions;

import io.signalbox.bench.partitions.PartitionTestClient.ApiRequest;
import io.signalbox.bench.partitions.PartitionTestHistory.ClientObservation;
import io.signalbox.bench.partitions.PartitionTestHistory.EntityJournal;
import io.signalbox.bench.partitions.PartitionTestHistory.ExternalEffect;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs a fixed workflow with a timer, an event and retries, which the random histories lack. Its
 * judge reads the raw journal, and so also checks the rows that those histories wrote.
 */
final class WorkflowWorkload implements TestRounds.Workload {
  private static final Duration DEPLOY_TIMEOUT = Duration.ofMinutes(5);

  private final int callers;
  private final PartitionTestReport report;
  private final UnreliableExternalService service;
  private final RawJournalReader journal;
  private final ClientScenario scenario;
  private final ClientThreads clients;
  private final Queue<ClientObservation> observations = new ConcurrentLinkedQueue<>();
  private final AtomicLong requests = new AtomicLong();
  private final AtomicBoolean isStopped = new AtomicBoolean();

  /** The network can deliver a request of one of these runs after its round has ended. */
  private final Set<String> judgedRuns = new HashSet<>();

  private volatile Countdown time = endless();

  private WorkflowWorkload(FaultInjectionCluster cluster, int callers, PartitionTestReport report)
      throws IOException {
    this.callers = callers;
    this.report = report;
    this.service = new UnreliableExternalService(cluster.traps());
    this.journal = new RawJournalReader(cluster.database());
    this.scenario =
        new ClientScenario(cluster.client(), service, observations::add, () -> time.isOver());
    this.clients = new ClientThreads(report);
  }

  /** Deploys the workflow and its tools. */
  static WorkflowWorkload deploy(
      FaultInjectionCluster cluster, int callers, PartitionTestReport report) throws IOException {
    List<ApiRequest> requests = new ArrayList<>();
    for (Map.Entry<String, String> tool : ClientScenario.TOOLS.entrySet()) {
      String spec = ClientScenario.tool(tool.getValue());
      requests.add(
          new ApiRequest("PUT", "/v1/tools/" + tool.getKey(), spec, "application/json", ""));
    }
    requests.add(
        new ApiRequest("POST", "/v1/workflows", ClientScenario.WORKFLOW, "application/yaml", ""));
    Countdown time = Countdown.of(DEPLOY_TIMEOUT);
    for (ApiRequest request : requests) {
      if (cluster
          .client()
          .retryUntil(request, it -> it.status() / 100 == 2, time::isOver)
          .isEmpty()) {
        throw new IOException("The nodes did not accept " + request.path() + ". See their logs.");
      }
    }
    return new WorkflowWorkload(cluster, callers, report);
  }

  private static Countdown endless() {
    return Countdown.of(Duration.ofDays(1));
  }

  @Override
  public void start() {
    isStopped.set(false);
    time = endless();
    for (int i = 0; i < callers; i++) {
      clients.start(
          "A workflow's client",
          () -> {
            while (!isStopped.get()) {
              scenario.execute("request-" + requests.incrementAndGet());
            }
          });
    }
  }

  @Override
  public void stop() {
    isStopped.set(true);
  }

  @Override
  public void judge(Countdown roundTime, TestRounds.Builds builds)
      throws IOException, InterruptedException {
    time = roundTime;
    clients.join();
    List<ClientObservation> told = List.copyOf(observations);
    observations.clear();
    List<ExternalEffect> effects =
        service.takeEffects().stream().filter(it -> !judgedRuns.contains(it.run())).toList();
    List<EntityJournal> own = new ArrayList<>();
    List<HistoryChecker.Violation> violations = new ArrayList<>();
    report.count(
        "rows",
        journal.readChanged(
            entity -> {
              if (isOfThisRound(entity)) {
                own.add(entity);
              } else {
                violations.addAll(HistoryChecker.findViolations(entity));
              }
            }));
    violations.addAll(HistoryChecker.findViolations(new PartitionTestHistory(told, effects, own)));
    own.forEach(it -> judgedRuns.add(JournalledRun.of(it).run()));
    violations.forEach(it -> report.addViolation(it.rule(), it.subject() + " " + it.reason()));
    report.count("runs", count(told, ClientObservation.Started.class));
    report.count("events", count(told, ClientObservation.EventAccepted.class));
    report.count("completed", count(told, ClientObservation.StatusReturned.class));
    report.count("effects", effects.size());
    report.count(
        "effectsTwiceAfterUnknownOutcome",
        effects.size() - effects.stream().map(ExternalEffect::key).distinct().count());
  }

  private boolean isOfThisRound(EntityJournal entity) {
    return JournalledRun.isRun(entity)
        && JournalledRun.of(entity).isOfScenario()
        && !judgedRuns.contains(JournalledRun.of(entity).run());
  }

  private static long count(List<ClientObservation> told, Class<? extends ClientObservation> kind) {
    return told.stream().filter(kind::isInstance).count();
  }
}
