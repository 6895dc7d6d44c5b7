package io.signalbox.runtime.view;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.blob.Weight;
import io.signalbox.protocol.run.Turn;
import io.signalbox.protocol.view.Diagnosis;
import io.signalbox.protocol.view.Diagnosis.Difference;
import io.signalbox.protocol.view.Diagnosis.State;
import io.signalbox.protocol.view.ViewQuery.Diagnose;
import io.signalbox.protocol.view.ViewQuery.Reply;
import io.signalbox.runtime.diagnosis.Diagnosing;
import io.signalbox.runtime.diagnosis.Past;
import io.signalbox.runtime.run.Begun;
import io.signalbox.runtime.seal.ContentKeys;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/**
 * Loads the inputs of a diagnosis: the run's journal, its definition and the journal of a
 * successful run.
 */
final class Diagnoses {
  /**
   * The limit on the stored size of one run's rows, whose values are all held in memory at once.
   */
  private static final long MOST_BYTES = 32 << 20;

  /**
   * The limit on the heap size of those values. Small values take many times the size of their
   * text.
   */
  private static final long MOST_HELD = 64 << 20;

  private static final int PAGE = 2_000;

  private static final TypeReference<JsonNode> TREE = new TypeReference<>() {};
  private static final String DEFINITION =
      "select body from resource where tenant = ? and kind = 'workflow' and digest = ? limit 1";
  private static final String GOOD =
      """
      select g.id from run_view r
      join run_view g on g.tenant = r.tenant and g.namespace = r.namespace
        and g.workflow = r.workflow and g.status = 'completed' and g.started_at < r.started_at
      where r.tenant = ? and r.id = ? order by g.started_at desc limit 1
      """;

  /** Finds the policies and agents that changed between the two runs. */
  private static final String CHANGED =
      """
      select c.kind, c.name, coalesce(w.version, 'none'), c.version, w.body ->> 'model',
        c.body ->> 'model'
      from resource c
      left join lateral (
        select o.version, o.body from resource o
        where o.tenant = c.tenant and o.kind = c.kind and o.namespace = c.namespace
          and o.name = c.name and o.ordinal < c.ordinal
        order by o.ordinal desc limit 1) w on true
      where c.tenant = ? and c.kind in ('policy', 'agent')
        and c.created_at > ? and c.created_at <= ?
      order by c.ordinal desc limit 10
      """;

  private final Connection connection;
  private final ContentKeys keys;

  Diagnoses(Connection connection, ContentKeys keys) {
    this.connection = connection;
    this.keys = keys;
  }

  /** Returns the diagnosis, or nothing if the run is unknown. */
  Optional<Reply> of(Diagnose query) throws SQLException {
    RunId run = query.run();
    RunJournal journal = new RunJournal(connection, keys, run);
    Past past = new Past();
    long row = 1;
    long held = 0;
    for (List<Turn> next = journal.turns(row, PAGE);
        !next.isEmpty();
        next = journal.turns(row, PAGE)) {
      held += Weight.resident(next);
      if (journal.bytes() > MOST_BYTES
          || held > MOST_HELD) { // A diagnosis of part of the history would be misleading.
        return Optional.of(
            new Reply.Refused(
                new Refusal.Conflict("The run's history is too long for a diagnosis.")
                    .withCode(ErrorCode.LIMIT_EXCEEDED)));
      }
      if (row == 1 && next.getFirst().firstSeq() > 1) {
        return Optional.empty(); // The run was deleted, or its archive was detached.
      }
      next.forEach(past::take);
      row += next.size();
    }
    if (past.begun().isEmpty()) {
      return Optional.empty();
    }
    Begun begun = past.begun().get();
    Diagnosis found =
        Diagnosing.of(
            past, definition(run, begun.digest()), Failures.alike(connection, run), query.now());
    if (found.state() == State.FAILED || found.state() == State.STUCK) {
      String task = found.causes().getFirst().task();
      List<Turn> good = good(run, task);
      if (!good.isEmpty()) {
        found =
            found
                .and(Diagnosing.differs(past, good, task))
                .and(changed(run.tenant(), good.getFirst().at(), begun.at()));
      }
    }
    return Optional.of(new Reply.Diagnosed(found));
  }

  /**
   * Returns the key batches of the workflow's last successful run before this one. The list is
   * empty if there is none.
   */
  private List<Turn> good(RunId run, String task) throws SQLException {
    List<String> ids = texts(GOOD, run.tenant(), run.id());
    return ids.isEmpty()
        ? List.of()
        : new RunJournal(connection, keys, new RunId(run.tenant(), ids.getFirst())).landmarks(task);
  }

  private List<Difference> changed(String tenant, Instant good, Instant now) throws SQLException {
    return Rows.all(
        connection,
        CHANGED,
        statement -> {
          statement.setString(1, tenant);
          statement.setObject(2, good.atOffset(ZoneOffset.UTC));
          statement.setObject(3, now.atOffset(ZoneOffset.UTC));
        },
        row -> {
          String what = row.getString(1) + " " + row.getString(2);
          String was = row.getString(5);
          String is = row.getString(6);
          return was != null && is != null && !was.equals(is)
              ? new Difference("model of " + what, was, is)
              : new Difference(what, "version " + row.getString(3), "version " + row.getString(4));
        });
  }

  private JsonNode definition(RunId run, String digest) throws SQLException {
    List<String> found = texts(DEFINITION, run.tenant(), digest);
    return found.isEmpty() ? MissingNode.getInstance() : Rows.json(found.getFirst(), TREE);
  }

  private List<String> texts(String sql, String tenant, String id) throws SQLException {
    return Rows.all(
        connection,
        sql,
        statement -> {
          statement.setString(1, tenant);
          statement.setString(2, id);
        },
        row -> row.getString(1));
  }
}
