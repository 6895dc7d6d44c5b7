package io.signalbox.agents.model.routing;

import io.signalbox.agents.model.provider.PromptProfile;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.model.ModelRoute;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;

/** Selects the models of a route that suit a request and orders them. This class is pure. */
final class RouteTargetSelector {
  private RouteTargetSelector() {}

  private record RankedTarget(ModelRoute.Target target, double time) {}

  /**
   * Models of equal order each draw an exponential delay at the rate of their weight, so each comes
   * first in proportion to its weight.
   */
  static List<ModelRoute.Target> select(
      ModelRoute route, PromptProfile profile, String caller, RandomGenerator random) {
    return route.models().stream()
        .filter(target -> target.when().stream().allMatch(it -> matches(it, profile, caller)))
        .map(it -> new RankedTarget(it, random.nextExponential() / it.weight()))
        .sorted(
            Comparator.<RankedTarget>comparingInt(it -> it.target().order())
                .thenComparingDouble(RankedTarget::time))
        .map(RankedTarget::target)
        .toList();
  }

  private static boolean matches(ModelRoute.Conditions when, PromptProfile profile, String caller) {
    return profile.tokens() >= when.minInputTokens().orElse(0)
        && profile.tokens() <= when.maxInputTokens().orElse(Integer.MAX_VALUE)
        && when.tools().orElse(profile.tools()) == profile.tools()
        && when.images().orElse(profile.images()) == profile.images()
        && (when.callers().isEmpty()
            || when.callers().stream().anyMatch(it -> GlobPattern.matches(it, caller)));
  }
}
