package io.signalbox.protocol.recording;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.signalbox.protocol.run.Outcome;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Pairs the tool calls of a recording with those of its replay: first the equal ones, then the
 * reworded ones, and then the most similar of the same tool. It is pure.
 */
final class CallPairing {
  /** A call is compared with this many unpaired calls of its tool, which bounds the time. */
  private static final int MAX_CANDIDATES = 50;

  private static final int MAX_ID_LENGTH = 300;
  private static final Pattern IDENTIFYING = Pattern.compile("\\S*[\\d@]\\S*");
  private static final Set<String> ID_FIELDS =
      Set.of("id", "key", "path", "file", "order", "ticket");

  private final List<IndexedCall> recorded;
  private final List<IndexedCall> replayed;
  private final Set<Integer> paired = new HashSet<>();
  private final SortedMap<Integer, Pair> pairs = new TreeMap<>();

  /** A recorded call and its counterpart. */
  record Pair(IndexedCall recorded, IndexedCall replayed) {}

  private CallPairing(List<IndexedCall> recorded, List<IndexedCall> replayed) {
    this.recorded = recorded;
    this.replayed = replayed;
  }

  /** Returns the pairs in the order of the replay. */
  static List<Pair> of(List<IndexedCall> recorded, List<IndexedCall> replayed) {
    CallPairing pairing = new CallPairing(recorded, replayed);
    pairing.pairEach(
        (call, candidates) ->
            candidates.filter(it -> it.digest().equals(call.digest())).findFirst());
    pairing.pairEach(
        (call, candidates) ->
            candidates
                .limit(MAX_CANDIDATES)
                .filter(it -> it.isRewordedAs(call.arguments()))
                .findFirst());
    pairing.pairEach(
        (call, candidates) ->
            candidates
                .limit(MAX_CANDIDATES)
                .min(
                    Comparator.comparingInt(
                        it ->
                            ArgumentComparator.compare(it.arguments(), call.arguments()).size())));
    return List.copyOf(pairing.pairs.values());
  }

  private void pairEach(BiFunction<IndexedCall, Stream<IndexedCall>, Optional<IndexedCall>> find) {
    for (IndexedCall call : replayed) {
      if (!pairs.containsKey(call.index())) {
        find.apply(
                call,
                recorded.stream().filter(it -> !paired.contains(it.index()) && it.hasToolOf(call)))
            .ifPresent(
                it -> {
                  paired.add(it.index());
                  pairs.put(call.index(), new Pair(it, call));
                });
      }
    }
  }

  /**
   * Finds the effects that now come before a call on which they depend, and returns that call by
   * the effect's index in the replay. A call depends on an earlier one if it uses an identifier
   * from its arguments or its result, unless one reply asked for both.
   */
  static Map<Integer, IndexedCall> findOvertaken(List<Pair> pairs) {
    Map<Integer, IndexedCall> overtaken = new HashMap<>();
    Map<Integer, Set<String>> mentioned = new HashMap<>();
    Set<String> readsSoFar = new HashSet<>();
    for (int i = 0; i < pairs.size(); i++) {
      Pair moved = pairs.get(i);
      if (!moved.recorded.isEffect()) {
        readsSoFar.add(moved.recorded.step().tool() + moved.recorded.digest());
        continue;
      }
      Set<String> ids = identifiers("", moved.recorded.arguments()).collect(Collectors.toSet());
      pairs.subList(i + 1, pairs.size()).stream()
          .filter(it -> it.recorded.index() < moved.recorded.index() && !areParallel(it, moved))
          .map(Pair::recorded)
          .filter(it -> !readsSoFar.contains(it.step().tool() + it.digest()))
          .filter(
              it ->
                  !Collections.disjoint(
                      mentioned.computeIfAbsent(it.index(), _ -> mentions(it)), ids))
          .findFirst()
          .ifPresent(it -> overtaken.put(moved.replayed.index(), it));
    }
    return overtaken;
  }

  private static boolean areParallel(Pair one, Pair other) {
    return areParallel(one.recorded.step(), other.recorded.step())
        || areParallel(one.replayed.step(), other.replayed.step());
  }

  /** The gateway's agents may work at the same time, so the order among them is accidental. */
  private static boolean areParallel(RecordedStep.ToolStep one, RecordedStep.ToolStep other) {
    return (one.askedBy().isPresent() && one.askedBy().equals(other.askedBy()))
        || !one.agent().equals(other.agent());
  }

  private static Set<String> mentions(IndexedCall call) {
    Stream<String> inResult =
        call.step().outcome().orElse(null) instanceof Outcome.Succeeded it
            ? tokens(it.result()).filter(token -> token.length() > 2 || call.isEffect())
            : Stream.empty();
    return Stream.concat(identifiers("", call.arguments()), inResult).collect(Collectors.toSet());
  }

  private static Stream<String> tokens(JsonNode value) {
    return value.isContainerNode()
        ? value.valueStream().flatMap(CallPairing::tokens)
        : Stream.concat(
            Stream.of(value.asText()),
            Splitter.on(CharMatcher.whitespace().or(CharMatcher.anyOf("\"',:;(){}[]")))
                .splitToStream(value.asText())
                .map(CharMatcher.is('.')::trimTrailingFrom));
  }

  private static Stream<String> identifiers(String field, JsonNode value) {
    if (value.isContainerNode()) {
      return value.isObject()
          ? value.propertyStream().flatMap(it -> identifiers(it.getKey(), it.getValue()))
          : value.valueStream().flatMap(it -> identifiers(field, it));
    }
    String text = value.asText();
    boolean identifies =
        ID_FIELDS.contains(ArgumentComparator.lastWord(field))
            || (value.isTextual()
                && text.length() <= MAX_ID_LENGTH
                && IDENTIFYING.matcher(text).matches());
    return identifies && !text.isEmpty() ? Stream.of(text) : Stream.empty();
  }
}
