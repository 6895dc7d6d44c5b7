package io.signalbox.runtime.modelcall.log;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.calllog.CallStart;
import io.signalbox.protocol.quota.ShareCharge;
import io.signalbox.runtime.audit.entry.AuditEntryExtractor;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A writer's calls that have no end: those in flight, and those that were counted as lost. */
record OpenCallTable(Connection connection, long writer) {
  private static final String PUT =
      """
      insert into call_open (writer, tenant, run, started_at, caller, team, end_user, target, entry)
      select ?, * from unnest(?, ?, cast(? as timestamptz[]), ?, ?, ?, ?, ?)
      """;

  static final String SILENT =
      """
      select id from call_writer w where id in (select writer from call_open)
        and seen_at < now() - ? * interval '1 millisecond'
        and (select true from call_stage where writer = w.id and last > w.applied limit 1) is null
      """;

  void put(List<StagedEntry> entries, StagedEntryCodec codec) throws SQLException {
    if (entries.isEmpty()) {
      return;
    }
    List<CallStart> starts = entries.stream().map(it -> it.call().start()).toList();
    List<Owner> owners = starts.stream().map(it -> it.caller().owner()).toList();
    Sql.update(
        connection,
        PUT,
        writer,
        Sql.column(starts, it -> it.run().tenant()),
        Sql.column(starts, it -> it.run().id()),
        Sql.column(starts, it -> it.at().truncatedTo(ChronoUnit.MICROS)),
        Sql.column(owners, Owner::principal),
        Sql.column(owners, it -> it.team().orElse(null)),
        Sql.column(owners, it -> it.endUser().orElse(null)),
        Sql.column(starts, it -> AuditEntryExtractor.truncate(it.target())),
        entries.stream().map(it -> codec.encode(it.withoutContent())).toArray(byte[][]::new));
  }

  /** Forgets these calls, and returns the charges of those that were counted as lost. */
  Map<RunId, List<ShareCharge>> remove(Collection<RunId> runs) throws SQLException {
    Map<RunId, List<ShareCharge>> lost = new HashMap<>();
    var ids = Sql.column(runs, RunId::id);
    String sql =
        """
        with ended as (delete from call_open where writer = ? and run = any (?))
        select tenant, run, charges from call_lost where writer = ? and run = any (?)
        """;
    Sql.RowHandler collect =
        row ->
            lost.put(
                new RunId(row.getString("tenant"), row.getString("run")),
                List.of(Sql.json(row, "charges", ShareCharge[].class)));
    Sql.forEach(connection, sql, collect, writer, ids, writer, ids);
    return lost;
  }

  /** Removes some of the calls in flight, and returns their entries. */
  List<byte[]> take(int max) throws SQLException {
    String sql =
        "delete from call_open where (run, tenant) in (select run, tenant from call_open where writer = ? limit ?) returning entry";
    return Sql.query(connection, sql, row -> row.getBytes("entry"), writer, max);
  }

  void markLost(StagedEntry entry) throws SQLException {
    String sql = "insert into call_lost (writer, tenant, run, charges) values (?, ?, ?, ?)";
    String charges = Json.tree(entry.charges()).toString();
    Sql.update(connection, sql, writer, entry.run().tenant(), entry.run().id(), charges);
  }

  void unmarkLost(RunId run) throws SQLException {
    Sql.update(connection, "delete from call_lost where writer = ? and run = ?", writer, run.id());
  }

  /** Returns the writers with calls in flight that have been silent for this long. */
  static List<Long> findSilentWriters(Connection connection, Duration silence) throws SQLException {
    return Sql.query(connection, SILENT, row -> row.getLong("id"), silence.toMillis());
  }
}
