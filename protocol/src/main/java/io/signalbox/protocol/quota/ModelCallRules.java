package io.signalbox.protocol.quota;

import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.local.ToolLocation;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.model.RouteNames;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * The limits and the model routes that apply to a tenant's model calls, from one catalog revision.
 *
 * @param routes the model routes by name
 * @param metadataOnly whether the tenant stores the content of none of its model calls
 * @param guardrails all guardrails by name, for the calls that no run selects them for
 * @param hasLocalRules whether a policy or taint rule applies to the calls that clients execute
 * @param teams the teams, whose lists of models decide which of them pays
 * @param hasOwnLists whether a taint rule says {@code ownLists} for a hosted agent
 * @param toolLocations finds where a caller's job executes the tool of a name
 */
public record ModelCallRules(
    TenantLimits limits,
    Map<String, ModelRoute> routes,
    boolean metadataOnly,
    Map<String, Guardrail> guardrails,
    boolean hasLocalRules,
    Teams teams,
    Predicate<String> hasOwnLists,
    BiFunction<Caller, String, ToolLocation> toolLocations) {
  public static final ModelCallRules NONE = new ModelCallRules(TenantLimits.NONE, Map.of());

  public ModelCallRules {
    routes = Map.copyOf(routes);
    guardrails = Map.copyOf(guardrails);
  }

  /** Creates the rules of a tenant that keeps content unless a route says otherwise. */
  public ModelCallRules(TenantLimits limits, Map<String, ModelRoute> routes) {
    this(limits, routes, false, Map.of(), false, Teams.NONE);
  }

  /** Creates rules that know no gateway tools. */
  public ModelCallRules(
      TenantLimits limits,
      Map<String, ModelRoute> routes,
      boolean metadataOnly,
      Map<String, Guardrail> guardrails,
      boolean hasLocalRules,
      Teams teams) {
    this(
        limits,
        routes,
        metadataOnly,
        guardrails,
        hasLocalRules,
        teams,
        _ -> false,
        (_, _) -> ToolLocation.CLIENT);
  }

  /** Returns a copy that recognizes the names of gateway tools. */
  public ModelCallRules withGatewayTools(BiFunction<Caller, String, ToolLocation> names) {
    return new ModelCallRules(
        limits, routes, metadataOnly, guardrails, hasLocalRules, teams, hasOwnLists, names);
  }

  /** Returns a copy that knows the agents whose users' lists are their own. */
  public ModelCallRules withOwnLists(Predicate<String> agents) {
    return new ModelCallRules(
        limits, routes, metadataOnly, guardrails, hasLocalRules, teams, agents, toolLocations);
  }

  /** Returns whether a rule or a freeze may deny or hold a local tool call. */
  public boolean governsLocalCalls() {
    return hasLocalRules || !limits.freezes().isEmpty();
  }

  /**
   * Returns the route that serves {@code NAME} or {@code route/NAME}, if there is one. If its name
   * is a pattern, its models are filled with the text that the pattern matched.
   */
  public Optional<ModelRoute> findRoute(String requestedModel) {
    String name = RouteNames.withoutPrefix(requestedModel);
    return RouteNames.find(routes.keySet(), name)
        .flatMap(
            found ->
                Optional.ofNullable(routes.get(found))
                    .map(it -> RouteNames.match(found, name).map(it::fill).orElse(it)));
  }

  /**
   * Returns whether the prompt and the response of a call may be stored. Either the tenant or the
   * route can forbid it.
   */
  public boolean keepsContent(String requestedModel) {
    return !metadataOnly && findRoute(requestedModel).map(ModelRoute::keepsContent).orElse(true);
  }
}
