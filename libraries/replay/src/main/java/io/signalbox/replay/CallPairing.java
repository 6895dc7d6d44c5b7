package io.signalbox.replay;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.run.Outcome;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Pairs the tool calls of a recording with those of its replay: first the equal ones, then the
 * reworded ones, then those that differ in texts only, and then the most similar of the same tool.
 * It is pure, and takes linear time.
 */
final class CallPairing {
  /** Reading free text is slow, so only the calls with the most equal arguments are read. */
  private static final int MAX_FINALISTS = 4;

  private final Map<Integer, IndexedCall> unpaired = new LinkedHashMap<>();
  private final List<IndexedCall> replayed;
  private final SortedMap<Integer, Pair> pairs = new TreeMap<>();

  /** A recorded call and its counterpart. */
  record Pair(IndexedCall recorded, IndexedCall replayed) {}

  private CallPairing(List<IndexedCall> recorded, List<IndexedCall> replayed) {
    recorded.forEach(it -> unpaired.put(it.index(), it));
    this.replayed = replayed;
  }

  /** Returns the pairs in the order of the replay. */
  static List<Pair> of(CallComparator comparator, Recording recorded, Recording replayed) {
    CallPairing pairing = new CallPairing(comparator.calls(recorded), comparator.calls(replayed));
    pairing.pairEach(CallPairing::digestWithResult, (_, candidates) -> candidates.findFirst());
    pairing.pairEach(IndexedCall::digest, (_, candidates) -> candidates.findFirst());
    pairing.pairEach(
        it -> ArgumentComparator.digestOfFacts(it.arguments()),
        (call, candidates) ->
            candidates.filter(it -> comparator.isReworded(it, call.arguments())).findFirst());
    pairing.pairEach(
        _ -> "",
        (call, candidates) ->
            candidates
                .filter(it -> comparator.mayBeSame(it, call.arguments()))
                .min(
                    Comparator.comparingLong(
                        it -> countUnequal(it.arguments(), call.arguments()))));
    pairing.pairEach(
        _ -> "",
        (call, candidates) ->
            candidates
                .map(it -> Map.entry(it, countUnequal(it.arguments(), call.arguments())))
                .sorted(Map.Entry.comparingByValue())
                .limit(MAX_FINALISTS)
                .map(Map.Entry::getKey)
                .sorted(Comparator.comparingInt(IndexedCall::index))
                .map(it -> Map.entry(it, distance(comparator.compare(it, call.arguments()))))
                .min(Comparator.comparingLong(Map.Entry::getValue))
                .map(Map.Entry::getKey));
    return List.copyOf(pairing.pairs.values());
  }

  /** Of several equal reads, a read belongs to the one whose result it got. */
  private static String digestWithResult(IndexedCall call) {
    return !call.isEffect() && call.step().outcome().orElse(null) instanceof Outcome.Succeeded it
        ? call.digest() + JsonDigest.of(it.result())
        : call.digest();
  }

  private static long countUnequal(JsonNode one, JsonNode other) {
    if (one.isObject() && other.isObject()) {
      return one.propertyStream()
          .mapToLong(it -> countUnequal(it.getValue(), other.path(it.getKey())))
          .sum();
    }
    return one.equals(other) ? 0 : 1;
  }

  private static long distance(List<ReplayComparison.Change> changes) {
    return changes.stream().filter(it -> !it.kind().equals(ArgumentComparator.WORDING)).count();
  }

  /** Offers each unpaired call of the replay the first unpaired calls with its tool and its key. */
  private void pairEach(
      Function<IndexedCall, String> key,
      BiFunction<IndexedCall, Stream<IndexedCall>, Optional<IndexedCall>> choose) {
    Map<List<String>, Map<Integer, IndexedCall>> groups = new HashMap<>();
    for (IndexedCall call : unpaired.values()) {
      groups
          .computeIfAbsent(List.of(call.tool(), key.apply(call)), _ -> new LinkedHashMap<>())
          .put(call.index(), call);
    }
    for (IndexedCall call : replayed) {
      boolean isPaired = pairs.containsKey(call.index());
      Map<Integer, IndexedCall> group =
          isPaired ? null : groups.get(List.of(call.tool(), key.apply(call)));
      if (group != null) {
        choose
            .apply(call, group.values().stream().limit(CallComparator.MAX_CANDIDATES))
            .ifPresent(
                it -> {
                  group.remove(it.index());
                  unpaired.remove(it.index());
                  pairs.put(call.index(), new Pair(it, call));
                });
      }
    }
  }
}
