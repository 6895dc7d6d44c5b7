package io.signalbox.incidents.repair;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.extension.ExtensionContext;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.incidents.diagnosis.DiagnosisQuery;
import io.signalbox.incidents.diagnosis.RetryPreview;
import io.signalbox.incidents.problem.ProblemQuery;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.WorkflowCatalog;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.runtime.storage.VisibilitySql;
import io.signalbox.runtime.view.OwnerColumns;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The routes that preview, start, follow and stop the repair of a problem's runs. */
public record RepairRoutes(ExtensionContext node, ModuleClients modules) {
  private static final String PATH = "/v1/problems/{id}/repair";
  private static final int MAX_RUNS = 10_000;
  private static final int MAX_PREVIEWS = 1_000;
  private static final Duration PREVIEW_TIME = Duration.ofSeconds(10);

  /** Runs that have failed again come last, so that one hopeless run cannot block the others. */
  private static final String FAULTED =
      """
      select id, namespace, workflow, owner, owner_team, end_user, labels ->> 'parent' as parent from run_view v
      where tenant = ? and id in ({runs}) and status = 'faulted' and namespace <> 'signalbox' and {readable}
      order by (select max(at) from audit_entry where persistence_id = 'run|' || v.tenant || '|' || v.id) limit %d
      """
          .formatted(MAX_RUNS);

  private record Candidate(String run, WorkflowRef workflow, Owner owner, boolean isChild) {}

  private record Preview(boolean dryRun, int total, long excluded, List<RetryPreview> runs) {}

  /** Has this node take part in the work on repairs, and returns the routes. */
  public List<HttpEndpoint> start() {
    node.scheduleWhenDue("repairs", this::work, RepairStore.DUE);
    return List.of(
        HttpEndpoint.post(PATH, Urgency.ORDINARY, this::repair)
            .requires("run:retry", OwnerRule.HANDLER)
            .inAnyNamespace(),
        HttpEndpoint.get(PATH, call -> ApiResponse.ok(report(call, find(call))))
            .requires("run:read", OwnerRule.HANDLER)
            .inAnyNamespace(),
        HttpEndpoint.delete(PATH, Urgency.URGENT, this::stop)
            .requires("run:retry", OwnerRule.HANDLER)
            .inAnyNamespace());
  }

  private void work() {
    store().claim().stream()
        .map(it -> CompletableFuture.runAsync(worker(it)::takeTurn, Thread::startVirtualThread))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private ApiResponse repair(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.jsonOrEmpty());
    boolean isDryRun = fields.flag("dryRun", false);
    boolean resendsUnknown = fields.flag("resendUnknown", false);
    Optional<String> version = fields.text("workflowVersion");
    fields.validate();
    String problem = requireProblem(call);
    if (version.isPresent() && !call.caller().rights().allowsInAnyNamespace("run:migrate")) {
      throw ProblemException.notPermitted("run:migrate");
    }
    List<Candidate> candidates = findCandidates(call, version.isPresent());
    List<String> runs = candidates.stream().map(Candidate::run).toList();
    Set<WorkflowRef> workflows =
        candidates.stream().map(Candidate::workflow).collect(Collectors.toSet());
    Set<String> namespaces =
        workflows.stream().map(WorkflowRef::namespace).collect(Collectors.toSet());
    var target = version.filter(_ -> !runs.isEmpty()).map(it -> findVersion(call, workflows, it));
    // The name of an end user is content, which a repair does not store.
    Caller caller = call.caller().caller().withOwner(Owner.of(call.caller().id()));
    String id = UUID.randomUUID().toString();
    var repair = new Repair(id, call.tenant(), problem, caller, namespaces, target, resendsUnknown);
    return isDryRun ? preview(call, repair, runs) : begin(call, repair, runs);
  }

  private ApiResponse begin(ApiCall call, Repair repair, List<String> runs) {
    if (runs.isEmpty()) {
      throw ProblemException.conflict(
          "The problem has no faulted run that you may retry. Chats, jobs and single calls are never sent again.");
    }
    Repair current = store().start(repair, runs) ? repair : find(call);
    if (!current.caller().id().equals(call.caller().id())
        || !current.version().equals(repair.version())
        || current.resendsUnknown() != repair.resendsUnknown()) {
      throw ProblemException.conflict("Another repair is in progress. Wait for it, or stop it.");
    }
    return ApiResponse.accepted(report(call, current));
  }

