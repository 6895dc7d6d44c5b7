package io.signalbox.bench.crash;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.kit.Postgres;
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
record Verdict(
    Crashes.Plan plan,
    String policy,
    int completed,
    long missing,
    long duplicates,
    long otherKey,
    long sameLife,
    long sharedKeys,
    double seconds) {

  static Verdict of(
      Crashes.Plan plan, String policy, int completed, Postgres.Base base, double seconds)
      throws IOException {
    long[] found =
        base.numbers(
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
    long wanted = (long) plan.runs() * plan.steps();
    return new Verdict(
        plan,
        policy,
        completed,
        wanted - found[0],
        found[1],
        found[2],
        found[3],
        found[4],
        seconds);
  }

  /** Returns the violated guarantees, or an empty list if there are none. */
  List<String> broken() {
    List<String> broken = new ArrayList<>();
    expect(broken, plan.runs() - completed, "runs did not complete");
    expect(broken, missing, "steps are missing");
    expect(broken, otherKey, "duplicates have a different key than the original");
    expect(broken, sameLife, "duplicates have no kill between them");
    expect(broken, sharedKeys, "keys belong to more than one step");
    if (policy.equals("probe")) {
      expect(broken, duplicates, "duplicates although the tool can be probed");
    }
    return broken;
  }

  private static void expect(List<String> broken, long count, String what) {
    if (count != 0) {
      broken.add(count + " " + what);
    }
  }

  ObjectNode json() {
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
    broken().forEach(json.putArray("broken")::add);
    return json;
  }

  String line() {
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
        broken().isEmpty() ? "" : "  BROKEN: " + broken());
  }
}
