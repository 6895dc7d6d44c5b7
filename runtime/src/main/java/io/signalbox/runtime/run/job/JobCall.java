package io.signalbox.runtime.run.job;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.protocol.job.ModelToolCall;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.runtime.run.state.JobCallRequests;
import io.signalbox.runtime.run.state.JobEventApplier;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** One model call or tool call of a job. The constants are the fields of its journalled details. */
public record JobCall(TaskExecution execution, JobCallRequests received) {
  /** The response that a model call's transcript continues from, or 0. */
  static final String AFTER = "after";

  /** For each tool call of that response, the kind of result that the transcript shows. */
  static final String SHOWN = "shown";

  /** For each tool call of that response, whether the transcript shows a recorded outcome. */
  static final String SEEN = "seen";

  /** For each tool call of that response, whether the transcript shows an answer of the job. */
  static final String ANSWERED = "answered";

  static final String OPENING = "opening";
  static final String TASK = "task";
  static final String SHAPE = "shape";
  static final String DEPTH = "depth";
  static final String WAITING = "waiting";
  static final String CALLED = "called";
  static final String KEYED = "keyed";
  static final String READS = "reads";
  static final String REQUEST_ID = "requestId";
  static final String HELD_UNTIL = "heldUntil";

  /** The earlier calls that a tool call may repeat, newest first. */
  public static final String EARLIER = "earlier";

  /** Present if the earlier calls need a decision whatever happens later. */
  static final String CONFIRMED = "confirmed";

  /** The earlier calls for which the request may only have been polling. */
  static final String POLLED = "polled";

  /** The response that requested a tool call. */
  static final String REPLY = "reply";

  /** The child run that a tool call starts. */
  public static final String CHILD = "child";

  /** A client that gave up on a request does not send it again sooner than this. */
  private static final long PARALLEL_MILLIS = 2_000;

  /** The SDKs ask for a hold of one second if an approval is to interrupt the agent. */
  private static final long INTERRUPT_HOLD_MILLIS = 2_000;

  private static final long CLOCK_SKEW_MILLIS = 1_000;

  static JobCall of(TaskExecution execution) {
    return new JobCall(execution, JobEventApplier.delivery(execution).orElseThrow());
  }

  public long id() {
    return execution.id();
  }

  public String target() {
    return execution.asked().orElseThrow().tool();
  }

  public JsonNode arguments() {
    return execution.asked().orElseThrow().arguments();
  }

  String name() {
    return execution.asked().orElseThrow().callId();
  }

  JsonNode about() {
    return received.about();
  }

  boolean isModelCall() {
    return about().has(AFTER);
  }

  boolean isTracked() {
    return received.tracking().isPresent();
  }

  JobCallRequests.Request firstRequest() {
    return received.requests().getFirst();
  }

  JobCallRequests.Request lastRequest() {
    return received.requests().getLast();
  }

  long lastSeq() {
    return received.lastSeq();
  }

  Optional<Outcome> outcome() {
    return execution.work() instanceof TaskState.Returned(Outcome it)
        ? Optional.of(it)
        : Optional.empty();
  }

  public boolean isOpen() {
    return !(execution.work() instanceof TaskState.Returned);
  }

  boolean hasFailed() {
    return execution.work() instanceof TaskState.Returned(Outcome.Failed _);
  }

  private JsonNode result() {
    return execution.work() instanceof TaskState.Returned(Outcome.Succeeded ok)
        ? ok.result()
        : MissingNode.getInstance();
  }

  /** Returns whether a token limit ended the model's response. */
  boolean isCutOff() {
    return result().at("/choices/0/finish_reason").asText().equals("length");
  }

  List<ModelToolCall> toolCalls() {
    return ModelToolCall.fromMessage(result().at(ChatFormat.MESSAGE_POINTER));
  }

  /** Returns one tool call of a model's response as it is journalled. */
  JsonNode toolCallJson(int index) {
    return result().at(ChatFormat.MESSAGE_POINTER).path("tool_calls").path(index);
  }

  List<JobCallRequests.Claim> claims() {
    return received.tracking().map(JobCallRequests.Tracking::claims).orElse(List.of());
  }

  Optional<JobCallRequests.Delivery> delivery() {
    return received.tracking().flatMap(JobCallRequests.Tracking::delivery);
  }

  boolean hasAskedApproval() {
    return received.tracking().filter(JobCallRequests.Tracking::approvalAsked).isPresent();
  }

  /** Returns whether no client has received the result since the call was last requested. */
  public boolean isOwed() {
    return isOpen()
        || (isTracked() && delivery().filter(it -> it.to().seq() > lastSeq()).isEmpty());
  }

  /** Returns whether the result was handed over for the request with this ticket. */
  public boolean wasDeliveredWith(String ticket) {
    return delivery().flatMap(it -> it.to().ticket()).equals(Optional.of(ticket));
  }

  /** Returns whether the history has the notice of a replay for the request with this ticket. */
  public boolean wasNoticedWith(Optional<String> ticket) {
    return received.tracking().filter(it -> it.noticed().equals(ticket)).isPresent();
  }

  /** Returns whether the history says that a request got the result of this call as a replay. */
  public boolean hasReplayNotice() {
    return received.tracking().flatMap(JobCallRequests.Tracking::noticed).isPresent();
  }

  /** Returns whether the call was requested more than once. */
  public boolean wasReplayed() {
    return received.requests().size() > 1 || hasReplayNotice();
  }

  boolean isDeliveredTo(JobCallRequests.Request sender) {
    return !isOwed() && delivery().filter(it -> it.to().isFromSameProcess(sender)).isPresent();
  }

  /** Returns whether the first request is still held, so that its sender cannot be polling yet. */
  boolean isFirstRequestHeld(Instant now) {
    long millis = now.toEpochMilli();
    return delivery().isEmpty()
        && millis < execution.startedAt().toEpochMilli() + PARALLEL_MILLIS
        && millis + CLOCK_SKEW_MILLIS < about().path(HELD_UNTIL).asLong();
  }

  /** Returns whether the first request may have been answered with "not done yet". */
  boolean wasReportedPending(Instant now) {
    return isOwed() && now.toEpochMilli() >= about().path(HELD_UNTIL).asLong();
  }

  /** Returns whether an SDK left the call at its approval, to start the agent again later. */
  boolean wasInterrupted() {
    return hasAskedApproval()
        && isOwed()
        && about().has(HELD_UNTIL)
        && about().path(HELD_UNTIL).asLong()
            < execution.startedAt().toEpochMilli() + INTERRUPT_HOLD_MILLIS;
  }

  /** Returns whether both model calls have this detail, with the same value. */
  boolean shares(String detail, JobCall other) {
    return about().has(detail) && about().get(detail).equals(other.about().get(detail));
  }
}