  private ApiResponse preview(ApiCall call, Repair repair, List<String> runs) {
    Instant deadline = NodeClock.now().plus(PREVIEW_TIME);
    List<RetryPreview> previews =
        runs.stream()
            .limit(MAX_PREVIEWS)
            .takeWhile(_ -> NodeClock.now().isBefore(deadline))
            .map(it -> worker(repair).preview(new RunId(call.tenant(), it)))
            .toList();
    VisibilitySql.Condition listed = OwnerColumns.SQL.listed(call.visibility());
    String sql = "select count(*) from problem_occurrence where problem = ? and " + listed.sql();
    Object[] values = OwnerColumns.parameters(listed, repair.problem());
    long all = store().query(sql, row -> row.getLong("count"), values).getFirst();
    return ApiResponse.ok(new Preview(true, runs.size(), Math.max(0, all - runs.size()), previews));
  }

  /** Returns the runs that the caller could also retry one by one. */
  private List<Candidate> findCandidates(ApiCall call, boolean migrates) {
    String affected = "select run from problem_occurrence where problem = ?";
    List<String> tops =
        findFaulted(call, affected, call.path("id")).stream()
            .map(it -> it.isChild() ? findTop(call.tenant(), it.run()) : it.run())
            .toList();
    return findFaulted(call, "select unnest(cast(? as text[]))", tops).stream()
        .filter(it -> call.visibility().accessTo(it.owner()).allows(AccessLevel.CONTROL))
        .filter(it -> Repair.isAllowed(call.caller().rights(), it.workflow().namespace(), migrates))
        .toList();
  }

  private List<Candidate> findFaulted(ApiCall call, String selection, Object value) {
    VisibilitySql.Condition readable = OwnerColumns.SQL.readable(call.visibility());
    Object[] values = OwnerColumns.parameters(readable, call.tenant(), value);
    String sql = FAULTED.replace("{runs}", selection).replace("{readable}", readable.sql());
    return store().query(sql, RepairRoutes::readCandidate, values);
  }

  private static Candidate readCandidate(ResultSet row) throws SQLException {
    var workflow = new WorkflowRef(row.getString("namespace"), row.getString("workflow"), "");
    boolean isChild = row.getString("parent") != null;
    return new Candidate(row.getString("id"), workflow, OwnerColumns.read(row), isChild);
  }

  /** A child is retried by the run that waits for it. */
  private String findTop(String tenant, String run) {
    return node.database()
        .callOrRefuse(it -> new DiagnosisQuery(it, node.keys()).findTop(new RunId(tenant, run)));
  }

  private Repair.Version findVersion(ApiCall call, Set<WorkflowRef> workflows, String version) {
    if (workflows.size() > 1) {
      throw ProblemException.invalid(
          "The runs belong to several workflows. Migrate them first, and repair without a version.");
    }
    WorkflowRef from = workflows.iterator().next();
    WorkflowCatalog catalog = modules.catalogFor(call).workflows();
    var found = catalog.get(call.tenant(), from.namespace(), from.name(), Optional.of(version));
    CatalogResource to = Blocking.join(found).resource();
    return new Repair.Version(
        new WorkflowRef(to.namespace(), to.name(), to.version()), to.digest());
  }

  private ApiResponse stop(ApiCall call) {
    Repair repair = find(call);
    String by = call.caller().id();
    if (!by.equals(repair.caller().id()) && findCandidates(call, false).isEmpty()) {
      throw ProblemException.notOwner("Only a caller who may repair these runs can stop this.");
    }
    store().end(repair, by, Optional.of(by + " has stopped it."));
    return ApiResponse.ok(report(call, repair));
  }

  /** A repair stays visible to its caller, because its success can remove a rare problem. */
  private Repair find(ApiCall call) {
    Optional<Repair> repair = store().find(call.tenant(), call.path("id"));
    if (call.caller().owner().endUser().isPresent()
        || repair.filter(it -> it.caller().id().equals(call.caller().id())).isEmpty()) {
      requireProblem(call);
    }
    return repair.orElseThrow(() -> ProblemException.notFound("The problem has no repair."));
  }

  private String requireProblem(ApiCall call) {
    return node.database()
        .callOrRefuse(it -> new ProblemQuery(it, call.caller()).require(call.path("id")).id());
  }

  private JsonNode report(ApiCall call, Repair repair) {
    return store().report(repair, call.visibility());
  }

  private RepairStore store() {
    return new RepairStore(node.database());
  }

  private RepairWorker worker(Repair repair) {
    return new RepairWorker(store(), node.keys(), modules, repair);
  }
}
