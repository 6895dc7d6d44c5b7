package io.signalbox.runtime.replay;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.policy.PolicyReplayRequest;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.catalog.TenantRules;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.storage.EntityJournalReader;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Evaluates the calls of a tenant's past runs again. The numbers of runs, rows, bytes and
 * differences are bounded.
 */
public final class PolicyReplayer {
  private static final int MAX_ROWS = 2_000;
  private static final long MAX_BYTES = 32 << 20;
  private static final int MAX_DIFFERENCES = 1_000;
  private static final String SET_TIMEOUT = "set local statement_timeout = 10000";

  private PolicyReplayer() {}

  /** Returns the calls that would have been decided differently, newest runs first. */
  public static ObjectNode replay(
      DecryptingRowReader rows,
      Connection connection,
      String tenant,
      PolicyReplayRequest request,
      TenantRules rules)
      throws SQLException {
    Sql.execute(connection, SET_TIMEOUT);
    List<String> runs = findRuns(connection, tenant, request);
    boolean more = runs.size() > request.runs();
    int calls = 0;
    int truncatedRuns = 0;
    int different = 0;
    int skipped = 0;
    ArrayNode skippedCalls = Json.MAPPER.createArrayNode();
    ArrayNode changed = Json.MAPPER.createArrayNode();
    for (String run : more ? runs.subList(0, request.runs()) : runs) {
      List<RunEventBatch> batches = new ArrayList<>();
      truncatedRuns += readJournal(rows, connection, new RunId(tenant, run), batches) ? 0 : 1;
      for (PastCallReader.Call call :
          PastCallReader.of(run, batches, !request.taintRules().isEmpty())) {
        if (call.omitted().isPresent()) {
          skipped++;
          if (skippedCalls.size() < MAX_DIFFERENCES) {
            skippedCalls
                .addObject()
                .put("run", run)
                .put("at", call.at().toString())
                .put("tool", call.tool())
                .put("omitted", call.omitted().get());
          }
          continue;
        }
        calls++;
        var difference = PolicyDecisionDiff.difference(call, rules, request.taintRules());
        different += difference.isPresent() ? 1 : 0;
        if (changed.size() < MAX_DIFFERENCES) {
          difference.ifPresent(changed::add);
        }
      }
    }
    ObjectNode result = Json.object().put("runs", Math.min(runs.size(), request.runs()));
    result.put("calls", calls).put("different", different);
    if (skipped > 0) {
      result.put("skipped", skipped).set("skippedCalls", skippedCalls);
    }
    result.put(
        "complete", !more && skipped == 0 && truncatedRuns == 0 && different <= MAX_DIFFERENCES);
    result.set("changed", changed);
    return result;
  }

  private static List<String> findRuns(
      Connection connection, String tenant, PolicyReplayRequest request) throws SQLException {
    String sql =
        "select id from run_view where tenant = ? and started_at >= ? and started_at < ?"
            + (request.namespace().isPresent() ? " and namespace = ?" : "")
            + (request.workflow().isPresent() ? " and workflow = ?" : "")
            + " order by started_at desc, id desc limit ?";
    List<Object> parameters = new ArrayList<>(List.of(tenant, request.from(), request.to()));
    request.namespace().ifPresent(parameters::add);
    request.workflow().ifPresent(parameters::add);
    parameters.add(request.runs() + 1);
    return Sql.query(connection, sql, row -> row.getString("id"), parameters.toArray());
  }

  /** Reads a run's event batches and returns whether all of them were read. */
  private static boolean readJournal(
      DecryptingRowReader rows, Connection connection, RunId run, List<RunEventBatch> batches)
      throws SQLException {
    String id = "run|" + run.text();
    long bytes = 0;
    while (batches.size() < MAX_ROWS && bytes < MAX_BYTES) {
      List<byte[]> page =
          EntityJournalReader.readFrom(
              connection, id, batches.size() + 1, MAX_ROWS - batches.size());
      if (page.isEmpty()) {
        return true;
      }
      for (byte[] payload : page) {
        batches.add(rows.readBatch(id, payload, RunEventBatch.class));
        bytes += payload.length;
      }
    }
    return false;
  }
}
