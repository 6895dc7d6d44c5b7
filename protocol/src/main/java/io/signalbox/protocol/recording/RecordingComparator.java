package io.signalbox.protocol.recording;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.run.RecordedApproval;
import io.signalbox.protocol.run.ReplayMatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares a recording with that of its replay. They are the same if they have the same effects,
 * with the same approvals, and with dependent ones in the same order. It is pure.
 */
public final class RecordingComparator {
  private static final String SAME = "same";
  private static final String REWORDED = "reworded";
  private static final String CHANGED = "changed";
  private static final String ADDED = "added";
  private static final String MISSING = "missing";

  private final Recording recorded;
  private final Recording replayed;
  private final List<ObjectNode> left;
  private final List<ObjectNode> right;

  /** The index of each paired step's recorded counterpart, by its index in the replay. */
  private final Map<Integer, Integer> partners = new HashMap<>();

  private final Map<Integer, List<ReplayComparison.Change>> changes = new HashMap<>();
  private final List<ReplayComparison.Row> rows = new ArrayList<>();

  private RecordingComparator(Recording recorded, Recording replayed) {
    this.recorded = recorded;
    this.replayed = replayed;
    this.left = summaries(recorded);
    this.right = summaries(replayed);
  }

  public static ReplayComparison compare(Recording recorded, Recording replayed) {
    RecordingComparator comparator = new RecordingComparator(recorded, replayed);
    comparator.pairCalls();
    comparator.pairReplies(StepSummaries::replyDigest);
    comparator.pairReplies(it -> it.path("agent").asText());
    comparator.align();
    return comparator.result();
  }

  private static List<ObjectNode> summaries(Recording recording) {
    return IntStream.range(0, recording.steps().size())
        .mapToObj(it -> StepSummaries.of(recording, it))
        .toList();
  }

  private void pairCalls() {
    CallComparator calls = new CallComparator(recorded, replayed.calledGatewayTools());
    List<CallPairing.Pair> pairs = CallPairing.of(calls, recorded, replayed);
    Map<Integer, IndexedCall> overtaken = CallDependencies.findOvertaken(pairs);
    for (CallPairing.Pair pair : pairs) {
      RecordedStep.ToolStep before = pair.recorded().step();
      RecordedStep.ToolStep now = pair.replayed().step();
      List<ReplayComparison.Change> found =
          calls.compare(pair.recorded(), pair.replayed().arguments());
      // A thread does not show the decisions on the calls that it knows only as local ones.
      if (before.local() == now.local()) {
        if (before.refusedBy().isPresent() != now.refusedBy().isPresent()) {
          found.add(change("policy", before.refusedBy(), now.refusedBy()));
        } else if (before.needsApproval() != now.needsApproval() && !isUnknown(now, before)) {
          found.add(change("approval", decision(before), decision(now)));
        }
      }
      Optional.ofNullable(overtaken.get(pair.replayed().index()))
          .ifPresent(
              it -> found.add(change("order", Optional.of(it.step().tool()), Optional.empty())));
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
      return StepSummaries.replyDigest(left.get(partner))
              .equals(StepSummaries.replyDigest(right.get(index)))
          ? SAME
          : CHANGED;
    }
    return found.isEmpty() ? SAME : ArgumentComparator.isOnlyWording(found) ? REWORDED : CHANGED;
  }

  private ReplayComparison.Row row(String status, Optional<Integer> before, Optional<Integer> now) {
    List<RecordedStep> steps =
        Stream.concat(
                before.map(recorded.steps()::get).stream(), now.map(replayed.steps()::get).stream())
            .toList();
    return new ReplayComparison.Row(
        steps.getFirst() instanceof RecordedStep.ToolStep ? "tool" : "model",
        status,
        steps.stream()
            .anyMatch(
                it ->
                    it instanceof RecordedStep.ToolStep call
                        && (call.effect() || call.needsApproval())),
        before.map(left::get),
        now.map(right::get),
        now.map(changes::get).orElse(List.of()));
  }

  private ReplayComparison result() {
    List<Integer> differing =
        IntStream.range(0, rows.size())
            .filter(it -> rows.get(it).kind().equals("tool"))
            .filter(it -> !Set.of(SAME, REWORDED).contains(rows.get(it).status()))
            .boxed()
            .toList();
    boolean same = differing.stream().noneMatch(it -> rows.get(it).effect());
    return new ReplayComparison(
        same,
        differing.stream().filter(it -> !same && canMislead(it)).findFirst().map(this::divergence),
        differences(true),
        differences(false),
        select(REWORDED, true),
        new ReplayComparison.Cost(recorded.usage().costMicros(), replayed.usage().costMicros()),
        new ReplayComparison.Latency(
            recorded.durationMs(), replayed.durationMs(), modelMs(recorded), modelMs(replayed)),
        warnings(),
        rows);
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
    return new ReplayComparison.Divergence(
        index,
        row.status(),
        tool,
        StepSummaries.sentence(row, tool),
        row.recorded().map(it -> it.get("arguments")),
        row.replayed().map(it -> it.get("arguments")),
        row.changes());
  }

  private List<ReplayWarning> warnings() {
    List<ReplayWarning> warnings = new ArrayList<>();
    ReplayWarning.ofLocalTools(
            Stream.concat(recorded.localTools().stream(), replayed.localTools().stream())
                .distinct()
                .toList())
        .ifPresent(warnings::add);
    long inexact = count(replayed.modelSteps(), ReplayMatch.SIMILAR);
    if (inexact > 0) {
      warnings.add(
          new ReplayWarning(
              "inexact-requests",
              "%d of %d model requests differ from the recorded ones and got the recorded replies. Use a live model to test a changed prompt."
                  .formatted(inexact, replayed.modelSteps().count())));
    }
    long missing = count(replayed.steps().stream(), ReplayMatch.MISSING);
    if (missing > 0) {
      warnings.add(
          new ReplayWarning(
              "not-recorded",
              "The recording has no answer to %d of the replay's calls, so %s failed."
                  .formatted(missing, missing == 1 ? "it" : "they")));
    }
    if (replayed.steps().isEmpty() && !recorded.steps().isEmpty()) {
      warnings.add(
          new ReplayWarning(
              "no-calls",
              "The replay has received no call. Check that the agent uses the replay's addresses."));
    }
    return warnings;
  }

  private static long count(Stream<? extends RecordedStep> steps, ReplayMatch match) {
    return steps.filter(it -> it.match().equals(Optional.of(match))).count();
  }
}
