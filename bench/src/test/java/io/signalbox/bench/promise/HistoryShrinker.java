package io.signalbox.bench.promise;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Predicate;

/** Makes a failing history as short and as plain as it can be while it still fails. */
public final class HistoryShrinker {
  private HistoryShrinker() {}

  /** Returns a history that fails, and in which no step can be left out. */
  public static History shrink(History failing, Predicate<History> fails) {
    History best = failing;
    for (int size = best.steps().size() / 2; size > 1; size /= 2) {
      for (int from = best.steps().size() - size; from >= 0; from -= size) {
        History shorter = replace(best, from, size, List.of());
        best = fails.test(shorter) ? shorter : best;
      }
    }
    while (true) {
      var simpler = simplify(best).stream().filter(fails).findFirst();
      if (simpler.isEmpty()) {
        return best;
      }
      best = simpler.get();
    }
  }

  private static List<History> simplify(History history) {
    List<History> candidates = new ArrayList<>();
    for (int i = history.steps().size() - 1; i >= 0; i--) {
      candidates.add(replace(history, i, 1, List.of()));
      if (history.steps().get(i) instanceof Step.Race race) {
        candidates.add(replace(history, i, 1, List.of(race.first())));
        candidates.add(replace(history, i, 1, List.of(race.second())));
      } else if (history.steps().get(i) instanceof Step.Rush rush) {
        candidates.add(replace(history, i, 1, List.copyOf(rush.asks())));
      }
    }
    HistorySetup setup = history.setup();
    List<HistorySetup> setups = new ArrayList<>();
    setups.add(new HistorySetup(setup.callers(), setup.tools(), "queue", setup.modelBudget()));
    setups.add(
        new HistorySetup(setup.callers(), setup.tools(), setup.whenBusy(), OptionalInt.empty()));
    for (int i = 0; i < setup.tools().size(); i++) {
      for (HistorySetup.Tool plainer : simplify(setup.tools().get(i))) {
        List<HistorySetup.Tool> tools = new ArrayList<>(setup.tools());
        tools.set(i, plainer);
        setups.add(new HistorySetup(setup.callers(), tools, setup.whenBusy(), setup.modelBudget()));
      }
    }
    setups.stream()
        .filter(it -> !it.equals(setup))
        .forEach(it -> candidates.add(new History(history.seed(), it, history.steps())));
    return candidates;
  }

  private static List<HistorySetup.Tool> simplify(HistorySetup.Tool it) {
    List<HistorySetup.Tool> tools = new ArrayList<>();
    for (int field = 0; field < 7; field++) {
      tools.add(
          new HistorySetup.Tool(
              it.recovery(),
              field == 0 ? HistorySetup.Review.NEVER : it.review(),
              field == 1 ? HistorySetup.Ceiling.NONE : it.ceiling(),
              field != 2 && it.confirm(),
              field == 3 ? HistorySetup.Transport.HTTP : it.transport(),
              field == 4 ? OptionalInt.empty() : it.budget(),
              field != 5 && it.hasIdentity(),
              field == 6 ? HistorySetup.DailyLimit.NONE : it.dailyLimit()));
    }
    return tools;
  }

  private static History replace(History history, int from, int size, List<Step> others) {
    List<Step> steps = new ArrayList<>(history.steps());
    steps.subList(from, from + size).clear();
    steps.addAll(from, others);
    return history.withSteps(steps);
  }
}
