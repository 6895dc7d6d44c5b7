package io.signalbox.runtime.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.SessionId;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.UnaryOperator;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePSet;

/**
 * One execution of a task.
 *
 * @param id the history number of the event that started it; 1 for the root
 * @param parent the enclosing execution; 0 for the root
 * @param task the task's JSON pointer; empty for the root
 * @param input the task's transformed input
 * @param children the child executions, oldest first
 * @param raw the raw input, if {@code input.from} changed it
 * @param extensions the extensions that apply to the task
 * @param asked present if an agent requested it as a tool call
 * @param unsettled the open calls of abandoned subtasks, by the position of those tasks
 * @param agentCalls on the root, the calls that {@link AgentCallHistory} keeps
 * @param approvals read it through {@link CallApprovals#of}
 * @param repair on the root, what retries and migrations have left for later tasks
 */
public record TaskExecution(
    long id,
    long parent,
    String task,
    JsonNode input,
    Instant startedAt,
    Optional<Instant> deadline,
    SortedSet<Long> children,
    Optional<ToolCallOrigin> asked,
    TaskState work,
    Optional<JsonNode> raw,
    Optional<List<String>> extensions,
    Optional<Map<String, UnsettledCall>> unsettled,
    Optional<Map<String, List<RetainedAgentCall>>> agentCalls,
    Optional<CallApprovals> approvals,
    Optional<RepairState> repair) {
  public TaskExecution {
    children = persistent(children);
    extensions = extensions.map(List::copyOf);
    unsettled = unsettled.filter(it -> !it.isEmpty()).map(TaskExecution::persistent);
    agentCalls = agentCalls.filter(it -> !it.isEmpty());
  }

  /** Creates an execution without children whose input was not transformed. */
  static TaskExecution create(
      long id,
      long parent,
      String task,
      JsonNode input,
      Instant startedAt,
      Optional<Instant> deadline,
      Optional<ToolCallOrigin> asked,
      TaskState work) {
    return new TaskExecution(
        id,
        parent,
        task,
        input,
        startedAt,
        deadline,
        Collections.emptySortedSet(),
        asked,
        work,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private static PMap<String, UnsettledCall> persistent(Map<String, UnsettledCall> calls) {
    return calls instanceof PMap<String, UnsettledCall> map ? map : HashTreePMap.from(calls);
  }

  private static TreePSet<Long> persistent(SortedSet<Long> children) {
    return children instanceof TreePSet<Long> set
        ? set
        : TreePSet.from(Comparator.naturalOrder(), children);
  }

  /** Returns the task's input before {@code input.from}. */
  public JsonNode rawInput() {
    return raw.orElse(input);
  }

  /**
   * The agent's session and the model's id of the tool call. In a job, it holds the call's identity
   * and the processes that received its result.
   *
   * @param edited the arguments with which an approver replaced the requested ones
   */
  public record ToolCallOrigin(
      SessionId session,
      String callId,
      String tool,
      JsonNode arguments,
      Optional<JobCallRequests> told,
      Optional<JsonNode> edited) {

    public ToolCallOrigin(SessionId session, String callId, String tool, JsonNode arguments) {
      this(session, callId, tool, arguments, Optional.empty(), Optional.empty());
    }
  }

  TaskExecution withDelivery(JobCallRequests delivery) {
    return withOrigin(
        it ->
            new ToolCallOrigin(
                it.session(),
                it.callId(),
                it.tool(),
                it.arguments(),
                Optional.of(delivery),
                it.edited()));
  }

  /** Records an approver's edit of a tool call. An edit that restores the arguments clears it. */
  TaskExecution withEditedArguments(JsonNode arguments) {
    return withOrigin(
        it ->
            new ToolCallOrigin(
                it.session(),
                it.callId(),
                it.tool(),
                it.arguments(),
                it.told(),
                Optional.of(arguments).filter(edited -> !edited.equals(it.arguments()))));
  }

  private TaskExecution withOrigin(UnaryOperator<ToolCallOrigin> change) {
    var copy = new Draft();
    copy.asked = asked.map(change);
    return copy.build();
  }

  /** Returns the calls that abandoned subtasks left open. */
  PMap<String, UnsettledCall> unsettledCalls() {
    return unsettled.isEmpty() ? HashTreePMap.empty() : persistent(unsettled.get());
  }

  TaskExecution withUnsettledCalls(PMap<String, UnsettledCall> calls) {
    var copy = new Draft();
    copy.unsettled = Optional.of(calls);
    return copy.build();
  }

  TaskExecution withAgentCalls(Map<String, List<RetainedAgentCall>> calls) {
    var copy = new Draft();
    copy.agentCalls = Optional.of(calls);
    return copy.build();
  }

  TaskExecution withApprovals(Optional<CallApprovals> next) {
    var copy = new Draft();
    copy.approvals = next;
    return copy.build();
  }

  TaskExecution withRepair(Optional<RepairState> next) {
    var copy = new Draft();
    copy.repair = next;
    return copy.build();
  }

  public TaskExecution with(TaskState next) {
    var copy = new Draft();
    copy.work = next;
    return copy.build();
  }

  TaskExecution withExtensions(List<String> newExtensions, TaskState next) {
    var copy = new Draft();
    copy.work = next;
    copy.extensions = Optional.of(newExtensions);
    return copy.build();
  }

  /** Returns a copy with another parent and deadline. */
  TaskExecution relocated(long newParent, Optional<Instant> newDeadline, TaskState taskState) {
    var copy = new Draft();
    copy.parent = newParent;
    copy.deadline = newDeadline;
    copy.work = taskState;
    return copy.build();
  }

  /** Returns a copy with another input. */
  TaskExecution withInput(JsonNode newInput, TaskState taskState) {
    var copy = new Draft();
    copy.input = newInput;
    copy.work = taskState;
    copy.raw = Optional.empty();
    return copy.build();
  }

  TaskExecution withChild(long child) {
    var copy = new Draft();
    copy.children = persistent(children).plus(child);
    return copy.build();
  }

  TaskExecution withoutChild(long child) {
    var copy = new Draft();
    copy.children = persistent(children).minus(child);
    return copy.build();
  }

  /** The changeable parts of a copy. */
  private final class Draft {
    SortedSet<Long> children = TaskExecution.this.children;
    Optional<List<String>> extensions = TaskExecution.this.extensions;
    long parent = TaskExecution.this.parent;
    JsonNode input = TaskExecution.this.input;
    Optional<Instant> deadline = TaskExecution.this.deadline;
    Optional<ToolCallOrigin> asked = TaskExecution.this.asked;
    TaskState work = TaskExecution.this.work;
    Optional<JsonNode> raw = TaskExecution.this.raw;
    Optional<Map<String, UnsettledCall>> unsettled = TaskExecution.this.unsettled;
    Optional<Map<String, List<RetainedAgentCall>>> agentCalls = TaskExecution.this.agentCalls;
    Optional<CallApprovals> approvals = TaskExecution.this.approvals;
    Optional<RepairState> repair = TaskExecution.this.repair;

    TaskExecution build() {
      return new TaskExecution(
          id,
          parent,
          task,
          input,
          startedAt,
          deadline,
          children,
          asked,
          work,
          raw,
          extensions,
          unsettled,
          agentCalls,
          approvals,
          repair);
    }
  }
}
