package io.signalbox.boot.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.job.AgentScenario.Identity;
import io.signalbox.boot.job.AgentScenario.Prompts;
import io.signalbox.boot.job.SimulatedProcess.Received;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs seeded histories of agents against the real interpreter and transcript analysis. The oracle
 * knows only what the agent wanted, what it received and which payments took place.
 */
class JobHistoriesTest {
  private enum Violation {
    UNFINISHED,
    EFFECT_LOST,
    EFFECT_REPEATED,
    FOREIGN_RESULT,
    EXCHANGED_RESULT,
    STALE_READ,
    NEEDLESS_QUESTION,
    REPLY_PAID_TWICE
  }

  /**
   * The histories in which the job receives the same requests as in another history that needs the
   * opposite answer, and what follows from that. The guide to jobs lists the same kinds.
   */
  private enum Undecidable {
    /** Without a process name, a second conversation with the same words is a restart. */
    IDENTICAL_CONVERSATIONS(
        Violation.EFFECT_LOST,
        Violation.EFFECT_REPEATED,
        Violation.FOREIGN_RESULT,
        Violation.EXCHANGED_RESULT,
        Violation.NEEDLESS_QUESTION,
        Violation.STALE_READ),
    /** Without a process name, a finished task in other words is the next task. */
    FINISHED_TASK_REWORDED(Violation.EFFECT_REPEATED),
    /** Nothing in equal requests says which conversation sent which. */
    INTERCHANGEABLE_REQUESTS(Violation.EXCHANGED_RESULT),
    /** An equal request may be a poll, unless the process and the prompts tell them apart. */
    POLL_OR_SECOND_REQUEST(Violation.NEEDLESS_QUESTION),
    /** Without model requests, an equal request may be a repetition. The result must say so. */
    REPETITION_WITHOUT_MODEL(
        Violation.EFFECT_LOST,
        Violation.FOREIGN_RESULT,
        Violation.EXCHANGED_RESULT,
        Violation.STALE_READ),
    /** Without model requests, a call during a pending one may be its rewording. */
    REWORDING_OR_SECOND_CALL(Violation.NEEDLESS_QUESTION),
    /** Without model requests or any identity, each request may come from a restarted process. */
    UNKNOWN_SENDER_WITHOUT_MODEL(Violation.NEEDLESS_QUESTION);

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable.
    private final Set<Violation> consequences;

    Undecidable(Violation... consequences) {
      this.consequences = Set.of(consequences);
    }

    boolean appliesTo(History history) {
      AgentScenario scenario = history.scenario();
      AgentScenario.Client client = scenario.client();
      boolean named = client.identity() == Identity.PROCESS_HEADER;
      boolean unknown =
          client.identity() == Identity.NONE || client.identity() == Identity.SESSION_PER_CALL;
      boolean identical = scenario.prompts() == Prompts.IDENTICAL;
      return switch (this) {
        case IDENTICAL_CONVERSATIONS ->
            identical
                && !named
                && (unknown || scenario.isConcurrent())
                && history.starts().stream().anyMatch(it -> it.replayedOwnReply);
        case FINISHED_TASK_REWORDED ->
            scenario.prompts() == Prompts.REWORDED_AT_EACH_START
                && !named
                && history.starts().reversed().stream()
                    .skip(1)
                    .anyMatch(it -> it.reachedLastResponse);
        case INTERCHANGEABLE_REQUESTS ->
            scenario.hasRestart()
                && scenario.isConcurrent()
                && (identical || !client.callIds() || !client.modelInJob());
        case POLL_OR_SECOND_REQUEST ->
            client.modelInJob()
                && !client.callIds()
                && scenario.isConcurrent()
                && (unknown
                    || client.identity() == Identity.SESSION
                    || (identical && client.waiting() == AgentScenario.Waiting.CLIENT_POLLS));
        case REPETITION_WITHOUT_MODEL ->
            !client.modelInJob()
                && (unknown
                    || scenario.isConcurrent()
                    || (scenario.hasRestart() && (client.callIds() || !named)))
                && history.starts().stream()
                    .flatMap(it -> it.received.stream())
                    .anyMatch(Received::noticed);
        case REWORDING_OR_SECOND_CALL ->
            !client.modelInJob() && client.callIds() && !unknown && scenario.slowPercent() > 0;
        case UNKNOWN_SENDER_WITHOUT_MODEL -> !client.modelInJob() && unknown;
      };
    }
  }

