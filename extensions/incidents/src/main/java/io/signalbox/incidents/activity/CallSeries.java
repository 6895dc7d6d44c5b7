package io.signalbox.incidents.activity;

import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The calls that one subject makes to one target for one team.
 *
 * @param subject such as {@code agent:returns}
 * @param target such as {@code tool:shop.refund}, or empty for the subject's whole turns or runs
 */
public record CallSeries(String tenant, String team, String subject, String target) {
  /**
   * A sampled call that succeeded.
   *
   * @param weight the number of calls for which it stands
   * @param troubles the kinds of problem that affected its run, apart from approved taint holds
   * @param isUnchecked whether its run may have further trouble
   */
  public record Success(
      String run,
      String target,
      Instant at,
      long millis,
      long cost,
      double weight,
      List<String> troubles,
      boolean isUnchecked) {
    /** Returns whether the run is known to be free of this kind of problem. */
    public boolean isFreeOf(ProblemKind kind) {
      return !isUnchecked && !troubles.contains(kind.text());
    }

    public Instant startedAt() {
      return at.minusMillis(millis);
    }
  }

  /** Reads the columns with the names of the components. */
  public static CallSeries read(ResultSet row) throws SQLException {
    return new CallSeries(
        row.getString("tenant"),
        row.getString("team"),
        row.getString("subject"),
        row.getString("target"));
  }

  /** Returns the successes up to about this time, newest first. */
  public List<Success> findSuccesses(Connection connection, Instant until) throws SQLException {
    return find(connection, "target = pattern", target, until);
  }

  /** Returns the subject's successes with all targets that have this prefix, newest first. */
  public List<Success> findRelated(Connection connection, String prefix, Instant until)
      throws SQLException {
    return find(connection, "starts_with(target, pattern)", prefix, until);
  }

  /**
   * Returns one success of each run without such trouble. If the target has none, the subject's
   * other work serves.
   */
  public List<Success> findGoodRuns(Connection connection, ProblemKind kind, Instant until)
      throws SQLException {
    List<Success> found = findSuccesses(connection, until);
    Set<String> seen = new HashSet<>();
    return (found.isEmpty() ? findRelated(connection, "", until) : found)
        .stream().filter(it -> it.isFreeOf(kind) && seen.add(it.run())).toList();
  }

  private List<Success> find(Connection connection, String condition, String pattern, Instant until)
      throws SQLException {
    // Recent totals give all their samples and older ones one each, which bounds the work.
    String sql =
        """
      with wanted (tenant, team, subject, pattern) as (values (?, ?, ?, ?)),
      total as (select *, row_number() over (order by at desc) as place from (
        (select at, calls - failures as successes, target, samples from call_total join wanted using (tenant, team, subject)
         where %1$s and calls > failures and at < cast(? as timestamptz) + interval '5 minutes' order by at desc limit 600)
        union all
        (select at, 1, target, jsonb_build_array(jsonb_build_object('run', run, 'at', at, 'millis', millis, 'cost', cost_micros))
         from call_sample join wanted using (tenant, team, subject) where %1$s and not failed and calls = 1 order by queued_at limit 20)) t)
      select s.*, t.target, t.successes / cast(count(*) over (partition by place) as float) as weight,
        exists (select from problem_check c where (c.tenant, c.run) = (w.tenant, s.run) offset 0) as is_unchecked,
        array(select p.kind from problem_occurrence o join problem p on p.id = o.problem
          where (o.run, o.tenant) = (s.run, w.tenant) and p.code <> 'taint_hold') as kinds
      from wanted w, total t cross join lateral (
        select * from jsonb_to_recordset(t.samples) as s (run text, at timestamptz, millis bigint, cost bigint)
        where run is not null limit case when place <= 100 then 30 else 1 end) s
      order by s.at desc
      """
            .formatted(condition);
    return Sql.query(
        connection, sql, CallSeries::readSuccess, tenant, team, subject, pattern, until);
  }

  private static Success readSuccess(ResultSet row) throws SQLException {
    return new Success(
        row.getString("run"),
        row.getString("target"),
        Sql.instant(row, "at"),
        row.getLong("millis"),
        row.getLong("cost"),
        row.getDouble("weight"),
        Sql.texts(row, "kinds"),
        row.getBoolean("is_unchecked"));
  }
}
