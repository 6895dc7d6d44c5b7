package io.signalbox.http.rest;

import io.signalbox.http.runs.Rooms;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Fields;
import io.signalbox.http.wire.Names;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.model.Chat;
import io.signalbox.protocol.model.ModelRoute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * The routes for model routes, which are named fallback chains of models. Only administrators may
 * write them, because they determine the models on which a key can spend money.
 */
record ModelRouteRoutes(Rooms rooms) {
  private static final Pattern MODEL = Pattern.compile("(?!route/|a2a/)[a-z0-9-]+/\\S{1,200}");
  private static final int MOST = 16;

  List<Endpoint> endpoints() {
    Named routes = new Named(rooms, ModelRoute.KIND);
    return List.of(
        Endpoint.get("/v1/model-routes", routes::list),
        Endpoint.get("/v1/model-routes/{name}", routes::get),
        Endpoint.put("/v1/model-routes/{name}", call -> put(call).thenApply(routes::kept)).admin(),
        Endpoint.delete("/v1/model-routes/{name}", routes::delete).admin());
  }

  private CompletionStage<CatalogReply.Kept> put(Call call) {
    String name = Names.take("route", call.path("name"));
    Fields fields = Fields.of(call.json());
    Named.header(fields, name);
    List<ModelRoute.Leg> legs = new ArrayList<>();
    fields.list("models").forEach(it -> legs.add(leg(it, legs.size())));
    if (legs.isEmpty() || legs.size() > MOST) {
      fields.fault("models", "must have 1 to " + MOST + " models");
    }
    ModelRoute.Circuit usual = ModelRoute.Circuit.USUAL;
    ModelRoute route =
        new ModelRoute(
            name,
            fields.text("description").orElse(""),
            legs,
            fields.integer("retries", 1, 0, 5),
            time(fields, "firstToken", Chat.LONGEST),
            time(fields, "betweenTokens", Chat.LONGEST),
            fields
                .object("circuit")
                .map(_ -> fields.inside("circuit"))
                .map(
                    it ->
                        new ModelRoute.Circuit(
                            it.integer("failures", usual.failures(), 0, 1000),
                            time(it, "resetAfter", Duration.ofHours(1)).orElse(usual.resetAfter())))
                .orElse(usual),
            time(fields, "cache", Duration.ofDays(1)),
            fields.flag("live", false));
    fields.check();
    return rooms
        .catalog()
        .ask(
            CatalogReply.Kept.class,
            to ->
                new CatalogCommand.Put(call.tenant(), ModelRoute.KIND, name, Json.tree(route), to));
  }

  /** Models that have a weight but no order share the first position. */
  private static ModelRoute.Leg leg(Fields fields, int place) {
    fields.matching("model", MODEL, "must be of the form provider/model");
    return new ModelRoute.Leg(
        fields.need("model"),
        fields.integer("order", fields.any("weight").isPresent() ? 0 : place, 0, 1000),
        count(fields, "weight").orElse(1),
        fields
            .object("when")
            .map(_ -> fields.inside("when"))
            .map(
                it ->
                    new ModelRoute.When(
                        count(it, "minInputTokens"),
                        count(it, "maxInputTokens"),
                        it.any("tools").map(_ -> it.flag("tools", true)),
                        it.any("images").map(_ -> it.flag("images", true)),
                        it.texts("callers"))),
        count(fields, "maxOutputTokens"),
        count(fields, "maxInFlight"));
  }

  private static Optional<Integer> count(Fields fields, String name) {
    return fields.any(name).map(_ -> fields.integer(name, 1, 1, Integer.MAX_VALUE));
  }

  private static Optional<Duration> time(Fields fields, String name, Duration most) {
    Optional<Duration> time = fields.duration(name);
    time.filter(it -> !it.isPositive() || it.compareTo(most) > 0)
        .ifPresent(_ -> fields.fault(name, "must be a positive duration of at most " + most));
    return time;
  }
}
