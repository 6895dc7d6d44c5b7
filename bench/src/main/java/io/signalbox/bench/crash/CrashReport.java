package io.signalbox.bench.crash;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.kit.BenchPostgres;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a pass, computed from the rows after all runs have ended.
 *
 * @param completed the number of completed runs
 * @param missing the steps without a row
 * @param duplicates the rows beyond the first of their step
 * @param otherKey the duplicates whose key differs from the original's
 * @param sameLife the duplicates sent by the same server process, with no kill between them
 * @param sharedKeys the keys used by more than one step
 * @param seconds the time from the first start to the last end
 */
record CrashReport(
    CrashScenario.Plan plan,
    String policy,
    int completed,
    long missing,
    long duplicates,
    long otherKey,
    long sameLife,
    long sharedKeys,
    double seconds) {

  static CrashReport of(
      CrashScenario.Plan plan,
      String policy,
      int completed,
      BenchPostgres.DatabaseHandle database,
      double seconds)
      throws IOException {
    long[] counts =
        database.queryLongs(
            """
            with twins as (
              select run, step, count(*) as rows, count(distinct key) as keys,
                     count(distinct life) as lives
              from step group by run, step)
            select count(*), coalesce(sum(rows - 1), 0), coalesce(sum(keys - 1), 0),
                   coalesce(sum(rows - lives), 0),
                   (select count(*) from (select key from step group by key
                      having count(distinct (run, step)) > 1) shared)
            from twins\
            """);
    long expectedRows = (long) plan.runs() * plan.steps();
    return new CrashReport(
        plan,
        policy,
        completed,
        expectedRows - counts[0],
        counts[1],
        counts[2],
        counts[3],
        counts[4],
        seconds);
  }

  /** Returns the violated guarantees, or an empty list if there are none. */
  List<String> violations() {
    List<String> violations = new ArrayList<>();
    expect(violations, plan.runs() - completed, "runs did not complete");
    expect(violations, missing, "steps are missing");
    expect(violations, otherKey, "duplicates have a different key than the original");
    expect(violations, sameLife, "duplicates have no kill between them");
    expect(violations, sharedKeys, "keys belong to more than one step");
    if (policy.equals("probe")) {
      expect(violations, duplicates, "duplicates although the tool can be probed");
    }
    return violations;
  }

  private static void expect(List<String> violations, long count, String description) {
    if (count != 0) {
      violations.add(count + " " + description);
    }
  }

  ObjectNode toJson() {
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("policy", policy)
            .put("seed", plan.seed())
            .put("runs", plan.runs())
            .put("steps", plan.steps())
            .put("kills", plan.kills())
            .put("completed", completed)
            .put("missing", missing)
            .put("duplicates", duplicates)
            .put("duplicatesWithAnotherKey", otherKey)
            .put("duplicatesWithinOneLife", sameLife)
            .put("sharedKeys", sharedKeys)
            .put("seconds", Math.round(seconds));
    violations().forEach(json.putArray("broken")::add);
    return json;
  }

  String toLine() {
    return String.format(
        "%-11s %5d runs x %d steps, %d kills: %d completed, %d missing, %d duplicates (%d with"
            + " another key, %d from one process), %.0f s%s%n",
        policy,
        plan.runs(),
        plan.steps(),
        plan.kills(),
        completed,
        missing,
        duplicates,
        otherKey,
        sameLife,
        seconds,
        violations().isEmpty() ? "" : "  BROKEN: " + violations());
  }
}
