package io.signalbox.bench.agents;

import static io.signalbox.bench.agents.AgentSystem.LANGGRAPH;
import static io.signalbox.bench.agents.AgentSystem.SIGNALBOX;

import com.google.common.io.Closer;
import io.signalbox.bench.agents.SessionLoad.TurnFigures;
import io.signalbox.bench.kit.AlternatingRounds;
import io.signalbox.bench.kit.CompilerWarmUp;
import io.signalbox.bench.kit.JudgedTarget;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.traffic.StandInModelServer;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Starts and warms up each system once, and lets the systems take turns in each workload. */
final class AgentComparison {
  private static final int SHORT_SESSION_TURNS = 10;
  private static final int LONG_SESSIONS = 8;
  private static final int ENDLESS = Integer.MAX_VALUE;

  /** All callers start at the same moment, and need this time to spread out. */
  private static final Duration RAMP = Duration.ofSeconds(1);

  private final AgentsBenchmark.AgentsPlan plan;
  private final AgentsReport report;
  private final Map<String, SystemLoads> systems = new LinkedHashMap<>();

  private record SystemLoads(
      AgentSystem system,
      SessionLoad turns,
      SessionLoad guarded,
      SessionLoad messages,
      SessionLoad old,
      SessionLoad young) {}

  private interface SystemRound {
    TurnFigures run(SystemLoads loads, int round) throws IOException, InterruptedException;
  }

  AgentComparison(AgentsBenchmark.AgentsPlan plan, AgentsReport report) {
    this.plan = plan;
    this.report = report;
  }

  void run(Path scratch) throws IOException, InterruptedException {
    try (StandInModelServer model = StandInModelServer.start(AgentScript::choose);
        Closer running = Closer.create()) {
      for (String name : plan.systems()) {
        Optional<AgentSystem> system = start(name, scratch, model.address());
        if (system.isPresent()) {
          systems.put(name, warmUp(running.register(system.get())));
        }
      }
      compareShortSessions("turns", SystemLoads::turns);
      if (plan.parts().contains("protected")) {
        try (Closer protections = Closer.create()) {
          for (SystemLoads loads : systems.values()) {
            protections.register(loads.system().protection().turnOn());
          }
          compareShortSessions("protected", SystemLoads::guarded);
        }
      }
      compareShortSessions("messages", SystemLoads::messages);
      if (plan.parts().contains("long")) {
        compareLongSessions();
      }
    }
  }

  private Optional<AgentSystem> start(String name, Path scratch, URI model) throws IOException {
    ProgressLog.print(name + ": starting");
    try {
      return Optional.of(AgentSystem.start(name, scratch, model, plan.recording()));
    } catch (IOException e) {
      if (name.equals(SIGNALBOX)) {
        throw e;
      }
      report
          .targets()
          .add(
              new JudgedTarget(
                  name + " is measured",
                  JudgedTarget.Verdict.UNDECIDED,
                  String.valueOf(e.getMessage())));
      return Optional.empty();
    }
  }

  private SystemLoads warmUp(AgentSystem system) throws IOException, InterruptedException {
    SystemLoads loads =
        new SystemLoads(
            system,
            new SessionLoad(system, AgentScript.TURN, plan.callers(), SHORT_SESSION_TURNS),
            new SessionLoad(system, AgentScript.TURN, plan.callers(), SHORT_SESSION_TURNS),
            new SessionLoad(system, AgentScript.MESSAGE, plan.callers(), SHORT_SESSION_TURNS),
            new SessionLoad(system, AgentScript.TURN, LONG_SESSIONS, ENDLESS),
            new SessionLoad(system, AgentScript.TURN, LONG_SESSIONS, ENDLESS));
    // One caller reaches the code of long sessions, and leaves the compiler a processor.
    SessionLoad lone = new SessionLoad(system, AgentScript.TURN, 1, plan.turns());
    Duration part = CompilerWarmUp.WINDOW.dividedBy(3);
    CompilerWarmUp.LoadPass pass =
        () -> {
          for (SessionLoad load : List.of(lone, loads.turns(), loads.messages())) {
            load.runFor(Duration.ZERO, part);
          }
          if (plan.parts().contains("protected")) {
            try (Closeable _ = system.protection().turnOn()) {
              loads.guarded().runFor(Duration.ZERO, part);
            }
          }
        };
    if (!system.name().equals(LANGGRAPH)) {
      report
          .warmUps()
          .add(CompilerWarmUp.run(system.name(), List.of(system.pid()), plan.warmUp(), pass));
    } else if (plan.warmUp().isPositive()) {
      pass.run();
    }
    return loads;
  }

  private void compareShortSessions(String part, Function<SystemLoads, SessionLoad> load)
      throws IOException, InterruptedException {
    if (plan.parts().contains(part)) {
      report.judgeThroughput(
          part, compare(part, (it, _) -> load.apply(it).runFor(RAMP, plan.round())));
    }
  }

  /**
   * Compares the turns around the last one with those around a tenth of it, such as 476 to 525 with
   * 26 to 75. Old and young sessions take turns for that, because the machine's speed drifts.
   */
  private void compareLongSessions() throws IOException, InterruptedException {
    int half = plan.turns() / 20;
    int before = plan.turns() - half;
    report.judgeThroughput(
        "long",
        compare("long", (it, round) -> it.old().runTurns((before + round - 1) / plan.rounds())));
    for (var system : systems.entrySet()) {
      SystemLoads loads = system.getValue();
      loads.young().runTurns(half);
      AlternatingRounds<TurnFigures> ages =
          AlternatingRounds.run(
              List.of("young", "old"),
              2,
              (age, _) -> (age.equals("old") ? loads.old() : loads.young()).runTurns(half));
      report.addLateTurnCost(
          system.getKey(),
          plan.turns(),
          ages.median("young", TurnFigures::totalCpuMs),
          ages.median("old", TurnFigures::totalCpuMs));
    }
  }

  private AlternatingRounds<TurnFigures> compare(String part, SystemRound work)
      throws IOException, InterruptedException {
    AlternatingRounds<TurnFigures> rounds =
        AlternatingRounds.run(
            List.copyOf(systems.keySet()),
            plan.rounds(),
            (name, round) -> measure(part, name, round, work));
    report.workloads().put(part, rounds);
    return rounds;
  }

  private TurnFigures measure(String part, String name, int round, SystemRound work)
      throws IOException, InterruptedException {
    TurnFigures figures = work.run(Objects.requireNonNull(systems.get(name)), round);
    ProgressLog.print(
        String.format(
            Locale.ROOT,
            "%s, round %d, %s: %.0f a second, CPU %.2f + %.2f ms",
            part,
            round,
            name,
            figures.perSecond(),
            figures.cpuMs(),
            figures.databaseCpuMs()));
    return figures;
  }
}
