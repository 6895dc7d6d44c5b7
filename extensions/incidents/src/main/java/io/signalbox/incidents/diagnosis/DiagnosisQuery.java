package io.signalbox.incidents.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.incidents.activity.CallSeries;
import io.signalbox.incidents.activity.ProblemKind;
import io.signalbox.incidents.activity.SuspectFinder;
import io.signalbox.incidents.activity.SuspectFinder.Change;
import io.signalbox.incidents.activity.Symptom;
import io.signalbox.incidents.diagnosis.RunDiagnosis.Alike;
import io.signalbox.incidents.diagnosis.RunDiagnosis.Difference;
import io.signalbox.incidents.diagnosis.RunDiagnosis.Kind;
import io.signalbox.incidents.diagnosis.RunDiagnosis.State;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.blob.JsonMemoryEstimator;
import io.signalbox.protocol.run.CallTimeline.Recorded;
import io.signalbox.protocol.run.ParentRun;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.view.AffectedRun;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.event.MissedEventQuery;
import io.signalbox.runtime.run.failover.AffectedRunTable;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.VisibilitySql;
import io.signalbox.runtime.view.OwnerColumns;
import io.signalbox.runtime.view.RunHistoryQuery;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Loads the inputs of a diagnosis: the run's journal, its definition and the journal of a
 * successful run.
 */
public record DiagnosisQuery(Connection connection, ContentKeyStore keys) {
  /**
   * The limit on the stored size of one run's rows, whose values are all held in memory at once.
   */
  private static final long MAX_BYTES = 32 << 20;

  /**
   * The limit on the heap size of those values. Small values take many times the size of their
   * text.
   */
  private static final long MAX_HEAP_BYTES = 64 << 20;

  private static final int PAGE_SIZE = 2_000;

  private static final String DEFINITION =
      "select body from resource where tenant = ? and kind = 'workflow' and digest = ? limit 1";

  private static final int MAX_COUNTED = 1000;
  private static final int MAX_LISTED = 5;

  private static final String OCCURRENCES =
      """
      select p.id, p.kind, p.code, p.target, p.code in ('no_approver', 'blocked_schedule', 'task_stalled') as is_wait,
        case when p.openings > 0 and o.at >= cast(p.evidence #>> '{onset,since}' as timestamptz)
        then p.evidence -> 'suspects' end as suspects
      from problem_occurrence o join problem p on p.id = o.problem where o.tenant = ? and o.run = ? and p.code <> 'taint_hold'
      order by p.openings = 0, p.kind in ('fallback', 'latency', 'cost'), o.at desc
      """;

  /**
   * A problem of the run, with its suspects if the run is part of its latest opening.
   *
   * @param isWait whether the problem's runs only waited, and did not fail
   */
  private record Membership(
      String problem,
      ProblemKind kind,
      String code,
      String target,
      boolean isWait,
      Optional<List<Change>> suspects) {
    static Membership read(ResultSet row) throws SQLException {
      return new Membership(
          row.getString("id"),
          ProblemKind.parse(row.getString("kind")),
          row.getString("code"),
          row.getString("target"),
          row.getBoolean("is_wait"),
          Sql.optionalText(row, "suspects").map(it -> List.of(Sql.parseJson(it, Change[].class))));
    }
  }

  /**
   * Returns the diagnosis, or nothing if the run is unknown.
   *
   * @param isFrozenCopy whether the database is a frozen copy, which no journal shows
   */
  public Optional<RunDiagnosis> diagnose(
      RunId run, Visibility visibility, Instant now, boolean isFrozenCopy) throws SQLException {
    Optional<AffectedRun> affected = AffectedRunTable.findOpen(connection, run);
    return affected.isPresent()
        ? Optional.of(RunDiagnoser.diagnoseLoss(affected.get()))
        : diagnoseJournal(run, visibility, now, isFrozenCopy);
  }

  /** Returns the run's unrecovered trouble, and its approved taint holds. */
  public List<Trouble> findTroubles(RunFacts facts) throws SQLException {
    // An outage fails thousands of plain model calls, which the call log alone explains.
    boolean isPlain =
        facts.isLogged()
            && facts.models().stream()
                .allMatch(
                    it ->
                        it.error()
                            .flatMap(ErrorCode::parse)
                            .map(code -> ProblemKind.of(code) == ProblemKind.FAILURE)
                            .orElse(!facts.isAudited()));
    var finder = new TroubleFinder(facts, isPlain ? new DiagnosisHistory() : load(facts.run()));
    return Stream.concat(finder.find().stream(), finder.findApprovedHolds().stream()).toList();
  }

