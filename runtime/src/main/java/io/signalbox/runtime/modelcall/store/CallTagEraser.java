package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.RunId;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Removes the tags of a run's model calls. Their usage moves to the totals without tags, so no sum
 * changes. It is idempotent, and never waits for a row that the call log writes.
 */
public final class CallTagEraser {
  /** No node logs its calls in this shard of the totals. */
  private static final int SHARD = -1;

  private static final String UNTAG =
      """
      with tagged as materialized (select id, %s from model_call
        where tenant = ? and run = ? and tags <> '{}' for update),
      untagged as (update model_call set tags = '{}'
        where (id, tenant) in (select id, tenant from tagged) returning %s),
      subtracted as (%s)
      %s
      """
          .formatted(
              UsageTotals.CALL_COLUMNS,
              UsageTotals.CALL_COLUMNS,
              UsageTotals.subtractInShard("tagged", SHARD),
              UsageTotals.addToShard("untagged", SHARD));

  /** Rows that add up to nothing can go, whichever other rows have the same tags. */
  private static final String DELETE_EMPTY_TOTALS =
      """
      with locked as materialized (select * from model_usage where (tenant, day, dimensions) in (
          select tenant, day, dimensions from model_usage where tenant = ? and shard = %d and tags <> '{}')
        for update skip locked)
      delete from model_usage where (tenant, day, dimensions, shard) in (
        select tenant, day, dimensions, unnest(array_agg(shard)) from locked
        group by tenant, day, dimensions having 0 = all (array[%s]))
      """
          .formatted(SHARD, UsageTotals.eachTotal("sum(%1$s)"));

  private CallTagEraser() {}

  /** Removes the tags from the call log, and from the totals unless other calls have them too. */
  public static void erase(Connection connection, RunId run) throws SQLException {
    if (Sql.update(connection, UNTAG, run.tenant(), run.id()) > 0) {
      Sql.update(connection, DELETE_EMPTY_TOTALS, run.tenant());
    }
  }
}
