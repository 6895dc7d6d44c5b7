package io.signalbox.http.rest.governance;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.JsonFieldReader;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.rest.support.BudgetJson;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.rest.support.QuotaQueryClient;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.quota.QuotaReply;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The routes for creating, reading and deleting budgets and rate limits. Reading one budget
 * includes its usage.
 */
public final class BudgetRoutes {
  private static final String KIND = "budget";

  private final ModuleClients modules;
  private final NamedResourceHandler budgets;
  private final QuotaQueryClient quotas;

  public BudgetRoutes(ModuleClients modules, QuotaQueryClient quotas) {
    this.modules = modules;
    this.budgets = new NamedResourceHandler(modules, KIND);
    this.quotas = quotas;
  }

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/budgets", this::list).admin(),
        HttpEndpoint.get("/v1/budgets/{name}", this::get).admin(),
        HttpEndpoint.put("/v1/budgets/{name}", this::put).admin(),
        HttpEndpoint.delete("/v1/budgets/{name}", this::delete).admin());
  }

  private CompletionStage<ApiResponse> list(ApiCall call) {
    int limit = QueryParameters.limit(call);
    return modules
        .catalog()
        .ask(
            CatalogReply.Page.class,
            replyTo ->
                new CatalogCommand.List(
                    call.tenant(), KIND, limit, QueryParameters.cursor(call), replyTo))
        .thenApply(
            page ->
                QueryParameters.pageResponse(
                    page.items().stream().map(BudgetRoutes::toJson).toList(), page.nextCursor()));
  }

  private CompletionStage<ApiResponse> get(ApiCall call) {
    String name = ResourceNames.validOrNotFound(KIND, call.path("name"));
    return budgets
        .find(call, name)
        .thenCompose(
            resource ->
                quotas
                    .ask(
                        call.tenant(),
                        QuotaReply.Gauges.class,
                        replyTo -> new QuotaCommand.Show(name, replyTo))
                    .thenApply(
                        gauges -> ApiResponse.ok(BudgetJson.withUsage(toJson(resource), gauges))));
  }

  private CompletionStage<ApiResponse> put(ApiCall call) {
    String name = ResourceNames.requireValid(KIND, call.path("name"));
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    NamedResourceHandler.validateCommonFields(fields, name);
    Budget budget = BudgetJson.parse(name, fields);
    return modules
        .catalog()
        .ask(
            CatalogReply.Saved.class,
            replyTo ->
                new CatalogCommand.Put(call.tenant(), KIND, name, Json.tree(budget), replyTo))
        .thenApply(
            stored -> {
              ObjectNode body = toJson(stored.resource());
              return stored.created()
                  ? ApiResponse.created("/v1/budgets/" + name, body)
                  : ApiResponse.ok(body);
            });
  }

  /** Also drops the recorded usage, so that a later budget with the same name starts at zero. */
  private CompletionStage<ApiResponse> delete(ApiCall call) {
    String name = ResourceNames.requireValid(KIND, call.path("name"));
    return budgets
        .delete(call)
        .thenCompose(
            response ->
                quotas
                    .ask(
                        call.tenant(),
                        QuotaReply.Done.class,
                        replyTo -> new QuotaCommand.Drop(name, replyTo))
                    .thenApply(_ -> response));
  }

  public static Budget toBudget(CatalogResource it) {
    return Json.MAPPER.convertValue(it.body(), Budget.class);
  }

  private static ObjectNode toJson(CatalogResource it) {
    return BudgetJson.toJson(toBudget(it))
        .put("version", it.version())
        .put("digest", it.digest())
        .put("createdAt", it.createdAt().toString());
  }
}
