package io.signalbox.replay;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.RecordedStep.Branch;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.replay.CallPairing.Pair;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the effects that a replay has moved before a call on which they depend. A call depends on
 * an earlier one if both use the same identifier, or if it uses one that the earlier result
 * introduced. Between effects, an identifier in free text counts too. Calls that were made together
 * are independent. It is pure.
 */
final class CallDependencies {
  private static final int MAX_ID_LENGTH = 300;
  private static final Pattern IDENTIFYING = Pattern.compile("[^\\s\\d@]*+[\\d@]\\S*+");
  private static final Pattern DATE_OR_AMOUNT =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\d(T.*)?|-?\\p{Sc}?[\\d,]++\\.\\d++");

  /** Free text shows that such a word is an identifier, and not an amount, a time or an ordinal. */
  private static final Pattern CODE =
      Pattern.compile("\\p{L}[\\p{L}_-]*+\\d[\\w-]*+|\\p{XDigit}{8}-[\\w-]{27}");

  private static final Splitter TOKENS =
      Splitter.on(CharMatcher.whitespace().or(CharMatcher.anyOf("\"',:;(){}[]")));

  /** Returns the call that each such effect has overtaken, by the effect's index in the replay. */
  static Map<Integer, IndexedCall> findOvertaken(List<Pair> pairs) {
    Map<String, Integer> firstReads = new HashMap<>();
    Set<String> used = new HashSet<>();
    for (Pair it : pairs) {
      if (it.recorded().isEffect()) {
        identifiers("", it.recorded().arguments()).forEach(used::add);
        mentions("", it.recorded().arguments()).filter(CODE.asMatchPredicate()).forEach(used::add);
      } else {
        firstReads.putIfAbsent(readKey(it), it.replayed().index());
      }
    }
    Map<Integer, IndexedCall> overtaken = new HashMap<>();
    // For each identifier, the calls so far that involve it, by their places in the replay.
    Map<String, NavigableMap<Integer, Pair>> earlier = new HashMap<>();
    for (Pair pair :
        pairs.stream().sorted(Comparator.comparingInt(it -> it.recorded().index())).toList()) {
      IndexedCall call = pair.recorded();
      int index = pair.replayed().index();
      Set<String> ids =
          identifiers("", call.arguments()).filter(used::contains).collect(Collectors.toSet());
      if (call.isEffect()) {
        Set<String> own = Set.copyOf(ids);
        mentions("", call.arguments()).filter(used::contains).forEach(ids::add);
        Function<String, Stream<? extends Pair>> overtakenBy =
            id ->
                earlier.getOrDefault(id, new TreeMap<>()).tailMap(index, false).values().stream()
                    .limit(CallComparator.MAX_CANDIDATES)
                    .filter(it -> own.contains(id) || it.recorded().isEffect());
        var sequential = ids.stream().flatMap(overtakenBy).filter(it -> !areParallel(it, pair));
        var first = sequential.min(Comparator.comparingInt(it -> it.replayed().index()));
        first.ifPresent(it -> overtaken.put(index, it.recorded()));
      }
      resultTokens(call)
          .filter(it -> used.contains(it) && !earlier.containsKey(it))
          .forEach(ids::add);
      int place = call.isEffect() ? index : firstReads.getOrDefault(readKey(pair), index);
      ids.forEach(it -> earlier.computeIfAbsent(it, _ -> new TreeMap<>()).put(place, pair));
    }
    return overtaken;
  }

  private static String readKey(Pair pair) {
    return pair.recorded().tool() + " " + pair.recorded().digest();
  }

  /** Describes each other effect that now comes before one that it followed in the recording. */
  static List<String> describeReordered(List<Pair> pairs, Set<Integer> overtaking) {
    List<String> moves = new ArrayList<>();
    NavigableMap<Integer, IndexedCall> later = new TreeMap<>();
    for (Pair pair : pairs.reversed()) {
      IndexedCall call = pair.recorded();
      if (call.isEffect()) {
        later.headMap(call.index()).values().stream()
            .limit(CallComparator.MAX_CANDIDATES)
            .filter(it -> !wereParallel(it.step(), call.step()))
            .findFirst()
            .filter(_ -> !overtaking.contains(pair.replayed().index()))
            .ifPresent(
                it ->
                    moves.add(
                        StepSummaries.name(call, it)
                            + " now comes before "
                            + StepSummaries.name(it, call)));
        later.put(call.index(), call);
      }
    }
    return moves.reversed();
  }

