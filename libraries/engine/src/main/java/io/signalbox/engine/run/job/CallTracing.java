package io.signalbox.engine.run.job;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.trace.SpanId;
import java.util.Optional;

/** Finds the place of a run's call in its trace. All methods are pure. */
public final class CallTracing {
  private CallTracing() {}

  /** Adds the span of a job's request to the details of its call. */
  public static ObjectNode recordIn(ObjectNode details, Optional<JobRequest.Sender> sender) {
    sender
        .flatMap(JobRequest.Sender::trace)
        .ifPresent(it -> details.put(SpanId.HEADER, it.toHeader()));
    return details;
  }

  /** Returns the span of the caller: an agent's message, a request to a job, or the run itself. */
  public static SpanId parent(RunId run, RunState state, long id) {
    TaskExecution execution = state.live().get(id);
    TaskExecution parent = execution == null ? null : state.live().get(execution.parent());
    if (parent != null
        && parent.work() instanceof TaskState.Calling message
        && message.kind() != CallKind.JOB) {
      return state.startInfo().span(run, message.key());
    }
    return Optional.ofNullable(execution)
        .flatMap(JobEventApplier::delivery)
        .flatMap(it -> SpanId.parse(it.about().path(SpanId.HEADER).asText()))
        .orElseGet(() -> state.startInfo().span(run));
  }

  /** Returns the id under which a model has requested the tool call. */
  public static Optional<String> callId(RunState state, long id) {
    Optional<TaskExecution> call = Optional.ofNullable(state.live().get(id));
    if (call.flatMap(JobEventApplier::delivery).isEmpty()) {
      return call.flatMap(TaskExecution::asked).map(it -> it.callId());
    }
    return JobCall.of(call.orElseThrow()).claims().stream()
        .map(it -> it.slot())
        .filter(it -> state.live().containsKey(it.reply()))
        .findFirst()
        .map(
            it ->
                JobCall.of(state.get(it.reply())).toolCallJson(it.index()).path("id").textValue());
  }
}
