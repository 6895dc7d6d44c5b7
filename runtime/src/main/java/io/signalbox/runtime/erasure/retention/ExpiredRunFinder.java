package io.signalbox.runtime.erasure.retention;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds ended runs in the views that are older than their retention rule allows. Runs whose archive
 * has been removed from the database are excluded, and so are those with an unknown outcome.
 */
public final class ExpiredRunFinder {
  /**
   * Searches the runs that are not archived yet and the quarters whose archive is attached. Other
   * quarters may have millions of runs, which would be read every time. A run that was archived and
   * then retried ended in a different quarter than its first row, so each run is also checked for
   * that row.
   */
  private static final String FIND =
      """
      with span as (
        select cast(bound[1] || ' UTC' as timestamptz) as since,
          least(cast(bound[2] || ' UTC' as timestamptz), p.ended_at) as until, p.status
        from archive_progress p, pg_inherits i join pg_class c on c.oid = i.inhrelid,
          regexp_match(pg_get_expr(c.relpartbound, c.oid), '''(.+)''.+''(.+)''') bound
        where i.inhparent = cast('event_archive' as regclass)
        union all select ended_at, 'infinity', status from archive_progress
        order by since)
      select run.tenant, run.id, run.ended_at from span cross join lateral (
        select tenant, id, ended_at from run_view v
        where v.status = span.status and v.ended_at >= span.since and v.ended_at < span.until
          and v.ended_at < now() - ? * interval '1 millisecond'
          and %s
          and not jsonb_path_exists(v.waiting_for, '$[*] ? (@ starts with "outcome ")')
          and not exists (select 1 from legal_hold h where h.tenant = v.tenant
            and h.namespace in ('', v.namespace) and h.run in ('', v.id))
          and (select j.sequence_number from event_journal j where j.sequence_number = 1
            and j.persistence_id = 'run|' || v.tenant || '|' || v.id limit 1) = 1
        order by v.ended_at limit ?) run
      where span.status = ? limit ?
      """;

  private ExpiredRunFinder() {}

  /** A run and the reason for its deletion. */
  public record ExpiredRun(RunId run, String reason) {}

  /** The runs of one rule. The condition has one parameter. */
  private record Selection(
      String status, Duration keep, String reason, String condition, Object value) {
    static Selection of(CallRetentionRule rule) {
      String condition =
          "tenant = ? and workflow = 'ask-model' and namespace = '"
              + MessageOrigin.SYSTEM_NAMESPACE
              + "'";
      return new Selection(rule.status(), rule.keep(), rule.reason(), condition, rule.tenant());
    }

    static Selection of(RetentionSettings settings, RetentionSettings.Rule rule, Duration keep) {
      String status = rule.status();
      String reason =
          "%s runs%s are kept for %s"
              .formatted(status, rule.namespace().map(it -> " of " + it).orElse(""), keep);
      return rule.namespace().isPresent()
          ? new Selection(status, keep, reason, "namespace = ?", rule.namespace().get())
          : new Selection(
              status, keep, reason, "namespace <> all (?)", settings.namespacesWithRule(status));
    }

    List<ExpiredRun> find(Connection connection, int max) throws SQLException {
      return Sql.query(
          connection,
          FIND.formatted(condition),
          row -> new ExpiredRun(new RunId(row.getString("tenant"), row.getString("id")), reason),
          parameters(max));
    }

    RetentionBacklog backlog(Connection connection) throws SQLException {
      return RetentionBacklog.measure(
          connection, keep, FIND.formatted(condition), parameters(RetentionBacklog.MAX_COUNT));
    }

    private Object[] parameters(int max) {
      return new Object[] {keep.toMillis(), value, max, status, max};
    }
  }

  /**
   * Returns up to one batch of the runs that have expired by the settings or by a tenant's choice.
   */
  public static List<ExpiredRun> find(Connection connection, RetentionSettings settings)
      throws SQLException {
    List<Selection> selections = new ArrayList<>(configured(settings));
    CallRetentionRule.findAll(connection, settings).forEach(it -> selections.add(Selection.of(it)));
    Map<RunId, ExpiredRun> found = new LinkedHashMap<>();
    for (Selection selection : selections) {
      if (found.size() < settings.batch()) {
        selection.find(connection, settings.batch()).forEach(it -> found.putIfAbsent(it.run(), it));
      }
    }
    return found.values().stream().limit(settings.batch()).toList();
  }

  /** Counts the runs that have expired by the settings. */
  static RetentionBacklog backlog(Connection connection, RetentionSettings settings)
      throws SQLException {
    RetentionBacklog sum = RetentionBacklog.NONE;
    for (Selection selection : configured(settings)) {
      sum = sum.plus(selection.backlog(connection));
    }
    return sum;
  }

  /** Counts the expired model calls that are runs. */
  static RetentionBacklog backlog(Connection connection, CallRetentionRule rule)
      throws SQLException {
    return Selection.of(rule).backlog(connection);
  }

  private static List<Selection> configured(RetentionSettings settings) {
    return settings.rules().stream()
        .flatMap(rule -> rule.keep().map(it -> Selection.of(settings, rule, it)).stream())
        .toList();
  }
}
