package io.signalbox.bench.partitions;

import io.signalbox.bench.kit.Progress;
import io.signalbox.bench.partitions.Door.Request;
import io.signalbox.bench.partitions.History.Told;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs the partition test in a process with its own network, mount and process namespaces, so that
 * nothing remains when it ends.
 */
public final class Play {
  private static final Duration TO_START = Duration.ofMinutes(5);

  /**
   * Clocks jump by at most five minutes, and a timer that was set during a jump is that late if its
   * node fails.
   */
  private static final Duration TO_RECOVER = Duration.ofMinutes(6);

  private final Path folder;
  private final Duration length;
  private final int callers;
  private final Queue<Told> told = new ConcurrentLinkedQueue<>();

  private Play(Path folder, Duration length, int callers) {
    this.folder = folder;
    this.length = length;
    this.callers = callers;
  }

  /** {@code FOLDER SEED SECONDS CALLERS FORM}, where the form is {@code json} or {@code text}. */
  public static void main(String[] words) throws InterruptedException {
    System.setProperty("logback.configurationFile", "bench-log.xml");
    Duration length = Duration.ofSeconds(Long.parseLong(words[2]));
    Play play = new Play(Path.of(words[0]), length, Integer.parseInt(words[3]));
    int code = 1;
    try {
      Verdict verdict = play.run(Long.parseLong(words[1]));
      System.out.println(words[4].equals("json") ? verdict.json() : verdict.text());
      code = verdict.breaches().isEmpty() ? 0 : 1;
    } catch (IOException | RuntimeException e) {
      System.err.println("signalbox: bench partitions was aborted: " + e.getMessage());
      e.printStackTrace(System.err);
    }
    System.exit(code); // Many threads and processes are still running.
  }

  private Verdict run(long seed) throws IOException, InterruptedException {
    List<Plan.Kind> kinds = new ArrayList<>(List.of(Plan.Kind.values()));
    List<String> leftOut = new ArrayList<>();
    if (Clock.library().isEmpty()) {
      kinds.remove(Plan.Kind.CLOCK);
      leftOut.add("jumping clocks: libfaketime is not installed (package faketime)");
    }
    if (!Network.canLose()) {
      kinds.remove(Plan.Kind.LOSS);
      leftOut.add("packet loss: nft is not installed (package nftables)");
    }
    leftOut.forEach(it -> Progress.say("LEFT OUT: " + it));
    Plan plan = Plan.of(seed, length, kinds);
    Network.make();
    Outside outside = new Outside();
    Rig rig = Rig.start(folder);
    Door first = new Door(Rig.KEY, TO_START);
    prepare(first);
    together(first);
    rig.split(Place.nodes().toList().get(new Random(seed).nextInt(3)));
    together(first);
    Door door = new Door(Rig.KEY, length.plus(TO_RECOVER));
    long begun = System.nanoTime();
    int born = rig.lives();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> clients = new ArrayList<>();
      for (int i = 0; i < callers; i++) {
        int caller = i;
        clients.add(
            threads.submit(
                () -> {
                  Story story = new Story(door, outside, told::add);
                  for (int n = 0; System.nanoTime() - begun < length.toNanos(); n++) {
                    story.live("request-" + caller + "-" + n);
                  }
                  return true;
                }));
      }
      try {
        rig.play(plan);
      } catch (IOException broken) {
        threads.shutdownNow();
        throw broken;
      }
      Progress.say("all faults are healed; waiting for the runs to end");
      for (Future<?> client : clients) {
        client.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("A client failed.", e.getCause());
    }
    History history = new History(List.copyOf(told), outside.effects(), Journal.read(rig.base()));
    return Verdict.of(
        seed,
        plan,
        leftOut,
        rig.lives() - born,
        Duration.ofNanos(System.nanoTime() - begun),
        door.unwanted(),
        history);
  }

  /** Waits until the nodes serve requests, and deploys the tools and the workflow. */
  private static void prepare(Door door) throws IOException {
    Progress.say("starting three nodes");
    for (Map.Entry<String, String> tool : Story.TOOLS.entrySet()) {
      need(
          door.insist(
              new Request(
                  "PUT",
                  "/v1/tools/" + tool.getKey(),
                  Story.tool(tool.getValue()),
                  "application/json",
                  ""),
              Set.of(200, 201)));
    }
    need(
        door.insist(
            new Request("POST", "/v1/workflows", Story.WORKFLOW, "application/yaml", ""),
            Set.of(200, 201)));
  }

  /** Waits until each node sees all three. */
  private static void together(Door door) throws IOException {
    for (Place node : Place.nodes().toList()) {
      need(
          door.insist(
              node,
              Request.get("/v1/cluster"),
              it -> it.body().path("members").size() == Place.nodes().count()));
    }
  }

  private static void need(Optional<?> answer) throws IOException {
    if (answer.isEmpty()) {
      throw new IOException("The nodes did not start in time. See their logs for the cause.");
    }
  }
}
