package io.signalbox.bench.agents;

import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.ClosedLoopLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/** Callers that each talk to one session of a system, and continue it in the next round. */
final class SessionLoad {
  private static final AtomicLong SESSION_IDS = new AtomicLong(1_000_000);

  private final AgentSystem system;
  private final AgentScript script;
  private final int sessionTurns;
  private final List<OpenChat> chats;
  private final LongAdder answered = new LongAdder();

  /** One round of one system. The CPU times are those of one turn. */
  record TurnFigures(
      double perSecond, double p50Ms, double p99Ms, double cpuMs, double databaseCpuMs) {
    double totalCpuMs() {
      return cpuMs + databaseCpuMs;
    }
  }

  private interface LoadRound {
    ClosedLoopLoad.Measurement run() throws IOException, InterruptedException;
  }

  /** A caller begins a new session after so many turns. */
  SessionLoad(AgentSystem system, AgentScript script, int callers, int sessionTurns) {
    this.system = system;
    this.script = script;
    this.sessionTurns = sessionTurns;
    // The first sessions differ in length, so that every round has sessions of all ages.
    this.chats =
        IntStream.range(0, callers)
            .mapToObj(i -> new OpenChat(sessionTurns - i % sessionTurns))
            .toList();
  }

  TurnFigures runFor(Duration ramp, Duration duration) throws IOException, InterruptedException {
    return measure(() -> ClosedLoopLoad.run(chats.size(), ramp, duration, this::openCaller));
  }

  /** Has every caller take this many turns. */
  TurnFigures runTurns(int turns) throws IOException, InterruptedException {
    return measure(() -> ClosedLoopLoad.runCalls(chats.size(), turns, this::openCaller));
  }

  private TurnFigures measure(LoadRound round) throws IOException, InterruptedException {
    answered.reset();
    double cpuBefore = system.cpuMs();
    double databaseBefore = system.databaseCpuMs();
    ClosedLoopLoad.Measurement load = round.run();
    system.settle();
    long turns = Math.max(1, answered.sum());
    return new TurnFigures(
        load.perSecond(),
        load.latencies().quantileMillis(0.5),
        load.latencies().quantileMillis(0.99),
        (system.cpuMs() - cpuBefore) / turns,
        (system.databaseCpuMs() - databaseBefore) / turns);
  }

  private ClosedLoopLoad.Caller openCaller(int number) throws IOException {
    return new ChatCaller(chats.get(number), system.connect(number));
  }

  private final class OpenChat {
    private long session = SESSION_IDS.incrementAndGet();
    private int length;
    private int turns;

    OpenChat(int length) {
      this.length = length;
    }

    void takeTurn(BenchHttpConnection connection) throws IOException {
      script.takeTurn(connection, session, turns);
      answered.increment();
      if (++turns == length) {
        session = SESSION_IDS.incrementAndGet();
        length = sessionTurns;
        turns = 0;
      }
    }
  }

  private record ChatCaller(OpenChat chat, BenchHttpConnection connection)
      implements ClosedLoopLoad.Caller {
    @Override
    public void call() throws IOException {
      chat.takeTurn(connection);
    }

    @Override
    public void close() throws IOException {
      connection.close();
    }
  }
}
