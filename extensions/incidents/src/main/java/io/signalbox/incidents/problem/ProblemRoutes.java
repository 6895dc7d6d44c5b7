package io.signalbox.incidents.problem;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.signalbox.extension.ExtensionContext;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ListResponses;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.agent.JsonDifference;
import io.signalbox.http.rest.support.DefinitionCredentials;
import io.signalbox.http.rest.usage.UsageCsv;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunCredentialMask;
import io.signalbox.incidents.activity.SuspectFinder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.catalog.DefinitionOwners;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.paging.ListRequest;
import io.signalbox.protocol.paging.ListTotal;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.FairConcurrencyLimiter;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.support.settings.SettingsBinder;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.OwnerTable;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.view.ViewQueryExecutor;
import io.signalbox.runtime.view.ViewSettings;
import io.signalbox.text.credential.PlainCredentials;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routes that list, explain and change problems, and show failures and latency by the hour. */
public final class ProblemRoutes {
  private static final String READ = "run:read";
  private static final String CHANGE = "run:retry";
  private static final String KIND = "problem";
  private static final int MAX_QUERIES = 4;
  private static final int SHOWN_CUSTOMERS = 100;
  private static final int MAX_DISMISSED = 1_000;
  private static final int MAX_CUSTOMERS = 50_000;

  /** A page with long histories is answered in time, although its last rows lack overviews. */
  private static final Duration MAX_OVERVIEW_TIME = Duration.ofSeconds(3);

  private final ViewQueryExecutor queries;
  private final ContentKeyStore keys;
  private final ModuleClients modules;

  private record Detail(
      @JsonUnwrapped Problem problem,
      ProblemQuery.Chart chart,
      Optional<List<JsonDifference>> diff,
      Optional<CacheLoss> lostCache,
      Optional<String> failedRun,
      Optional<String> goodRun,
      ProblemQuery.Customers customers) {}

  private record Change(Optional<String> state, List<String> dismissed, boolean dismissesAll) {}

  private record Changed(@JsonUnwrapped Problem problem, int dismissedRuns, int closedRuns) {}

  @FunctionalInterface
  private interface Reader<T> {
    T read(ProblemQuery query) throws SQLException;
  }

  public ProblemRoutes(ExtensionContext node, ModuleClients modules) {
    this.keys = node.keys();
    this.modules = modules;
    ViewSettings views =
        SettingsBinder.bind(node.config().getConfig("signalbox.runtime.views"), ViewSettings.class);
    var limiter = new FairConcurrencyLimiter(MAX_QUERIES, views.maxConcurrentQueries());
    this.queries = new ViewQueryExecutor(node.database(), views.statementTimeout(), limiter);
  }

  public List<HttpEndpoint> endpoints() {
    var patch =
        new HttpEndpoint.Draft(
            "PATCH", "/v1/problems/{id}", Urgency.ORDINARY, HttpEndpoint.blocking(this::change));
    return Stream.of(
            HttpEndpoint.get("/v1/problems", this::list),
            HttpEndpoint.get("/v1/problems/{id}", this::show),
            HttpEndpoint.get("/v1/problems/{id}/customers", this::customers),
            HttpEndpoint.get("/v1/activity", this::activity),
            patch)
        .map(
            it -> it.requires(it.equals(patch) ? CHANGE : READ, OwnerRule.HANDLER).inAnyNamespace())
        .map(it -> it.method().equals("PATCH") ? it.conditional(KIND) : it)
        .toList();
  }

  private ApiResponse list(ApiCall call) {
    Map<String, String> filters = new HashMap<>();
    QueryParameters.choice(call, "state", List.of("open", "watching", "muted", "resolved"))
        .ifPresent(it -> filters.put("state", it));
    QueryParameters.choice(call, "unfinished", List.of("true", "false"))
        .ifPresent(it -> filters.put("unfinished", it));
    for (String name : List.of("team", "agent", "workflow", "tool", "provider")) {
      call.query(name).ifPresent(it -> filters.put(name, it));
    }
    ListRequest request =
        QueryParameters.listRequest(
            call, ProblemQuery.SORT_COLUMNS.keySet().toArray(String[]::new));
    int limit = request.limit();
    long offset = QueryParameters.number(call, "cursor", 0, 0, Integer.MAX_VALUE);
    var rows = execute(call, it -> it.list(filters, request.order(), offset, limit));
    List<Problem> found = rows.stream().map(ProblemQuery.Listed::problem).toList();
    int total = rows.isEmpty() ? 0 : rows.getFirst().total() - (int) offset;
    Map<String, ObjectNode> overviews =
        QueryParameters.flag(call, "overview") ? loadOverviews(call, found) : Map.of();
    var page =
        QueryParameters.pageResponse(
                found.stream().map(it -> join(it, overviews.get(it.id()))).toList(),
                Optional.of(Long.toString(offset + limit)).filter(_ -> total > limit))
            .withEtags(found, Problem::id, ProblemRoutes::etagOf);
    return ListResponses.withTotal(
        page, Optional.of(new ListTotal(total, true)).filter(_ -> request.counts()));
  }

