package io.signalbox.runtime.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.InheritedCalls;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Passes the calls of agents from a child run to the child that replaces it in a retry. The parent
 * keeps only the ids of a task's children, as an entry of its {@link AgentCallHistory}. A new child
 * inherits those entries too, so children are replaced at every depth. All methods are pure.
 */
public final class ReplacedChildRuns {
  /** No tool can have this name, so no request of an agent matches such an entry. */
  private static final String CHILD_RUN = "(child run)";

  private static final SessionId NO_SESSION = new SessionId("none", "none", "none");
  private static final String RUNS = "runs";

  /** Older ids are kept because a child may be cancelled before it has started. */
  static final int MAX_RUNS = 16;

  private ReplacedChildRuns() {}

  // In the parent

  /** Returns the ids of the children that this task's child replaces, newest first. */
  public static List<String> of(RunState state, TaskExecution execution, String key) {
    List<String> repaired =
        execution.work() instanceof TaskState.Calling it
            ? ChildRunCall.repairedRuns(it.arguments())
            : List.of();
    return !repaired.isEmpty() || AgentCallHistory.isEmpty(state)
        ? repaired
        : AgentCallHistory.ofAllAttempts(state, execution).stream()
            .filter(it -> hasKey(it, key))
            .flatMap(it -> runs(it).skip(1))
            .toList();
  }

  /** Records a task's new child in place of the child of the task's earlier attempt. */
  static RunState onPinned(RunState state, TaskExecution execution, RunEvent.ChildPinned event) {
    List<RetainedAgentCall> entries =
        new ArrayList<>(AgentCallHistory.ofAllAttempts(state, execution));
    Optional<RetainedAgentCall> earlier =
        Stream.concat(
                entries.stream().filter(it -> hasKey(it, event.key())),
                entries.stream().filter(it -> isChild(it) && it.retried()))
            .findFirst();
    ObjectNode arguments = Json.object();
    Stream.concat(Stream.of(event.run()), earlier.stream().flatMap(ReplacedChildRuns::runs))
        .limit(MAX_RUNS)
        .forEach(arguments.putArray(RUNS)::add);
    earlier.ifPresent(entries::remove);
    entries.add(
        new RetainedAgentCall(
            earlier.map(RetainedAgentCall::id).orElse(execution.id()),
            execution.parent(),
            execution.task(),
            new TaskExecution.ToolCallOrigin(NO_SESSION, event.key(), CHILD_RUN, arguments),
            new Outcome.Unknown("the child run holds the outcomes"),
            Optional.empty(),
            true,
            false));
    return AgentCallHistory.replace(state, execution, entries);
  }

  /** A child that a retry continues belongs to the new attempt, so no other child replaces it. */
  static RunState onContinued(RunState state, RunEvent.CallDispatched event) {
    if (event.kind() != CallKind.WORKFLOW || AgentCallHistory.isEmpty(state)) {
      return state;
    }
    TaskExecution execution = state.get(event.id());
    var attempts = AgentCallHistory.ofAllAttempts(state, execution);
    var updated =
        attempts.stream().map(it -> hasKey(it, event.key()) ? it.asCurrent() : it).toList();
    return AgentCallHistory.replace(state, execution, updated);
  }

  static boolean isChild(RetainedAgentCall entry) {
    return entry.asked().tool().equals(CHILD_RUN);
  }

  private static boolean hasKey(RetainedAgentCall entry, String key) {
    return isChild(entry) && entry.asked().callId().equals(key);
  }

  private static Stream<String> runs(RetainedAgentCall entry) {
    return entry.asked().arguments().path(RUNS).valueStream().map(JsonNode::asText);
  }

  // In the replaced child

  /** Returns the calls that a run held in its last state that had a root execution. */
  public static InheritedCalls export(String run, RunState last) {
    List<InheritedCalls.Call> calls =
        AgentCallHistory.all(last).entrySet().stream()
            .flatMap(task -> task.getValue().stream().map(it -> Map.entry(task.getKey(), it)))
            .sorted(Comparator.comparingLong(it -> it.getValue().id()))
            .map(it -> export(it.getKey(), it.getValue()))
            .toList();
    var called = calls.stream().map(InheritedCalls.Call::tool).collect(Collectors.toSet());
    var tools = last.tools().values().stream().filter(it -> called.contains(it.name())).toList();
    return new InheritedCalls(run, tools, calls, Optional.empty(), Optional.empty());
  }

  private static InheritedCalls.Call export(String path, RetainedAgentCall call) {
    // Only its own parent can continue a crew that failed.
    boolean failedCrew = call.open().filter(it -> it.kind() != CallKind.TOOL).isPresent();
    return new InheritedCalls.Call(
        path,
        call.task(),
        call.asked().session(),
        call.asked().callId(),
        call.asked().tool(),
        call.asked().arguments(),
        call.asked().edited(),
        failedCrew
            ? new Outcome.Unknown("the crew failed, and its agents may have made calls")
            : call.outcome(),
        call.sideEffects(),
        call.open()
            .filter(_ -> !failedCrew)
            .map(
                it ->
                    new InheritedCalls.OpenCall(
                        it.key(),
                        it.attempt(),
                        it.arguments(),
                        it.onUnknownOutcome(),
                        it.leaseUntil(),
                        it.doubts(),
                        it.sentUntil())));
  }

  // In the new child

  /** Adds the calls as those of an earlier attempt. Negative ids order them before all others. */
  static RunState inherit(RunState started, InheritedCalls inherited) {
    RunState state = started;
    if (inherited.kept().isPresent()) {
      state = RepairState.keep(started, inherited.kept().get(), started.nextSeq());
    }
    for (ToolDefinition tool : inherited.tools()) {
      state = state.withTool(tool);
    }
    long id = -inherited.calls().size();
    for (InheritedCalls.Call call : inherited.calls()) {
      Optional<ToolDefinition> tool = Optional.ofNullable(state.tools().get(call.tool()));
      var origin =
          new TaskExecution.ToolCallOrigin(
              call.session(),
              call.callId(),
              call.tool(),
              call.arguments(),
              Optional.empty(),
              call.edited());
      var open = call.open().map(it -> asCalling(it, call.tool(), tool));
      var retained =
          new RetainedAgentCall(
              id++, 0, call.task(), origin, call.outcome(), open, call.sideEffects(), true);
      state = AgentCallHistory.add(state, call.path(), retained);
    }
    return state;
  }

  private static TaskState.Calling asCalling(
      InheritedCalls.OpenCall open, String name, Optional<ToolDefinition> tool) {
    return new TaskState.Calling(
        open.key(),
        open.attempt(),
        TaskState.Stage.SENT,
        CallKind.TOOL,
        name,
        open.arguments(),
        tool,
        open.onUnknownOutcome(),
        open.leaseUntil(),
        Optional.empty(),
        open.doubts(),
        open.sentUntil(),
        open.sentUntil());
  }
}
