package io.signalbox.boot.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.job.AgentScenario.Identity;
import io.signalbox.boot.job.AgentScenario.Prompts;
import io.signalbox.boot.job.SimulatedProcess.Received;
import io.signalbox.protocol.job.JobNotice;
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
import java.util.function.Predicate;
import java.util.stream.Stream;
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
    REPLY_PAID_TWICE,
    NEEDLESS_NOTICE,
    NOTICE_NOT_IN_HISTORY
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

    Stream<Received> received() {
      return starts.stream().flatMap(it -> it.received.stream());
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
  void everyWantedEffectHappensOnceOrAPersonIsAskedOrTheResultSaysSo() {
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
      counts.merge(outcome(history), 1, Integer::sum);
      if (!violations.isEmpty()) {
        failures.add(
            "%s in seed %d: %s%n%s"
                .formatted(
                    violations, seed, history.scenario(), String.join("\n", history.job().trace)));
      }
    }
    System.out.println("Histories by outcome: " + counts);
    failures.stream()
        .sorted(Comparator.comparingInt(String::length))
        .limit(10)
        .forEach(it -> System.out.println("Wrong history: " + it));
    assertThat(failures.stream().min(Comparator.comparingInt(String::length)))
        .as("the shortest of %d wrong histories; all histories: %s", failures.size(), counts)
        .isEmpty();
  }

  private static String outcome(History history) {
    if (!history.job().askedAbout.isEmpty()) {
      return history.scenario().hasRestart() ? "asked after a restart" : "asked without a restart";
    }
    if (history.received().noneMatch(JobHistoriesTest::hasNotice)) {
      return "flawless";
    }
    Set<Violation> unexcused = judgeResults(history, false);
    if (unexcused.contains(Violation.EFFECT_LOST)
        || unexcused.contains(Violation.EFFECT_REPEATED)) {
      return "notice only, on a lost or repeated effect";
    }
    return unexcused.isEmpty() ? "notice only, on right results" : "notice only, on a wrong result";
  }

  private static boolean hasNotice(Received it) {
    return it.answer().replayed().isPresent() || it.answer().mayRepeat();
  }

  private static Set<Violation> judge(History history) {
    AgentScenario scenario = history.scenario();
    SimulatedJob job = history.job();
    SimulatedProcess last = history.starts().getLast();
    Set<Violation> found = judgeResults(history, true);
    if (last.finished < scenario.work().size() || last.refusals > 0) {
      found.add(Violation.UNFINISHED);
    }
    if (!scenario.hasRestart()
        && !job.askedAbout.isEmpty()
        && !mayBeAskedWithoutRestart(scenario)) {
      found.add(Violation.NEEDLESS_QUESTION);
    }
    if (needsNoNotice(scenario) && history.received().anyMatch(JobHistoriesTest::hasNotice)) {
      found.add(Violation.NEEDLESS_NOTICE);
    }
    if (history
        .received()
        .map(Received::answer)
        .anyMatch(
            it ->
                (it.replayed().isPresent() && !job.hasNotice(it.call(), JobNotice.REPLAYED))
                    || it.mayRepeat() != job.hasNotice(it.call(), JobNotice.MAY_REPEAT))) {
      found.add(Violation.NOTICE_NOT_IN_HISTORY);
    }
    // A repeated effect has a new result, so the model requests after it are new as well.
    if (hasRepeatableRequests(scenario)
        && job.effects.size() == scenario.wanted(10) + scenario.wanted(20)
        && job.modelCalls > scenario.work().stream().mapToInt(it -> it.size() + 1).sum()) {
      found.add(Violation.REPLY_PAID_TWICE);
    }
    return found;
  }

  /** Finds wrong effects and results. A notice excuses only the call or result that carries it. */
  private static Set<Violation> judgeResults(History history, boolean noticesExcuse) {
    AgentScenario scenario = history.scenario();
    SimulatedJob job = history.job();
    Predicate<Received> isSilent = it -> !noticesExcuse || it.answer().replayed().isEmpty();
    List<Received> last = history.starts().getLast().received;
    Set<Violation> found = new TreeSet<>();
    for (int amount : List.of(10, 20)) {
      List<SimulatedJob.Effect> made =
          job.effects.stream()
              .filter(it -> it.arguments().path("amount").asInt() == amount)
              .toList();
      long replays =
          last.stream().filter(it -> it.amount() == amount).filter(isSilent.negate()).count();
      if (made.size() + replays < scenario.wanted(amount)) {
        found.add(Violation.EFFECT_LOST);
      }
      if (made.stream()
              .filter(
                  it ->
                      !it.approved()
                          && !(noticesExcuse && job.hasNotice(it.call(), JobNotice.MAY_REPEAT)))
              .count()
          > scenario.wanted(amount)) {
        found.add(Violation.EFFECT_REPEATED);
      }
      if (noticesExcuse
          && made.size() > scenario.wanted(amount)
          && hasSilentRepetition(history, made, amount)) {
        found.add(Violation.EFFECT_REPEATED);
      }
    }
    Map<String, Received> firstReceived = new HashMap<>();
    for (SimulatedProcess process : history.starts()) {
      List<Received> receipts = process.received.stream().filter(it -> it.amount() > 0).toList();
      List<Received> silent = receipts.stream().filter(isSilent).toList();
      if (silent.stream().map(Received::text).distinct().count() < silent.size()) {
        found.add(Violation.FOREIGN_RESULT);
      }
      if (silent.stream()
          .anyMatch(
              it -> !isSameConversation(scenario, firstReceived.getOrDefault(it.text(), it), it))) {
        found.add(Violation.EXCHANGED_RESULT);
      }
      silent.forEach(it -> firstReceived.putIfAbsent(it.text(), it));
      receipts.forEach(it -> firstReceived.putIfAbsent(it.text(), it));
    }
    if (!scenario.hasRestart()
        && last.stream()
            .filter(isSilent)
            .anyMatch(
                it ->
                    it.amount() == 0
                        && Integer.parseInt(it.text().replaceAll("\\D", "")) < it.paidBefore())) {
      found.add(Violation.STALE_READ);
    }
    return found;
  }

  /** Returns whether one conversation got more unremarked effects than it wanted. */
  private static boolean hasSilentRepetition(
      History history, List<SimulatedJob.Effect> made, int amount) {
    Map<Integer, Integer> counts = new HashMap<>();
    for (SimulatedJob.Effect effect : made) {
      List<Received> all =
          history.received().filter(it -> it.answer().call() == effect.call()).toList();
      if (!effect.approved()
          && !all.isEmpty()
          && all.stream().noneMatch(JobHistoriesTest::hasNotice)) {
        counts.merge(all.getFirst().conversation(), 1, Integer::sum);
      }
    }
    List<List<List<Integer>>> work = history.scenario().work();
    return counts.entrySet().stream()
        .anyMatch(
            it ->
                it.getValue()
                    > work.get(it.getKey()).stream()
                        .flatMap(List::stream)
                        .filter(each -> each == amount)
                        .count());
  }

  /**
   * A named process gets each response once. If its conversations have the same prompt, the
   * responses that they continue are all that identifies them after a restart.
   */
  private static boolean isSameConversation(
      AgentScenario scenario, Received first, Received later) {
    boolean hasOnlyResponses =
        scenario.prompts() == Prompts.IDENTICAL
            && scenario.client().identity() == Identity.PROCESS_HEADER;
    return first.conversation() == later.conversation()
        || (hasOnlyResponses && (continues(first, later) || continues(later, first)));
  }

  private static boolean continues(Received one, Received other) {
    return !other.lineage().isEmpty() && one.lineage().contains(other.lineage().getLast());
  }

  /** A call id identifies a call after a restart only if its response is replayed. */
  private static boolean needsNoNotice(AgentScenario scenario) {
    AgentScenario.Client client = scenario.client();
    return client.identity() == Identity.PROCESS_HEADER
        && client.callIds()
        && (client.modelInJob()
            ? !scenario.hasRestart() || scenario.prompts() != Prompts.TIMESTAMPED
            : !scenario.hasRestart() && !scenario.isConcurrent());
  }

  /** Returns whether a request can look like a poll, a rewording or a restart without being one. */
  private static boolean mayBeAskedWithoutRestart(AgentScenario scenario) {
    AgentScenario.Client client = scenario.client();
    boolean unknown =
        client.identity() == Identity.NONE || client.identity() == Identity.SESSION_PER_CALL;
    boolean identical = scenario.prompts() == Prompts.IDENTICAL;
    if (!client.modelInJob()) {
      return unknown || (client.callIds() && scenario.slowPercent() > 0);
    }
    if (identical && client.identity() != Identity.PROCESS_HEADER) {
      return unknown || scenario.isConcurrent();
    }
    return !client.callIds()
        && scenario.isConcurrent()
        && (client.identity() != Identity.PROCESS_HEADER
            || (identical && client.waiting() == AgentScenario.Waiting.CLIENT_POLLS));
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