  private Map<String, ObjectNode> loadOverviews(ApiCall call, List<Problem> problems) {
    Reader<Map<String, ProblemOverview>> read =
        query -> {
          Instant now = NodeClock.now();
          Map<String, ProblemOverview> found = new HashMap<>();
          for (Problem it : problems) {
            if (NodeClock.now().isBefore(now.plus(MAX_OVERVIEW_TIME))) {
              found.put(it.id(), ProblemOverview.read(query, keys, it, now));
            }
          }
          return found;
        };
    Function<String, RunCredentialMask> masks =
        run -> Blocking.await(RunCredentialMask.load(modules, call, new RunId(call.tenant(), run)));
    return Maps.transformValues(
        execute(call, read), it -> (ObjectNode) Json.tree(it.masked(masks)));
  }

  private static JsonNode join(Object problem, @Nullable ObjectNode overview) {
    return overview == null
        ? Json.tree(problem)
        : ((ObjectNode) Json.tree(problem)).setAll(overview);
  }

  private ApiResponse show(ApiCall call) {
    Detail detail = execute(call, it -> describe(it, it.require(call.path("id"))));
    Problem problem = detail.problem();
    return ApiResponse.ok(join(detail, loadOverviews(call, List.of(problem)).get(problem.id())))
        .withEtag(etagOf(problem));
  }

  /** The tag covers what people decide. The figures of a problem change with every run. */
  private static String etagOf(Problem problem) {
    return Precondition.tagOf(problem.state(), problem.openings());
  }

  private static Detail describe(ProblemQuery query, Problem problem) throws SQLException {
    return new Detail(
        problem,
        query.chart(problem, NodeClock.now()),
        problem.suspect().isPresent() ? diff(query, problem.suspect().get()) : Optional.empty(),
        query.findCacheLoss(problem),
        query.findFailedRun(problem),
        query.findReadable(problem.evidence().goodRuns()),
        query.customers(problem, SHOWN_CUSTOMERS));
  }

  /** Returns the change if the caller may read the whole resource. A secret has nothing to show. */
  private static Optional<List<JsonDifference>> diff(
      ProblemQuery query, SuspectFinder.Change change) throws SQLException {
    Principal caller = query.caller();
    String kind = change.kind();
    ResourceId id = new ResourceId(kind, change.name());
    Visibility visibility = Visibility.of(caller);
    boolean mayRead =
        DefinitionOwners.KINDS.contains(kind)
            ? id.namespace()
                    .map(it -> caller.rights().allowsIn(it, "workflow:read"))
                    .orElse(caller.rights().allowsInAnyNamespace(kind + ":read"))
                && new OwnerTable(query.connection(), caller.tenant())
                    .readIfSeparated()
                    .accessOf(visibility, id)
                    .allows(AccessLevel.READ)
            : !kind.equals(ResourceId.SECRET)
                && caller.rights().allowsInAllNamespaces("admin:" + kind + ":read");
    return new SuspectFinder(query.connection(), caller.tenant())
        .findBodies(change)
        .filter(_ -> mayRead)
        .map(it -> JsonDifference.between(mask(id, it.before()), mask(id, it.after())));
  }

  private static JsonNode mask(ResourceId id, ObjectNode body) {
    return id.namespace().isPresent()
        ? PlainCredentials.maskSettings(body)
        : DefinitionCredentials.mask(id.kind(), body);
  }

