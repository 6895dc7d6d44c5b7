package io.signalbox.protocol.recording;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Ascii;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.job.ModelToolCall;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RecordedApproval;
import io.signalbox.protocol.run.ReplayMatch;
import io.signalbox.protocol.run.ReplayNote;
import io.signalbox.protocol.run.Usage;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Answers a replay's tool calls from a recording. Each recorded call answers once and in its order,
 * except that a read can be repeated. Thread-safe and pure.
 */
public final class RecordedToolMatcher {
  private static final int MAX_EXCERPT = 200;

  private final Recording recording;
  private final List<ReplayOptions.StandIn> standIns;
  private final List<IndexedCall> calls;

  /**
   * The answer to a call.
   *
   * @param step the recorded step that the call uses up
   */
  public record Answer(Optional<Integer> step, Outcome outcome, ReplayNote note) {}

  public RecordedToolMatcher(Recording recording, List<ReplayOptions.StandIn> standIns) {
    this.recording = recording;
    this.standIns = List.copyOf(standIns);
    this.calls = IndexedCall.all(recording, recording);
  }

  /**
   * Returns the answer, or nothing if the call is to be executed as a live read.
   *
   * @param used the steps that other calls have used up
   */
  public Optional<Answer> answer(ReplayedCall call, Set<Integer> used) {
    JsonNode arguments = IndexedCall.normalize(recording, call.tool(), call.arguments());
    List<IndexedCall> ofTool = calls.stream().filter(it -> it.isOf(call.tool())).toList();
    List<IndexedCall> unused = ofTool.stream().filter(it -> !used.contains(it.index())).toList();
    List<IndexedCall> reads = ofTool.reversed().stream().filter(it -> !it.isEffect()).toList();
    String digest = JsonDigest.of(arguments);
    Optional<IndexedCall> found =
        find(unused, arguments, digest).or(() -> find(reads, arguments, digest));
    Optional<Integer> step = found.map(IndexedCall::index);
    Optional<RecordedApproval> undecided =
        call.approvalRule().map(it -> new RecordedApproval("open", List.of(it), Optional.empty()));
    if (found.isPresent() && appliesTo(call, found.get().step())) {
      RecordedStep.ToolStep recorded = found.get().step();
      Optional<RecordedApproval> approval =
          call.isGoverned() && recorded.needsApproval() != undecided.isPresent()
              ? undecided
              : recorded.approval();
      return Optional.of(
          new Answer(
              step,
              recorded.outcome().orElseThrow(),
              new ReplayNote(
                  found.get().digest().equals(digest) ? ReplayMatch.EXACT : ReplayMatch.SIMILAR,
                  approval,
                  recorded.refusedBy())));
    }
    Optional<RecordedApproval> approval =
        call.isGoverned() ? undecided : found.flatMap(it -> it.step().approval());
    Optional<Outcome> standIn = findStandIn(call);
    if (standIn.isEmpty() && call.mayRunLive()) {
      return Optional.empty();
    }
    return Optional.of(
        new Answer(
            step,
            standIn.orElseGet(() -> missing(call, found.isPresent(), unused)),
            new ReplayNote(
                standIn.isPresent() ? ReplayMatch.STAND_IN : ReplayMatch.MISSING,
                approval,
                Optional.empty())));
  }

  private static Optional<IndexedCall> find(
      List<IndexedCall> candidates, JsonNode arguments, String digest) {
    return candidates.stream()
        .filter(it -> it.digest().equals(digest))
        .findFirst()
        .or(() -> candidates.stream().filter(it -> it.isRewordedAs(arguments)).findFirst());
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

  private Optional<Outcome> findStandIn(ReplayedCall call) {
    return standIns.stream()
        .filter(
            it ->
                RecordedToolNames.isSame(it.tool(), call.tool())
                    && new ModelToolCall("", it.tool(), it.arguments().orElseGet(Json::object))
                        .matches(it.tool(), call.arguments()))
        .findFirst()
        .map(
            it ->
                it.result()
                    .<Outcome>map(result -> new Outcome.Succeeded(result, Usage.NONE))
                    .orElseGet(
                        () ->
                            new Outcome.Failed(
                                "runtime", 500, it.error().orElse(""), Optional.empty())));
  }

  private static Outcome missing(ReplayedCall call, boolean isKnown, List<IndexedCall> unused) {
    String cause =
        isKnown
            ? "The recorded call of %s has no result.".formatted(call.tool())
            : unused.isEmpty()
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
}
