package io.signalbox.runtime.view;

import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.TeamNames;
import io.signalbox.runtime.storage.BulkRows;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Gives owners to the rows of run_view and session_view that an earlier version wrote, before or
 * during an upgrade. Each step handles a few rows and skips locked ones, so it never waits.
 */
final class OwnerBackfill {

  private static final int MAX_RUNS = 2_000;
  private static final int MAX_SESSIONS = 200;

  /** A fork begins with the rows of its source, but belongs to the principal that forked it. */
  private static final String RUNS =
      """
      with found as (
        select r.tenant, r.id, coalesce(
            (select actor from audit_entry e
              where e.persistence_id = 'run|' || r.tenant || '|' || r.id and e.action = 'run.forked'
              order by e.seq_nr desc limit 1),
            (select nullif(started_by, '') from entity_head h
              where h.persistence_id = 'run|' || r.tenant || '|' || r.id),
            ?) as principal
        from run_view r where r.owner is null limit ? for update of r skip locked)
      update run_view v set owner = f.principal, owner_team = substring(f.principal from ?)
      from found f where v.tenant = f.tenant and v.id = f.id
      """;

  private OwnerBackfill() {}

  /** Fills some rows, and returns whether more are probably left. */
  static boolean fillNext(Connection connection) throws SQLException {
    // With "exists" and outdated statistics, PostgreSQL would scan the tables instead of their
    // indexes.
    boolean hasWork =
        Sql.single(
            connection,
            "select coalesce((select min(tenant) from run_view where owner is null),"
                + " (select min(tenant) from session_view where owner is null)) is not null as found",
            row -> row.getBoolean("found"));
    if (!hasWork) {
      return false;
    }
    int runs =
        Sql.update(
            connection, RUNS, Owner.ADMINISTRATORS.principal(), MAX_RUNS, TeamNames.IN_PRINCIPAL);
    List<SessionId> sessions =
        Sql.query(
            connection,
            "select tenant, agent, id from session_view where owner is null limit ? for update skip locked",
            row ->
                new SessionId(row.getString("tenant"), row.getString("agent"), row.getString("id")),
            MAX_SESSIONS);
    BulkRows rows = new BulkRows(6);
    for (SessionId it : sessions) {
      Owner owner = JdbcSessionJournals.findOwner(connection, it).orElse(Owner.ADMINISTRATORS);
      rows.add(
          it.tenant(),
          it.agent(),
          it.session(),
          owner.principal(),
          owner.team().orElse(null),
          owner.endUser().orElse(null));
    }
    rows.execute(
        connection,
        """
        update session_view s set owner = row.owner, owner_team = row.team, end_user = row.end_user
        from %s as row (tenant, agent, id, owner, team, end_user)
        where (s.tenant, s.agent, s.id) = (row.tenant, row.agent, row.id)
        """);
    return runs == MAX_RUNS || sessions.size() == MAX_SESSIONS;
  }
}
