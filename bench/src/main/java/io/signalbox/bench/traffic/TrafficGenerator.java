package io.signalbox.bench.traffic;

import io.signalbox.bench.kit.BenchHttpConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Sends the kinds of traffic to one target. Two generators with the same seed send the same
 * conversations, and one generator never repeats a conversation.
 */
public final class TrafficGenerator {
  /** Calls that are still open this long after they should have ended count as failed. */
  private static final Duration GRACE = Duration.ofSeconds(15);

  /** An agent starts at most one call in this time, so that a refused agent does not spin. */
  private static final Duration MIN_TURN = Duration.ofSeconds(1);

  private final ChatTrafficClient.Target target;
  private final StandInModelServer model;
  private final SplittableRandom random;

  /** A finished conversation and its size in bytes. */
  public record ConversationTotals(CallTally.Totals calls, int bytes) {}

  private interface CallSchedule {
    void start(ChatTrafficClient client, ExecutorService threads) throws InterruptedException;
  }

  public TrafficGenerator(ChatTrafficClient.Target target, StandInModelServer model, long seed) {
    this.target = target;
    this.model = model;
    this.random = new SplittableRandom(seed);
  }

  /**
   * Makes plain calls at a fixed rate, each timed from the moment it was due. They share a history
   * of the given size and differ in their last message.
   */
  public CallTally.Totals fixedRate(int rate, int bytes, Duration duration)
      throws IOException, InterruptedException {
    return fixedRate(rate, bytes, duration, () -> false);
  }

  /** Makes the same calls for at least the duration, and then for as long as a condition holds. */
  public CallTally.Totals fixedRate(int rate, int bytes, Duration duration, BooleanSupplier goesOn)
      throws IOException, InterruptedException {
    ProseGenerator prose = new ProseGenerator(random.nextLong());
    ChatHistory shared = ChatHistory.generate(prose, bytes);
    return fixedRate(rate, duration, goesOn, () -> shared.with("user", prose.next(40)));
  }

  private CallTally.Totals fixedRate(
      int rate, Duration duration, BooleanSupplier goesOn, Supplier<ChatHistory> histories)
      throws IOException, InterruptedException {
    return run(
        Duration.ZERO,
        (client, threads) -> {
          long begin = System.nanoTime();
          for (long i = 0; i < rate * duration.toMillis() / 1000 || goesOn.getAsBoolean(); i++) {
            ChatHistory history = histories.get();
            long due = begin + i * 1_000_000_000L / rate;
            DueTime.await(due);
            threads.execute(() -> client.call(history, due));
          }
        });
  }

  /** Makes plain calls at a fixed rate that have no text in common. */
  public CallTally.Totals unrelated(int rate, int bytes, Duration duration)
      throws IOException, InterruptedException {
    ProseGenerator prose = new ProseGenerator(random.nextLong());
    return fixedRate(rate, duration, () -> false, () -> ChatHistory.generate(prose, bytes));
  }

  /** Has each caller make plain calls one after another, which have no text in common. */
  public CallTally.Totals fill(int callers, int callsEach, int bytes)
      throws IOException, InterruptedException {
    return run(
        Duration.ofSeconds(callsEach),
        (client, threads) -> {
          for (int i = 0; i < callers; i++) {
            ProseGenerator prose = new ProseGenerator(random.nextLong());
            threads.execute(
                () -> {
                  for (int call = 0; call < callsEach; call++) {
                    client.call(ChatHistory.generate(prose, bytes), System.nanoTime());
                  }
                });
          }
        });
  }

  /** Has each caller make plain calls one after another for the given time. */
  public CallTally.Totals saturate(int callers, int bytes, Duration duration)
      throws IOException, InterruptedException {
    ChatHistory shared = ChatHistory.generate(new ProseGenerator(random.nextLong()), bytes);
    long end = System.nanoTime() + duration.toNanos();
    return run(
        duration,
        (client, threads) -> {
          for (int i = 0; i < callers; i++) {
            ProseGenerator prose = new ProseGenerator(random.nextLong());
            threads.execute(
                () -> {
                  while (System.nanoTime() - end < 0) {
                    client.call(shared.with("user", prose.next(40)), System.nanoTime());
                  }
                });
          }
        });
  }

