package io.signalbox.runtime.calllog;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.thread.CallLogBarrier;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import java.util.UUID;

/** Finds a logged call by the id of its run. {@link CallLogBarrier} makes recent calls visible. */
public final class LoggedCallReader {
  /** One statement reads both places, so that it cannot miss a call that is just ending. */
  private static final String FIND =
      """
      select j.event_payload as bytes, j.persistence_id as chain, c.log_secret from model_call c
      join event_journal_live j on j.persistence_id = 'calls|' || c.tenant || '|' || c.log_chain
        and j.sequence_number = c.log_row
      where c.tenant = ? and c.run = ?
      union all select entry, null, null from call_open where tenant = ? and run = ?
      """;

  private LoggedCallReader() {}

  /** Returns the call, which may be in flight. The content of an erased call appears as erased. */
  public static Optional<LoggedCall> find(Connection connection, ContentKeyStore keys, RunId run)
      throws SQLException {
    Sql.forceCustomPlans(connection);
    return Sql.first(
            connection,
            FIND,
            row -> read(connection, keys, run, row),
            run.tenant(),
            run.id(),
            run.tenant(),
            run.id())
        .flatMap(it -> it);
  }

  private static Optional<LoggedCall> read(
      Connection connection, ContentKeyStore keys, RunId run, ResultSet row) throws SQLException {
    byte[] bytes = row.getBytes("bytes");
    Optional<String> chain = Sql.optionalText(row, "chain");
    if (chain.isEmpty()) {
      return Optional.of(StagedEntryCodec.decode(bytes, keys).call());
    }
    Optional<ContentCipher> chainKey = keys.of(connection, chain.get());
    return Sql.parseJson(new String(bytes, StandardCharsets.UTF_8), CallChainRow.class)
        .find(
            run,
            Optional.ofNullable(row.getObject("log_secret", UUID.class))
                .map(it -> CallChainRow.key(chainKey, it)));
  }
}
