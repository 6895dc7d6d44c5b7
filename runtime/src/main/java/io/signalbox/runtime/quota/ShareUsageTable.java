package io.signalbox.runtime.quota;

import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.ShareCharge;
import io.signalbox.runtime.storage.BulkRows;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** The call log's total for each budget share, from which a lost node's shares are settled. */
public final class ShareUsageTable {

  private ShareUsageTable() {}

  /** Adds the charges of ended or lost calls, in the transaction that applies their entries. */
  public static void add(Connection connection, String tenant, Collection<ShareCharge> charges)
      throws SQLException {
    Map<Long, QuotaAmounts> sums = new TreeMap<>();
    for (ShareCharge charge : charges) {
      charge.shares().forEach(it -> sums.merge(it, charge.amounts(), QuotaAmounts::plus));
    }
    BulkRows rows = new BulkRows();
    sums.forEach(
        (share, sum) ->
            rows.add(tenant, share, sum.calls(), sum.tokens(), sum.costMicros(), sum.millis()));
    rows.execute(
        connection,
        """
        insert into budget_share_usage as u (tenant, share, calls, tokens, cost_micros, millis)
        select tenant, share::bigint, calls::bigint, tokens::bigint, cost::bigint, millis::bigint
        from %s as row (tenant, share, calls, tokens, cost, millis)
        on conflict (tenant, share) do update
        set calls = u.calls + excluded.calls, tokens = u.tokens + excluded.tokens,
            cost_micros = u.cost_micros + excluded.cost_micros, millis = u.millis + excluded.millis
        """);
  }

  static Map<Long, QuotaAmounts> find(Connection connection, String tenant, Collection<Long> shares)
      throws SQLException {
    Map<Long, QuotaAmounts> totals = new HashMap<>();
    shares.forEach(it -> totals.put(it, QuotaAmounts.NONE));
    String sql = "select * from budget_share_usage where tenant = ? and share = any(?)";
    Sql.RowHandler collect =
        row ->
            totals.put(
                row.getLong("share"),
                new QuotaAmounts(
                    row.getLong("calls"),
                    row.getLong("tokens"),
                    row.getLong("cost_micros"),
                    row.getLong("millis")));
    Sql.forEach(connection, sql, collect, tenant, Sql.longs(shares));
    return totals;
  }

  /** Deletes the totals of the shares up to {@code last}, except those that are still open. */
  static void deleteClosed(Connection connection, String tenant, long last, Collection<Long> open)
      throws SQLException {
    String sql =
        "delete from budget_share_usage"
            + " where tenant = ? and share <= ? and share not in (select unnest(?::bigint[]))";
    Sql.update(connection, sql, tenant, last, Sql.longs(open));
  }
}
