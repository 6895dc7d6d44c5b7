package io.signalbox.runtime.event;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.event.EventCommand.NoteHookRefusal;
import io.signalbox.protocol.event.EventCommand.Publish;
import io.signalbox.protocol.event.EventCommand.Reply;
import io.signalbox.protocol.event.HookRefusal;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Remembers which deliveries the hooks have accepted, and the last refusal of each hook. */
final class HookTables {
  /** Senders retry for up to four days, and some let a person resend a delivery for a month. */
  private static final String RETENTION = "interval '30 days'";

  private HookTables() {}

  /**
   * Records the publications' deliveries, and returns the answers to the repeated ones by their
   * position. Their events must not be published.
   */
  static Map<Integer, Reply> findRepeats(Connection connection, List<Publish> publications)
      throws SQLException {
    Map<Integer, Reply> answers = new HashMap<>();
    // All writers insert in the same order, so that they do not deadlock.
    List<Integer> deliveries =
        IntStream.range(0, publications.size())
            .filter(it -> !publications.get(it).deliveryKeys().isEmpty())
            .boxed()
            .sorted(
                Comparator.comparing(
                    publications::get,
                    Comparator.comparing(it -> it.deliveryKeys().getLast() + it.tenant())))
            .toList();
    for (int index : deliveries) {
      Publish it = publications.get(index);
      if (!insertKeys(connection, it)) {
        boolean isRetry = isKnown(connection, it.tenant(), it.deliveryKeys().getLast());
        answers.put(index, isRetry ? new Reply.Accepted(0) : ReplayLetters.keep(connection, it));
      }
    }
    return answers;
  }

  private static boolean isKnown(Connection connection, String tenant, String key)
      throws SQLException {
    String sql = "select 1 from hook_delivery where (tenant, key) = (?, ?)";
    return Sql.exists(connection, sql, tenant, key);
  }

  /** Stops at the first known key, and returns whether all were new. */
  private static boolean insertKeys(Connection connection, Publish delivery) throws SQLException {
    String sql = "insert into hook_delivery (tenant, key) values (?, ?) on conflict do nothing";
    for (String key : delivery.deliveryKeys()) {
      if (Sql.update(connection, sql, delivery.tenant(), key) == 0) {
        return false;
      }
    }
    return true;
  }

  /** Stores at most one refusal for each hook, unless another node has stored a later one. */
  static int storeRefusals(Connection connection, List<NoteHookRefusal> refusals)
      throws SQLException {
    String sql =
        """
        insert into hook_refusal (tenant, hook, at, code, detail)
        select tenant, hook, at, code, detail
          from jsonb_to_recordset(cast(? as jsonb)) as n (tenant text, hook text, refusal jsonb),
               jsonb_to_record(refusal) as r (at timestamptz, code text, detail text)
         order by tenant, hook
        on conflict (tenant, hook) do update set at = excluded.at, code = excluded.code, detail = excluded.detail
         where hook_refusal.at < excluded.at
        """;
    return refusals.isEmpty() ? 0 : Sql.update(connection, sql, Json.tree(refusals).toString());
  }

  static Map<String, HookRefusal> findRefusals(Connection connection, String tenant)
      throws SQLException {
    Map<String, HookRefusal> found = new HashMap<>();
    Sql.forEach(
        connection,
        "select hook, at, code, detail from hook_refusal where tenant = ?",
        row ->
            found.put(
                row.getString("hook"),
                new HookRefusal(
                    Sql.instant(row, "at"), row.getString("code"), row.getString("detail"))),
        tenant);
    return found;
  }

  /** Removes the old refusals, and one batch of old deliveries. A delivery has up to two rows. */
  static int trim(Connection connection, int max) throws SQLException {
    String sql =
        """
        with refusals as (delete from hook_refusal where at < now() - %1$s)
        delete from hook_delivery where ctid = any (array(
          select ctid from hook_delivery where received_at < now() - %1$s order by received_at limit ? for update skip locked))
        """
            .formatted(RETENTION);
    return Sql.update(connection, sql, 2L * max);
  }
}
