package io.signalbox.incidents.repair;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.CaseFormat;
import com.google.common.collect.Sets;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.incidents.diagnosis.DiagnosisQuery;
import io.signalbox.incidents.diagnosis.RetryPreview;
import io.signalbox.incidents.diagnosis.RunWork;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.view.OwnerColumns;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which runs a repair leaves out because their work may no longer be wanted. A dry run and
 * a repair use the same rules. It compares digests in memory, and stores none. Methods block.
 */
final class RepairPlanner {
  private static final int MAX_OTHERS = 10_000;

  private static final String COLUMNS =
      "id, namespace, workflow, owner, owner_team, end_user, status, started_at, ended_at,"
          + " case when labels ->> 'schedule' is not null then labels ->> 'due' end as due";

  private static final String CANDIDATES =
      """
      select %s, failed_at from run_view left join (select coalesce(top_run, run) as id, max(at) as failed_at
        from problem_occurrence where problem = ? group by 1) o using (id)
      where tenant = ? and id = any (?) order by id = any (?), started_at, id
      """
          .formatted(COLUMNS);

  /**
   * The later runs of the same workflows, and the problem's runs that an earlier repair finished.
   */
  private static final String OTHERS =
      """
      with first as (select tenant, namespace, workflow, min(started_at) as at from run_view
        where tenant = ? and id = any (?) group by 1, 2, 3)
      select %s, null as failed_at from (
        select v.* from first f, lateral (select * from run_view where (tenant, namespace, workflow) = (f.tenant, f.namespace, f.workflow)
          and started_at >= f.at and id not in (select unnest(cast(? as text[]))) order by started_at limit ?) v
        union all select v.* from first f join run_view v using (tenant, namespace, workflow)
        where v.id in (select coalesce(top_run, run) from problem_occurrence where problem = ?)
          and v.started_at < f.at and coalesce(v.ended_at, now()) > f.at) r
      where labels ->> 'signalbox.replay' is null order by started_at limit ?
      """
          .formatted(COLUMNS);

  /** Why a run is left out, although it could be repaired. */
  enum Omission {
    EXCLUDED("The request has excluded it."),
    DISMISSED("A person has dismissed it, or it belongs to an earlier outage that was resolved."),
    REJECTED("A person has rejected its request, or the same request of another run."),
    OTHER_FAULT("It has another fault now. Repair it through the problem of that fault."),
    DUPLICATE("Another run has made the same write or will make it, or has the same input.");

    private final String reason;

    Omission(String reason) {
      this.reason = reason;
    }

    String reason() {
      return reason;
    }

