package io.signalbox.runtime.modelcall.log;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.store.CallLogBarrier;
import io.signalbox.runtime.storage.Sql;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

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
    Sql.RowMapper<Optional<LoggedCall>> mapper = row -> read(connection, keys, run, row);
    return Sql.first(connection, FIND, mapper, run.tenant(), run.id(), run.tenant(), run.id())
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
    var secret = Optional.ofNullable(row.getObject("log_secret", UUID.class));
    return Sql.parseJson(new String(bytes, StandardCharsets.UTF_8), CallChainRow.class)
        .find(run, secret.map(it -> CallChainRow.key(chainKey, it)));
  }

  /** Returns a tenant's calls in flight, apart from those whose entries cannot be read. */
  public static List<LoggedCall> findInFlight(
      Connection connection, ContentKeyStore keys, String tenant) throws SQLException {
    List<LoggedCall> calls = new ArrayList<>();
    Sql.RowHandler collect =
        row ->
            UnreadableRows.read(
                    "call_open",
                    row.getString("run"),
                    () -> StagedEntryCodec.decode(row.getBytes("entry"), keys).call())
                .ifPresent(calls::add);
    Sql.forEach(connection, "select run, entry from call_open where tenant = ?", collect, tenant);
    return calls;
  }

  /** Returns whether a journal is a chain of the call log. */
  public static boolean isChain(String persistenceId) {
    return persistenceId.startsWith("calls|");
  }

  /** Returns the calls in a row of a chain, without their content. */
  public static List<LoggedCall> readMetadata(byte[] payload) throws SQLException {
    return readAll(payload, _ -> Optional.empty());
  }

  /** Returns the calls in a row of a chain, with the content that has not been erased. */
  public static List<LoggedCall> readRow(
      Connection connection, ContentKeyStore keys, String chain, long row, byte[] payload)
      throws SQLException {
    Optional<ContentCipher> chainKey = keys.of(connection, chain);
    Map<String, Optional<UUID>> secrets =
        findSecrets(connection, chain, row, readMetadata(payload));
    return readAll(
        payload,
        run ->
            secrets
                .getOrDefault(run.id(), Optional.empty())
                .map(it -> CallChainRow.key(chainKey, it)));
  }

  /**
   * Returns the secrets of a row's calls by run. A deleted call is left out, and an erased one has
   * none.
   */
  public static Map<String, Optional<UUID>> findSecrets(
      Connection connection, String chain, long row, List<LoggedCall> calls) throws SQLException {
    Map<String, Optional<UUID>> secrets = new HashMap<>();
    if (!calls.isEmpty()) {
      String sql =
          "select run, log_secret from model_call where run = any (?) and 'calls|' || tenant || '|' || log_chain = ? and log_row = ?";
      Sql.RowHandler collect =
          it ->
              secrets.put(
                  it.getString("run"), Optional.ofNullable(it.getObject("log_secret", UUID.class)));
      Sql.forEach(
          connection, sql, collect, Sql.column(calls, it -> it.start().run().id()), chain, row);
    }
    return secrets;
  }

  /** The record of a chain's deletion has no calls. */
  private static List<LoggedCall> readAll(
      byte[] payload, Function<RunId, Optional<ContentCipher>> keys) throws SQLException {
    JsonNode row = Sql.parseJson(new String(payload, StandardCharsets.UTF_8), JsonNode.class);
    return row.has("calls") ? Json.fromTree(row, CallChainRow.class).readAll(keys) : List.of();
  }
}
