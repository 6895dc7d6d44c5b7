package io.signalbox.runtime.replay;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.policy.PolicyReplay;
import io.signalbox.protocol.run.Turn;
import io.signalbox.runtime.catalog.Rulebook;
import io.signalbox.runtime.seal.OpenRows;
import io.signalbox.runtime.storage.EntityRows;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.List;

/**
 * Evaluates the calls of a tenant's past runs again. The numbers of runs, rows, bytes and
 * differences are bounded.
 */
public final class PolicyTrial {
  private static final int MOST_ROWS = 2_000;
  private static final long MOST_BYTES = 32 << 20;
  private static final int MOST_TOLD = 1_000;
  private static final String TIMEOUT = "set local statement_timeout = 10000";

  private PolicyTrial() {}

  /** Returns the calls that would have been decided differently, newest runs first. */
  public static ObjectNode of(
      OpenRows open, Connection c, String tenant, PolicyReplay wanted, Rulebook rules)
      throws SQLException {
    try (PreparedStatement s = c.prepareStatement(TIMEOUT)) {
      s.execute();
    }
    List<String> runs = runs(c, tenant, wanted);
    boolean more = runs.size() > wanted.runs();
    int calls = 0;
    int cut = 0;
    int different = 0;
    ArrayNode changed = Json.MAPPER.createArrayNode();
    for (String run : more ? runs.subList(0, wanted.runs()) : runs) {
      List<Turn> turns = new ArrayList<>();
      cut += read(open, c, new RunId(tenant, run), turns) ? 0 : 1;
      for (PastCalls.Call call : PastCalls.of(run, turns)) {
        calls++;
        var difference = Rejudged.difference(call, rules);
        different += difference.isPresent() ? 1 : 0;
        if (changed.size() < MOST_TOLD) {
          difference.ifPresent(changed::add);
        }
      }
    }
    ObjectNode told = Json.object().put("runs", Math.min(runs.size(), wanted.runs()));
    told.put("calls", calls).put("different", different);
    told.put("complete", !more && cut == 0 && different <= MOST_TOLD);
    told.set("changed", changed);
    return told;
  }

  private static List<String> runs(Connection c, String tenant, PolicyReplay wanted)
      throws SQLException {
    String sql =
        "select id from run_view where tenant = ? and started_at >= ? and started_at < ?"
            + (wanted.namespace().isPresent() ? " and namespace = ?" : "")
            + (wanted.workflow().isPresent() ? " and workflow = ?" : "")
            + " order by started_at desc, id desc limit ?";
    try (PreparedStatement s = c.prepareStatement(sql)) {
      int at = 1;
      s.setString(at++, tenant);
      s.setTimestamp(at++, Timestamp.from(wanted.from()));
      s.setTimestamp(at++, Timestamp.from(wanted.to()));
      if (wanted.namespace().isPresent()) {
        s.setString(at++, wanted.namespace().get());
      }
      if (wanted.workflow().isPresent()) {
        s.setString(at++, wanted.workflow().get());
      }
      s.setInt(at, wanted.runs() + 1);
      List<String> ids = new ArrayList<>();
      try (ResultSet row = s.executeQuery()) {
        while (row.next()) {
          ids.add(row.getString(1));
        }
      }
      return ids;
    }
  }

  /** Reads a run's event batches and returns whether all of them were read. */
  private static boolean read(OpenRows open, Connection c, RunId run, List<Turn> turns)
      throws SQLException {
    String id = "run|" + run.text();
    long bytes = 0;
    while (turns.size() < MOST_ROWS && bytes < MOST_BYTES) {
      List<byte[]> page = EntityRows.from(c, id, turns.size() + 1, MOST_ROWS - turns.size());
      if (page.isEmpty()) {
        return true;
      }
      for (byte[] payload : page) {
        turns.add(open.turn(id, payload, Turn.class));
        bytes += payload.length;
      }
    }
    return false;
  }
}
