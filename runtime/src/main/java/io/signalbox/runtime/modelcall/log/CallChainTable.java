package io.signalbox.runtime.modelcall.log;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.store.LoggedCallRows;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The hash chains of the call log. A chain is a journal like any entity's, so checkpoints, exports
 * and verification cover it.
 */
public final class CallChainTable {
  private static final String CURRENT =
      """
      insert into call_chain (writer, tenant, hour) values (?, ?, date_trunc('hour', now()))
      on conflict (writer, tenant, hour) do update set last_at = now()
      returning id, writer, tenant, last_row, digest
      """;

  private static final String APPEND =
      """
      with head as (update call_chain set last_row = last_row + 1, digest = ? where id = ?)
      insert into event_journal_live (persistence_id, sequence_number, writer, write_timestamp,
        event_ser_id, event_ser_manifest, event_payload)
      values (?, ?, ?, extract(epoch from now()) * 1000, 7001, 'call-log', ?)
      """;

  private static final String CHECKPOINTED =
      """
      select id, writer, tenant, last_row, c.digest from call_chain c
      join entity_head h on h.persistence_id = 'calls|' || tenant || '|' || id and h.seq_nr = last_row
      where id = ? and last_row = ?
      """;

  private static final String DELETE =
      """
      with chain as (delete from call_chain where id = ?),
        key as (delete from content_key where persistence_id = ?)
      delete from event_journal_live where persistence_id = ? and sequence_number <= ?
      """;

  private CallChainTable() {}

  record Head(long id, long writer, String entity, int row, String digest) {
    static Head read(ResultSet row) throws SQLException {
      long id = row.getLong("id");
      String entity = persistenceId(row.getString("tenant"), id);
      return new Head(
          id, row.getLong("writer"), entity, row.getInt("last_row"), row.getString("digest"));
    }
  }

  static String persistenceId(String tenant, long chain) {
    return "calls|" + tenant + "|" + chain;
  }

  /** Adds one row with the ended calls of a tenant. The caller holds the writer's lock. */
  static List<LoggedCallRows.Call> append(
      Connection connection,
      ContentKeyStore keys,
      long writer,
      String tenant,
      List<StagedEntry> ended)
      throws SQLException {
    Head head = Sql.single(connection, CURRENT, Head::read, writer, tenant);
    if (head.row() == 0 && keys.isEnabled()) {
      keys.store(connection, head.entity(), ContentCipher.generate());
    }
    Optional<ContentCipher> chainKey = keys.of(connection, head.entity());
    List<byte[]> lines = new ArrayList<>();
    List<LoggedCallRows.Call> calls = new ArrayList<>();
    for (StagedEntry entry : ended) {
      var position =
          new LoggedCallRows.Position(
              head.id(), head.row() + 1, UUID.randomUUID(), LoggedCallIndex.listing(entry.call()));
      lines.add(CallChainRow.line(entry.call(), CallChainRow.key(chainKey, position.secret())));
      calls.add(new LoggedCallRows.Call(entry.listedAttempts(), entry.response(), position));
    }
    append(connection, head, Json.tree(CallChainRow.of(head.digest(), lines)));
    return calls;
  }

  private static void append(Connection connection, Head head, JsonNode row) throws SQLException {
    byte[] payload = RawJson.serialize(row);
    String digest = Sha256.hex(payload);
    String writerId = Long.toString(head.writer());
    Sql.update(
        connection, APPEND, digest, head.id(), head.entity(), head.row() + 1, writerId, payload);
  }

  static void appendEvent(Connection connection, Head head, JsonNode event) throws SQLException {
    ObjectNode row =
        Json.object().put("previous", head.digest()).put("at", NodeClock.now().toString());
    row.putArray("facts").add(event);
    append(connection, head, row);
  }

  /**
   * Replaces a chain with a record of its deletion, which the next checkpoint signs. This must be
   * the first write of its transaction.
   *
   * @return false if the chain is in use, has grown beyond the row, or is not yet in a checkpoint
   */
  public static boolean drop(Connection connection, long chain, long lastRow, String reason)
      throws SQLException {
    Optional<Head> found = Sql.first(connection, CHECKPOINTED, Head::read, chain, lastRow);
    if (found.isEmpty()
        || !new CallStageTable(connection, found.get().writer()).tryLock()
        || !Sql.exists(connection, CHECKPOINTED, chain, lastRow)) {
      return false;
    }
    Head head = found.get();
    appendEvent(
        connection, head, Json.object().put("fact", "callsDeleted").put("deletion", reason));
    Sql.update(connection, DELETE, chain, head.entity(), head.entity(), lastRow);
    return true;
  }
}
