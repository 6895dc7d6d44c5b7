package io.signalbox.engine.run.job;

import io.signalbox.engine.run.job.JobToolDetails.Repeats;
import io.signalbox.engine.run.state.JobCallRequests.Request;
import io.signalbox.protocol.job.JobRequest;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A tool request to a job, with its sender and the time of its arrival. */
public record JobToolRequest(JobRequest.Tool tool, Request sender, boolean readOnly, Instant now) {
  static final String CALL_ID_PREFIX = "call:";
  static final int MAX_EARLIER_CALLS = 5;

  Optional<String> callId() {
    return tool.client().flatMap(JobRequest.ToolClient::callId);
  }

  boolean hasCallId(String id) {
    return callId().filter(id::equals).isPresent();
  }

  /** Returns whether the request's hold has ended, so that nobody waits for its answer. */
  boolean isLate() {
    return tool.client().filter(it -> now.isAfter(it.heldUntil())).isPresent();
  }

  /** Returns whether the sender has requested the call under another stable ID. */
  boolean isDistinctFrom(JobCall call) {
    return callId().isEmpty()
        && sender.hasStableId()
        && call.received().requests().stream()
            .anyMatch(
                it ->
                    it.hasStableId()
                        && it.process().equals(sender.process())
                        && !it.ticket().equals(sender.ticket()));
  }

  /** Returns the client's id for the call, or else its id for the request. */
  public String requestId() {
    return callId()
        .map(it -> CALL_ID_PREFIX + it)
        .orElseGet(
            () -> "request:" + tool.client().map(JobRequest.ToolClient::requestId).orElse(""));
  }

  /**
   * Returns the details of a new call for this request.
   *
   * @param earlier the calls that it may repeat
   * @param polled those of them for which the request may only be polling
   */
  JobToolDetails details(List<JobCall> earlier, List<JobCall> polled) {
    return details(earlier, polled, false);
  }

  private JobToolDetails details(List<JobCall> earlier, List<JobCall> polled, boolean confirmed) {
    List<Long> newest =
        Stream.concat(earlier.stream(), polled.stream())
            .map(JobCall::id)
            .distinct()
            .sorted(Comparator.reverseOrder())
            .limit(MAX_EARLIER_CALLS)
            .toList();
    return new JobToolDetails(
        Optional.of(tool.called()),
        requestId(),
        tool.client().map(it -> it.heldUntil().toEpochMilli()),
        tool.child(),
        readOnly,
        readOnly
            ? new Repeats(List.of(), List.of(), confirmed)
            : new Repeats(newest, polled.stream().map(JobCall::id).toList(), confirmed),
        0);
  }

  /**
   * Returns the details of a call that needs a decision about these calls whatever happens later.
   */
  JobToolDetails confirmedDetails(List<JobCall> earlier) {
    return details(earlier, List.of(), true);
  }
}