  /**
   * Returns the text of the run's error that is nearest to a time, and prefers one with the code.
   * An open circuit only follows from other errors. The text is content, and is not masked.
   */
  public Optional<String> findError(RunId run, String code, Instant at) throws SQLException {
    DiagnosisHistory history = load(run);
    // A call's own error comes before those of the tasks around it.
    var ofCalls =
        List.copyOf(history.executions()).reversed().stream()
            .flatMap(it -> FailedCallFinder.errorOrDoubtOf(it).stream());
    Predicate<Recorded<WorkflowError>> hasCode = it -> it.event().errorCode().id().equals(code);
    return Stream.concat(ofCalls, history.faults())
        .filter(hasCode.or(it -> it.event().errorCode() != ErrorCode.CIRCUIT_OPEN))
        .min(
            Comparator.comparing((Recorded<WorkflowError> it) -> !hasCode.test(it))
                .thenComparing(it -> Duration.between(it.at(), at).abs()))
        .map(it -> it.event().detail().orElse(it.event().title()));
  }

  /** Returns the topmost run that waits for this one. Only the journal names it reliably. */
  public String findTop(RunId run) throws SQLException {
    List<RunEventBatch> first = new RunHistoryQuery(connection, keys, run).readBatches(1, 1);
    Optional<ParentRun> parent =
        !first.isEmpty() && first.getFirst().facts().getFirst() instanceof RunEvent.RunStarted start
            ? start.parent().filter(ParentRun::awaited)
            : Optional.empty();
    return parent.isPresent() ? findTop(new RunId(run.tenant(), parent.get().run())) : run.id();
  }

  /** Reads a run's history, which is empty if the run is unknown. */
  DiagnosisHistory load(RunId run) throws SQLException {
    RunHistoryQuery journal = new RunHistoryQuery(connection, keys, run);
    DiagnosisHistory history = new DiagnosisHistory();
    long row = 1;
    long heapBytes = 0;
    for (List<RunEventBatch> next = journal.readBatches(row, PAGE_SIZE);
        !next.isEmpty();
        next = journal.readBatches(row, PAGE_SIZE)) {
      heapBytes += JsonMemoryEstimator.resident(next);
      if (journal.bytesRead() > MAX_BYTES || heapBytes > MAX_HEAP_BYTES) {
        // A diagnosis of part of the history would be misleading.
        throw RefusalException.conflict("The run's history is too long for a diagnosis.")
            .withCode(ErrorCode.LIMIT_EXCEEDED);
      }
      if (row == 1 && next.getFirst().firstSeq() > 1) {
        break; // The run was deleted, or its archive was detached.
      }
      next.forEach(history::append);
      row += next.size();
    }
    return history;
  }

  private Optional<RunDiagnosis> diagnoseJournal(
      RunId run, Visibility visibility, Instant now, boolean isFrozenCopy) throws SQLException {
    DiagnosisHistory history = load(run);
    if (history.startInfo().isEmpty()) {
      return Optional.empty();
    }
    if (isFrozenCopy && !history.status.ended()) {
      return Optional.of(RunDiagnoser.diagnoseFrozenCopy(run.id(), history, now));
    }
    Sql.forceIndexScans(connection);
    JsonNode definition = definition(run, history.startInfo().get().digest());
    List<Membership> problems =
        Sql.query(connection, OCCURRENCES, Membership::read, run.tenant(), run.id());
    List<String> ids = problems.stream().map(Membership::problem).toList();
    RunDiagnosis found =
        RunDiagnoser.diagnose(run.id(), history, definition, Alike.NONE, now)
            .withProblems(ids, findSimilar(run, problems, visibility));
    if (problems.stream().anyMatch(it -> it.code().equals(Trouble.Reason.NO_APPROVER.code()))) {
      found = found.withTooFewApprovers();
    }
    found =
        new BusySessionQuery(connection, keys, visibility)
            .find(run, history)
            .map(found::withBusySession)
            .orElse(found);
    for (RunFacts facts : RunFacts.load(connection, List.of(run))) {
      found = addSilentCauses(found, facts, problems);
      // A job still waits for requests after one of its calls has failed.
      boolean onlyWaits =
          found.state() == State.WAITING
              && problems.isEmpty()
              && !FailedCallFinder.hasAny(history.executions());
      if (found.state() != State.WELL && !onlyWaits) {
        String task = found.causes().getFirst().task();
        found = found.withDifferences(compare(facts, history, task, problems, visibility));
      }
    }
    var missed = new MissedEventQuery(connection).find(run, history.batches, MAX_LISTED);
    return Optional.of(missed.isEmpty() ? found : found.withMissedEvents(missed));
  }

  private static RunDiagnosis addSilentCauses(
      RunDiagnosis diagnosis, RunFacts facts, List<Membership> problems) {
    RunDiagnosis found = diagnosis;
    for (RunFacts.ModelUse it : facts.models()) {
      if (it.fallback().isPresent()) {
        found = found.withCause(Kind.FALLBACK, it.model() + " fell back to " + it.fallback().get());
      }
    }
    for (Membership it : problems) {
      if (it.kind().isDoubling()) {
        String why =
            "the %s of %s was at least twice the usual"
                .formatted(it.kind().text(), it.target().replaceFirst(":", " "));
        found = found.withCause(Kind.valueOf(it.kind().name()), why);
      }
    }
    return found;
  }

