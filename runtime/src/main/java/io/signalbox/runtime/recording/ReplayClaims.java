package io.signalbox.runtime.recording;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.signalbox.protocol.RunId;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A node's copy of the steps that a replay's calls have used. It is read again only after another
 * node has added a claim or a transaction has failed, so a call's cost does not grow with the job.
 *
 * @param version the version of the replay's row to which the copy belongs
 */
record ReplayClaims(String version, Map<String, Integer> byCall, Multiset<Integer> steps) {
  static ReplayClaims read(ReplayTable table, RunId id, String version) throws SQLException {
    Map<String, Integer> byCall = new HashMap<>(table.claims(id));
    return new ReplayClaims(version, byCall, HashMultiset.create(byCall.values()));
  }

  /** Returns the used steps as this call found them when it was first answered. */
  Set<Integer> usedByOthers(String call) {
    Integer own = byCall.get(call);
    if (own == null) {
      return steps.elementSet();
    }
    Multiset<Integer> others = HashMultiset.create(steps);
    others.setCount(own, 0);
    return others.elementSet();
  }

  /** Adds the claim of a new call, and returns the copy that replaces this one. */
  ReplayClaims add(ReplayTable table, RunId id, String call, Optional<Integer> step)
      throws SQLException {
    if (step.isEmpty() || byCall.containsKey(call)) {
      return this;
    }
    String next = table.claim(id, call, step.get());
    byCall.put(call, step.get());
    steps.add(step.get());
    return new ReplayClaims(next, byCall, steps);
  }
}
