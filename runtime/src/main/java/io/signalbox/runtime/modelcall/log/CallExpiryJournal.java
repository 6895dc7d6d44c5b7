package io.signalbox.runtime.modelcall.log;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.runtime.storage.Sql;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;

/**
 * A tenant's record of the calls that retention has deleted. It is a journal, so checkpoints sign
 * it and the audit search shows it. It has the chain number 0, so that verification reads it first.
 */
public final class CallExpiryJournal {
  private static final String LAST =
      """
      select sequence_number, encode(sha256(event_payload), 'hex') as digest from event_journal_live
      where persistence_id = ? order by sequence_number desc limit 1
      """;

  private CallExpiryJournal() {}

  /** A number of deleted calls that had ended with one status, the last of them at this time. */
  public record Expiry(String status, Instant endedAt, int calls, String rule) {}

  /** Returns the id of a tenant's journal. */
  public static String persistenceId(String tenant) {
    return CallChainTable.persistenceId(tenant, 0);
  }

  /** Adds a row. The caller has excluded other cleaners since before its first write. */
  public static void append(Connection connection, String tenant, Expiry expiry)
      throws SQLException {
    String id = persistenceId(tenant);
    Sql.RowMapper<CallChainTable.Head> mapper =
        it ->
            new CallChainTable.Head(0, 0, id, it.getInt("sequence_number"), it.getString("digest"));
    CallChainTable.Head head =
        Sql.first(connection, LAST, mapper, id)
            .orElseGet(() -> new CallChainTable.Head(0, 0, id, 0, ""));
    ObjectNode event = Json.MAPPER.valueToTree(expiry);
    CallChainTable.appendEvent(
        connection, head, event.put("fact", "callsExpired").put("by", "system:retention"));
  }

  /** Reads a row of the journal. */
  public static Expiry read(byte[] payload) throws SQLException {
    ObjectNode row = Sql.parseJson(new String(payload, StandardCharsets.UTF_8), ObjectNode.class);
    return Json.fromTree(row.withObject("/facts/0").without(List.of("fact", "by")), Expiry.class);
  }
}
