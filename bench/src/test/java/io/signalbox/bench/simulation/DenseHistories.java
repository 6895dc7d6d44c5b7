package io.signalbox.bench.simulation;

import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistorySetup;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.bench.promise.Order;
import io.signalbox.bench.promise.Step;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Selects the histories of negative seeds. In each, several kinds of disturbance meet on few
 * callers and tools, which is rare among ordinary histories.
 */
final class DenseHistories {
  private static final int MIN_STEPS = 7;
  private static final int MAX_STEPS = 12;
  private static final int MIN_DISTURBANCES = 4;
  private static final int MAX_CALLERS_AND_TOOLS = 3;

  /** A history with a chat is slow, so only one in this many is kept. */
  private static final int CHAT_ONE_IN = 3;

  private DenseHistories() {}

  static boolean isDense(long seed) {
    return seed < 0;
  }

  static History of(long seed) {
    var random = new SplittableRandom(seed);
    while (true) {
      History candidate = History.of(random.nextLong());
      HistorySetup setup = candidate.setup();
      List<Step> steps =
          candidate.steps().stream().limit(random.nextInt(MIN_STEPS, MAX_STEPS + 1)).toList();
      if (setup.callers().size() + setup.tools().size() <= MAX_CALLERS_AND_TOOLS
          && countDisturbances(setup, steps) >= MIN_DISTURBANCES
          && (!hasChat(setup) || random.nextInt(CHAT_ONE_IN) == 0)) {
        return new History(seed, setup, steps);
      }
    }
  }

  private static boolean hasChat(HistorySetup setup) {
    return setup.callers().stream().anyMatch(Entrance::isChat);
  }

  /** Counts the kinds of step that disturb an order, without those that the set-up would skip. */
  private static long countDisturbances(HistorySetup setup, List<Step> steps) {
    Set<Order> asked = new HashSet<>();
    Set<Class<?>> kinds = new HashSet<>();
    for (Step step : steps) {
      boolean disturbs =
          switch (step) {
            case Step.Ask it -> !asked.add(it.order());
            case Step.Fork it -> setup.entrance(it.order()).isWorkflow();
            case Step.Stop _ -> hasChat(setup) || setup.callers().contains(Entrance.MCP);
            case Step.Withdraw _, Step.Rewind _ -> hasChat(setup);
            case Step.Connect _, Step.Disconnect _ ->
                setup.tools().stream()
                    .anyMatch(it -> it.transport() == HistorySetup.Transport.PERSONAL_HTTP);
            case Step.Retry _, Step.Cancel _, Step.Freeze _, Step.Thaw _ -> true;
            case Step.Race _, Step.Rush _, Step.Idle _, Step.FailTool _ -> true;
            default -> false;
          };
      if (disturbs) {
        kinds.add(step.getClass());
      }
    }
    return kinds.size();
  }
}
