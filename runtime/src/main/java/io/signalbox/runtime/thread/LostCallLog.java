package io.signalbox.runtime.thread;

import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Adds the attempts that were lost with their node to the call log and to the usage totals. */
public final class LostCallLog {
  /**
   * The views have a shard of the totals to themselves, so that no model call waits for their
   * transaction.
   */
  private static final String INSERT = CallInsert.sql(-2);

  private static final String LOGGED =
      """
      select true from model_call
      where tenant = ? and run = ? and started_at between ? and ? and status <> %d
        and (request = cast(? as uuid) or (agent = ? and status = 499))
      limit 1
      """
          .formatted(ModelCallRecord.LOST_STATUS);

  private LostCallLog() {}

  /**
   * Adds the attempt in the caller's transaction, unless its node logged it before it stopped. Such
   * an entry is recognized by its stored request, or as a cancelled call of the same agent.
   *
   * @param noticedAt the time at which the loss was journalled, which precedes any repetition
   */
  public static void add(Connection connection, ModelCallRecord call, Instant noticedAt)
      throws SQLException {
    if (Sql.exists(
        connection,
        LOGGED,
        call.origin().tenant(),
        call.origin().run(),
        call.result().startedAt(),
        noticedAt,
        call.request().flatMap(it -> ThreadDigests.parse(it.digest())),
        call.origin().agent())) {
      return;
    }
    CallInsert insert = new CallInsert();
    insert.add(
        0,
        new ThreadWrite.CallRows(List.of(call), Optional.empty(), Optional.empty()),
        Optional.empty());
    Sql.execute(connection, INSERT, insert.parameters().toArray());
  }
}
