package io.signalbox.replay;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that a replay's idempotency keys group its effects as the recorded keys did. A service
 * drops a second write with the same key, and executes a retry that has a new one. Not thread-safe.
 */
final class IdempotencyKeys {
  private final Map<JsonNode, JsonNode> recordedByReplayed = new HashMap<>();
  private final Map<List<Object>, JsonNode> replayedByRecorded = new HashMap<>();

  /** Returns the misused keys of this call. The pairs must arrive in the order of the replay. */
  List<ReplayComparison.Change> check(CallPairing.Pair pair) {
    List<ReplayComparison.Change> changes = new ArrayList<>();
    if (pair.recorded().isEffect()) {
      check(pair, JsonPointer.empty(), pair.recorded().arguments(), changes);
    }
    return changes;
  }

  /** Returns a sentence about a misused key. */
  static String describe(CallPairing.Pair pair, ReplayComparison.Change key) {
    return "The call of %s shares its key at %s with other calls than in the recording."
        .formatted(pair.recorded().tool(), key.path());
  }

  private void check(
      CallPairing.Pair pair,
      JsonPointer path,
      JsonNode value,
      List<ReplayComparison.Change> found) {
    for (int i = 0; value.isArray() && i < value.size(); i++) {
      if (value.get(i).isContainerNode()) {
        check(pair, path.appendIndex(i), value.get(i), found);
      }
    }
    for (Map.Entry<String, JsonNode> member : value.properties()) {
      JsonNode before = member.getValue();
      if (before.isContainerNode()) {
        check(pair, path.appendProperty(member.getKey()), before, found);
      } else if (GeneratedValues.isIdempotencyKey(member.getKey())) {
        JsonPointer place = path.appendProperty(member.getKey());
        JsonNode now = pair.replayed().arguments().at(place);
        if (!now.isMissingNode() && isRegrouped(pair.recorded().tool(), before, now)) {
          found.add(
              new ReplayComparison.Change(
                  "value", place.toString(), Optional.of(before), Optional.of(now)));
        }
      }
    }
  }

  private boolean isRegrouped(String tool, JsonNode before, JsonNode now) {
    JsonNode firstRecorded = recordedByReplayed.computeIfAbsent(now, _ -> before);
    JsonNode firstReplayed = replayedByRecorded.computeIfAbsent(List.of(tool, before), _ -> now);
    return !firstRecorded.equals(before) || !firstReplayed.equals(now);
  }
}
