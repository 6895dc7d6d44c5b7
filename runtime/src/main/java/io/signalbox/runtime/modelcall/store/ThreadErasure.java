package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Finds the runs of a thread that is to be erased, and removes their content from it. */
public record ThreadErasure(ContentKeyStore keys, Connection connection) {
  /** Runs that cannot be erased yet come last, so that they never hold up the others. */
  private static final String RUNS =
      """
      select r.run, exists (select 1 from legal_hold h where h.tenant = ?
          and h.namespace in ('', '%s') and h.run in ('', r.run)) as held,
        v.ended_at is not null or not exists (select 1 from event_journal j
          where j.persistence_id = 'run|' || ? || '|' || r.run
          union all select 1 from call_open o where o.run = r.run) as idle
      from (select substr(run, strpos(run, '|') + 1) as run from model_request where thread = ?
        union select run from model_call
        where thread = ? and run is not null and response is not null) r
      left join run_view v on v.tenant = ? and v.id = r.run
      order by held, idle desc, r.run limit ?
      """
          .formatted(MessageOrigin.SYSTEM_NAMESPACE);

  /**
   * A run that has content in the thread.
   *
   * @param isHeld whether a legal hold covers it
   * @param isIdle whether it is known to have ended, or has never started
   */
  public record ThreadRun(RunId id, boolean isHeld, boolean isIdle) {}

  /** A thread's id and some of its runs. */
  public record FoundThread(String id, List<ThreadRun> runs) {
    public FoundThread {
      runs = List.copyOf(runs);
    }
  }

  /** Finds a thread by its id, or by a name that only one caller uses. */
  public Optional<FoundThread> find(String tenant, String idOrName, int maxRuns)
      throws SQLException {
    var visibility = new CallLog.Visibility(tenant, Optional.empty());
    Optional<ThreadRow> thread = ThreadRow.find(connection, visibility, idOrName, Optional.empty());
    if (thread.isEmpty()) {
      return Optional.empty();
    }
    UUID id = thread.get().id();
    Sql.RowMapper<ThreadRun> mapper =
        row ->
            new ThreadRun(
                new RunId(tenant, row.getString("run")),
                row.getBoolean("held"),
                row.getBoolean("idle"));
    List<ThreadRun> runs =
        Sql.query(connection, RUNS, mapper, tenant, tenant, id, id, tenant, maxRuns);
    return Optional.of(new FoundThread(ThreadDigests.format(id), runs));
  }

  /** Removes the content that only these runs refer to, and any thread that is then empty. */
  public void removeContent(String tenant, List<String> runs) throws SQLException {
    new ThreadPruner(connection, keys).erase(tenant, runs);
  }
}
