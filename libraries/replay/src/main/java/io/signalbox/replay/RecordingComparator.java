package io.signalbox.replay;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.recording.ReplayOptions;
import io.signalbox.protocol.run.RecordedApproval;
import io.signalbox.protocol.run.ReplayMatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares a recording with that of its replay. They are the same if they have the same effects,
 * with the same approvals, and with dependent ones in the same order. A replay whose last model
 * call failed is not the same, unless that of the recording failed too. It is pure.
 */
public final class RecordingComparator {
  private static final String SAME = "same";
  private static final String REWORDED = "reworded";
  private static final String CHANGED = "changed";
  private static final String ADDED = "added";
  private static final String MISSING = "missing";
  private static final int MAX_ITEMS = 5;
  private static final int MAX_ITEM_LENGTH = 400;

  private final Recording recorded;
  private final Recording replayed;
  private final List<ObjectNode> left;
  private final List<ObjectNode> right;

  /** The index of each paired step's recorded counterpart, by its index in the replay. */
  private final Map<Integer, Integer> partners = new HashMap<>();

  private final Map<Integer, List<ReplayComparison.Change>> changes = new HashMap<>();
  private final List<ReplayComparison.Row> rows = new ArrayList<>();
  private final List<ReplayWarning> warnings = new ArrayList<>();

  private final ArgumentExclusions exclusions;
  private final CallComparator calls;
  private final List<CallPairing.Pair> pairs;
  private final Map<Integer, IndexedCall> overtaken;
  private final VerdictBuilder verdict;

  private RecordingComparator(Recording recorded, Recording replayed, ComparisonOptions options) {
    this.exclusions = new ArgumentExclusions(options.exclude());
    this.calls = new CallComparator(recorded, replayed.calledGatewayTools(), exclusions);
    this.pairs = CallPairing.of(calls, recorded, replayed);
    this.overtaken = CallDependencies.findOvertaken(pairs);
    this.verdict = new VerdictBuilder(recorded, replayed, calls, exclusions, options);
    this.recorded = recorded;
    this.replayed = replayed;
    this.left = summaries(recorded);
    this.right = summaries(replayed);
  }

  public static ReplayComparison compare(Recording recorded, Recording replayed) {
    return compare(recorded, replayed, List.of(), ComparisonOptions.NONE);
  }

  /**
   * Compares with a user's exclusions and decisions, and warns about those of the replay's
   * stand-ins that answered no call.
   */
  public static ReplayComparison compare(
      Recording recorded,
      Recording replayed,
      List<ReplayOptions.StandIn> standIns,
      ComparisonOptions options) {
    WaitComparator waits = new WaitComparator(recorded, replayed);
    var comparator = new RecordingComparator(waits.recorded(), waits.replayed(), options);
    comparator.pairCalls();
    comparator.pairReplies(StepSummaries::replyDigest);
    comparator.pairReplies(it -> it.path("agent").asText());
    comparator.align();
    return comparator.result(standIns, waits.findGap());
  }

  private static List<ObjectNode> summaries(Recording recording) {
    return IntStream.range(0, recording.steps().size())
        .mapToObj(it -> StepSummaries.of(recording, it))
        .toList();
  }

  private void pairCalls() {

    IdempotencyKeys keys = new IdempotencyKeys();
    for (CallPairing.Pair pair : pairs) {
      RecordedStep.ToolStep before = pair.recorded().step();
      RecordedStep.ToolStep now = pair.replayed().step();
      List<ReplayComparison.Change> found =
          calls.compare(pair.recorded(), pair.replayed().arguments());
      for (ReplayComparison.Change key : keys.check(pair)) {
        found.removeIf(it -> it.path().equals(key.path()));
        found.add(key);
        verdict.addDifference(IdempotencyKeys.describe(pair, key));
      }
      // A thread does not show the decisions on the calls that it knows only as local ones.
      if (before.local() == now.local()) {
        if (before.refusedBy().isPresent() != now.refusedBy().isPresent()) {
          found.add(change("policy", before.refusedBy(), now.refusedBy()));
        } else if (before.needsApproval() != now.needsApproval() && !isUnknown(now, before)) {
          found.add(change("approval", decision(before), decision(now)));
        }
      }
      Optional.ofNullable(overtaken.get(pair.replayed().index()))
          .map(it -> StepSummaries.name(it, pair.recorded()))
          .ifPresent(name -> found.add(change("order", Optional.of(name), Optional.empty())));
      partners.put(pair.replayed().index(), pair.recorded().index());
      changes.put(pair.replayed().index(), found);
    }
  }

