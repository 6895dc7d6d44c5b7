package io.signalbox.runtime.view;

import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.view.Views.Change;
import io.signalbox.protocol.view.Views.Changed;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.VisibilitySql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lists what has changed since a journal position, as the views show it now. A position consists of
 * the transaction id and the ordering of the last row before it.
 */
final class ChangeFeed {
  private static final Pattern POSITION = Pattern.compile("(\\d{1,19})-(\\d{1,18})");
  private static final int MAX_ROWS = 2_000;

  private static final String CURRENT_POSITION =
      "select cast(xid as text) || '-' || ordering as position from view_offset where name = 'views'";
  private static final String AHEAD =
      "select true from view_offset where name = 'views' and (xid, ordering) < (cast(? as xid8), ?)";

  private static final String SINCE =
      """
      select cast(j.xid as text) || '-' || j.ordering as position, j.persistence_id
      from event_journal_live j, view_offset o
      where o.name = 'views' and (j.xid, j.ordering) > (cast(? as xid8), ?)
        and (j.xid, j.ordering) <= (o.xid, o.ordering)
      order by j.xid, j.ordering limit ?
      """;
  private static final String RUNS =
      "select 'run' as kind, id, status, namespace from run_view"
          + " where tenant = ? and id = any (?) and not hidden and %s";
  private static final String APPROVALS =
      "select 'approval' as kind, a.id, a.status, r.namespace from approval_view a"
          + " join run_view r on r.tenant = a.tenant and r.id = a.run"
          + " where a.tenant = ? and a.run = any (?) and %s order by a.requested_at desc limit 500";

  private static final String BUSY =
      "select distinct split_part(entity_id, '|', 2) as agent from wake"
          + " where kind = 'session' and split_part(entity_id, '|', 1) = ?"
          + " and split_part(entity_id, '|', 2) = any (?)";

  static Changed since(Connection connection, Principal by, Optional<String> after)
      throws SQLException {
    if (after.isEmpty()) {
      List<String> current =
          Sql.query(connection, CURRENT_POSITION, row -> row.getString("position"));
      return new Changed(List.of(), current.isEmpty() ? "0-0" : current.getFirst());
    }
    Matcher position = POSITION.matcher(after.get());
    if (!position.matches()) {
      throw PageQuery.invalid("/after", "is not a position in this stream");
    }
    if (Sql.exists(connection, AHEAD, position.group(1), Long.parseLong(position.group(2)))) {
      // A failover has lost this position, so every change up to it would be skipped.
      return since(connection, by, Optional.empty());
    }
    String tenant = by.tenant();
    Visibility visibility = Visibility.of(by);
    String[] last = {after.get()};
    Set<String> runs = new LinkedHashSet<>();
    List<SessionId> sessions = new ArrayList<>();
    Sql.forEach(
        connection,
        SINCE,
        row -> {
          last[0] = row.getString("position");
          String[] id = row.getString("persistence_id").split("\\|", 4);
          if (id.length > 2 && id[1].equals(tenant)) {
            switch (id[0]) {
              case "run" -> runs.add(id[2]);
              case "session" -> sessions.add(new SessionId(tenant, id[2], id[3]));
              default -> {} // Other entities are internal to the gateway.
            }
          }
        },
        position.group(1),
        Long.parseLong(position.group(2)),
        MAX_ROWS);
    List<Change> changes = new ArrayList<>();
    if (!runs.isEmpty()) {
      changes.addAll(read(connection, RUNS, tenant, runs, OwnerColumns.SQL.listed(visibility)));
      changes.addAll(read(connection, APPROVALS, tenant, runs, ApprovalQueries.visibleTo(by, "a")));
    }
    List<String> agents = findAgents(connection, tenant, sessions, visibility);
    if (!agents.isEmpty()) {
      List<String> busy =
          Sql.query(connection, BUSY, row -> row.getString("agent"), tenant, agents);
      agents.forEach(
          it ->
              changes.add(
                  new Change("agent", it, busy.contains(it) ? "busy" : "idle", Optional.empty())));
    }
    return new Changed(changes, last[0]);
  }

  /** Returns the agents of those sessions that the caller sees. */
  private static List<String> findAgents(
      Connection connection, String tenant, List<SessionId> sessions, Visibility visibility)
      throws SQLException {
    if (sessions.isEmpty() || visibility.ignoresOwners()) {
      return sessions.stream().map(SessionId::agent).distinct().toList();
    }
    VisibilitySql.Condition listed = OwnerColumns.SQL.listed(visibility);
    var agents = Sql.column(sessions, SessionId::agent);
    return Sql.query(
        connection,
        "select distinct agent from session_view join unnest(cast(? as text[]), cast(? as text[])) changed (agent, id) using (agent, id) where tenant = ? and "
            + listed.sql(),
        row -> row.getString("agent"),
        OwnerColumns.parameters(listed, agents, Sql.column(sessions, SessionId::session), tenant));
  }

  private static List<Change> read(
      Connection connection,
      String sql,
      String tenant,
      Set<String> runs,
      VisibilitySql.Condition visible)
      throws SQLException {
    Sql.RowMapper<Change> mapper =
        row ->
            new Change(
                row.getString("kind"),
                row.getString("id"),
                row.getString("status"),
                Optional.of(row.getString("namespace")));
    Object[] parameters = OwnerColumns.parameters(visible, tenant, runs);
    return Sql.query(connection, sql.formatted(visible.sql()), mapper, parameters);
  }
}
