package io.signalbox.protocol.quota;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the runs of evaluations. The ID of such a run states its evaluation's budget, so every node
 * charges the model calls of all trials, their child runs and their judges to one counter, without
 * reading anything. The ID also says if each trial has a counter of its own. Callers cannot choose
 * such an ID.
 */
public final class EvaluationRuns {
  /** No trial starts later than this after its evaluation. */
  public static final Duration MAX_AGE = Duration.ofDays(1);

  private static final String PREFIX = "eval-";
  private static final Pattern RUN =
      Pattern.compile(PREFIX + "([0-9a-f]{24})-(?:b(\\d{1,15})-)?t(\\d+)(a\\d+p)?");
  private static final Pattern BUDGET =
      Pattern.compile("evaluation ([0-9a-f]{8})[0-9a-f]{16}( trial \\d+)?");

  private EvaluationRuns() {}

  /** Returns the ID of an evaluation, which begins with the time of its start. */
  public static String evaluationId(Instant now, long random) {
    return "%08x%016x".formatted(now.getEpochSecond(), random);
  }

  /** Returns the name of one attempt of a trial. The IDs of its runs begin with that name. */
  public static String name(
      String evaluation, Optional<Long> budgetMicros, boolean isPerTrial, int trial, int attempt) {
    String budget = budgetMicros.map(it -> "-b" + it).orElse("");
    return PREFIX + evaluation + budget + "-t" + trial + "a" + attempt + (isPerTrial ? "p" : "");
  }

  /** Returns whether only an evaluation may start a run with this ID. */
  public static boolean isReserved(String run) {
    return run.startsWith(PREFIX) && RUN.matcher(run).lookingAt();
  }

  /** Returns the budget of the evaluation that the run belongs to, if it has one. */
  public static Optional<Budget> findBudget(String run) {
    if (!run.startsWith(PREFIX)) {
      return Optional.empty();
    }
    Matcher id = RUN.matcher(run);
    if (!id.lookingAt() || id.group(2) == null) {
      return Optional.empty();
    }
    return Optional.of(
        new Budget(
            "evaluation " + id.group(1) + (id.group(4) == null ? "" : " trial " + id.group(3)),
            Map.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(Long.valueOf(id.group(2))),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            OnLimit.FAIL,
            Optional.empty(),
            Optional.empty(),
            Optional.of(Budget.Unpriced.REFUSE)));
  }

  /** Returns the budget of the evaluation that caused the call, if it has one. */
  public static Optional<Budget> findBudget(Bill bill) {
    return bill.paths()
        .flatMap(it -> findBudget(it.getOrDefault(Budget.RUN, "")).stream())
        .findFirst();
  }

  /** Returns the subject of a sentence about the budget, if it is that of an evaluation. */
  public static Optional<String> describe(Budget budget) {
    return Optional.of(BUDGET.matcher(budget.name()))
        .filter(Matcher::matches)
        .map(it -> it.group(2) == null ? "The evaluation's budget" : "The trial's budget");
  }

  /** Returns whether the budget is that of an evaluation whose runs have long ended. */
  public static boolean isExpired(String budget, Instant now) {
    Matcher name = BUDGET.matcher(budget);
    return name.matches()
        && Instant.ofEpochSecond(Long.parseLong(name.group(1), 16))
            // A tenant's counters are limited, and an evaluation can have one for each trial.
            .plus(MAX_AGE.multipliedBy(name.group(2) == null ? 7 : 2))
            .isBefore(now);
  }
}
