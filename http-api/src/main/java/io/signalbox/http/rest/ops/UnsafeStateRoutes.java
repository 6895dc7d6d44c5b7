package io.signalbox.http.rest.ops;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.Paging;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.access.ApiKey;
import io.signalbox.protocol.access.CredentialStore;
import io.signalbox.protocol.access.KeyFilter;
import io.signalbox.protocol.access.TeamNames;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.catalog.CredentialUse;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lists the unsafe states of a tenant to its administrators.
 *
 * @param ofNode the states of this node, which concern all tenants and are shown only to operators
 */
public record UnsafeStateRoutes(ModuleClients modules, List<UnsafeState> ofNode) {
  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/unsafe-states", this::list)
            .requires("admin:role:read", OwnerRule.HANDLER));
  }

  private ApiResponse list(ApiCall call) {
    List<UnsafeState> states = new ArrayList<>();
    Teams teams = Blocking.await(modules.catalog().roles(call.tenant())).teams();
    if (!teams.separated() && (!teams.defined().isEmpty() || hasKeysOfSeveralTeams(call))) {
      states.add(
          UnsafeState.of(
              "teams_not_separated",
              "Separation is off, so members of different teams can read each other's content, and a team's lists of models and tools do not restrict its keys.",
              "See the effect with `signalbox separation teams --dry-run`, and turn it on with `signalbox separation teams`.",
              List.of()));
    }
    List<CredentialUse> uses =
        Blocking.await(modules.catalogFor(call).credentialUses(call.tenant()));
    findUnpermitted(
            uses,
            ResourceId.TOOL,
            "Review each tool. Then save it again as an administrator, reserve its credential with `signalbox secrets reserve NAME --tools TOOL,...`, or remove it with `signalbox delete tool TOOL`.")
        .ifPresent(states::add);
    findUnpermitted(
            uses,
            ResourceId.WORKFLOW,
            "Grant the author admin:secret:NAME:use, or deploy a new version as an administrator and remove the listed one with `signalbox delete workflow NAMESPACE/NAME@VERSION`.")
        .ifPresent(states::add);
    if (call.caller().operator()) {
      states.addAll(ofNode);
    }
    return ApiResponse.ok(Map.of("items", states));
  }

  private static Optional<UnsafeState> findUnpermitted(
      List<CredentialUse> uses, String kind, String remedy) {
    List<String> subjects =
        uses.stream()
            .filter(it -> it.unpermitted() && it.kind().equals(kind))
            .map(it -> it.name() + " uses " + it.credential())
            .toList();
    String detail =
        "These %ss keep running with a credential, although their authors are not known to have the permission for it."
            .formatted(kind);
    return subjects.isEmpty()
        ? Optional.empty()
        : Optional.of(UnsafeState.of(kind + "_credential_unpermitted", detail, remedy, subjects));
  }

  /** A team that is not defined still exists if it has the key of a service. */
  private boolean hasKeysOfSeveralTeams(ApiCall call) {
    CredentialStore store = modules.access().credentials();
    return Paging.pages(
                it -> Blocking.await(store.listKeys(call.tenant(), KeyFilter.all(it))),
                ApiKey.Page::nextCursor)
            .flatMap(it -> it.items().stream())
            .flatMap(it -> TeamNames.of(it.principal()).stream())
            .distinct()
            .limit(2)
            .count()
        > 1;
  }
}