  /** No policy says whether a changed call of a tool that is not registered needs an approval. */
  private boolean isUnknown(RecordedStep.ToolStep now, RecordedStep.ToolStep before) {
    return before.needsApproval()
        && !now.local()
        && replayed.tools().stream().noneMatch(it -> it.name().equals(now.tool()));
  }

  private static Optional<String> decision(RecordedStep.ToolStep step) {
    return step.approval().filter(_ -> step.needsApproval()).map(RecordedApproval::decision);
  }

  private static ReplayComparison.Change change(
      String kind, Optional<String> before, Optional<String> now) {
    return new ReplayComparison.Change(
        kind, "", before.map(TextNode::valueOf), now.map(TextNode::valueOf));
  }

  /** Pairs the remaining model steps that have the same key, in their order. */
  private void pairReplies(Function<ObjectNode, String> key) {
    Set<Integer> paired = new HashSet<>(partners.values());
    Map<String, Deque<Integer>> waiting = new HashMap<>();
    for (int i = 0; i < left.size(); i++) {
      if (left.get(i).has("model") && !paired.contains(i)) {
        waiting.computeIfAbsent(key.apply(left.get(i)), _ -> new ArrayDeque<>()).add(i);
      }
    }
    for (int i = 0; i < right.size(); i++) {
      if (right.get(i).has("model") && !partners.containsKey(i)) {
        Deque<Integer> equal = waiting.get(key.apply(right.get(i)));
        if (equal != null && !equal.isEmpty()) {
          partners.put(i, equal.remove());
        }
      }
    }
  }

  /** Lists the replay's steps in order, with each missing step where the recording has it. */
  private void align() {
    Set<Integer> paired = new HashSet<>(partners.values());
    int next = 0;
    for (int i = 0; i <= right.size(); i++) {
      Integer partner = partners.get(i);
      int until = i == right.size() ? left.size() : partner == null ? next : partner;
      for (; next < left.size() && (next < until || !paired.contains(next)); next++) {
        if (!paired.contains(next)) {
          rows.add(row(MISSING, Optional.of(next), Optional.empty()));
        }
      }
      if (i < right.size()) {
        rows.add(row(status(i), Optional.ofNullable(partner), Optional.of(i)));
      }
      if (partner != null) {
        next = Math.max(next, partner + 1);
      }
    }
  }

  private String status(int index) {
    Integer partner = partners.get(index);
    if (partner == null) {
      return ADDED;
    }
    List<ReplayComparison.Change> found = changes.get(index);
    if (found == null) {
      String recordedReply = StepSummaries.replyDigest(left.get(partner));
      return recordedReply.equals(StepSummaries.replyDigest(right.get(index))) ? SAME : CHANGED;
    }
    return found.isEmpty() ? SAME : ArgumentComparator.isOnlyWording(found) ? REWORDED : CHANGED;
  }

  private ReplayComparison.Row row(String status, Optional<Integer> before, Optional<Integer> now) {
    List<RecordedStep> steps =
        Stream.concat(
                before.map(recorded.steps()::get).stream(), now.map(replayed.steps()::get).stream())
            .toList();
    String kind = steps.getFirst() instanceof RecordedStep.ToolStep ? "tool" : "model";
    Predicate<RecordedStep> matters =
        it -> it instanceof RecordedStep.ToolStep call && (call.effect() || call.needsApproval());
    boolean hasEffect = steps.stream().anyMatch(matters);
    var changed = now.map(changes::get).orElse(List.of());
    return new ReplayComparison.Row(
        kind, status, hasEffect, before.map(left::get), now.map(right::get), changed);
  }

