package io.signalbox.bench.partitions;

import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.partitions.PartitionTestClient.ApiRequest;
import io.signalbox.bench.partitions.VirtualNetwork.Link;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Cuts one node from the database alone for minutes. The other nodes must serve all runs within a
 * minute, and still do so at the end of the cut.
 */
final class LostDatabaseCheck {
  private static final Duration CUT = Duration.ofMinutes(2);
  private static final Duration LIMIT = Duration.ofMinutes(1);

  /** So many runs are all but certain to include some on the shards of each node. */
  private static final int RUNS = 24;

  private static final String WORKFLOW =
      """
      document: {dsl: '1.0.3', namespace: probe, name: probe, version: '1.0.0'}
      do: [{answer: {set: {served: true}}}]
      """;

  private final FaultInjectionCluster cluster;
  private final VirtualHost host;
  private final PartitionTestClient others;

  LostDatabaseCheck(FaultInjectionCluster cluster, VirtualHost host) {
    this.cluster = cluster;
    this.host = host;
    List<URI> addresses =
        cluster.addresses().stream().filter(it -> !it.getHost().equals(host.address())).toList();
    this.others = new PartitionTestClient(FaultInjectionCluster.KEY, addresses);
  }

  void run(PartitionTestReport report) throws IOException, InterruptedException {
    ApiRequest deploy = new ApiRequest("POST", "/v1/workflows", WORKFLOW, "application/yaml", "");
    var _ = others.retryUntil(deploy, it -> it.status() / 100 == 2, Countdown.of(CUT)::isOver);
    if (!servesAll("before", Countdown.of(CUT))) {
      throw new IOException("The whole cluster did not serve the runs. See the nodes' logs.");
    }
    List<Link> links = Link.between(host, Stream.of(VirtualHost.DATABASE));
    Countdown cut = Countdown.of(CUT);
    VirtualNetwork.cut(0, links);
    boolean isServed = servesAll("first", cut);
    Duration took = cut.elapsed();
    Thread.sleep(cut.remaining());
    boolean isStillServed = isServed && servesAll("last", Countdown.of(LIMIT));
    VirtualNetwork.heal(0, links);

    report.fired(FaultKind.NO_DATABASE);
    report.count("secondsToServeAfterDatabaseCut", took.toSeconds());
    String story =
        "%s was cut off from the database, and the others %s after %d s."
            .formatted(
                host.text(),
                isStillServed ? "served all runs" : "did not serve all runs",
                (isStillServed ? took : cut.elapsed()).toSeconds());
    if (isStillServed && took.compareTo(LIMIT) <= 0) {
      ProgressLog.print(story);
    } else {
      report.addViolation("the others serve within a minute", story);
    }
    cluster.requireWhole(report);
  }

  private boolean servesAll(String name, Countdown time) throws InterruptedException {
    List<Callable<Boolean>> runs =
        IntStream.range(0, RUNS)
            .<Callable<Boolean>>mapToObj(it -> () -> serves("probe-" + name + "-" + it, time))
            .toList();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      return threads.invokeAll(runs).stream().allMatch(Future::resultNow);
    }
  }

  private boolean serves(String run, Countdown time) throws IOException {
    String body =
        "{\"id\": \"%s\", \"workflow\": {\"namespace\": \"probe\", \"name\": \"probe\"}}"
            .formatted(run);
    var _ =
        others.retryUntil(
            ApiRequest.post("/v1/runs", body, ""),
            it -> it.status() / 100 == 2 || it.status() == 409,
            time::isOver);
    return others
        .retryUntil(
            ApiRequest.get("/v1/runs/" + run),
            it -> it.body().path("status").asText().equals("completed"),
            time::isOver)
        .isPresent();
  }
}
