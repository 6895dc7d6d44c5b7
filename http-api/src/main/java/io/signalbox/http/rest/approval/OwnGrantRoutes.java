package io.signalbox.http.rest.approval;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ListResponses;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.CatalogLister;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.catalog.CatalogResource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Lets approvers list and revoke the standing grants that they have given, and no others. */
record OwnGrantRoutes(ModuleClients modules) {
  List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/me/grants", this::list)
            .requires("approval:decide", OwnerRule.HANDLER)
            .inAnyNamespace(),
        HttpEndpoint.delete("/v1/me/grants/{name}", Urgency.URGENT, this::revoke)
            .requires("approval:decide", OwnerRule.HANDLER)
            .conditional(StandingGrant.KIND)
            .inAnyNamespace());
  }

  /** The catalog's own cursor would be the name of another person's grant. */
  private ApiResponse list(ApiCall call) {
    String after = QueryParameters.cursor(call).orElse("");
    int limit = QueryParameters.limit(call);
    List<CatalogResource> own =
        new CatalogLister(modules, call)
            .listAll(StandingGrant.KIND).stream()
                .filter(it -> isOwn(call, it) && it.name().compareTo(after) > 0)
                .sorted(Comparator.comparing(CatalogResource::name))
                .toList();
    Optional<String> next =
        own.size() > limit ? Optional.of(own.get(limit - 1).name()) : Optional.empty();
    List<CatalogResource> page = own.stream().limit(limit).toList();
    return ListResponses.resources(call, page, NamedResourceHandler::toJson, next)
        .withEtags(page, CatalogResource::name, CatalogResource::etag);
  }

  private ApiResponse revoke(ApiCall call) {
    String name = ResourceNames.validOrNotFound(StandingGrant.KIND, call.path("name"));
    var grants = new NamedResourceHandler(modules, StandingGrant.KIND);
    if (join(grants.findIfExists(call, name)).filter(it -> isOwn(call, it)).isEmpty()) {
      throw ProblemException.notFound("You have given no grant '%s'.".formatted(name));
    }
    join(grants.delete(call, name));
    return ApiResponse.noContent();
  }

  private static boolean isOwn(ApiCall call, CatalogResource grant) {
    return call.caller().owner().endUser().isEmpty()
        && grant.body().path("grantedBy").asText().equals(call.caller().id());
  }
}