  /**
   * Has each caller play new sessions one after another for the given time. A session that has
   * begun is finished, so that every gateway gets the same mix of short and long transcripts.
   */
  public CallTally.Totals sessions(
      int callers, LongFunction<ExternalAgentSession> sessions, Duration duration) {
    CallTally tally = new CallTally();
    long end = System.nanoTime() + duration.toNanos();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < callers; i++) {
        SplittableRandom seeds = random.split();
        threads.execute(
            () -> {
              do {
                play(sessions.apply(seeds.nextLong()), tally);
              } while (System.nanoTime() - end < 0);
            });
      }
    }
    return tally.totals();
  }

  /** A session ends at its first failure. */
  private void play(ExternalAgentSession session, CallTally tally) {
    try (var connection = BenchHttpConnection.open(target.address(), target.headers())) {
      while (session.hasNext()) {
        long begin = System.nanoTime();
        session.call(connection, model);
        tally.addAnswer(System.nanoTime() - begin);
      }
    } catch (IOException e) {
      tally.addFailure(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Runs agents that each have a history of their own, stream an answer, add the answer and 1 kB to
   * the history, and ask again. Their first calls are spread at random over the time of one stream.
   */
  public CallTally.Totals agents(int count, int bytes, TokenPace pace, Duration duration)
      throws IOException, InterruptedException {
    record SimulatedAgent(long delay, ProseGenerator prose, ChatHistory history) {}
    List<SimulatedAgent> agents = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ProseGenerator prose = new ProseGenerator(random.nextLong());
      long delay = random.nextLong(pace.total().toNanos());
      agents.add(new SimulatedAgent(delay, prose, ChatHistory.generate(prose, bytes)));
    }
    model.setPace(pace);
    String reply = StandInModelServer.TOKEN.repeat(pace.tokens());
    // Move the histories to the old generation now, instead of in a pause that is measured.
    System.gc();
    return run(
        duration.plus(pace.total()),
        (client, threads) -> {
          long begin = System.nanoTime();
          for (SimulatedAgent agent : agents) {
            threads.execute(
                () -> {
                  ChatHistory history = agent.history();
                  long due = begin + agent.delay();
                  while (due - begin < duration.toNanos() && awaitTurn(due)) {
                    client.stream(history, pace, due);
                    history =
                        history.with("assistant", reply).with("user", agent.prose().next(1000));
                    due = Math.max(System.nanoTime(), due + MIN_TURN.toNanos());
                  }
                });
          }
        });
  }

  private static boolean awaitTurn(long due) {
    try {
      DueTime.await(due);
      return !Thread.currentThread().isInterrupted();
    } catch (InterruptedException _) {
      return false;
    }
  }

  /** Opens streams at an even rate over the time {@code ramp}, each with a history of its own. */
  public CallTally.Totals openStreams(int count, int bytes, TokenPace pace, Duration ramp)
      throws IOException, InterruptedException {
    ProseGenerator prose = new ProseGenerator(random.nextLong());
    model.setPace(pace);
    return run(
        pace.total(),
        (client, threads) -> {
          long begin = System.nanoTime();
          for (int i = 0; i < count; i++) {
            ChatHistory history = ChatHistory.generate(prose, bytes);
            long due = begin + i * ramp.toNanos() / count;
            DueTime.await(due);
            threads.execute(() -> client.stream(history, pace, due));
          }
        });
  }

  /** Holds one conversation that is sent whole at every turn. It ends at the first failure. */
  public ConversationTotals conversation(int turns, int turnBytes) throws IOException {
    ProseGenerator prose = new ProseGenerator(random.nextLong());
    CallTally tally = new CallTally();
    ChatHistory history = ChatHistory.EMPTY;
    try (ChatTrafficClient client = new ChatTrafficClient(target, tally)) {
      for (int i = 0; i < turns; i++) {
        history = history.with("user", prose.next(turnBytes));
        if (!client.call(history, System.nanoTime())) {
          break;
        }
        history = history.with("assistant", StandInModelServer.ANSWER);
      }
    }
    return new ConversationTotals(tally.totals(), history.bytes());
  }

  /** Runs a schedule whose calls should end within {@code remaining} after it has returned. */
  private CallTally.Totals run(Duration remaining, CallSchedule schedule)
      throws IOException, InterruptedException {
    CallTally tally = new CallTally();
    try (ChatTrafficClient client = new ChatTrafficClient(target, tally);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      schedule.start(client, threads);
      threads.shutdown();
      if (!threads.awaitTermination(remaining.plus(GRACE).toMillis(), TimeUnit.MILLISECONDS)) {
        threads.shutdownNow();
      }
    }
    return tally.totals();
  }
}
