package io.signalbox.bench.hostile;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.Bench;
import io.signalbox.bench.kit.Latencies;
import io.signalbox.bench.kit.Options;
import io.signalbox.bench.kit.Postgres;
import io.signalbox.bench.kit.Progress;
import io.signalbox.bench.kit.Scratch;
import io.signalbox.bench.kit.Server;
import io.signalbox.bench.kit.Steady;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Measures the same ordinary runs on a small heap, first alone and then beside runs that loop, hold
 * large and deep values, match slow patterns and have large history pages read. All ordinary runs
 * must complete, and their p99 may at most double. The p99 of 200 runs is only the third slowest,
 * so the median of several rounds counts.
 */
public final class HostileBench implements Bench {
  private static final double MOST = 2;

  /** Of hostile runs: one each, so that the compiler has seen all before anything is measured. */
  private static final int KINDS = 5;

  /** What cancelled runs leave to do must not slow the next round's runs alone. */
  private static final int SETTLE_SECONDS = 8;

  private record Round(Latencies alone, Latencies beside, long pages, int ended) {
    double times() {
      return beside.millis(0.99) / alone.millis(0.99);
    }
  }

  @Override
  public Set<String> options() {
    return Set.of("runs", "hostile", "rate", "rounds");
  }

  @Override
  public int run(Options options) throws IOException, InterruptedException {
    int rate = options.number("rate", 5);
    int seconds = Math.max(1, options.number("runs", options.quick() ? 50 : 200) / rate);
    int count = options.number("hostile", 20);
    try (Scratch scratch = Scratch.make();
        Postgres postgres = Postgres.start(scratch.folder().resolve("postgres"));
        Server server =
            Server.start(
                scratch.folder().resolve("ours"),
                postgres.fresh("hostile"),
                List.of("-XX:+UseG1GC", "-Xms256m", "-Xmx700m"))) {
      Steady ordinary = new Steady(server, server.key());
      Progress.say("warming up");
      ordinary.run(options.quick() ? 10 : 30, 4 * rate);
      Hostile before = new Hostile(server, "before");
      before.begin(KINDS);
      ordinary.run(options.quick() ? 10 : 30, rate);
      before.cancel();
      List<Round> rounds = new ArrayList<>();
      for (int i = 1; i <= options.number("rounds", options.quick() ? 1 : 5); i++) {
        Latencies alone = latencies(ordinary.run(seconds, rate));
        Hostile hostile = new Hostile(server, "beside" + i);
        hostile.begin(count);
        Latencies beside = latencies(ordinary.run(seconds, rate));
        Round round = new Round(alone, beside, hostile.rest(), hostile.ended());
        rounds.add(round);
        Progress.say(
            String.format(
                Locale.ROOT,
                "round %d: p99 %.1f ms alone, %.1f ms beside them, %.2f times",
                i,
                alone.millis(0.99),
                beside.millis(0.99),
                round.times()));
        hostile.cancel();
        ordinary.run(SETTLE_SECONDS, rate);
      }
      rounds.sort(Comparator.comparingDouble(Round::times));
      return tell(options, rounds.get(rounds.size() / 2), count);
    }
  }

  private static Latencies latencies(List<Long> nanos) {
    Latencies all = new Latencies();
    nanos.forEach(all::add);
    return all;
  }

  private static int tell(Options options, Round round, int count) {
    Latencies alone = round.alone();
    Latencies beside = round.beside();
    double ratio = round.times();
    boolean holds = ratio <= MOST;
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    result.put("runs", beside.count()).put("hostile", count).put("hostileEnded", round.ended());
    result.put("pagesRead", round.pages()).put("aloneP99Ms", alone.millis(0.99));
    result.put("besideP99Ms", beside.millis(0.99)).put("times", ratio).put("holds", holds);
    System.out.print(
        options.json()
            ? result + "\n"
            : String.format(
                Locale.ROOT,
                "%d ordinary runs completed beside %d hostile ones (%d ended, %d pages read)%nalone"
                    + "  p50 %.1f ms, p99 %.1f ms%nbeside p50 %.1f ms, p99 %.1f ms: %.2f times,"
                    + " %s%n",
                beside.count(),
                count,
                round.ended(),
                round.pages(),
                alone.millis(0.5),
                alone.millis(0.99),
                beside.millis(0.5),
                beside.millis(0.99),
                ratio,
                holds ? "at most doubled" : "MORE THAN DOUBLED"));
    return holds ? 0 : 1;
  }
}
