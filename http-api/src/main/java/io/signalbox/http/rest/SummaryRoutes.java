package io.signalbox.http.rest;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Rights;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.quota.Amounts;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.quota.QuotaReply;
import io.signalbox.protocol.view.ViewQuery;
import io.signalbox.protocol.view.ViewQuery.Spent;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The route for the dashboard summary, limited to what the caller may see. */
final class SummaryRoutes {
  private static final int MOST_BUDGETS = 500;

  private final Rooms rooms;
  private final Quotas quotas;
  private final InstantSource clock;

  SummaryRoutes(Rooms rooms, Quotas quotas, InstantSource clock) {
    this.rooms = rooms;
    this.quotas = quotas;
    this.clock = clock;
  }

  List<Endpoint> endpoints() {
    return List.of(Endpoint.get("/v1/summary", this::summary).forEverybody());
  }

  private CompletionStage<Answer> summary(Call call) {
    Instant now = clock.instant();
    return rooms
        .views()
        .ask(ViewQuery.Reply.Summary.class, to -> new ViewQuery.Summarize(call.by(), now, to))
        .thenCompose(
            it -> {
              ObjectNode answer = counts(it, call.by().rights()).put("at", now.toString());
              List<Spent> spent =
                  call.by().rights().anywhere("agent:read") ? it.spent() : List.of();
              return budgets(call, spent, now)
                  .thenApply(over -> Answer.ok(answer.set("spentToday", spent(spent, over))));
            });
  }

  private static ObjectNode counts(ViewQuery.Reply.Summary it, Rights rights) {
    ObjectNode counts = Json.object().put("approvals", it.approvals());
    for (String what : List.of("unknownOutcomes", "faulted", "running", "waiting", "suspended")) {
      counts.put(
          what,
          it.runs().getOrDefault(what, Map.of()).entrySet().stream()
              .filter(in -> rights.within(in.getKey(), "run:read"))
              .mapToLong(Map.Entry::getValue)
              .sum());
    }
    return counts;
  }

  private static com.fasterxml.jackson.databind.node.ArrayNode spent(
      List<Spent> spent, Map<String, ObjectNode> budgets) {
    var list = Json.MAPPER.createArrayNode();
    for (Spent it : spent) {
      ObjectNode line =
          list.addObject()
              .put("agent", it.agent())
              .put("calls", it.usage().calls())
              .put("tokens", it.usage().inputTokens() + it.usage().outputTokens())
              .put("money", BudgetText.dollars(it.usage().costMicros()));
      Optional.ofNullable(budgets.get(it.agent())).ifPresent(over -> line.set("budget", over));
    }
    return list;
  }

  /** Returns the most specific budget of each agent, with its usage. */
  private CompletionStage<Map<String, ObjectNode>> budgets(
      Call call, List<Spent> spent, Instant now) {
    if (spent.isEmpty() || !call.by().rights().everywhere("admin:budget:read")) {
      return completedStage(Map.of());
    }
    return rooms
        .catalog()
        .ask(
            CatalogReply.Page.class,
            to ->
                new CatalogCommand.List(
                    call.tenant(), "budget", MOST_BUDGETS, Optional.empty(), to))
        .thenCompose(
            page -> {
              List<Budget> all = page.items().stream().map(BudgetRoutes::budget).toList();
              Map<String, Budget> closest = new HashMap<>();
              spent.forEach(
                  it -> over(it.agent(), all).ifPresent(one -> closest.put(it.agent(), one)));
              return shown(call.tenant(), closest, now);
            });
  }

  private CompletionStage<Map<String, ObjectNode>> shown(
      String tenant, Map<String, Budget> closest, Instant now) {
    CompletionStage<Map<String, ObjectNode>> all = completedStage(new HashMap<>());
    for (Budget budget : closest.values().stream().distinct().toList()) {
      CompletionStage<QuotaReply.Gauges> gauges =
          quotas.ask(
              tenant, QuotaReply.Gauges.class, to -> new QuotaCommand.Show(budget.name(), to));
      all =
          all.thenCombine(
              gauges,
              (map, drawn) -> {
                closest.forEach(
                    (agent, its) -> {
                      if (its.equals(budget)) {
                        map.put(agent, shown(budget, agent, drawn, now));
                      }
                    });
                return map;
              });
    }
    return all;
  }

  private static ObjectNode shown(
      Budget budget, String agent, QuotaReply.Gauges drawn, Instant now) {
    String value = Budget.EACH.equals(budget.scope().get(Budget.AGENT)) ? agent : "";
    Amounts used =
        drawn.gauges().stream()
            .filter(it -> it.value().equals(value) && isNow(budget, it, now))
            .map(it -> it.used().plus(it.reserved()))
            .reduce(Amounts.NONE, Amounts::plus);
    ObjectNode over = Json.object().put("name", budget.name());
    budget.period().ifPresent(it -> over.put("period", it.toString()));
    over.set("limits", BudgetText.limits(budget));
    return over.set("used", BudgetText.amounts(used));
  }

  private static boolean isNow(Budget budget, QuotaReply.Gauge gauge, Instant now) {
    return budget
        .period()
        .map(it -> gauge.since().filter(since -> since.plus(it).isAfter(now)).isPresent())
        .orElse(true);
  }

  /** Prefers the agent's own budget, then a per-agent budget, then the tenant's. */
  private static Optional<Budget> over(String agent, List<Budget> budgets) {
    return budgets.stream()
        .filter(it -> it.covers(Map.of(Budget.AGENT, agent)) && !BudgetText.limits(it).isEmpty())
        .min(
            Comparator.<Budget>comparingInt(
                    it -> agent.equals(it.scope().get(Budget.AGENT)) ? 0 : 2 - it.scope().size())
                .thenComparing(Budget::name));
  }
}
