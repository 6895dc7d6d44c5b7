package io.signalbox.agents.route;

import io.signalbox.agents.model.Load;
import io.signalbox.protocol.access.Pattern;
import io.signalbox.protocol.model.ModelRoute;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;

/** Selects the models of a route that suit a request and orders them. This class is pure. */
final class Legs {
  private Legs() {}

  private record Drawn(ModelRoute.Leg leg, double time) {}

  /**
   * Models of equal order each draw an exponential delay at the rate of their weight, so each comes
   * first in proportion to its weight.
   */
  static List<ModelRoute.Leg> of(
      ModelRoute route, Load load, String caller, RandomGenerator chance) {
    return route.models().stream()
        .filter(leg -> leg.when().stream().allMatch(it -> fits(it, load, caller)))
        .map(it -> new Drawn(it, chance.nextExponential() / it.weight()))
        .sorted(
            Comparator.<Drawn>comparingInt(it -> it.leg().order()).thenComparingDouble(Drawn::time))
        .map(Drawn::leg)
        .toList();
  }

  private static boolean fits(ModelRoute.When when, Load load, String caller) {
    return load.tokens() >= when.minInputTokens().orElse(0)
        && load.tokens() <= when.maxInputTokens().orElse(Integer.MAX_VALUE)
        && when.tools().orElse(load.tools()) == load.tools()
        && when.images().orElse(load.images()) == load.images()
        && (when.callers().isEmpty()
            || when.callers().stream().anyMatch(it -> Pattern.matches(it, caller)));
  }
}
