package io.signalbox.runtime.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.Turn;
import io.signalbox.runtime.storage.Columns;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * The table that is searched, filled with what a batch of the journal's rows says. It holds what
 * can be asked for; the details stay in the rows themselves.
 */
public final class EntryTable {
  /** The two numbers of an advisory lock. */
  private static final String FORGETTING = "7421, 0";

  private final List<Entry> entries = new ArrayList<>();
  private final Columns gone = new Columns(2);
  private boolean forgets;

  /** A run's row. */
  public void run(String id, long seq, Turn turn, String startedBy) {
    entries.addAll(Entries.ofRun(id, seq, turn, startedBy));
  }

  /** A row of any other kind. */
  public void other(String id, long seq, JsonNode turn) {
    entries.addAll(Entries.ofOther(id, seq, turn));
  }

  /** What a run did before the row that deletes it is no longer in the journal, nor here. */
  public void forget(String id, long seq) {
    gone.add(id, Long.toString(seq));
    forgets = true;
    entries.removeIf(entry -> entry.source().equals(id));
  }

  /** Until this transaction ends, no other one begins to drop entries, and none is at it. */
  public static void holdOffForgetting(Connection connection) throws SQLException {
    Sql.all(connection, "select pg_advisory_xact_lock_shared(" + FORGETTING + ")", _ -> true);
  }

  /** Drops what was stored of the deleted runs, once all who hold that off have ended. */
  public void dropForgotten(Connection connection) throws SQLException {
    if (forgets) {
      Sql.all(connection, "select pg_advisory_xact_lock(" + FORGETTING + ")", _ -> true);
      gone.execute(
          connection,
          "delete from audit_entry e using %s as gone (id, seq_nr)"
              + " where e.persistence_id = gone.id and e.seq_nr < cast(gone.seq_nr as bigint)");
    }
  }

  /** Writes the entries, in the caller's transaction; those that are there stay as they are. */
  public void store(Connection connection) throws SQLException {
    Columns rows = new Columns(11);
    for (Entry it : entries) {
      rows.add(
          it.source(),
          Long.toString(it.seq()),
          Integer.toString(it.place()),
          it.tenant(),
          it.at().toString(),
          it.about(),
          it.actor(),
          it.action(),
          it.target(),
          it.result(),
          it.rule());
    }
    rows.execute(
        connection,
        """
        insert into audit_entry (persistence_id, seq_nr, place, tenant, at, about, actor, action,
          target, result, rule)
        select id, cast(seq_nr as bigint), cast(place as int), tenant, cast(at as timestamptz),
          about, actor, action, target, result, rule
        from %s as row (id, seq_nr, place, tenant, at, about, actor, action, target, result, rule)
        on conflict do nothing
        """);
  }
}
