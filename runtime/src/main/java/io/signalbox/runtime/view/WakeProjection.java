package io.signalbox.runtime.view;

import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.storage.BulkRows;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Derives from an event batch when its entity must be woken even if no message arrives, and keeps
 * the wake-up table in line with that.
 */
final class WakeProjection {
  /**
   * A busy session waits for a model or tool and receives its reply, so an earlier wake-up would
   * only disturb it. After a crash it is still woken immediately.
   */
  static final Duration BUSY_SESSION_DELAY = Duration.ofSeconds(30);

  /**
   * A scheduled wake-up.
   *
   * @param seenAt the sequence number of the entity's last journal row
   * @param due absent if no wake-up is needed
   */
  record Wake(String kind, String entityId, long seenAt, Optional<Instant> due) {}

  static Wake of(String entityId, long sequenceNumber, RunEventBatch batch) {
    // An ended run may still have child runs to end, in which case it has a due time.
    return new Wake("run", entityId, sequenceNumber, batch.due());
  }

  static Wake of(String entityId, long sequenceNumber, SessionEventBatch batch) {
    Optional<Instant> due =
        batch.busy() ? Optional.of(batch.at().plus(BUSY_SESSION_DELAY)) : Optional.empty();
    return new Wake("session", entityId, sequenceNumber, due);
  }

  static void store(Connection connection, Collection<Wake> wakes) throws SQLException {
    BulkRows scheduled = new BulkRows();
    BulkRows cleared = new BulkRows();
    for (Wake wake : wakes) {
      wake.due()
          .ifPresentOrElse(
              due -> scheduled.add(wake.kind(), wake.entityId(), wake.seenAt(), due),
              () -> cleared.add(wake.kind(), wake.entityId()));
    }
    scheduled.execute(
        connection,
        """
        insert into wake (kind, entity_id, seen_at, due, next_check)
        select kind, entity_id, cast(seen_at as bigint), cast(due as timestamptz),
          cast(due as timestamptz)
        from %s as row (kind, entity_id, seen_at, due)
        on conflict (kind, entity_id) do update set seen_at = excluded.seen_at,
          due = excluded.due, next_check = excluded.next_check, attempts = 0
        """);
    cleared.execute(
        connection,
        "delete from wake where (kind, entity_id) in (select kind, entity_id from %s"
            + " as row (kind, entity_id))");
  }

  /**
   * Pings the runs that wait for consent, because one that preceded this batch woke none of them.
   */
  static void pingIfAwaitingConsent(Connection connection, Collection<RunViewRow> runs)
      throws SQLException {
    List<String> ids =
        runs.stream().filter(RunViewRow::awaitsConsent).map(it -> it.run().text()).toList();
    if (!ids.isEmpty()) {
      String sql = "update wake set next_check = now() where kind = 'run' and entity_id = any (?)";
      Sql.update(connection, sql, ids);
    }
  }
}
