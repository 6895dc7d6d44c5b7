package io.signalbox.replay;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Ascii;
import com.google.common.base.Suppliers;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.job.ModelToolCall;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.RecordedToolNames;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.recording.ReplayAnswer;
import io.signalbox.protocol.recording.ReplayOptions;
import io.signalbox.protocol.recording.ReplayedCall;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RecordedApproval;
import io.signalbox.protocol.run.ReplayMatch;
import io.signalbox.protocol.run.ReplayNote;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Answers a replay's tool calls from a recording. Each recorded call answers once and in its order,
 * except that a read can be repeated. Thread-safe and pure.
 */
public final class RecordedToolMatcher {
  private static final int MAX_EXCERPT = 200;

  private final CallComparator comparator;

  private final List<ReplayOptions.StandIn> standIns;
  private final boolean reviewsTexts;
  private final Map<String, ToolCalls> tools = new LinkedHashMap<>();
  private final List<IndexedCall> writes = new ArrayList<>();

  /** The index of the last write that preceded each read, by the read's index. */
  private final Map<Integer, Integer> precedingWrites = new HashMap<>();

  /** The recorded calls of one tool, which are looked up by digests of their arguments. */
  private record ToolCalls(
      List<IndexedCall> all,
      Map<String, List<IndexedCall>> byDigest,
      Supplier<Map<String, List<IndexedCall>>> byFacts) {
    static ToolCalls of(List<IndexedCall> all) {
      Function<IndexedCall, String> facts = it -> ArgumentComparator.digestOfFacts(it.arguments());
      var byFacts = Suppliers.memoize(() -> all.stream().collect(Collectors.groupingBy(facts)));
      return new ToolCalls(
          all, all.stream().collect(Collectors.groupingBy(IndexedCall::digest)), byFacts);
    }
  }

  public RecordedToolMatcher(Recording recording, ReplayOptions options) {
    this.comparator =
        new CallComparator(recording, List.of(), new ArgumentExclusions(options.exclusions()));
    this.standIns = options.standIns();
    this.reviewsTexts = options.reviewsTexts();
    List<IndexedCall> recorded = comparator.calls(recording);
    indexWrites(recording, recorded);
    recorded.stream()
        .collect(Collectors.groupingBy(IndexedCall::tool, LinkedHashMap::new, Collectors.toList()))
        .forEach((tool, calls) -> tools.put(tool, ToolCalls.of(calls)));
  }

  /**
   * Returns the answer, or nothing if the call is to be executed as a live read.
   *
   * @param used the steps that other calls have used up
   */
  public Optional<ReplayAnswer> answer(ReplayedCall call, Set<Integer> used) {
    JsonNode arguments = comparator.normalize(call.tool(), call.arguments());
    ToolCalls ofTool = callsOf(call.tool());
    String digest = JsonDigest.of(arguments);
    Function<List<IndexedCall>, Stream<IndexedCall>> unused =
        all -> all.stream().filter(it -> !used.contains(it.index()));
    Function<List<IndexedCall>, Stream<IndexedCall>> latestReads =
        all -> all.reversed().stream().filter(it -> !it.isEffect());
    Optional<IndexedCall> found =
        selectRead(ofTool.byDigest.getOrDefault(digest, List.of()), used)
            .or(() -> find(ofTool, arguments, digest, unused))
            .or(() -> find(ofTool, arguments, digest, latestReads))
            .or(() -> findForReview(ofTool, arguments, used));
    Optional<Integer> step = found.map(IndexedCall::index);
    Optional<RecordedApproval> undecided =
        call.approvalRule().map(it -> new RecordedApproval("open", List.of(it), Optional.empty()));
    if (found.isPresent() && appliesTo(call, found.get().step())) {
      RecordedStep.ToolStep recorded = found.get().step();
      boolean hasChanged = call.isGoverned() && recorded.needsApproval() != undecided.isPresent();
      Optional<RecordedApproval> approval = hasChanged ? undecided : recorded.approval();
      ReplayMatch match =
          found.get().digest().equals(digest) ? ReplayMatch.EXACT : ReplayMatch.SIMILAR;
      ReplayNote note = new ReplayNote(match, approval, recorded.refusedBy());
      return Optional.of(new ReplayAnswer(step, recorded.outcome().orElseThrow(), note));
    }
    Optional<RecordedApproval> approval =
        call.isGoverned() ? undecided : found.flatMap(it -> it.step().approval());
    Optional<Outcome> standIn = findStandIn(call);
    if (standIn.isEmpty() && call.mayRunLive()) {
      return Optional.empty();
    }
    boolean areAllUsed =
        standIn.isEmpty() && ofTool.all.stream().allMatch(it -> used.contains(it.index()));
    Outcome outcome = standIn.orElseGet(() -> missing(call, found.isPresent(), areAllUsed));
    ReplayMatch match = standIn.isPresent() ? ReplayMatch.STAND_IN : ReplayMatch.MISSING;
    return Optional.of(
        new ReplayAnswer(step, outcome, new ReplayNote(match, approval, Optional.empty())));
  }

  private ToolCalls callsOf(String tool) {
    return Optional.ofNullable(tools.get(tool))
        .or(
            () ->
                tools.values().stream()
                    .filter(it -> it.all.getFirst().step().local())
                    .filter(it -> comparator.standsFor(it.all.getFirst().tool(), tool))
                    .findFirst())
        .orElseGet(() -> ToolCalls.of(List.of()));
  }