    @JsonValue
    String text() {
      return CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.LOWER_CAMEL, name());
    }
  }

  /**
   * A run as the list of runs has it.
   *
   * @param finishedAt when it completed; the latest time if it is alive, and the earliest if it
   *     failed
   * @param failedAt the time of its latest occurrence in the problem
   * @param due the time for which a schedule started it, which takes the place of an input
   */
  record Run(
      String id,
      String namespace,
      String workflow,
      Owner owner,
      Instant startedAt,
      Instant finishedAt,
      Optional<Instant> failedAt,
      Optional<String> due) {
    private static Run read(ResultSet row) throws SQLException {
      boolean isCompleted = row.getString("status").equals("completed");
      return new Run(
          row.getString("id"),
          row.getString("namespace"),
          row.getString("workflow"),
          OwnerColumns.read(row),
          Sql.instant(row, "started_at"),
          Sql.optionalInstant(row, "ended_at")
              .map(it -> isCompleted ? it : Instant.MIN)
              .orElse(Instant.MAX),
          Sql.optionalInstant(row, "failed_at"),
          Sql.optionalText(row, "due"));
    }
  }

  /** The decision on one run, with the run whose work it would repeat. */
  record Entry(Run run, RetryPreview preview, Optional<Omission> omission, Optional<Run> twin) {}

  /**
   * The decisions on the runs that could be checked, oldest first.
   *
   * @param isCompared whether every other run was searched for equal writes
   */
  record Plan(List<Entry> entries, boolean isCompared) {}

  /** Receives a run's input and the writes that it would send, which the plan does not keep. */
  @FunctionalInterface
  interface WriteListener {
    void accept(Run run, JsonNode input, List<RunWork.Write> writes);
  }

  /** Teams have their own work, so equal writes of different teams are different. */
  private record Key(Optional<String> team, String digest) {}

  private record Claim(Run run, Instant at) {
    Claim later(Claim next) {
      return next.at().isAfter(at) ? next : this;
    }
  }

  /** A run with the keys of its work, and the key of its input if that has a value. */
  private record Checked(Entry entry, Set<Key> keys, Optional<Key> input) {}

  private final RepairStore store;
  private final ContentKeyStore keys;
  private final Repair repair;
  private final Map<Key, Claim> claims = new HashMap<>();
  private final Map<Key, Claim> rejections = new HashMap<>();

  /** The children of the repair's runs, whose writes are those of their parents. */
  private final Set<String> children = new HashSet<>();

  RepairPlanner(RepairStore store, ContentKeyStore keys, Repair repair) {
    this.store = store;
    this.keys = keys;
    this.repair = repair;
  }

  /**
   * Decides on the runs. Of several with the same write, the oldest is kept. An excluded run keeps
   * that place, so that excluding it does not send its twin instead.
   *
   * @param mayContinue is asked before each run is read
   */
  Plan plan(
      Collection<String> ids,
      Set<String> dismissed,
      Function<RunId, RetryPreview> inspect,
      WriteListener listener,
      BooleanSupplier mayContinue) {
    Set<String> omitted = Sets.difference(dismissed, repair.selection().included());
    Object[] values = {repair.problem(), repair.tenant(), List.copyOf(ids), List.copyOf(omitted)};
    List<Checked> checked = new ArrayList<>();
    Set<String> compared = new HashSet<>();
    for (Run run : store.query(CANDIDATES, Run::read, values)) {
      if (!mayContinue.getAsBoolean()) {
        break;
      }
      checked.add(check(run, inspect.apply(idOf(run)), omitted.contains(run.id()), listener));
      if (!omitted.contains(run.id())) {
        compared.add(run.id());
      }
    }
    boolean isCompared =
        repair.selection().resendsEqual() || claimForOthers(List.copyOf(compared), mayContinue);
    return new Plan(checked.stream().map(this::decide).toList(), isCompared);
  }

  private Checked check(
      Run run, RetryPreview preview, boolean isDismissed, WriteListener listener) {
    boolean isSkipped = preview.reason().isPresent();
    Optional<RunWork> found = readWork(run);
    if (found.isEmpty()) {
      var unread = isSkipped ? preview : RetryPreview.skip(run.id(), "Its history cannot be read.");
      return new Checked(
          new Entry(run, unread, Optional.empty(), Optional.empty()), Set.of(), Optional.empty());
    }
    RunWork work = found.get();
    var unsent =
        work.unsent().entrySet().stream()
            .filter(it -> isSkipped || preview.sends().contains(it.getValue().call()))
            .toList();
    listener.accept(run, work.input(), unsent.stream().map(Map.Entry::getValue).toList());
    Set<Key> ofWrites =
        unsent.stream()
            .filter(it -> it.getValue().hasValue())
            .flatMap(it -> keysOf(run, work, it.getKey()))
            .collect(Collectors.toSet());
    // A run that failed before any write with arguments is known only by its input.
    Set<Key> own = ofWrites.isEmpty() ? Set.of(keyOfInput(run, work)) : ofWrites;
    Optional<Omission> omission =
        isDismissed ? Optional.of(Omission.DISMISSED) : findOmission(run, work);
    if (!isDismissed) {
      children.addAll(work.children());
      work.made()
          .forEach(
              (digest, at) ->
                  keysOf(run, work, digest)
                      .filter(it -> !own.contains(it))
                      .forEach(it -> claim(it, run, at)));
      // The doubt or the rejection that stops this run also applies to its twins.
      if (isSkipped || omission.isPresent()) {
        own.forEach(it -> claim(it, run, Instant.MAX));
      }
    }
    Optional<Key> input = Optional.of(keyOfInput(run, work)).filter(_ -> work.hasInput());
    return new Checked(new Entry(run, preview, omission, Optional.empty()), own, input);
  }

  private Optional<Omission> findOmission(Run run, RunWork work) {
    if (repair.selection().included().contains(run.id())) {
      return Optional.empty();
    }
    return work.isRejected()
        ? Optional.of(Omission.REJECTED)
        : run.failedAt().filter(work::hasOtherFault).map(_ -> Omission.OTHER_FAULT);
  }

  /** Returns whether all other runs were read. */
  private boolean claimForOthers(List<String> ids, BooleanSupplier mayContinue) {
    Object[] values = {repair.tenant(), ids, ids, MAX_OTHERS, repair.problem(), MAX_OTHERS};
    List<Run> others = store.query(OTHERS, Run::read, values);
    boolean isComplete = others.size() < MAX_OTHERS;
    for (Run run : others.stream().filter(it -> !children.contains(it.id())).toList()) {
      if (!mayContinue.getAsBoolean()) {
        return false;
      }
      Optional<RunWork> work = readWork(run);
      isComplete &= work.isPresent();
      work.ifPresent(it -> claimForOther(run, it));
    }
    return isComplete;
  }

  private void claimForOther(Run run, RunWork work) {
    work.made()
        .forEach((digest, at) -> keysOf(run, work, digest).forEach(it -> claim(it, run, at)));
    claim(keyOfInput(run, work), run, run.finishedAt());
    work.rejected()
        .forEach(
            (digest, at) ->
                keysOf(run, work, digest)
                    .forEach(it -> rejections.merge(it, new Claim(run, at), Claim::later)));
    if (work.isRejected()) {
      rejections.merge(keyOfInput(run, work), new Claim(run, run.startedAt()), Claim::later);
    }
  }

  private Entry decide(Checked checked) {
    Entry entry = checked.entry();
    Run run = entry.run();
    Repair.Selection selection = repair.selection();
    if (entry.preview().reason().isPresent()) {
      return new Entry(run, entry.preview(), Optional.empty(), Optional.empty());
    }
    if (entry.omission().isPresent()) {
      return entry;
    }
    Optional<Run> twin = findTwin(run, checked.keys().stream(), claims);
    if (twin.isPresent()) {
      return new Entry(run, entry.preview(), Optional.of(Omission.DUPLICATE), twin);
    }
    Optional<Run> rejected =
        findTwin(run, Stream.concat(checked.keys().stream(), checked.input().stream()), rejections);
    if (rejected.isPresent()) {
      return new Entry(run, entry.preview(), Optional.of(Omission.REJECTED), rejected);
    }
    checked.keys().forEach(it -> claim(it, run, Instant.MAX));
    var excluded =
        Optional.of(Omission.EXCLUDED).filter(_ -> selection.excluded().contains(run.id()));
    return new Entry(run, entry.preview(), excluded, Optional.empty());
  }

  /** A write that was made or rejected before this run began belongs to other work. */
  private Optional<Run> findTwin(Run run, Stream<Key> own, Map<Key, Claim> others) {
    Repair.Selection selection = repair.selection();
    return own.flatMap(it -> Optional.ofNullable(others.get(it)).stream())
        .filter(it -> it.at().isAfter(run.startedAt()))
        .map(Claim::run)
        .findFirst()
        .filter(_ -> !selection.resendsEqual() && !selection.included().contains(run.id()));
  }

  private void claim(Key key, Run run, Instant at) {
    claims.merge(key, new Claim(run, at), Claim::later);
  }

  private static Key keyOf(Run run, String digest) {
    return new Key(run.owner().team(), digest);
  }

  private static Stream<Key> keysOf(Run run, RunWork work, String digest) {
    return work.withOriginals(digest).stream().map(it -> keyOf(run, it));
  }

  private static Key keyOfInput(Run run, RunWork work) {
    return keyOf(
        run,
        String.join(
            " ",
            work.inputDigest(),
            run.due().orElse(""),
            run.namespace(),
            run.workflow(),
            run.owner().endUser().orElse("")));
  }

  private RunId idOf(Run run) {
    return new RunId(repair.tenant(), run.id());
  }

  /** Returns nothing if the history is too long or damaged. */
  private Optional<RunWork> readWork(Run run) {
    try {
      return Optional.of(
          store
              .database()
              .callOrRefuse(it -> RunWork.read(new DiagnosisQuery(it, keys), idOf(run))));
    } catch (RuntimeException e) {
      if (RepairWorker.isTemporary(ProblemMapper.toProblem(e))) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
