package io.signalbox.incidents.problem;

import com.google.common.collect.Comparators;
import io.signalbox.incidents.activity.CallSeries;
import io.signalbox.incidents.activity.Onset;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.policy.TaintAdvice;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Opens a problem if taint tracking often holds a series' calls and people nearly always approve
 * them. Rejections show that the holds are useful, so they keep the problem from opening.
 */
record TaintHoldAssessor(Connection connection, Instant now) {
  private static final Duration PERIOD = Duration.ofDays(1);
  private static final int APPROVALS_PER_REJECTION = 9;
  private static final int MAX_HOLDS = 5000;
  private static final int MAX_TOOLS = 50;

  private static final String APPROVED =
      "select run, at, calls, used from problem_occurrence where problem = ? and at > ? order by at desc limit ?";

  /** PostgreSQL reads no field of a JSON value that contains a NUL. */
  private static final String COUNT_REJECTED =
      """
      select count(*) from approval_view a join run_view r on (r.tenant, r.id) = (a.tenant, a.run),
        cast(replace(cast(a.body as text), '\\u0000', '\\ufffd') as json) approval
      where a.tenant = ? and a.status = 'rejected' and a.requested_at > ? and coalesce(r.owner_team, '') = ?
        and 'tool:' || (approval ->> 'tool') = ? and approval #>> '{terms,rules,0}' = any (cast(? as text[]))
      """;

  /** The approved holds of one run, with the tools that their advice names. */
  private record Hold(String run, Instant at, int calls, List<String> used) {
    static Hold read(ResultSet row) throws SQLException {
      return new Hold(
          row.getString("run"),
          Sql.instant(row, "at"),
          row.getInt("calls"),
          Sql.texts(row, "used"));
    }
  }

  void assess(ProblemTable.Candidate problem) throws SQLException {
    Instant from = Comparators.max(problem.resolvedAt(), now.minus(PERIOD));
    List<Hold> holds = Sql.query(connection, APPROVED, Hold::read, problem.id(), from, MAX_HOLDS);
    if (holds.isEmpty()) {
      return;
    }
    Onset onset = findOnset(problem.series(), holds);
    long approved = holds.stream().mapToLong(Hold::calls).sum();
    boolean opens =
        onset.isSignificant()
            && approved >= APPROVALS_PER_REJECTION * countRejected(problem.series());
    List<String> tools =
        holds.stream()
            .flatMap(it -> it.used().stream())
            .distinct()
            .limit(MAX_TOOLS)
            .sorted()
            .toList();
    if (problem.state() == Problem.State.WATCHING || problem.state() == Problem.State.RESOLVED) {
      ProblemTable.update(
          connection, problem, new Problem.Evidence(onset, List.of(), tools, List.of()), opens);
    } else {
      // Later conversations may read further tools, without which the advice would not work.
      String sql =
          "update problem set evidence = jsonb_set(evidence, '{used}', cast(? as jsonb)) where id = ?";
      Sql.update(connection, sql, Json.tree(tools).toString(), problem.id());
    }
    if (opens) {
      ProblemTable.confirm(connection, problem.id());
    }
  }

  /** An approved call succeeds too, so only the successes of other runs count against the holds. */
  private Onset findOnset(CallSeries series, List<Hold> holds) throws SQLException {
    Set<String> held = holds.stream().map(Hold::run).collect(Collectors.toSet());
    List<Onset.Tally> tallies = new ArrayList<>();
    holds.forEach(it -> tallies.add(new Onset.Tally(it.at(), it.calls(), true)));
    series.findSuccesses(connection, now).stream()
        .filter(it -> !held.contains(it.run()) && !it.isUnchecked())
        .forEach(it -> tallies.add(new Onset.Tally(it.at(), it.weight(), false)));
    return Onset.ofFailures(tallies).orElseThrow();
  }

  private long countRejected(CallSeries series) throws SQLException {
    Object[] values = {
      series.tenant(), now.minus(PERIOD), series.team(), series.target(), TaintAdvice.RULES
    };
    return Sql.query(connection, COUNT_REJECTED, row -> row.getLong("count"), values).getFirst();
  }
}
