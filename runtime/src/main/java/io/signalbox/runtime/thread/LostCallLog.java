package io.signalbox.runtime.thread;

import io.signalbox.protocol.thread.ModelCallRecord;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.ZoneOffset;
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
    try (PreparedStatement logged = connection.prepareStatement(LOGGED)) {
      logged.setString(1, call.origin().tenant());
      logged.setString(2, call.origin().run().orElse(null));
      logged.setObject(3, call.result().startedAt().atOffset(ZoneOffset.UTC));
      logged.setObject(4, noticedAt.atOffset(ZoneOffset.UTC));
      logged.setObject(
          5, call.request().flatMap(it -> ThreadDigests.parse(it.digest())).orElse(null));
      logged.setString(6, call.origin().agent().orElse(null));
      try (ResultSet row = logged.executeQuery()) {
        if (row.next()) {
          return;
        }
      }
    }
    CallInsert insert = new CallInsert();
    insert.add(0, new ThreadWrite.CallRows(List.of(call), Optional.empty(), Optional.empty()));
    try (PreparedStatement statement = connection.prepareStatement(INSERT)) {
      insert.bind(statement, 1);
      statement.execute();
    }
  }
}
