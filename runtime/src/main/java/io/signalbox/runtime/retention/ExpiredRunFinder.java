package io.signalbox.runtime.retention;

import io.signalbox.protocol.RunId;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds ended runs in the views that are older than their retention rule allows. Runs whose archive
 * has been removed from the database are excluded.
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
      select run.tenant, run.id from span cross join lateral (
        select tenant, id from run_view v
        where v.status = span.status and v.ended_at >= span.since and v.ended_at < span.until
          and v.ended_at < now() - ? * interval '1 millisecond'
          and (case when cast(? as text) is null then namespace <> all (?) else namespace = ? end)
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

  /** Returns up to one batch of expired runs. */
  public static List<ExpiredRun> find(Connection connection, RetentionSettings settings)
      throws SQLException {
    List<ExpiredRun> found = new ArrayList<>();
    for (RetentionSettings.Rule rule : settings.rules()) {
      if (rule.keep().isPresent() && found.size() < settings.batch()) {
        find(connection, settings, rule, found);
      }
    }
    return found;
  }

  private static void find(
      Connection connection,
      RetentionSettings settings,
      RetentionSettings.Rule rule,
      List<ExpiredRun> found)
      throws SQLException {
    Duration keep = rule.keep().orElseThrow();
    String reason =
        "%s runs%s are kept for %s"
            .formatted(rule.status(), rule.namespace().map(it -> " of " + it).orElse(""), keep);
    int max = settings.batch() - found.size();
    Sql.forEach(
        connection,
        FIND,
        row ->
            found.add(
                new ExpiredRun(new RunId(row.getString("tenant"), row.getString("id")), reason)),
        keep.toMillis(),
        rule.namespace(),
        settings.namespacesWithRule(rule.status()),
        rule.namespace().orElse(""),
        max,
        rule.status(),
        max);
  }
}
