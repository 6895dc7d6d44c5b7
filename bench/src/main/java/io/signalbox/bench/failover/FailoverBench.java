package io.signalbox.bench.failover;

import io.signalbox.bench.Bench;
import io.signalbox.bench.kit.Nodes;
import io.signalbox.bench.kit.Options;
import io.signalbox.bench.kit.Postgres;
import io.signalbox.bench.kit.Progress;
import io.signalbox.bench.kit.Scratch;
import io.signalbox.boot.postgres.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Measures how long 500 active runs on three nodes take to resume after one node is killed with
 * SIGKILL. Every other kill hits the oldest node. With {@code --pauses}, the nodes are instead
 * paused repeatedly for up to a second, and none may be declared down. The exit code is 1 if a
 * guarantee is violated.
 */
public final class FailoverBench implements Bench {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration REST = Duration.ofSeconds(2);
  private static final Duration SETTLE = Duration.ofSeconds(3);
  // what a killed node had sent already arrives within this time
  private static final Duration LAST_WORDS = Duration.ofMillis(100);
  private static final int LONGEST_PAUSE_MILLIS = 1000;

  @Override
  public Set<String> options() {
    return Set.of("runs", "kills", "minutes", "seed");
  }

  @Override
  public Set<String> flags() {
    return Set.of("pauses");
  }

  @Override
  public int run(Options options) throws IOException, InterruptedException {
    int runs = options.number("runs", 500);
    SplittableRandom random = new SplittableRandom(options.number("seed", 1));
    try (Scratch scratch = Scratch.make();
        Postgres postgres = Postgres.start(scratch.folder().resolve("postgres"));
        Beats beats = new Beats();
        Nodes nodes =
            Nodes.start(
                scratch.folder().resolve("data"),
                postgres.fresh("failover"),
                List.of("-Xms512m", "-Xmn256m"),
                3)) {
      Herd herd =
          Herd.start(
              nodes.running().getFirst().server(),
              beats,
              runs,
              options.flag("pauses") ? REST.multipliedBy(3) : REST);
      Outcome outcome =
          options.flag("pauses")
              ? pauses(nodes, random, options.number("minutes", options.quick() ? 1 : 30))
              : kills(
                  nodes, herd, beats, random, options.number("kills", options.quick() ? 4 : 20));
      outcome =
          outcome.after(herd.lost(nodes.running().getFirst().server()), beats.broken(), beats);
      System.out.print(options.json() ? outcome.json() + "\n" : outcome.text());
      return outcome.kept() ? 0 : 1;
    }
  }

  private static Outcome kills(
      Nodes nodes, Herd herd, Beats beats, SplittableRandom random, int kills)
      throws IOException, InterruptedException {
    List<Double> oldest = new ArrayList<>();
    List<Double> others = new ArrayList<>();
    for (int i = 0; i < kills; i++) {
      Pause.of(SETTLE);
      boolean first = i % 2 == 0;
      Nodes.Node node = nodes.running().get(first ? 0 : 1 + random.nextInt(2));
      nodes.kill(node);
      long killed = System.nanoTime();
      beats.mark(killed + LAST_WORDS.toNanos());
      boolean all = herd.allGoOn(PATIENCE);
      double seconds = all ? (beats.lastWentOn() - killed) / 1e9 : PATIENCE.toSeconds();
      (first ? oldest : others).add(seconds);
      Progress.say(
          "kill %d, node %d%s: %.1f s%s"
              .formatted(
                  i + 1,
                  node.index(),
                  first ? " (the oldest)" : "",
                  seconds,
                  all ? "" : ", only " + beats.wentOn() + " runs went on"));
      nodes.again(node.index());
    }
    return Outcome.ofKills(oldest, others);
  }

  private static Outcome pauses(Nodes nodes, SplittableRandom random, int minutes)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + Duration.ofMinutes(minutes).toNanos();
    int pauses = 0;
    int falseDowns = 0;
    while (System.nanoTime() < end) {
      for (Nodes.Node node : nodes.running()) {
        if (!node.server().alive()) {
          falseDowns++;
          Progress.say("node " + node.index() + " was taken for dead after pause " + pauses);
          nodes.kill(node);
          nodes.again(node.index());
        }
      }
      Nodes.Node node = nodes.running().get(random.nextInt(nodes.running().size()));
      // as long as allowed every other time
      int millis =
          pauses % 2 == 0 ? LONGEST_PAUSE_MILLIS : 50 + random.nextInt(LONGEST_PAUSE_MILLIS - 50);
      node.server().signal("STOP");
      Pause.of(Duration.ofMillis(millis));
      node.server().signal("CONT");
      pauses++;
      Pause.of(Duration.ofMillis(random.nextInt(2000)));
    }
    return Outcome.ofPauses(minutes, pauses, falseDowns);
  }
}
