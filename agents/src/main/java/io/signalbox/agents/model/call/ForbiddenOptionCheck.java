package io.signalbox.agents.model.call;

import io.signalbox.agents.model.provider.PriceOptionReader;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Team;
import io.signalbox.protocol.access.TeamNames;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.llm.PriceOption;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.run.Outcome;
import java.util.Map;
import java.util.Optional;

/** Refuses a request for a dearer option that the paying team has forbidden. */
final class ForbiddenOptionCheck {
  private static final Map<PriceOption, String> FIELDS =
      Map.of(
          PriceOption.FAST, "speed",
          PriceOption.REGIONAL, "inference_geo",
          PriceOption.LONG_CACHE, "the cache's ttl");

  static Optional<Outcome.Failed> findRefusal(
      Teams teams, Owner payer, ClientRequest request, ModelRoute route) {
    return findTeam(teams, payer)
        .flatMap(
            team ->
                findForbidden(team, request.body())
                    .map(
                        it ->
                            "The team %s forbids the option %s, which raises the price. Send the request without %s, or ask an administrator to change the team's forbiddenOptions."
                                .formatted(
                                    team.name(), it.id(), FIELDS.getOrDefault(it, "service_tier"))))
        .or(() -> findRouteRefusal(teams, payer, route))
        .map(
            it ->
                CallException.error("authorization", 403, it)
                    .withCode(ErrorCode.PERMISSION_DENIED));
  }

  /** Returns why the payer may not use a route whose parameters choose such an option. */
  static Optional<String> findRouteRefusal(Teams teams, Owner payer, ModelRoute route) {
    var restricted = findTeam(teams, payer).filter(team -> !team.forbiddenOptions().isEmpty());
    return restricted.flatMap(
        team ->
            route.models().stream()
                .flatMap(it -> findForbidden(team, it.parametersAsRequest()).stream())
                .findFirst()
                .map(
                    it ->
                        "The team %s forbids the option %s, which the route %s sets. Use another route, or ask an administrator to change the team's forbiddenOptions."
                            .formatted(team.name(), it.id(), route.name())));
  }

  private static Optional<Team> findTeam(Teams teams, Owner payer) {
    return payer.team().or(() -> TeamNames.of(payer.principal())).map(teams.defined()::get);
  }

  private static Optional<PriceOption> findForbidden(Team team, RawJson request) {
    return team.forbiddenOptions().stream()
        .flatMap(it -> PriceOption.parse(it).stream())
        .filter(
            it ->
                it == PriceOption.LONG_CACHE
                    ? PriceOptionReader.asksForLongCache(request)
                    : PriceOptionReader.requested(request).contains(it))
        .findFirst();
  }
}