  /**
   * Returns those of these recorded calls that have changed places with one that they were not made
   * together with. Both lists are in the order of the replay.
   */
  static List<IndexedCall> findReordered(List<IndexedCall> calls) {
    Set<Integer> moved = new HashSet<>();
    NavigableMap<Integer, IndexedCall> earlier = new TreeMap<>();
    for (IndexedCall call : calls) {
      for (IndexedCall it : earlier.tailMap(call.index()).values()) {
        if (!wereTogether(call.step(), it.step())) {
          moved.add(call.index());
          moved.add(it.index());
        }
      }
      earlier.put(call.index(), call);
    }
    return calls.stream().filter(it -> moved.contains(it.index())).toList();
  }

  private static boolean areParallel(Pair earlier, Pair later) {
    return wereParallel(earlier.recorded().step(), later.recorded().step())
        || areParallel(earlier.replayed().step(), later.replayed().step());
  }

  /** Returns whether two steps of one recording, in its order, were made together. */
  static boolean wereParallel(RecordedStep.ToolStep first, RecordedStep.ToolStep second) {
    return wereTogether(first, second) || areParallel(first, second);
  }

  /** The calls overlapped, one reply asked for both, or they were in concurrent branches. */
  private static boolean wereTogether(RecordedStep.ToolStep first, RecordedStep.ToolStep second) {
    Predicate<Long> isBeforeEnd = it -> it < first.startMs().get() + first.latencyMs();
    boolean overlapped =
        first.startMs().isPresent() && second.startMs().filter(isBeforeEnd).isPresent();
    return overlapped
        || (first.askedBy().isPresent() && first.askedBy().equals(second.askedBy()))
        || areInDifferentBranches(first.branches(), second.branches());
  }

  /** This runs for every pair of reordered calls, so it creates no streams or iterators. */
  private static boolean areInDifferentBranches(List<Branch> one, List<Branch> other) {
    for (int i = 0; i < one.size(); i++) {
      for (int j = 0; j < other.size(); j++) {
        if (one.get(i).fork() == other.get(j).fork() && one.get(i).id() != other.get(j).id()) {
          return true;
        }
      }
    }
    return false;
  }

  /** The gateway's agents may work at the same time, so the order among them is accidental. */
  private static boolean areParallel(RecordedStep.ToolStep one, RecordedStep.ToolStep other) {
    return (one.askedBy().isPresent() && one.askedBy().equals(other.askedBy()))
        || !one.agent().equals(other.agent());
  }

  private static Stream<String> resultTokens(IndexedCall call) {
    return call.step().outcome().orElse(null) instanceof Outcome.Succeeded it
        ? tokens(it.result()).filter(token -> token.length() > 2 || call.isEffect())
        : Stream.empty();
  }

  private static Stream<String> tokens(JsonNode value) {
    return value.isContainerNode()
        ? value.valueStream().flatMap(CallDependencies::tokens)
        : Stream.concat(
            Stream.of(value.asText()),
            TOKENS.splitToStream(value.asText()).map(CharMatcher.is('.')::trimTrailingFrom));
  }

  /** Returns the words of the arguments' free text that could be identifiers. */
  private static Stream<String> mentions(String field, JsonNode value) {
    if (value.isContainerNode()) {
      return value.isObject()
          ? value.propertyStream().flatMap(it -> mentions(it.getKey(), it.getValue()))
          : value.valueStream().flatMap(it -> mentions(field, it));
    }
    return CharMatcher.whitespace().matchesNoneOf(value.asText()) || GeneratedValues.canHold(field)
        ? Stream.empty()
        : TOKENS
            .splitToStream(value.asText().replaceAll("</?\\w{1,20}>", " "))
            .map(CharMatcher.anyOf(".!?#*`")::trimFrom)
            .filter(it -> it.length() > 1 && IDENTIFYING.matcher(it).matches());
  }

  private static Stream<String> identifiers(String field, JsonNode value) {
    if (value.isContainerNode()) {
      return value.isObject()
          ? value.propertyStream().flatMap(it -> identifiers(it.getKey(), it.getValue()))
          : value.valueStream().flatMap(it -> identifiers(field, it));
    }
    String text = value.asText();
    boolean identifies =
        ArgumentNames.isIdentifying(field)
            || (value.isTextual()
                && text.length() <= MAX_ID_LENGTH
                && IDENTIFYING.matcher(text).matches()
                && !DATE_OR_AMOUNT.matcher(text).matches());
    return identifies
            && !text.isEmpty()
            && !ArgumentNames.isScope(field)
            && !GeneratedValues.isKey(field)
        ? Stream.of(text)
        : Stream.empty();
  }
}
