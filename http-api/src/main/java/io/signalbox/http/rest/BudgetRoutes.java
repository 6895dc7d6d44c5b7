package io.signalbox.http.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Fields;
import io.signalbox.http.wire.Names;
import io.signalbox.http.wire.Pages;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.Resource;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.quota.QuotaReply;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The routes for creating, reading and deleting budgets and rate limits. Reading one budget
 * includes its usage.
 */
final class BudgetRoutes {
  private static final String KIND = "budget";

  private final Rooms rooms;
  private final Named budgets;
  private final Quotas quotas;

  BudgetRoutes(Rooms rooms, Quotas quotas) {
    this.rooms = rooms;
    this.budgets = new Named(rooms, KIND);
    this.quotas = quotas;
  }

  List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get("/v1/budgets", this::list).admin(),
        Endpoint.get("/v1/budgets/{name}", this::get).admin(),
        Endpoint.put("/v1/budgets/{name}", this::put).admin(),
        Endpoint.delete("/v1/budgets/{name}", this::delete).admin());
  }

  private CompletionStage<Answer> list(Call call) {
    int limit = Pages.limit(call);
    return rooms
        .catalog()
        .ask(
            CatalogReply.Page.class,
            to -> new CatalogCommand.List(call.tenant(), KIND, limit, Pages.cursor(call), to))
        .thenApply(
            page ->
                Pages.page(
                    page.items().stream().map(BudgetRoutes::shown).toList(), page.nextCursor()));
  }

  private CompletionStage<Answer> get(Call call) {
    String name = Names.seek(KIND, call.path("name"));
    return budgets
        .find(call, name)
        .thenCompose(
            resource ->
                quotas
                    .ask(
                        call.tenant(),
                        QuotaReply.Gauges.class,
                        to -> new QuotaCommand.Show(name, to))
                    .thenApply(gauges -> Answer.ok(BudgetText.with(shown(resource), gauges))));
  }

  private CompletionStage<Answer> put(Call call) {
    String name = Names.take(KIND, call.path("name"));
    Fields fields = Fields.of(call.json());
    Named.header(fields, name);
    Budget budget = BudgetText.read(name, fields);
    return rooms
        .catalog()
        .ask(
            CatalogReply.Kept.class,
            to -> new CatalogCommand.Put(call.tenant(), KIND, name, Json.tree(budget), to))
        .thenApply(
            kept -> {
              ObjectNode body = shown(kept.resource());
              return kept.created() ? Answer.created("/v1/budgets/" + name, body) : Answer.ok(body);
            });
  }

  /** Also drops the recorded usage, so that a later budget with the same name starts at zero. */
  private CompletionStage<Answer> delete(Call call) {
    String name = Names.take(KIND, call.path("name"));
    return budgets
        .delete(call)
        .thenCompose(
            gone ->
                quotas
                    .ask(
                        call.tenant(), QuotaReply.Done.class, to -> new QuotaCommand.Drop(name, to))
                    .thenApply(_ -> gone));
  }

  static Budget budget(Resource it) {
    return Json.MAPPER.convertValue(it.body(), Budget.class);
  }

  private static ObjectNode shown(Resource it) {
    return BudgetText.shown(budget(it))
        .put("version", it.version())
        .put("digest", it.digest())
        .put("createdAt", it.createdAt().toString());
  }
}
