package io.signalbox.http.rest;

import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.rest.access.RoleKind;
import io.signalbox.http.rest.access.TeamKind;
import io.signalbox.http.rest.agent.AgentKind;
import io.signalbox.http.rest.agent.McpServerKind;
import io.signalbox.http.rest.agent.ToolKind;
import io.signalbox.http.rest.agent.ToolsetKind;
import io.signalbox.http.rest.apply.KindDescription;
import io.signalbox.http.rest.approval.ChannelKind;
import io.signalbox.http.rest.approval.StandingGrantKind;
import io.signalbox.http.rest.connection.PriceListKind;
import io.signalbox.http.rest.connection.ProviderKind;
import io.signalbox.http.rest.connection.ReservationKind;
import io.signalbox.http.rest.connection.SecretKind;
import io.signalbox.http.rest.connection.SecretUseCheck;
import io.signalbox.http.rest.governance.BudgetKind;
import io.signalbox.http.rest.governance.GuardrailKind;
import io.signalbox.http.rest.governance.ModelRouteKind;
import io.signalbox.http.rest.governance.PolicyKind;
import io.signalbox.http.rest.governance.TaintRuleKind;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.http.rest.support.BudgetScopeValidator;
import io.signalbox.protocol.access.AccessSettings;
import io.signalbox.protocol.access.PermissionKinds;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.guardrail.DetectorCatalog;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.quota.ModelDirectory;
import io.signalbox.protocol.tool.ToolHealth;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The immutable set of resource kinds that the API serves. Names and paths are unique in it. */
public final class ResourceKindRegistry {
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]*");
  private static final Pattern PATH = Pattern.compile("/v1/" + NAME.pattern());

  /** The kinds that share the resource table but have their own routes and checks. */
  private static final Set<String> RESERVED_NAMES =
      Set.of("workflow", "freeze", AccessSettings.KIND);

  private final List<ResourceKind<?>> kinds;
  private final List<KindDescription> routed;
  private final PermissionKinds routePermissions;

  private ResourceKindRegistry(
      List<ResourceKind<?>> kinds, List<KindDescription> routed, PermissionKinds routePermissions) {
    this.kinds = kinds;
    this.routed = routed;
    this.routePermissions = routePermissions;
  }

  /**
   * Returns the kinds that Signalbox ships with. Add a line here to register a new one.
   *
   * @param modelProviders the providers that a budget may name; if empty, it may name any
   * @param connections the secrets and providers in the settings
   */
  public static ResourceKindRegistry builtIn(
      DetectorCatalog detectors,
      Set<String> modelProviders,
      ConnectionDirectory connections,
      ModelDirectory models,
      Function<String, Map<String, String>> missingCredentials,
      ToolHealth.Source toolHealth) {
    SecretUseCheck secrets = new SecretUseCheck(connections);
    return new ResourceKindRegistry(List.of(), List.of(), PermissionKinds.BUILT_IN)
        .with(new AgentKind())
        .with(new BudgetKind(new BudgetScopeValidator(modelProviders), models, NodeClock.SOURCE))
        .with(new ChannelKind(secrets))
        .with(new GuardrailKind(detectors, secrets))
        .with(new McpServerKind(secrets))
        .with(new ModelRouteKind(connections))
        .with(new PolicyKind())
        .with(new PriceListKind())
        .with(new ProviderKind(connections))
        .with(new ReservationKind())
        .with(new RoleKind(PermissionKinds.BUILT_IN))
        .with(new SecretKind(connections))
        .with(new StandingGrantKind(NodeClock.SOURCE))
        .with(new TaintRuleKind())
        .with(new TeamKind())
        .with(new ToolKind(missingCredentials, toolHealth, secrets))
        .with(new ToolsetKind());
  }

  /**
   * Returns a registry that also has this kind.
   *
   * @throws IllegalArgumentException if its name or path is malformed or already in use
   */
  public ResourceKindRegistry with(ResourceKind<?> kind) {
    requireAvailable(kind.name(), kind.path());
    return new ResourceKindRegistry(
        Stream.concat(kinds.stream(), Stream.of(kind)).toList(), routed, routePermissions);
  }

  /** Like {@link #with}, for a kind that an extension stores and serves itself. */
  public ResourceKindRegistry withOwnRoutes(KindDescription kind) {
    requireAvailable(kind.kind(), kind.path());
    return new ResourceKindRegistry(
        kinds, Stream.concat(routed.stream(), Stream.of(kind)).toList(), routePermissions);
  }

  List<KindDescription> kindsWithOwnRoutes() {
    return routed;
  }

  private void requireAvailable(String name, String path) {
    if (!NAME.matcher(name).matches() || !PATH.matcher(path).matches()) {
      throw new IllegalArgumentException(
          "The resource kind '%s' at %s needs a name like taint-rule and a path like /v1/taint-rules."
              .formatted(name, path));
    }
    if (RESERVED_NAMES.contains(name)
        || kinds.stream().anyMatch(it -> it.name().equals(name) || it.path().equals(path))
        || routed.stream().anyMatch(it -> it.kind().equals(name) || it.path().equals(path))) {
      throw new IllegalArgumentException(
          "The name or path of the resource kind '%s' at %s is already in use. Choose another."
              .formatted(name, path));
    }
  }

  /** Returns a registry whose roles may also grant the permissions of these routes. */
  public ResourceKindRegistry withPermissionsOf(List<HttpEndpoint> routes) {
    Stream<HttpEndpoint> guarded = routes.stream().filter(HttpEndpoint::hasPermission);
    Stream<String> permissionKinds = guarded.map(it -> PermissionKinds.kindOf(it.permission()));
    return new ResourceKindRegistry(kinds, routed, routePermissions.plus(permissionKinds.toList()));
  }

  /** Returns the kinds in the order of registration. */
  public List<ResourceKind<?>> kinds() {
    // A role may grant the permissions of kinds that were registered after it.
    return kinds.stream()
        .<ResourceKind<?>>map(it -> it instanceof RoleKind ? new RoleKind(permissionKinds()) : it)
        .toList();
  }

  /** Returns the kinds of permission of the routes and of the registered resource kinds. */
  public PermissionKinds permissionKinds() {
    return routePermissions.plus(
        kinds.stream()
            .map(it -> HttpEndpoint.permissionKind(it.path().substring("/v1/".length())))
            .toList());
  }
}