  private ApiResponse change(ApiCall call) {
    String id = call.path("id");
    if (!execute(call, it -> it.mayChange(it.require(id), CHANGE))) {
      throw ProblemException.notOwner(
          "Problem %s affects runs that you do not control. Ask a lead of its team.".formatted(id));
    }
    Change change = call.bind(ProblemRoutes::parseChange);
    AuditOutbox.ChangeEntry entry = AuditOutbox.currentEntry();
    Precondition precondition = Precondition.current();
    Reader<Changed> work =
        query -> {
          Sql.lock(query.connection(), call.tenant(), KIND, id);
          Problem problem = query.require(id);
          precondition.check(KIND, () -> Optional.of(etagOf(problem)));
          return entry.addTo(_ -> apply(query, problem, change)).execute(query.connection());
        };
    Changed changed = execute(call, work);
    return ApiResponse.ok(changed).withEtag(etagOf(changed.problem()));
  }

  private static Change parseChange(JsonFieldReader fields) {
    List<String> dismissed = fields.texts("dismiss");
    if (dismissed.size() > MAX_DISMISSED) {
      fields.addError("dismiss", "must hold at most " + MAX_DISMISSED + " runs");
    }
    boolean dismissesAll = fields.flag("dismissAll", false);
    Optional<String> state =
        (dismissed.isEmpty() && !dismissesAll) || fields.any("state").isPresent()
            ? Optional.of(fields.requiredChoice("state", List.of("open", "muted", "resolved")))
            : Optional.empty();
    return new Change(state, dismissed, dismissesAll);
  }

  private static Changed apply(ProblemQuery query, Problem problem, Change change)
      throws SQLException {
    Connection connection = query.connection();
    Principal caller = query.caller();
    AuditNote note =
        AuditNote.done(caller.tenant(), caller.id(), "problem.dismiss", "problem:" + problem.id());
    List<String> named = UnfinishedRunTable.dismiss(connection, problem, change.dismissed());
    for (String run : named) {
      AuditOutbox.store(connection, note.with("dismissed", run));
    }
    Optional<Problem.State> state = change.state().map(Problem.State::parse);
    int others =
        change.dismissesAll() || state.equals(Optional.of(Problem.State.RESOLVED))
            ? UnfinishedRunTable.closeAll(connection, problem, change.dismissesAll()).size()
            : 0;
    if (others > 0) {
      String effect = change.dismissesAll() ? "dismissed" : "closed";
      AuditOutbox.store(connection, note.with(effect, "all").with("runs", String.valueOf(others)));
    }
    if (state.isPresent()) {
      ProblemTable.setState(connection, problem.id(), state.get());
    }
    if (state.equals(Optional.of(Problem.State.OPEN))) {
      UnfinishedRunTable.reopen(connection, problem);
    }
    int closed = change.dismissesAll() ? 0 : others;
    return new Changed(query.require(problem.id()), named.size() + others - closed, closed);
  }

  private ApiResponse customers(ApiCall call) {
    Optional<String> format = QueryParameters.choice(call, "format", List.of("json", "csv"));
    boolean isCsv = format.map("csv"::equals).orElseGet(() -> call.prefersToJson("text/csv"));
    var customers = execute(call, it -> it.customers(it.require(call.path("id")), MAX_CUSTOMERS));
    if (!isCsv) {
      return ApiResponse.ok(customers);
    }
    if (customers.count() > MAX_CUSTOMERS) {
      throw ProblemException.invalid(
          "The problem affected more than %d customers. Read their runs with GET /v1/runs?problem=ID."
              .formatted(MAX_CUSTOMERS));
    }
    StringBuilder csv = new StringBuilder("endUser,runs,firstAt,lastAt,lastRun\r\n");
    for (ProblemQuery.Customer it : customers.items()) {
      csv.append(UsageCsv.line(Json.tree(it).valueStream().map(JsonNode::asText)));
    }
    return ApiResponse.csv(csv.toString());
  }

  private ApiResponse activity(ApiCall call) {
    String by =
        QueryParameters.choice(call, "by", List.of("agent", "tool", "provider")).orElse("agent");
    Optional<String> name = call.query("name");
    long hours = QueryParameters.number(call, "hours", 24, 1, 168);
    Instant from = NodeClock.now().truncatedTo(ChronoUnit.HOURS).minus(hours - 1, ChronoUnit.HOURS);
    return ApiResponse.ok(Map.of("items", execute(call, it -> it.activity(by, name, from))));
  }

  private <T> T execute(ApiCall call, Reader<T> reader) {
    Database.Work<T> work =
        connection -> {
          Sql.forceIndexScans(connection);
          return reader.read(new ProblemQuery(connection, call.caller()));
        };
    return Blocking.join(queries.submit(call.tenant(), work));
  }
}
