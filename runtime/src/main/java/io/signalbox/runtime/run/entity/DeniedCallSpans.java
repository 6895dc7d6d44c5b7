package io.signalbox.runtime.run.entity;

import io.signalbox.engine.run.job.CallTracing;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.trace.SpanId;
import io.signalbox.protocol.trace.Traces;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import kamon.trace.Span;

/**
 * Reports a span for each call that a rule or a person has refused, which no executor sees. The
 * span never has arguments, because no guardrail has checked them.
 */
public record DeniedCallSpans(RunId run, RunState before, RunState after) {
  private static final Pattern MODEL_RULE = Pattern.compile("permission:model:(.+):call");

  /** Reports the refusals among the events that lead from one state to the other. */
  public void report(List<RunEvent> events) {
    if (!Traces.isExporting()) {
      return;
    }
    Map<Long, String> tools = new HashMap<>();
    for (RunEvent event : events) {
      switch (event) {
        case RunEvent.CallJudged it -> tools.put(it.id(), it.tool());
        case RunEvent.ToolRefused it -> report(it.id(), it.tool(), it.rule());
        case RunEvent.CallSettled it
            when List.of("person", "policy").contains(it.settledBy())
                && it.outcome() instanceof Outcome.Failed failed ->
            failed.error().ifPresent(error -> report(it.id(), findTool(it.id()), error));
        // The tasks around the refused one fail with the same error.
        case RunEvent.TaskFaulted it
            when it.task().equals(it.error().instance()) && !wasDispatched(it.id()) ->
            report(it.id(), tools.getOrDefault(it.id(), findTool(it.id())), it.error());
        default -> {} // Other events refuse no call.
      }
    }
  }

  private void report(long id, String tool, WorkflowError error) {
    error.rule().ifPresent(rule -> report(id, tool, rule));
  }

  private void report(long id, String tool, String rule) {
    var model = MODEL_RULE.matcher(rule);
    boolean isModel = model.matches();
    SpanId caller = CallTracing.parent(run, stateWith(id), id);
    Span span =
        Traces.startDenied(caller, isModel, isModel ? model.group(1) : tool, rule, NodeClock.now());
    CallTracing.callId(stateWith(id), id).ifPresent(it -> span.tag("gen_ai.tool.call.id", it));
    span.tag("signalbox.run.id", run.id()).finish(NodeClock.now());
  }

  private RunState stateWith(long id) {
    return before.live().containsKey(id) ? before : after;
  }

  private boolean wasDispatched(long id) {
    TaskExecution it = before.live().get(id);
    return it != null
        && (it.work() instanceof TaskState.Calling || it.work() instanceof TaskState.Returned);
  }

  private String findTool(long id) {
    TaskExecution execution = stateWith(id).live().get(id);
    if (execution == null) {
      return "";
    }
    return switch (execution.work()) {
      case TaskState.Approving it -> it.approval().tool().orElse("");
      case TaskState.Held it -> it.target();
      case TaskState.Calling it -> it.target();
      default -> execution.asked().map(it -> it.tool()).orElse("");
    };
  }
}
