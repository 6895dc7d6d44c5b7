package io.signalbox.runtime.view;

import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionOwners;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.view.Views;
import io.signalbox.runtime.storage.BulkRows;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Maintains and queries the list of each agent's sessions. Erased sessions are excluded. */
final class SessionListProjection {
  private final Map<SessionId, SessionEventBatch> latestBatches = new HashMap<>();

  /** The replay that sent a session's newest message, or the empty string for a real message. */
  private final Map<SessionId, String> replays = new HashMap<>();

  private final Map<SessionId, Owner> owners = new HashMap<>();

  void add(SessionId session, SessionEventBatch batch) {
    for (SessionEvent event : batch.facts()) {
      if (event instanceof SessionEvent.SessionErased) {
        owners.remove(session);
      }
      SessionOwners.of(session, event).ifPresent(it -> owners.putIfAbsent(session, it));
      if (event instanceof SessionEvent.MessageReceived it) {
        var replay = it.origin().flatMap(MessageOrigin::replay);
        replays.put(session, replay.map(ReplayMode.ModelTarget::replay).orElse(""));
      }
    }
    latestBatches.put(session, batch);
  }

  void store(Connection connection) throws SQLException {
    BulkRows active = new BulkRows();
    BulkRows halted = new BulkRows();
    BulkRows erased = new BulkRows();
    latestBatches.forEach(
        (it, batch) -> {
          halted.add(it.tenant(), it.agent(), it.session(), batch.halted(), batch.at());
          if (batch.facts().stream().anyMatch(SessionEvent.SessionErased.class::isInstance)) {
            erased.add(it.tenant(), it.agent(), it.session());
          } else {
            Optional<Owner> owner = Optional.ofNullable(owners.get(it));
            active.add(
                it.tenant(),
                it.agent(),
                it.session(),
                batch.at(),
                replays.get(it),
                owner.map(Owner::principal),
                owner.flatMap(Owner::team),
                owner.flatMap(Owner::endUser));
          }
        });
    // A stored owner remains, but its next message supplies the team that a fork does not record.
    active.execute(
        connection,
        """
        insert into session_view as s (tenant, agent, id, last_at, replay, owner, owner_team, end_user)
        select tenant, agent, id, cast(at as timestamptz), replay, owner, team, end_user
        from %s as row (tenant, agent, id, at, replay, owner, team, end_user)
        on conflict (tenant, agent, id) do update set last_at = excluded.last_at, replay = coalesce(excluded.replay, s.replay),
          owner = case when s.owner = 'administrators' and excluded.owner is not null then null else s.owner end,
          owner_team = case when s.owner = excluded.owner then excluded.owner_team else s.owner_team end,
          end_user = case when s.owner = excluded.owner then excluded.end_user else s.end_user end
        """);
    halted.execute(
        connection,
        """
        with now as (select * from %s as row (tenant, agent, id, why, at)),
        going as (delete from halted_session where (tenant, agent, id) in (select tenant, agent, id from now where why is null))
        insert into halted_session select tenant, agent, id, why, cast(at as timestamptz) from now where why is not null
        on conflict (tenant, agent, id) do update set why = excluded.why
        """);
    erased.execute(
        connection, "delete from session_view where (tenant, agent, id) in (select * from %s)");
  }

  static Views.Sessions page(
      Connection connection, Views.SessionFilter query, int limit, Optional<String> cursor)
      throws SQLException {
    PageQuery page = new PageQuery("session_view", "last_at", query.tenant());
    page.where("agent = ?", query.agent());
    Visibility visibility = query.visibility();
    page.where(OwnerColumns.SQL.listed(visibility));
    if (query.owner().isPresent()) {
      page.where(OwnerColumns.SQL.principal() + " = ?", query.owner().get().principal());
      query.owner().get().endUser().ifPresent(it -> page.where("end_user = ?", it));
    } else if (visibility.ignoresOwners()) {
      // These are the sessions that the caller reaches by their names alone, and its end users'.
      page.where("(strpos(id, '~') = 0 or owner = ?)", visibility.caller().principal());
    }
    if (!query.withReplays()) {
      page.where("coalesce(replay, '') = ''");
    }
    return page.read(
        connection,
        "split_part(id, '~', 1) as name, nullif(replay, '') as replay, " + OwnerColumns.NAMES,
        limit,
        cursor,
        row ->
            new Views.SessionRow(
                row.getString("name"),
                Sql.instant(row, "last_at"),
                Sql.optionalText(row, "replay"),
                OwnerColumns.read(row)),
        (items, next, _) -> new Views.Sessions(items, next));
  }
}