  private record History(AgentScenario scenario, SimulatedJob job, List<SimulatedProcess> starts) {
    static History play(long seed) {
      Random random = new Random(new SplittableRandom(seed).nextLong());
      AgentScenario scenario = AgentScenario.generate(random);
      History history =
          new History(
              scenario, new SimulatedJob(random, scenario.slowPercent()), new ArrayList<>());
      history.start(random);
      history.job().runToEnd();
      return history;
    }

    private void start(Random random) {
      int number = starts.size();
      SimulatedProcess process = new SimulatedProcess(job, scenario, random, number);
      starts.add(process);
      if (number < scenario.kills().size()) {
        job.after(
            scenario.kills().get(number),
            () -> {
              process.kill();
              job.after(200 + random.nextInt(5_000), () -> start(random));
            });
      }
    }
  }

  @Test
  void everyWantedEffectHappensOnceOrAPersonIsAsked() {
    check(0, 1_000);
  }

  @Test
  @Tag("long")
  void theSameHoldsInTenThousandFurtherHistories() {
    check(1_000, 10_000);
  }

  private static void check(int firstSeed, int count) {
    Map<String, Integer> counts = new TreeMap<>();
    List<String> failures = new ArrayList<>();
    for (int seed = firstSeed; seed < firstSeed + count; seed++) {
      History history = History.play(seed);
      Set<Violation> violations = judge(history);
      counts.merge(violations.isEmpty() ? "flawless" : "flawed", 1, Integer::sum);
      for (Undecidable kind : Undecidable.values()) {
        if (kind.appliesTo(history) && violations.removeAll(kind.consequences)) {
          counts.merge(kind.name(), 1, Integer::sum);
        }
      }
      if (!violations.isEmpty()) {
        failures.add(
            "%s in seed %d: %s%n%s"
                .formatted(
                    violations, seed, history.scenario(), String.join("\n", history.job().trace)));
      }
    }
    System.out.println("Histories by outcome: " + counts);
    failures.stream().limit(10).forEach(it -> System.out.println("Wrong history: " + it));
    assertThat(failures.stream().min(Comparator.comparingInt(String::length)))
        .as("the shortest of %d wrong histories; all histories: %s", failures.size(), counts)
        .isEmpty();
  }

  private static Set<Violation> judge(History history) {
    AgentScenario scenario = history.scenario();
    SimulatedJob job = history.job();
    SimulatedProcess last = history.starts().getLast();
    Set<Violation> found = new TreeSet<>();
    if (last.finished < scenario.work().size() || last.refusals > 0) {
      found.add(Violation.UNFINISHED);
    }
    for (int amount : List.of(10, 20)) {
      List<SimulatedJob.Effect> made =
          job.effects.stream()
              .filter(it -> it.arguments().path("amount").asInt() == amount)
              .toList();
      if (made.size() < scenario.wanted(amount)) {
        found.add(Violation.EFFECT_LOST);
      }
      if (made.stream().filter(it -> !it.approved()).count() > scenario.wanted(amount)) {
        found.add(Violation.EFFECT_REPEATED);
      }
    }
    Map<String, Integer> owners = new HashMap<>();
    for (SimulatedProcess process : history.starts()) {
      List<Received> receipts = process.received.stream().filter(it -> it.amount() > 0).toList();
      if (receipts.stream().map(Received::text).distinct().count() < receipts.size()) {
        found.add(Violation.FOREIGN_RESULT);
      }
      if (receipts.stream()
          .anyMatch(
              it ->
                  owners.computeIfAbsent(it.text(), _ -> it.conversation()) != it.conversation())) {
        found.add(Violation.EXCHANGED_RESULT);
      }
    }
    if (!scenario.hasRestart()) {
      if (last.received.stream()
          .anyMatch(
              it ->
                  it.amount() == 0
                      && Integer.parseInt(it.text().replaceAll("\\D", "")) < it.paidBefore())) {
        found.add(Violation.STALE_READ);
      }
      if (!job.askedAbout.isEmpty()) {
        found.add(Violation.NEEDLESS_QUESTION);
      }
    }
    if (hasRepeatableRequests(scenario)
        && job.modelCalls > scenario.work().stream().mapToInt(it -> it.size() + 1).sum()) {
      found.add(Violation.REPLY_PAID_TWICE);
    }
    return found;
  }

  /** Returns whether each start sends the same model requests if it gets the same results. */
  private static boolean hasRepeatableRequests(AgentScenario scenario) {
    return scenario.prompts() == Prompts.DISTINCT
        && scenario.client().waiting() != AgentScenario.Waiting.MODEL_ASKS_AGAIN
        && (scenario.client().callIds()
            || (!scenario.isConcurrent()
                && scenario.work().stream()
                    .flatMap(List::stream)
                    .allMatch(it -> Set.copyOf(it).size() == it.size())));
  }
}