  /** Returns the differences from the last good run of the same subject, and the suspects. */
  private List<Difference> compare(
      RunFacts facts,
      DiagnosisHistory history,
      String task,
      List<Membership> problems,
      Visibility visibility)
      throws SQLException {
    SuspectFinder finder = new SuspectFinder(connection, facts.run().tenant());
    List<RunEventBatch> baseline = lastSuccessfulRun(facts.run(), task, visibility);
    Optional<List<Change>> suspects =
        problems.stream()
            .flatMap(it -> it.suspects().stream())
            .reduce(
                (one, other) -> Stream.concat(one.stream(), other.stream()).distinct().toList());
    List<Trouble> troubles = new TroubleFinder(facts, history).find();
    if (suspects.isEmpty() && !troubles.isEmpty()) {
      Trouble it = troubles.getFirst();
      Optional<CallSeries.Success> good =
          it.series().findGoodRuns(connection, it.reason().kind(), it.at()).stream()
              .filter(call -> call.at().isBefore(it.at()) && !call.run().equals(it.run()))
              .findFirst();
      Optional<Instant> lastGood =
          good.isPresent()
              ? Optional.of(finder.findClearedUntil(good.get()))
              : baseline.stream().findFirst().map(RunEventBatch::at);
      Symptom symptom = new Symptom(it.series(), it.reason().kind(), it.reason().code());
      List<String> used = finder.omitGuess(symptom, it.used(), it.at());
      suspects = Optional.of(finder.findSuspects(symptom, used, lastGood, it.at()));
    }
    List<Difference> differences = new ArrayList<>(RunDiagnoser.compare(history, baseline, task));
    for (Change change : suspects.orElse(List.of())) {
      differences.add(describe(change, finder.findBodies(change)));
    }
    return differences;
  }

  private static Difference describe(Change change, Optional<SuspectFinder.Bodies> bodies) {
    String resource = change.kind() + " " + change.name();
    Optional<String> before = bodies.map(it -> it.before().path("model").textValue());
    Optional<String> after = bodies.map(it -> it.after().path("model").textValue());
    return before.isPresent() && after.isPresent() && !before.equals(after)
        ? new Difference("model of " + resource, before.get(), after.get())
        : new Difference(
            resource,
            "version " + change.previousVersion().orElse("none"),
            "version " + change.version().orElse("none"));
  }

  /**
   * Returns the key batches of the workflow's last successful run before this one. Chats, jobs and
   * model calls have none, because all agents and keys share their built-in workflows.
   */
  private List<RunEventBatch> lastSuccessfulRun(RunId run, String task, Visibility visibility)
      throws SQLException {
    VisibilitySql.Condition searchable = OwnerColumns.SQL.searchable(visibility);
    String sql =
        """
        with r as (select * from run_view where tenant = ? and id = ? and (namespace <> 'signalbox' or workflow = 'call-tool'))
        select good.id from r cross join lateral (
          select id from run_view where (tenant, namespace, workflow) = (r.tenant, r.namespace, r.workflow)
            and status = 'completed' and started_at < r.started_at and %s order by started_at desc limit 1) good
        """
            .formatted(searchable.sql());
    Object[] parameters = OwnerColumns.parameters(searchable, run.tenant(), run.id());
    Optional<String> id = Sql.first(connection, sql, row -> row.getString("id"), parameters);
    return id.isEmpty()
        ? List.of()
        : new RunHistoryQuery(connection, keys, new RunId(run.tenant(), id.get())).keyBatches(task);
  }

  JsonNode definition(RunId run, String digest) throws SQLException {
    Sql.RowMapper<JsonNode> mapper = row -> Sql.json(row, "body", JsonNode.class);
    return Sql.first(connection, DEFINITION, mapper, run.tenant(), digest)
        .orElse(MissingNode.getInstance());
  }

  /** Finds the other runs of the first problem that is no mere wait, in the run's namespace. */
  private Alike findSimilar(RunId run, List<Membership> problems, Visibility visibility)
      throws SQLException {
    VisibilitySql.Condition searchable = OwnerColumns.SQL.searchable(visibility);
    String sql =
        """
        with own as (select problem, run, namespace from problem_occurrence where problem = ? and run = ?)
        select other.run from own cross join lateral (select run from problem_occurrence
          where (problem, namespace) = (own.problem, own.namespace) and run <> own.run
            and not starts_with(run, 'refused|') and %s order by at desc limit %d) other
        """
            .formatted(searchable.sql(), MAX_COUNTED);
    Optional<String> problem =
        problems.stream().filter(it -> !it.isWait()).map(Membership::problem).findFirst();
    var parameters = OwnerColumns.parameters(searchable, problem, run.id());
    List<String> others = Sql.query(connection, sql, row -> row.getString("run"), parameters);
    return new Alike(others.size(), others.subList(0, Math.min(MAX_LISTED, others.size())));
  }
}