  private ReplayComparison result(List<ReplayOptions.StandIn> standIns, Optional<String> waitGap) {
    var calls = IntStream.range(0, rows.size()).filter(it -> rows.get(it).kind().equals("tool"));
    IntStream changed = calls.filter(it -> !Set.of(SAME, REWORDED).contains(rows.get(it).status()));
    List<Integer> differing = changed.boxed().toList();
    Optional<ReplayComparison.Divergence> failure =
        RecordedAnswers.findModelFailure(recorded, rows);
    boolean same = failure.isEmpty() && differing.stream().noneMatch(it -> rows.get(it).effect());
    Optional<ReplayComparison.Divergence> firstCall =
        differing.stream().filter(it -> !same && canMislead(it)).findFirst().map(this::divergence);
    warnOfLimits(standIns);
    failure.ifPresent(
        it -> warnings.add(new ReplayWarning(ReplayWarning.MODEL_FAILED, it.summary())));
    waitGap.ifPresent(it -> warnings.add(new ReplayWarning("wait-not-repeated", it)));
    waitGap.ifPresent(verdict::addGap);
    reviewEffects();
    failure.ifPresent(it -> verdict.addDifference(it.summary()));
    Optional<ReplayComparison.Answer> answer = verdict.compareEnding();
    ReplayConclusion conclusion = verdict.conclude();
    warnOfUnchecked(same);
    return new ReplayComparison(
        conclusion.verdict(),
        conclusion.reason(),
        verdict.texts(),
        answer,
        exclusions.list(true),
        same,
        Stream.concat(firstCall.stream(), failure.stream())
            .min(Comparator.comparingInt(ReplayComparison.Divergence::step)),
        differences(true),
        differences(false),
        select(REWORDED, true),
        new ReplayComparison.Cost(recorded.usage().costMicros(), replayed.usage().costMicros()),
        new ReplayComparison.Latency(
            recorded.durationMs(), replayed.durationMs(), modelMs(recorded), modelMs(replayed)),
        warnings,
        rows);
  }

  /** The verdict compares the arguments anew, because it must not rely on the rules of wording. */
  private void reviewEffects() {
    Map<Integer, CallPairing.Pair> byReplayed =
        Maps.uniqueIndex(pairs, it -> it.replayed().index());
    List<CallPairing.Pair> effects = new ArrayList<>();
    for (int i = 0; i < rows.size(); i++) {
      ReplayComparison.Row row = rows.get(i);
      Optional<CallPairing.Pair> pair =
          row.replayed().map(it -> byReplayed.get(it.path("index").asInt()));
      if (row.effect()) {
        if (pair.isEmpty()
            || row.changes().stream()
                .anyMatch(it -> Set.of("policy", "approval").contains(it.kind()))) {
          verdict.addDifference(divergence(i).summary());
        }
        if (pair.isPresent()) {
          effects.add(pair.get());
          verdict.compareCall(i, pair.get());
        }
      }
    }
    verdict.compareOrder(effects, overtaken);
  }

  /** A further read that got its answer explains no later difference. */
  private boolean canMislead(int index) {
    ReplayComparison.Row row = rows.get(index);
    return row.effect() || !row.status().equals(ADDED) || row.replayed().orElseThrow().has("error");
  }

  private static long modelMs(Recording recording) {
    return recording.modelSteps().mapToLong(RecordedStep::latencyMs).sum();
  }

  private ReplayComparison.Differences differences(boolean effects) {
    return new ReplayComparison.Differences(
        select(ADDED, effects), select(MISSING, effects), select(CHANGED, effects));
  }

  private List<ReplayComparison.Divergence> select(String status, boolean effects) {
    return IntStream.range(0, rows.size())
        .filter(it -> rows.get(it).kind().equals("tool") && rows.get(it).effect() == effects)
        .filter(it -> rows.get(it).status().equals(status))
        .mapToObj(this::divergence)
        .toList();
  }

  private ReplayComparison.Divergence divergence(int index) {
    ReplayComparison.Row row = rows.get(index);
    String tool = row.replayed().or(row::recorded).orElseThrow().path("tool").asText();
    String summary = StepSummaries.sentence(row, tool);
    var recorded = row.recorded().map(it -> it.get("arguments"));
    var replayed = row.replayed().map(it -> it.get("arguments"));
    return new ReplayComparison.Divergence(
        index, row.status(), tool, summary, recorded, replayed, row.changes());
  }