  /** Finds an equal call, or else a reworded one, among those that are eligible. */
  private Optional<IndexedCall> find(
      ToolCalls calls,
      JsonNode arguments,
      String digest,
      Function<List<IndexedCall>, Stream<IndexedCall>> eligible) {
    var equal = eligible.apply(calls.byDigest.getOrDefault(digest, List.of())).findFirst();
    if (equal.isPresent()) {
      return equal;
    }
    String facts = ArgumentComparator.digestOfFacts(arguments);
    return eligible
        .apply(calls.byFacts.get().getOrDefault(facts, List.of()))
        .limit(CallComparator.MAX_CANDIDATES)
        .filter(it -> comparator.isReworded(it, arguments))
        .findFirst();
  }

  /** An error would change what the agent does next, although the text may yet be accepted. */
  private Optional<IndexedCall> findForReview(
      ToolCalls calls, JsonNode arguments, Set<Integer> used) {
    return calls.all.stream()
        .filter(it -> reviewsTexts && it.isEffect() && !used.contains(it.index()))
        .limit(CallComparator.MAX_CANDIDATES)
        .filter(it -> comparator.mayBeSame(it, arguments))
        .findFirst();
  }

  /** A refusal is no answer to a call that today's policy lets through. */
  private static boolean appliesTo(ReplayedCall call, RecordedStep.ToolStep recorded) {
    boolean wasStopped =
        recorded.refusedBy().isPresent()
            || (call.approvalRule().isEmpty()
                && recorded.needsApproval()
                && !recorded.approval().orElseThrow().allowsCall());
    return recorded.outcome().isPresent() && !(call.isGoverned() && wasStopped);
  }

  /** Returns the first of these stand-ins that applies to a call. */
  static Optional<ReplayOptions.StandIn> findStandIn(
      List<ReplayOptions.StandIn> standIns, String tool, JsonNode arguments) {
    return standIns.stream()
        .filter(
            it ->
                RecordedToolNames.isSame(it.tool(), tool)
                    && new ModelToolCall("", it.tool(), it.arguments().orElseGet(Json::object))
                        .matches(it.tool(), arguments))
        .findFirst();
  }

  private Optional<Outcome> findStandIn(ReplayedCall call) {
    Function<String, Outcome> failure =
        error -> new Outcome.Failed("runtime", 500, error, Optional.empty());
    Function<JsonNode, Outcome> success = result -> new Outcome.Succeeded(result, Usage.NONE);
    return findStandIn(standIns, call.tool(), call.arguments())
        .map(it -> it.result().map(success).orElseGet(() -> failure.apply(it.error().orElse(""))));
  }

  private static Outcome missing(ReplayedCall call, boolean isKnown, boolean areAllUsed) {
    String cause =
        isKnown
            ? "The recorded call of %s has no result.".formatted(call.tool())
            : areAllUsed
                ? "The recording has no further call of %s.".formatted(call.tool())
                : "The recording has no call of %s with the arguments %s."
                    .formatted(
                        call.tool(),
                        Ascii.truncate(call.arguments().toString(), MAX_EXCERPT, "..."));
    return notRecorded(
        cause + " This is a replay, so nothing was executed. A stand-in can supply a result.");
  }

  /** Returns the failure of a call that a replay cannot answer. */
  public static Outcome.Failed notRecorded(String detail) {
    return new Outcome.Failed("validation", 422, detail, Optional.empty())
        .withCode(ErrorCode.NOT_RECORDED);
  }

  private void indexWrites(Recording recording, List<IndexedCall> calls) {
    boolean isJob = recording.source().kind().equals("job");
    Set<String> listed =
        recording.tools().stream().map(Recording.Tool::name).collect(Collectors.toSet());
    for (IndexedCall call : calls) {
      RecordedStep.ToolStep step = call.step();
      // Only a write that the recording answers is known to have been made in the replay.
      boolean isAnswered =
          !step.local()
              && InternalTools.find(call.tool()).isEmpty()
              && (isJob || (step.agent().isEmpty() && listed.contains(call.tool())));
      if (!step.effect()) {
        writes.reversed().stream()
            .limit(CallComparator.MAX_CANDIDATES)
            .filter(it -> !CallDependencies.wereParallel(it.step(), step))
            .findFirst()
            .ifPresent(it -> precedingWrites.put(call.index(), it.index()));
      } else if (isAnswered && step.outcome().orElse(null) instanceof Outcome.Succeeded) {
        writes.add(call);
      }
    }
  }

  /**
   * Chooses among equal recorded reads by the writes that a replay has made so far, so that an
   * agent sees neither the state before its write nor that after a write to come. Returns nothing
   * if the writes do not decide among these calls.
   */
  private Optional<IndexedCall> selectRead(List<IndexedCall> equal, Set<Integer> used) {
    if (writes.isEmpty() || equal.size() < 2 || equal.stream().anyMatch(IndexedCall::isEffect)) {
      return Optional.empty();
    }
    Optional<IndexedCall> lastWrite =
        writes.reversed().stream().filter(it -> used.contains(it.index())).findFirst();
    int position = lastWrite.map(IndexedCall::index).orElse(-1);
    List<IndexedCall> fresh =
        equal.stream()
            .filter(
                it ->
                    it.index() > position
                        || CallDependencies.wereParallel(it.step(), lastWrite.orElseThrow().step()))
            .toList();
    List<IndexedCall> current =
        fresh.stream()
            .filter(it -> precedingWrites.getOrDefault(it.index(), -1) <= position)
            .toList();
    List<IndexedCall> eligible = current.isEmpty() ? fresh : current;
    var unused = eligible.stream().filter(it -> !used.contains(it.index())).findFirst();
    return unused.or(() -> eligible.reversed().stream().findFirst());
  }
}
