package io.signalbox.http.rest.governance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ListResponses;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.rest.support.BudgetJson;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.Membership;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.quota.ModelDirectory;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaReply;
import io.signalbox.protocol.quota.TeamBudgets;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The routes that read stored budgets and those of teams. A caller without the permission sees the
 * budgets that concern it, with what is left of them. Methods block.
 */
record BudgetRoutes(ModuleClients modules, ModelDirectory directory, InstantSource clock) {
  /** Begins a cursor that is a name. The catalog's own cursors are numbers. */
  private static final String AFTER_NAME = "n.";

  List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/budgets", this::list).ownOr("admin:budget:read", OwnerRule.HANDLER),
        HttpEndpoint.get("/v1/budgets/{name}", this::get)
            .ownOr("admin:budget:read", OwnerRule.HANDLER),
        HttpEndpoint.get("/v1/key/info", this::describeKey)
            .requires("mcp:read", OwnerRule.HANDLER)
            .inAnyNamespace());
  }

  /** Answers as LiteLLM does, with the caller's own money limit of which the least is left. */
  private ApiResponse describeKey(ApiCall call) {
    String credential = call.header("Authorization").orElse("").replaceFirst("(?i)^bearer ", "");
    if (call.query("key")
        .filter(it -> !it.equals(credential) && !it.equals(Sha256.hex(credential)))
        .isPresent()) {
      throw ProblemException.notOwner(
          "This route describes only the caller's own key. Use GET /v1/keys and GET /v1/budgets for others.");
    }
    Owner owner = call.caller().owner();
    List<BudgetViewer> viewers =
        List.of(viewerOf(owner, call.caller().membership().teams(), Set.of()));
    Map<String, String> path = new HashMap<>(Map.of(Budget.KEY, owner.principal()));
    owner.team().ifPresent(it -> path.put(Budget.TEAM, it));
    ObjectNode info =
        Json.object().put("key_alias", owner.principal()).put("team_id", owner.team().orElse(null));
    info.putNull("spend").putNull("max_budget").putNull("budget_reset_at");
    Instant now = clock.instant();
    byName(Blocking.await(directory.rules(call.tenant())), "")
        .filter(it -> it.covers(path) && viewers.getFirst().sees(it))
        .map(it -> Blocking.await(withUsage(call.tenant(), Json.object(), it, viewers)))
        .flatMap(it -> it.path("usage").valueStream())
        .filter(it -> it.at("/limits/money").isNumber() && isCurrent(it, now))
        .min(Comparator.comparing(it -> it.at("/remaining/money").decimalValue()))
        .ifPresent(
            it ->
                info.put("spend", it.at("/used/money").decimalValue())
                    .put("max_budget", it.at("/limits/money").decimalValue())
                    .put("budget_reset_at", it.path("until").textValue()));
    return ApiResponse.ok(Json.object().put("key", owner.principal()).set("info", info));
  }

  private ApiResponse list(ApiCall call) {
    QueryParameters.requireOnly(call, "limit", "cursor", "mine", "team", "person", "low");
    ModelCallRules rules = Blocking.await(directory.rules(call.tenant()));
    List<BudgetViewer> viewers = viewers(call, rules);
    boolean onlyLow = QueryParameters.flag(call, "low");
    if (viewers.isEmpty() && !onlyLow) {
      return listAll(call, rules);
    }
    List<Budget> budgets =
        byName(rules, nameInCursor(call))
            .filter(it -> !onlyLow || it.scope().containsKey(Budget.TEAM))
            .filter(it -> viewers.stream().allMatch(viewer -> viewer.sees(it)))
            .toList();
    List<Budget> page = budgets.stream().limit(QueryParameters.limit(call)).toList();
    List<CompletionStage<ObjectNode>> items =
        page.stream()
            .map(it -> withUsage(call.tenant(), toJson(it, viewers), it, viewers))
            .toList();
    return QueryParameters.pageResponse(
        items.stream().map(Blocking::await).filter(it -> !onlyLow || retainLow(it)).toList(),
        nextCursor(budgets, page));
  }

  /** Keeps the current counters that are low or exhausted, and returns whether there are any. */
  private boolean retainLow(ObjectNode budget) {
    Instant now = clock.instant();
    Stream<JsonNode> counters = budget.path("usage").valueStream();
    List<JsonNode> low = counters.filter(it -> it.has("state") && isCurrent(it, now)).toList();
    budget.putArray("usage").addAll(low);
    return !low.isEmpty();
  }

  private static boolean isCurrent(JsonNode counter, Instant now) {
    return !counter.has("until") || Instant.parse(counter.path("until").asText()).isAfter(now);
  }

  /** Lists the stored budgets, newest first, and then those of teams. */
  private ApiResponse listAll(ApiCall call, ModelCallRules rules) {
    boolean isPastStored = QueryParameters.cursor(call).orElse("").startsWith(AFTER_NAME);
    Catalog.Page stored =
        isPastStored
            ? new Catalog.Page(List.of(), Optional.empty())
            : Blocking.await(resources().findPage(call));
    List<Budget> ofTeams =
        stored.nextCursor().isPresent()
            ? List.of()
            : byName(rules, isPastStored ? nameInCursor(call) : "")
                .filter(TeamBudgets::isOfTeam)
                .toList();
    int room = Math.max(0, QueryParameters.limit(call) - stored.items().size());
    List<Budget> page = ofTeams.stream().limit(room).toList();
    Optional<String> cursor = stored.nextCursor().or(() -> nextCursor(ofTeams, page));
    ApiResponse.JsonResponse response =
        ListResponses.resources(call, stored.items(), BudgetKind::storedToJson, cursor);
    page.forEach(
        it -> ((ArrayNode) response.body().orElseThrow().path("items")).add(toJson(it, List.of())));
    return response.withEtags(stored.items(), CatalogResource::name, CatalogResource::etag);
  }

  private static Stream<Budget> byName(ModelCallRules rules, String after) {
    return rules.limits().budgets().stream()
        .filter(it -> !it.countsTokenRate() && it.name().compareTo(after) > 0)
        .sorted(Comparator.comparing(Budget::name));
  }

  private static String nameInCursor(ApiCall call) {
    String cursor = QueryParameters.cursor(call).orElse(AFTER_NAME);
    if (!cursor.startsWith(AFTER_NAME)) {
      throw ProblemException.invalid(
              "The cursor does not belong to this list. Leave it out to start at the beginning.")
          .withCode(ErrorCode.INVALID_CURSOR);
    }
    return cursor.substring(AFTER_NAME.length());
  }

  private static Optional<String> nextCursor(List<Budget> all, List<Budget> page) {
    return Optional.of(AFTER_NAME + (page.isEmpty() ? "" : page.getLast().name()))
        .filter(_ -> all.size() > page.size());
  }

  private ApiResponse get(ApiCall call) {
    QueryParameters.requireOnly(call, "mine", "team", "person");
    String name = call.path("name");
    ModelCallRules rules = Blocking.await(directory.rules(call.tenant()));
    List<BudgetViewer> viewers = viewers(call, rules);
    Optional<Budget> cached = byName(rules, "").filter(it -> it.name().equals(name)).findFirst();
    if (viewers.isEmpty() && cached.filter(TeamBudgets::isOfTeam).isEmpty()) {
      CatalogResource stored =
          Blocking.await(resources().find(call, ResourceNames.validOrNotFound("budget", name)));
      ObjectNode json = BudgetKind.storedToJson(stored);
      return ApiResponse.ok(
              Blocking.await(withUsage(call.tenant(), json, BudgetKind.toBudget(stored), viewers)))
          .withEtag(stored.etag());
    }
    var visible = cached.filter(it -> viewers.stream().allMatch(viewer -> viewer.sees(it)));
    Budget budget =
        visible.orElseThrow(
            () ->
                ProblemException.notFound("There is no budget with this name.")
                    .withCode(ErrorCode.forMissing("budget")));
    return ApiResponse.ok(
        Blocking.await(withUsage(call.tenant(), toJson(budget, viewers), budget, viewers)));
  }

  /**
   * Returns the views that all limit the response: the caller's own, unless it sees everything, and
   * that of each filter. A filter shows what that person, or a lead of that team, would see.
   */
  private static List<BudgetViewer> viewers(ApiCall call, ModelCallRules rules) {
    Membership membership = call.caller().membership();
    List<BudgetViewer> viewers = new ArrayList<>();
    Visibility visible =
        call.isLimitedToOwn() ? call.visibility() : call.visibility().withSpendingOf(call.caller());
    if (!visible.seesAllSpending() || visible.caller().endUser().isPresent()) {
      viewers.add(new BudgetViewer(visible, membership.teams()));
    }
    if (QueryParameters.flag(call, "mine")) {
      viewers.add(viewerOf(call.caller().owner(), membership.teams(), Set.of()));
    }
    Optional<String> team = call.query("team");
    team.ifPresent(
        it -> viewers.add(viewerOf(new Owner("", team, Optional.empty()), Set.of(it), Set.of(it))));
    var person = call.query("person").map(Owner::person);
    person.ifPresent(
        it -> {
          // The groups of a person are known only from its own credentials.
          Set<String> teams = team.map(Set::of).orElseGet(() -> rules.teams().of(it, Set.of()));
          viewers.add(viewerOf(new Owner(it, team, Optional.empty()), teams, Set.of()));
        });
    return viewers;
  }

  private static BudgetViewer viewerOf(Owner owner, Set<String> teams, Set<String> led) {
    return new BudgetViewer(new Visibility(owner, Set.of(), led, Visibility.Reach.TEAMS), teams);
  }

  private static ObjectNode toJson(Budget budget, List<BudgetViewer> viewers) {
    ObjectNode json = BudgetJson.toJson(budget);
    if (budget.allowances().isPresent()) {
      ObjectNode shown = json.putObject("allowances");
      for (String person : new TreeSet<>(budget.allowances().get().keySet())) {
        if (viewers.stream().allMatch(it -> it.sees(budget, person))) {
          shown.put(person, budget.costMicrosFor(person).map(BudgetJson::dollars).orElse(null));
        }
      }
    }
    return TeamBudgets.isOfTeam(budget) ? json.put("source", "team") : json;
  }

  private CompletionStage<ObjectNode> withUsage(
      String tenant, ObjectNode json, Budget budget, List<BudgetViewer> viewers) {
    Optional<List<String>> hints =
        viewers.reversed().stream().flatMap(it -> it.counterHints(budget).stream()).findFirst();
    CompletionStage<QuotaReply.Gauges> usage = modules.quotas().usage(tenant, budget.name(), hints);
    return usage.thenApply(
        all -> {
          List<QuotaReply.Gauge> gauges = new ArrayList<>(all.gauges());
          if (!viewers.isEmpty()) {
            Optional<String> own = viewers.getLast().ownCounter(budget);
            own.ifPresent(it -> addIfUnused(gauges, budget, it));
          }
          gauges.removeIf(
              gauge -> !viewers.stream().allMatch(it -> it.sees(budget, gauge.value())));
          var unpriced = all.unpricedModels().filter(_ -> viewers.isEmpty());
          return BudgetJson.withUsage(json, budget, new QuotaReply.Gauges(gauges, unpriced));
        });
  }

  /** A caller that has made no call in this period still learns what is left. */
  private void addIfUnused(List<QuotaReply.Gauge> gauges, Budget budget, String value) {
    var since = budget.periodStart(clock.instant());
    if (gauges.stream().noneMatch(it -> it.value().equals(value) && it.since().equals(since))) {
      QuotaAmounts none = new QuotaAmounts(0, 0, 0, 0);
      gauges.add(new QuotaReply.Gauge(value, since, none, none, 0));
    }
  }

  private NamedResourceHandler resources() {
    return new NamedResourceHandler(modules, "budget");
  }

  /**
   * Selects the budgets and counters that concern a caller: those that limit its calls, and those
   * of the owners whose spending it sees. All methods are pure.
   *
   * @param teams the teams to which the caller belongs
   */
  public record BudgetViewer(Visibility visibility, Set<String> teams) {
    /** The values of the other dimensions can name what belongs to somebody else. */
    private static final Set<String> SHARED_DIMENSIONS = Set.of(Budget.TEAM, Budget.MODEL);

    /** Differs from every principal, also from the empty one of a view that stands for a team. */
    private static final String NO_KEY = "(none)";

    public BudgetViewer {
      teams = Set.copyOf(teams);
    }

    /** Returns whether the caller may see the budget's definition. */
    public boolean sees(Budget budget) {
      Map<String, String> named = new HashMap<>(budget.scope());
      budget.separateDimensions().forEach(named::remove);
      boolean canApply =
          named.containsKey(Budget.KEY)
              || budget.matches(Budget.KEY, visibility.caller().principal())
              || !visibility.led().isEmpty()
              || visibility.seesAllSpending();
      return canApply && sees(named);
    }

    /** Returns whether the caller may see the counter that has this value. */
    public boolean sees(Budget budget, String value) {
      return sees(pathOf(budget, value));
    }

    private boolean sees(Map<String, String> path) {
      Owner caller = visibility.caller();
      Optional<String> key = Optional.ofNullable(path.get(Budget.KEY));
      Optional<String> team = Budget.valueIn(path, Budget.TEAM);
      Optional<String> endUser = Optional.ofNullable(path.get(Budget.END_USER));
      // A counter that names no end user also limits the one for whom the request is made.
      Optional<String> payer = team.or(() -> endUser.isPresent() ? Optional.empty() : ownTeam(key));
      Owner owner = new Owner(key.orElse(NO_KEY), payer, endUser.or(caller::endUser));
      if (visibility.seesSpendingOf(owner)) {
        return true;
      }
      if (key.isPresent() || team.filter(it -> !teams.contains(it)).isPresent()) {
        return false;
      }
      Set<String> others = new HashSet<>(path.keySet());
      others.removeAll(SHARED_DIMENSIONS);
      if (!caller.isPerson()
          && team.isPresent()
          && caller.endUser().or(() -> endUser).equals(endUser)) {
        others.remove(Budget.END_USER);
      }
      return others.isEmpty();
    }

    private Optional<String> ownTeam(Optional<String> key) {
      Owner caller = visibility.caller();
      return caller.team().filter(_ -> key.equals(Optional.of(caller.principal())));
    }

    /** Returns texts of which the value of every counter that the caller may see contains one. */
    public Optional<List<String>> counterHints(Budget budget) {
      List<String> separate = budget.separateDimensions();
      boolean namesOwner = separate.contains(Budget.KEY) || separate.contains(Budget.TEAM);
      boolean leadsScope = visibility.led().contains(budget.scope().getOrDefault(Budget.TEAM, ""));
      return visibility.seesAllSpending() || !namesOwner || leadsScope
          ? Optional.empty()
          : Optional.of(
              Stream.concat(Stream.of(visibility.caller().principal()), teams.stream()).toList());
    }

    /** Returns the value of the counter that the caller's next call counts in, if it is known. */
    public Optional<String> ownCounter(Budget budget) {
      Owner caller = visibility.caller();
      Map<String, String> path = new HashMap<>(Map.of(Budget.KEY, caller.principal()));
      caller.team().ifPresent(it -> path.put(Budget.TEAM, it));
      caller.endUser().ifPresent(it -> path.put(Budget.END_USER, it));
      List<String> separate = budget.separateDimensions();
      return separate.stream()
              .allMatch(it -> path.containsKey(it) && budget.matches(it, path.get(it)))
          ? Optional.of(String.join(",", separate.stream().map(path::get).toList()))
          : Optional.empty();
    }

    private static Map<String, String> pathOf(Budget budget, String value) {
      Map<String, String> path = new HashMap<>(budget.scope());
      List<String> separate = budget.separateDimensions();
      List<String> values = List.of(value.split(",", separate.size()));
      for (int i = 0; i < separate.size(); i++) {
        path.put(separate.get(i), i < values.size() ? values.get(i) : "");
      }
      return path;
    }
  }
}