  /** Adds what a reader must know beside the verdict. */
  private void warnOfLimits(List<ReplayOptions.StandIn> standIns) {
    var localTools = Stream.concat(recorded.localTools().stream(), replayed.localTools().stream());
    ReplayWarning.ofLocalTools(localTools.distinct().toList()).ifPresent(warnings::add);
    long inexact = replayed.modelSteps().filter(it -> has(it, ReplayMatch.SIMILAR)).count();
    if (inexact > 0) {
      String message =
          "%d of %d model requests differ from the recorded ones and got the recorded replies. A live model might answer differently."
              .formatted(inexact, replayed.modelSteps().count());
      warnings.add(new ReplayWarning("inexact-requests", message));
    }
    // The recorded request of a hosted agent holds only its message, so nothing else is compared.
    if (replayed.modelSteps().anyMatch(it -> it.agent().isPresent() && it.match().isPresent())) {
      warnings.add(
          new ReplayWarning(
              "instructions-not-tested",
              "A hosted agent got recorded replies, which cannot show the effect of changed instructions or another model. Use a live model to test such a change."));
    }
    String missingNote = "These calls got an error, because the recording has no answer to them";
    var missingSteps = replayed.steps().stream().filter(it -> has(it, ReplayMatch.MISSING));
    Stream<String> missingNames =
        missingSteps.map(
            it -> it instanceof RecordedStep.ToolStep call ? call.tool() : "a model call");
    warn("not-recorded", missingNote, missingNames.distinct().toList());
    String orderNote = "Effects without a known dependency have changed their order";
    warn("reordered", orderNote, CallDependencies.describeReordered(pairs, overtaken.keySet()));
    String standInRule =
        "A stand-in answers only a call that the recording lacks, and these answered none";
    warn("unused-stand-ins", standInRule, unused(standIns));
    if (replayed.steps().isEmpty() && !recorded.steps().isEmpty()) {
      String noCalls =
          "The replay has received no call. Check that the agent uses the replay's addresses.";
      warnings.add(new ReplayWarning("no-calls", noCalls));
    }
  }

  /** Adds the warnings about what the comparison has left out. */
  private void warnOfUnchecked(boolean same) {
    Stream<TextDifference> unchecked =
        verdict.texts().stream().filter(it -> same && it.verdict() == ReplayVerdict.UNDECIDED);
    warn(
        ReplayWarning.TEXTS_NOT_CHECKED,
        "These texts differ, and neither a judge nor a person has checked them",
        unchecked.map(TextDifference::place).distinct().toList());
    warn(ReplayWarning.UNUSED_EXCLUSIONS, "These exclusions match nothing", exclusions.list(false));
    if (!verdict.hasCompared()) {
      String noChecks =
          "The comparison checks nothing, because there is no effect and no final answer to compare.";
      warnings.add(new ReplayWarning(ReplayWarning.NOTHING_COMPARED, noChecks));
    }
  }

  private List<String> unused(List<ReplayOptions.StandIn> standIns) {
    Set<ReplayOptions.StandIn> unused = new LinkedHashSet<>(standIns);
    replayed
        .toolSteps()
        .filter(it -> has(it, ReplayMatch.STAND_IN))
        .flatMap(
            it -> RecordedToolMatcher.findStandIn(standIns, it.tool(), it.arguments()).stream())
        .forEach(unused::remove);
    return unused.stream()
        .map(it -> it.tool() + it.arguments().map(arguments -> " with " + arguments).orElse(""))
        .toList();
  }

  private void warn(String code, String lead, List<String> items) {
    if (!items.isEmpty()) {
      Stream<String> shortened =
          items.stream().limit(MAX_ITEMS).map(it -> Ascii.truncate(it, MAX_ITEM_LENGTH, "..."));
      String shown = shortened.collect(Collectors.joining("; "));
      String more = items.size() > MAX_ITEMS ? "; and " + (items.size() - MAX_ITEMS) + " more" : "";
      warnings.add(new ReplayWarning(code, lead + ": " + shown + more + "."));
    }
  }

  private static boolean has(RecordedStep step, ReplayMatch match) {
    return step.match().equals(Optional.of(match));
  }

  /**
   * Checks that a replay's idempotency keys group its effects as the recorded keys did. A service
   * drops a second write with the same key, and executes a retry that has a new one. Not
   * thread-safe.
   */
  private static final class IdempotencyKeys {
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
}
