package io.signalbox.runtime.run.job;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.runtime.run.state.JobCallRequests.Request;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A tool request to a job, with its sender and the time of its arrival. */
public record JobToolRequest(JobRequest.Tool tool, Request sender, boolean readOnly, Instant now) {
  private static final int MAX_EARLIER_CALLS = 5;

  Optional<String> callId() {
    return tool.client().flatMap(JobRequest.ToolClient::callId);
  }

  boolean hasCallId(String id) {
    return callId().filter(id::equals).isPresent();
  }

  /** Returns the client's id for the call, or else its id for the request. */
  public String requestId() {
    return callId()
        .map(it -> "call:" + it)
        .orElseGet(
            () -> "request:" + tool.client().map(JobRequest.ToolClient::requestId).orElse(""));
  }

  /**
   * Returns the details of a new call for this request.
   *
   * @param earlier the calls that it may repeat
   * @param polled those of them for which the request may only be polling
   */
  ObjectNode details(List<JobCall> earlier, List<JobCall> polled) {
    ObjectNode details =
        Json.object().put(JobCall.CALLED, tool.called()).put(JobCall.REQUEST_ID, requestId());
    tool.client().ifPresent(it -> details.put(JobCall.HELD_UNTIL, it.heldUntil().toEpochMilli()));
    tool.child().ifPresent(it -> details.set(JobCall.CHILD, it));
    if (readOnly) {
      return details.put(JobCall.READS, true);
    }
    polled.forEach(it -> details.withArrayProperty(JobCall.POLLED).add(it.id()));
    Stream.concat(earlier.stream(), polled.stream())
        .map(JobCall::id)
        .distinct()
        .sorted(Comparator.reverseOrder())
        .limit(MAX_EARLIER_CALLS)
        .forEach(it -> details.withArrayProperty(JobCall.EARLIER).add(it));
    return details;
  }
}
