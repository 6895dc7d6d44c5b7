package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.LegacyErrorPhrases;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.approval.ApprovalTerms;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.ConcurrencyPolicy;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.definition.FlowDirective;
import io.signalbox.protocol.encryption.ErasableContent;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.job.JobNotice;
import io.signalbox.protocol.job.JobRequestFacts;
import io.signalbox.protocol.local.LocalCallFacts;
import io.signalbox.protocol.run.ApprovalView.Escalation;
import io.signalbox.protocol.run.ApprovalView.Vote;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.protocol.trace.SpanId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An event in a run's journal. A released event never changes its meaning and may only gain
 * optional fields. {@code id} always identifies the task execution concerned; it is the history
 * number of the event that started that execution.
 *
 * <p>Longer than 600 lines because it lists everything that a run's journal may hold in one place.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "fact")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "runStarted", value = RunEvent.RunStarted.class),
  @JsonSubTypes.Type(name = "runSuspended", value = RunEvent.RunSuspended.class),
  @JsonSubTypes.Type(name = "runResumed", value = RunEvent.RunResumed.class),
  @JsonSubTypes.Type(name = "runCancelled", value = RunEvent.RunCancelled.class),
  @JsonSubTypes.Type(name = "runFaulted", value = RunEvent.RunFaulted.class),
  @JsonSubTypes.Type(name = "runRetried", value = RunEvent.RunRetried.class),
  @JsonSubTypes.Type(name = "runDeleted", value = RunEvent.RunDeleted.class),
  @JsonSubTypes.Type(name = "runErased", value = RunEvent.RunErased.class),
  @JsonSubTypes.Type(name = "runCompleted", value = RunEvent.RunCompleted.class),
  @JsonSubTypes.Type(name = "taskStarted", value = RunEvent.TaskStarted.class),
  @JsonSubTypes.Type(name = "taskExtended", value = RunEvent.TaskExtended.class),
  @JsonSubTypes.Type(name = "extensionStarted", value = RunEvent.ExtensionStarted.class),
  @JsonSubTypes.Type(name = "taskEntered", value = RunEvent.TaskEntered.class),
  @JsonSubTypes.Type(name = "taskReturned", value = RunEvent.TaskReturned.class),
  @JsonSubTypes.Type(name = "taskSkipped", value = RunEvent.TaskSkipped.class),
  @JsonSubTypes.Type(name = "taskCompleted", value = RunEvent.TaskCompleted.class),
  @JsonSubTypes.Type(name = "taskFaulted", value = RunEvent.TaskFaulted.class),
  @JsonSubTypes.Type(name = "taskCancelled", value = RunEvent.TaskCancelled.class),
  @JsonSubTypes.Type(name = "iterationStarted", value = RunEvent.IterationStarted.class),
  @JsonSubTypes.Type(name = "errorCaught", value = RunEvent.ErrorCaught.class),
  @JsonSubTypes.Type(name = "retryScheduled", value = RunEvent.RetryScheduled.class),
  @JsonSubTypes.Type(name = "taskRetried", value = RunEvent.TaskRetried.class),
  @JsonSubTypes.Type(name = "waitStarted", value = RunEvent.WaitStarted.class),
  @JsonSubTypes.Type(name = "listenStarted", value = RunEvent.ListenStarted.class),
  @JsonSubTypes.Type(name = "eventReceived", value = RunEvent.EventReceived.class),
  @JsonSubTypes.Type(name = "eventProcessed", value = RunEvent.EventProcessed.class),
  @JsonSubTypes.Type(name = "eventEmitted", value = RunEvent.EventEmitted.class),
  @JsonSubTypes.Type(name = "toolRequested", value = RunEvent.ToolRequested.class),
  @JsonSubTypes.Type(name = "toolRefused", value = RunEvent.ToolRefused.class),
  @JsonSubTypes.Type(name = "callJudged", value = RunEvent.CallJudged.class),
  @JsonSubTypes.Type(name = "callDispatched", value = RunEvent.CallDispatched.class),
  @JsonSubTypes.Type(name = "callUnknown", value = RunEvent.CallUnknown.class),
  @JsonSubTypes.Type(name = "callProbed", value = RunEvent.CallProbed.class),
  @JsonSubTypes.Type(name = "callSettled", value = RunEvent.CallSettled.class),
  @JsonSubTypes.Type(name = "callResolved", value = RunEvent.CallResolved.class),
  @JsonSubTypes.Type(name = "callGuarded", value = RunEvent.CallGuarded.class),
  @JsonSubTypes.Type(name = "approvalRequested", value = RunEvent.ApprovalRequested.class),
  @JsonSubTypes.Type(name = "approvalEscalated", value = RunEvent.ApprovalEscalated.class),
  @JsonSubTypes.Type(name = "approvalDecided", value = RunEvent.ApprovalDecided.class),
  @JsonSubTypes.Type(name = "approvalExpired", value = RunEvent.ApprovalExpired.class),
  @JsonSubTypes.Type(name = "approvalClaimed", value = RunEvent.ApprovalClaimed.class),
  @JsonSubTypes.Type(name = "approvalReleased", value = RunEvent.ApprovalReleased.class),
  @JsonSubTypes.Type(name = "approvalDelegated", value = RunEvent.ApprovalDelegated.class),
  @JsonSubTypes.Type(name = "grantUsed", value = RunEvent.GrantUsed.class),
  @JsonSubTypes.Type(name = "itemStarted", value = RunEvent.ItemStarted.class),
  @JsonSubTypes.Type(name = "itemCompleted", value = RunEvent.ItemCompleted.class),
  @JsonSubTypes.Type(name = "itemFaulted", value = RunEvent.ItemFaulted.class),
  @JsonSubTypes.Type(name = "runLabelled", value = RunEvent.RunLabelled.class),
  @JsonSubTypes.Type(name = "runCompensating", value = RunEvent.RunCompensating.class),
  @JsonSubTypes.Type(name = "compensationDeferred", value = RunEvent.CompensationDeferred.class),
  @JsonSubTypes.Type(
      name = "compensationRegistered",
      value = RunEvent.CompensationRegistered.class),
  @JsonSubTypes.Type(name = "compensationsReopened", value = RunEvent.CompensationsReopened.class),
  @JsonSubTypes.Type(name = "compensationStarted", value = RunEvent.CompensationStarted.class),
  @JsonSubTypes.Type(name = "compensationCompleted", value = RunEvent.CompensationCompleted.class),
  @JsonSubTypes.Type(name = "compensationFaulted", value = RunEvent.CompensationFaulted.class),
  @JsonSubTypes.Type(name = "runMigrated", value = RunEvent.RunMigrated.class),
  @JsonSubTypes.Type(name = "runForked", value = RunEvent.RunForked.class),
  @JsonSubTypes.Type(name = "childPinned", value = RunEvent.ChildPinned.class),
  @JsonSubTypes.Type(name = "childReleased", value = RunEvent.ChildReleased.class),
  @JsonSubTypes.Type(name = "runFrozen", value = RunEvent.RunFrozen.class),
  @JsonSubTypes.Type(name = "runThawed", value = RunEvent.RunThawed.class),
  @JsonSubTypes.Type(name = "runQueued", value = RunEvent.RunQueued.class),
  @JsonSubTypes.Type(name = "runPlaced", value = RunEvent.RunPlaced.class),
  @JsonSubTypes.Type(name = "runAdmitted", value = RunEvent.RunAdmitted.class),
  @JsonSubTypes.Type(name = "runRestored", value = RunEvent.RunRestored.class),
  @JsonSubTypes.Type(name = "doubtEnded", value = RunEvent.DoubtEnded.class),
  @JsonSubTypes.Type(name = "runReleased", value = RunEvent.RunReleased.class),
  @JsonSubTypes.Type(name = "callHeld", value = RunEvent.CallHeld.class),
  @JsonSubTypes.Type(name = "callLeased", value = RunEvent.CallLeased.class),
  @JsonSubTypes.Type(name = "callAnswered", value = RunEvent.CallAnswered.class),
  @JsonSubTypes.Type(name = "jobAsked", value = RunEvent.JobAsked.class),
  @JsonSubTypes.Type(name = "jobRecalled", value = RunEvent.JobRecalled.class),
  @JsonSubTypes.Type(name = "jobReady", value = RunEvent.JobReady.class),
  @JsonSubTypes.Type(name = "jobLeased", value = RunEvent.JobLeased.class),
  @JsonSubTypes.Type(name = "jobReleased", value = RunEvent.JobReleased.class),
  @JsonSubTypes.Type(name = "jobAttemptFailed", value = RunEvent.JobAttemptFailed.class),
  @JsonSubTypes.Type(name = "replayStarted", value = RunEvent.ReplayStarted.class),
  @JsonSubTypes.Type(name = "callReplayed", value = RunEvent.CallReplayed.class),
})
public sealed interface RunEvent {
  /** Returns how many history numbers this event occupies. */
  default int sequenceCount() {
    return 1;
  }

  /**
   * The first event of every run. {@code value} is the input after {@code input.from}.
   *
   * @param secretTag the tag that identifies this run's secret markers; absent if the definition
   *     has no secrets
   * @param caller the credential that started the run, with its roles; absent if there was none
   * @param trace the parent span; absent if the run has its own trace
   * @param inherited the calls of the child run that this run replaces
   * @param safeDefaults whether the safe defaults of the tenant or of the version applied
   */
  record RunStarted(
      WorkflowRef workflow,
      String digest,
      JsonNode input,
      Optional<JsonNode> value,
      @ErasableContent.Elements Map<String, String> labels,
      String startedBy,
      boolean hidden,
      Optional<Instant> deadline,
      Optional<ParentRun> parent,
      Optional<String> secretTag,
      Optional<Caller> caller,
      Optional<SpanId> trace,
      Optional<InheritedCalls> inherited,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean safeDefaults)
      implements RunEvent {
    @JsonCreator
    public RunStarted {
      labels = Map.copyOf(labels);
    }

    /** Starts a run without the safe defaults. */
    public RunStarted(
        WorkflowRef workflow,
        String digest,
        JsonNode input,
        Optional<JsonNode> value,
        Map<String, String> labels,
        String startedBy,
        boolean hidden,
        Optional<Instant> deadline,
        Optional<ParentRun> parent,
        Optional<String> secretTag,
        Optional<Caller> caller,
        Optional<SpanId> trace,
        Optional<InheritedCalls> inherited) {
      this(
          workflow, digest, input, value, labels, startedBy, hidden, deadline, parent, secretTag,
          caller, trace, inherited, false);
    }

    /** Returns the run's owner. */
    public Owner owner() {
      return caller.map(Caller::owner).orElseGet(() -> Owner.of(startedBy));
    }
  }

  record RunSuspended(
      String by, @ErasableContent.Elements Optional<String> reason, Optional<Integer> skipped)
      implements RunEvent {

    /**
     * After a failover, the numbers of the lost events are skipped. Call keys derive from these
     * numbers, and a new call must not get the key of a lost one.
     */
    @Override
    public int sequenceCount() {
      return 1 + skipped.orElse(0);
    }
  }

  /**
   * The run was resumed.
   *
   * @param since the time of the suspension, during which timeouts were paused; absent in old
   *     journals, where they kept running
   */
  record RunResumed(String by, Optional<Instant> since) implements RunEvent {
    @JsonCreator
    public RunResumed {}
  }

  record RunCancelled(String by, @ErasableContent.Elements Optional<String> reason)
      implements RunEvent {}

  record RunFaulted(WorkflowError error) implements RunEvent {}

  /**
   * A faulted run was retried. Unfinished work restarts, and settled calls stay settled.
   *
   * @param deadlines the new deadlines of the continuing task executions, by id; absent in old
   *     journals, where deadlines did not change
   * @param plan absent before format level 9, where restarted tasks made their calls again
   */
  record RunRetried(
      String by,
      Optional<String> task,
      Optional<Map<Long, Instant>> deadlines,
      Optional<RetryPlan> plan)
      implements RunEvent {
    @JsonCreator
    public RunRetried {
      deadlines = deadlines.map(Map::copyOf);
    }
  }

  record RunCompleted(JsonNode output) implements RunEvent {}

  /**
   * The last event of a run that was deleted after it ended. Its row remains after all earlier rows
   * are removed, and holds the digest of the last of them.
   *
   * @param status the run's final status
   */
  record RunDeleted(String by, Optional<String> reason, RunStatus status) implements RunEvent {}

  /**
   * The inputs, outputs and messages of an ended run were permanently erased. Its rows remain and
   * still show what happened, when, by whom and under which rule.
   */
  record RunErased(String by, String reason) implements RunEvent {}

  /** How a task execution organises its subtasks. */
  enum Shape {
    LEAF,
    SEQUENCE,
    LOOP,
    FORK,
    TRY,
    /** A map whose output holds the outputs of its items. */
    MAP,
    /** A map whose output holds either the output or the failure of each item. */
    COLLECT,
    /** A sequence of compensations. */
    COMPENSATE
  }

  /**
   * A task started. The history shows it as both created and started.
   *
   * @param input the transformed input, if it differs from the previous task's output
   * @param items the items of a loop or map
   * @param item the index of the map item that the task belongs to
   */
  record TaskStarted(
      long id,
      long parent,
      String task,
      Shape shape,
      Optional<JsonNode> input,
      Optional<JsonNode> items,
      Optional<Instant> deadline,
      Optional<Integer> item)
      implements RunEvent {

    @Override
    public int sequenceCount() {
      return 2;
    }
  }

  /**
   * Extensions apply to the task that just started. Their tasks run before and after it.
   *
   * @param extensions their positions in the definition, such as {@code /use/extensions/0/logging},
   *     in declaration order
   */
  record TaskExtended(long id, String task, List<String> extensions) implements RunEvent {
    public TaskExtended {
      extensions = List.copyOf(extensions);
    }
  }

  /** The tasks of an extension started. {@code steps} is the position of their list. */
  record ExtensionStarted(long id, String task, String steps) implements RunEvent {}

  /** The extensions that precede the task have finished, and the task itself begins. */
  record TaskEntered(long id, String task) implements RunEvent {}

  /**
   * The task has its raw output, and extensions run before it completes.
   *
   * @param result absent if it is the result of the call that just settled
   * @param then the flow directive that a switch chose
   */
  record TaskReturned(long id, String task, Optional<JsonNode> result, Optional<FlowDirective> then)
      implements RunEvent {}

  /**
   * The task's {@code if} condition was false.
   *
   * @param then where control continues; absent in journals that followed a skipped task's own
   *     directive
   */
  record TaskSkipped(long parent, String task, Optional<FlowDirective> then) implements RunEvent {}

  /**
   * The task completed, and control moves on.
   *
   * @param output absent if it is the result of the call that just settled, or the output of the
   *     map's items
   * @param context the new context, if the task exports one
   * @param then the flow directive that a switch chose, which overrides the task's own
   * @param compensable the variables of the enclosing loops and handlers; present if the task
   *     declares a compensation, which is registered from now on
   */
  record TaskCompleted(
      long id,
      String task,
      Optional<JsonNode> output,
      Optional<JsonNode> context,
      Optional<FlowDirective> then,
      Optional<JsonNode> compensable)
      implements RunEvent {
    @JsonCreator
    public TaskCompleted {}
  }

  /**
   * The task failed.
   *
   * @param compensable present if its work was done and only its output failed, so that its
   *     compensation is registered from now on; format level 9
   */
  record TaskFaulted(long id, String task, WorkflowError error, Optional<DoneWork> compensable)
      implements RunEvent {
    @JsonCreator
    public TaskFaulted {}

    public TaskFaulted(long id, String task, WorkflowError error) {
      this(id, task, error, Optional.empty());
    }

    /** The output as far as it was transformed, and the variables for the compensation. */
    public record DoneWork(JsonNode output, JsonNode variables) {}
  }

  /**
   * The task and its subtasks were cancelled, because it lost a race or the run or an enclosing
   * task ended.
   */
  record TaskCancelled(long id, String task, String reason) implements RunEvent {}

  record IterationStarted(long id, String task, int index) implements RunEvent {}

  /** A try caught an error and now runs its handler. */
  record ErrorCaught(long id, String task, WorkflowError error) implements RunEvent {}

  /** A try will run its body again at the given time; {@code attempt} counts retries from 1. */
  record RetryScheduled(long id, String task, int attempt, Instant at, WorkflowError error)
      implements RunEvent {}

  /**
   * A try runs its body again.
   *
   * @param until the deadline of this attempt, if the retry policy limits each attempt's duration
   */
  record TaskRetried(long id, String task, int attempt, Optional<Instant> until)
      implements RunEvent {}

  record WaitStarted(long id, String task, Instant until) implements RunEvent {}

  /**
   * The run started to listen for events.
   *
   * @param filter the first filter, evaluated
   * @param listening the complete specification; absent in old journals, where the first event that
   *     matches {@code filter} ends the task and its data is the task's output
   */
  record ListenStarted(
      long id, String task, String subscription, EventFilter filter, Optional<ListenSpec> listening)
      implements RunEvent {}

  /**
   * An event was consumed. {@code heard} is absent in old journals, where a task consumed only one
   * event.
   */
  record EventReceived(long id, String task, CloudEvent event, Optional<ListenMatch> heard)
      implements RunEvent {}

  /**
   * The tasks for one consumed event have finished.
   *
   * @param output absent if it is the output of the last of those tasks
   * @param context the new context, if the event exports one
   * @param last whether the task processes no more events, including those already received
   */
  record EventProcessed(
      long id,
      String task,
      int index,
      Optional<JsonNode> output,
      Optional<JsonNode> context,
      boolean last)
      implements RunEvent {}

  /** An event is to be published. It keeps its id, so publishing it again is harmless. */
  record EventEmitted(long id, String task, CloudEvent event) implements RunEvent {}

  /**
   * An agent's tool call was allowed or is held for approval.
   *
   * @param id a new task execution below {@code parent}, which is the agent call
   * @param rule the rule that allowed it
   * @param local present for a local call, which has this event only if it is held; {@code parent}
   *     is then its model call
   */
  record ToolRequested(
      long id,
      long parent,
      String task,
      SessionId session,
      String callId,
      String tool,
      JsonNode arguments,
      String rule,
      Optional<LocalCallFacts> local)
      implements RunEvent {
    /** The origin of the lookups of facts, whose name also begins their ids. Format level 12. */
    public static final SessionId FACT_SESSION = new SessionId("", "", "fact>");
  }

  /**
   * The decision on a tool call. It is recorded if a policy or a shadow rule was involved, or if a
   * workflow task or an agent's {@code record} was refused.
   *
   * @param verdict {@code allowed}, {@code held} or {@code refused}
   * @param notes what shadow rules would have decided, each prefixed with the rule's name
   * @param arguments the arguments of a workflow task that is refused or has written pseudonyms,
   *     which no other event records
   * @param local present for a local call, which has this event if it is allowed, and for its
   *     result, whose verdict is {@code reported}; {@code id} is then the call's own number
   * @param facts the values that the rules have read, by policy and path; format level 12
   */
  record CallJudged(
      long id,
      String task,
      String tool,
      String verdict,
      String rule,
      List<String> notes,
      Optional<JsonNode> arguments,
      Optional<LocalCallFacts> local,
      Optional<JsonNode> facts)
      implements RunEvent {
    @JsonCreator
    public CallJudged {
      notes = List.copyOf(notes);
    }

    /** Creates a decision that has read no facts. */
    public CallJudged(
        long id,
        String task,
        String tool,
        String verdict,
        String rule,
        List<String> notes,
        Optional<JsonNode> arguments,
        Optional<LocalCallFacts> local) {
      this(id, task, tool, verdict, rule, notes, arguments, local, Optional.empty());
    }

    /** Returns a copy with other notes. */
    public CallJudged withNotes(List<String> others) {
      return new CallJudged(id, task, tool, verdict, rule, others, arguments, local, facts);
    }
  }

  /**
   * An agent's tool call was refused. The agent receives the rule's name.
   *
   * @param local present for a local call, which then leaves no task execution
   */
  record ToolRefused(
      long id,
      long parent,
      String task,
      SessionId session,
      String callId,
      String tool,
      JsonNode arguments,
      String rule,
      @ErasableContent String why,
      Optional<LocalCallFacts> local)
      implements RunEvent {}

  /**
   * A call is about to be sent. The event is stored before the call leaves the gateway.
   *
   * @param key the same for every attempt of this call
   * @param attempt counted from 1
   * @param target the tool or agent name, or the method and endpoint
   * @param tool for tool calls, the definition at the time of the call; absent if the run already
   *     recorded an identical one under this name
   * @param why the reason for sending the call again; absent for the first attempt
   * @param risk the tool's risk, for tool calls
   * @param cleared the approval that let the call pass the guardrails, if one was needed
   * @param idempotencyKey the key that the service gets, if a restore has made it differ from
   *     {@code key}. Journal format 13.
   */
  record CallDispatched(
      long id,
      String task,
      String key,
      int attempt,
      CallKind kind,
      String target,
      JsonNode arguments,
      Optional<ToolDefinition> tool,
      OnUnknownOutcome onUnknownOutcome,
      Instant leaseUntil,
      @ErasableContent.Elements Optional<String> why,
      Optional<ToolRisk> risk,
      Optional<String> cleared,
      Optional<String> code,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> idempotencyKey)
      implements RunEvent {
    /**
     * Returns whether nothing is sent, and the event records the attempt that the original of a
     * restored database may have made. Journal format 13.
     */
    public boolean standsForOriginal() {
      return code.equals(ErrorCode.RESTORED.asField());
    }
  }

  /** It is unknown whether the call took effect. {@code policy} determines what happens next. */
  record CallUnknown(
      long id,
      String task,
      String key,
      OnUnknownOutcome policy,
      @ErasableContent String why,
      Optional<String> code)
      implements RunEvent {
    @JsonCreator
    public CallUnknown {}

    /** Creates the event with the general code. */
    public CallUnknown(long id, String task, String key, OnUnknownOutcome policy, String why) {
      this(id, task, key, policy, why, ErrorCode.OUTCOME_UNKNOWN.asField());
    }

    /**
     * Returns the code, or derives one if the event predates codes or has a code of a newer
     * version.
     */
    public ErrorCode errorCode() {
      return LegacyErrorPhrases.resolveUnknownOutcome(code, why);
    }

    /** Returns whether the original of a restored database may have made the call. */
    public boolean followsRestore() {
      return code.equals(ErrorCode.RESTORED.asField());
    }

    /** Returns whether the call's task ends next, and the run goes on to learn the outcome. */
    public boolean abandonsCall() {
      return code.equals(ErrorCode.CALL_ABANDONED.asField());
    }
  }

  /** A probe was sent to check whether the call took effect. */
  record CallProbed(long id, String task, String key, int attempt, Instant leaseUntil)
      implements RunEvent {}

  /**
   * The call's outcome is now known.
   *
   * @param settledBy {@code answer}, {@code model} for a model response, {@code probe} or {@code
   *     person}; {@code local-calls} if only the decisions on a reply's local calls have changed;
   *     or {@link #WITHDRAWAL}
   * @param by the principal that withdrew the call
   */
  record CallSettled(
      long id, String task, String key, Outcome outcome, String settledBy, Optional<String> by)
      implements RunEvent {
    /** Settles a held call that its session has withdrawn. Journal format 7. */
    public static final String WITHDRAWAL = "withdrawal";

    @JsonCreator
    public CallSettled {}

    public CallSettled(long id, String task, String key, Outcome outcome, String settledBy) {
      this(id, task, key, outcome, settledBy, Optional.empty());
    }
  }

  /** The findings and actions of the guardrails for a call or message. */
  record CallGuarded(long id, String task, String key, GuardrailReport guarded)
      implements RunEvent {}

  /** A person resolved a call whose outcome was unknown. */
  record CallResolved(
      long id, String task, String key, String outcome, String by, @ErasableContent String reason)
      implements RunEvent {}

  /**
   * A dispatched action belongs to one request of its job's caller until the given time. Journal
   * format 11.
   *
   * @param arguments the checked arguments, in the one event that lets the holder execute the call
   * @param by the principal that is trusted to execute it, in the same event
   */
  record CallLeased(
      long id,
      String task,
      String key,
      String holder,
      Instant until,
      Optional<JsonNode> arguments,
      Optional<String> by)
      implements RunEvent {}

  /**
   * The sender of the agent's message answered a held call. The next event continues the call.
   * Journal format 7.
   *
   * @param answer {@code confirmed}, {@code declined}, {@code result} or {@code error}
   * @param answerHash the digest of the whole answer, by which a repetition is recognised
   */
  record CallAnswered(
      long id,
      String task,
      String waitId,
      String answer,
      @ErasableContent String answerHash,
      String by,
      Optional<String> endUser)
      implements RunEvent {}

  /**
   * An approval was requested. The task waits until it is decided.
   *
   * @param tool set, along with {@code arguments} and {@code argumentsHash}, if a tool call is held
   * @param terms the terms that govern the approval; absent in old journals
   * @param keptVoters present if the event gives an open request the terms of the current rules.
   *     The votes and delegations of these approvers stay. Release 0.6 ignores the field, and asks
   *     anew.
   * @param toolDigests with the safe defaults, the tools that a task's approval covers, as they are
   * @param request see {@link ApprovalView#number}. Format 13.
   */
  record ApprovalRequested(
      long id,
      String task,
      String approvalId,
      @ErasableContent String title,
      JsonNode details,
      Optional<String> tool,
      Optional<JsonNode> arguments,
      Optional<String> argumentsHash,
      Optional<String> risk,
      String requestedBy,
      List<String> approvers,
      int quorum,
      Optional<Instant> expires,
      List<Escalation> escalate,
      List<String> channels,
      Optional<ApprovalTerms> terms,
      Optional<List<String>> keptVoters,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Map<String, String>> toolDigests,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Integer> request)
      implements RunEvent, OfApproval {
    /** Creates a request that is bound to no tools, and has no number. */
    public ApprovalRequested(
        long id,
        String task,
        String approvalId,
        String title,
        JsonNode details,
        Optional<String> tool,
        Optional<JsonNode> arguments,
        Optional<String> argumentsHash,
        Optional<String> risk,
        String requestedBy,
        List<String> approvers,
        int quorum,
        Optional<Instant> expires,
        List<Escalation> escalate,
        List<String> channels,
        Optional<ApprovalTerms> terms,
        Optional<List<String>> keptVoters) {
      this(
          id,
          task,
          approvalId,
          title,
          details,
          tool,
          arguments,
          argumentsHash,
          risk,
          requestedBy,
          approvers,
          quorum,
          expires,
          escalate,
          channels,
          terms,
          keptVoters,
          Optional.empty(),
          Optional.empty());
    }

    @JsonCreator
    public ApprovalRequested {
      toolDigests = toolDigests.map(Map::copyOf);
      keptVoters = keptVoters.map(List::copyOf);
      approvers = List.copyOf(approvers);
      escalate = List.copyOf(escalate);
      channels = List.copyOf(channels);
    }

    /** Returns whether it is about a call that its client executes itself. */
    public boolean concernsLocalCall() {
      return tool.isPresent() && details.path(ApprovalView.LOCAL_FIELD).asBoolean();
    }
  }

  /** An event that changes which worker has a task. Journal format 13. */
  sealed interface OfJobLease {
    long id();
  }

  /**
   * A worker may claim the task. If none has by the given time, the run is suspended.
   *
   * @param scope the team or the principal whose workers may claim it
   * @param channel the webhook that is told
   */
  record JobReady(
      long id,
      String task,
      String entryPoint,
      String scope,
      Optional<String> channel,
      Instant until)
      implements RunEvent, OfJobLease {}

  /** A process of this principal has claimed the task, or renewed its lease. */
  record JobLeased(long id, String task, String holder, String by, Instant until)
      implements RunEvent, OfJobLease {}

  /**
   * The task has no worker. It is ready again when one of the awaited calls lets a worker go on, or
   * as soon as the run is running if it awaits none.
   */
  record JobReleased(long id, String task, List<Long> awaited) implements RunEvent, OfJobLease {
    public JobReleased {
      awaited = List.copyOf(awaited);
    }
  }

  /**
   * An attempt at the task has failed. The next one is due at the given time.
   *
   * @param inRow the number of failures since the task last made progress
   * @param toolCalls the number of tool calls that have ended, which measures progress
   */
  record JobAttemptFailed(
      long id, String task, @ErasableContent String error, int inRow, int toolCalls, Instant until)
      implements RunEvent, OfJobLease {}

  /** An event that opens or changes an approval. */
  sealed interface OfApproval {
    long id();

    String approvalId();
  }

  record ApprovalEscalated(long id, String task, String approvalId, int step, List<String> to)
      implements RunEvent, OfApproval {
    public ApprovalEscalated {
      to = List.copyOf(to);
    }
  }

  /**
   * A vote was cast. {@code settled} is true once the quorum is reached or an approver rejects.
   *
   * @param arguments the edited arguments, if the vote changes them; earlier votes then no longer
   *     count
   */
  record ApprovalDecided(
      long id,
      String task,
      String approvalId,
      Vote vote,
      boolean settled,
      Optional<JsonNode> arguments)
      implements RunEvent, OfApproval {
    @JsonCreator
    public ApprovalDecided {}
  }

  /** An approver claimed the request. No other approver can decide until the claim expires. */
  record ApprovalClaimed(long id, String task, String approvalId, String by, Instant until)
      implements RunEvent, OfApproval {}

  /** An approver released the claim on the request. */
  record ApprovalReleased(long id, String task, String approvalId, String by)
      implements RunEvent, OfApproval {}

  /** An approver delegated the decision. The approver and the delegate together have one vote. */
  record ApprovalDelegated(
      long id,
      String task,
      String approvalId,
      String by,
      String to,
      @ErasableContent.Elements Optional<String> reason)
      implements RunEvent, OfApproval {}

  /**
   * A standing grant covered a call that would otherwise have needed approval.
   *
   * @param rule the rule that would have required approval
   * @param grantedBy the principal responsible for the grant
   */
  record GrantUsed(
      long id,
      String task,
      String grant,
      String tool,
      String argumentsHash,
      String rule,
      String grantedBy,
      Instant until)
      implements RunEvent {}

  record ApprovalExpired(long id, String task, String approvalId) implements RunEvent, OfApproval {}

  /** A map started an item as a separate branch. {@code task} is the map's task list. */
  record ItemStarted(long id, long parent, String task, int index) implements RunEvent {}

  /** An item completed. The output of its last task becomes part of the map's output. */
  record ItemCompleted(long id, String task, int index) implements RunEvent {}

  /** An item failed, and the map continues without it. */
  record ItemFaulted(long id, String task, int index, WorkflowError error) implements RunEvent {}

  /** A task added or removed labels of the run. */
  record RunLabelled(
      String task, @ErasableContent.Elements Map<String, String> labels, List<String> removed)
      implements RunEvent {
    public RunLabelled {
      labels = Map.copyOf(labels);
      removed = List.copyOf(removed);
    }
  }

  /**
   * The run cancels its active tasks and compensates completed ones in reverse order. It then ends
   * as faulted with {@code error}, or as cancelled by the principal {@code by}.
   */
  record RunCompensating(
      Optional<WorkflowError> error,
      Optional<String> by,
      @ErasableContent.Elements Optional<String> reason)
      implements RunEvent {}

  /**
   * The task is about to end early, and must be compensated if its call has succeeded or still
   * does. Format level 13.
   */
  record CompensationDeferred(long id, String task, InterruptedWork work) implements RunEvent {}

  /**
   * The call of a deferred compensation has succeeded, so its tasks are now compensated like
   * completed ones. The workflow does not continue from them. Format level 13.
   *
   * @param outputs the outputs of the first so many {@link InterruptedWork#tasks}
   * @param context the run's context after their exports; absent if they have none
   */
  record CompensationRegistered(
      long id, String task, List<JsonNode> outputs, Optional<JsonNode> context)
      implements RunEvent {
    public CompensationRegistered {
      outputs = List.copyOf(outputs);
    }
  }

  /**
   * The failed compensations of a faulted run are due again, and no longer count as failed. The
   * {@link RunRetried} that follows has the writes that they have made. Format level 13.
   *
   * @param of the task executions that are still to be compensated, in that order
   */
  record CompensationsReopened(List<Long> of) implements RunEvent {
    public CompensationsReopened {
      of = List.copyOf(of);
    }
  }

  /**
   * A compensation started.
   *
   * @param task the compensation's task list
   * @param of the task execution that is compensated
   */
  record CompensationStarted(long id, long parent, String task, long of) implements RunEvent {}

  /**
   * A compensation completed.
   *
   * @param reverses whether the workflow's author may reverse actions; absent if not
   */
  record CompensationCompleted(long id, String task, Optional<Boolean> reverses)
      implements RunEvent {}

  /** A compensation failed permanently. The remaining compensations still run. */
  record CompensationFaulted(long id, String task, WorkflowError error) implements RunEvent {}

  /**
   * The run continues with another version of its workflow that is compatible with its history.
   *
   * @param renewals all approvals that must be given again from now on; format level 9
   */
  record RunMigrated(
      String by,
      WorkflowRef from,
      String fromDigest,
      WorkflowRef workflow,
      String digest,
      Optional<List<ApprovalRenewal>> renewals)
      implements RunEvent {}

  /**
   * All earlier events were copied from another run. From here on this run is independent.
   *
   * @param run the source run
   * @param atSeq the last history number that both runs share
   * @param by the principal that owns the run from here on
   * @param workflow together with {@code digest}, the definition that the fork continues with
   * @param input the run's input, if it was replaced
   * @param value that input after {@code input.from}, if it is the current value at this point
   * @param context the context, if it was replaced
   * @param since the time of the last shared event batch, from which the fork's timers continue
   */
  record RunForked(
      String run,
      long atSeq,
      String by,
      WorkflowRef workflow,
      String digest,
      Optional<JsonNode> input,
      Optional<JsonNode> value,
      Optional<JsonNode> context,
      Optional<Instant> since,
      Optional<Caller> caller)
      implements RunEvent {}

  /**
   * The child workflow was resolved. The task uses this version from now on.
   *
   * @param run the id of the child run, which stays the same if the start is repeated
   */
  record ChildPinned(
      long id,
      String task,
      String key,
      String run,
      WorkflowRef workflow,
      String digest,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean hasAgents)
      implements RunEvent {
    @JsonCreator
    public ChildPinned {}
  }

  /**
   * The child run of a cancelled task was cancelled or had already ended.
   *
   * @param how the child's resulting status, or {@code unknown} if it never started
   */
  record ChildReleased(long id, String task, String key, String run, String how)
      implements RunEvent {}

  /** A freeze stopped the run. Incoming results are recorded, but no new work starts. */
  record RunFrozen(String rule, String scope, String reason, String by) implements RunEvent {}

  /**
   * The freeze was lifted, and the run continues where it stopped.
   *
   * @param since as in {@link RunResumed}
   */
  record RunThawed(String rule, Optional<Instant> since) implements RunEvent {}

  /** An event that concerns the run's concurrency key. Journal format 13. */
  sealed interface OfKey {}

  /**
   * The run starts no work until it has this key.
   *
   * @param key the digest of the key and its scope
   * @param continues whether this is a retry or a fork, which a full queue does not fault
   * @param notice the event for the run that has the key, if the definition asks for one
   */
  record RunQueued(
      String key,
      ConcurrencyPolicy policy,
      boolean continues,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<CloudEvent> notice)
      implements RunEvent, OfKey {}

  /** The run waits directly behind this run. */
  record RunPlaced(String behind) implements RunEvent, OfKey {}

  /** The run has its key, and keeps it until it has ended and none of its work is in flight. */
  record RunAdmitted(String key) implements RunEvent, OfKey {}

  /** An event that concerns a restore of the run's database. Journal format 13. */
  sealed interface OfRestore {}

  /**
   * The database is a copy, and its original may have gone on with this run.
   *
   * @param run the run's own id, which a fork of it does not have
   * @param foundAt when the copy was found
   * @param branches the tasks whose course depends on data
   * @param dataMayDiffer whether the data depends on the clock or on a vote
   */
  record RunRestored(
      String run, Instant foundAt, RestoreDoubt doubt, List<String> branches, boolean dataMayDiffer)
      implements RunEvent, OfRestore {
    public RunRestored {
      branches = List.copyOf(branches);
    }
  }

  /**
   * The original has not made this write.
   *
   * @param within the enclosing executions whose later subtasks it cannot have reached either
   */
  record DoubtEnded(long id, String task, List<Long> within) implements RunEvent, OfRestore {
    public DoubtEnded {
      within = List.copyOf(within);
    }
  }

  /**
   * An operator has released the copy, so the run's writes are sent.
   *
   * @param holdsCompensations whether its compensations still wait, because their cause is older
   */
  record RunReleased(boolean holdsCompensations) implements RunEvent, OfRestore {}

  /**
   * A call was not sent and waits for a freeze to end, for consent, for an answer, for capacity
   * under a limit or, if an earlier attempt may have taken effect, for the service to recover.
   *
   * @param attempt the number of earlier dispatches
   * @param tool together with {@code onUnknownOutcome}, as in {@link CallDispatched}
   * @param rule {@code freeze:ID}, {@code budget:NAME}, {@code connection:SERVER/PRINCIPAL} or
   *     {@link #UNKNOWN_OUTCOME_RULE}
   * @param until the time of the next try, or the end of a wait for consent; absent if that does
   *     not depend on time
   * @param granted for a tool call that was never sent, the rules whose approval it already has
   * @param cleared as in {@link CallDispatched}
   * @param approvals in a wait for confirmation or before its facts are read, the approvals that
   *     the call needs afterwards
   */
  record CallHeld(
      long id,
      String task,
      String key,
      int attempt,
      CallKind kind,
      String target,
      JsonNode arguments,
      Optional<ToolDefinition> tool,
      OnUnknownOutcome onUnknownOutcome,
      String rule,
      String why,
      Optional<Instant> until,
      Optional<List<String>> granted,
      Optional<String> cleared,
      Optional<JsonNode> approvals)
      implements RunEvent {

    /** The rule that holds a call of unknown outcome which cannot be sent again yet. */
    public static final String UNKNOWN_OUTCOME_RULE = "unknown-outcome";

    /** The prefix of the rules that hold a job's call which may repeat an earlier one. */
    public static final String JOB_RULE_PREFIX = "job-awaits-";

    /** The rule and kind of a wait for the end user's confirmation. Journal format 7. */
    public static final String CONFIRMATION_RULE = "confirmation";

    /** The rule and kind of a wait for the result of a client tool. Journal format 7. */
    public static final String CLIENT_RULE = "client";

    /** The prefix of the rules that repeat a recorded wait in a replay. Journal format 7. */
    public static final String REPLAY_RULE_PREFIX = "replay-wait:";

    /** The kind of a wait for consent, which also begins its rule. */
    public static final String CONNECTION_KIND = "connection";

    /** Returns the rules of the approvals that follow a confirmation. */
    public List<String> approvalRules() {
      return approvals.stream()
          .flatMap(JsonNode::valueStream)
          .map(it -> it.path("rule").asText())
          .toList();
    }

    /** Returns what a call held by this rule waits for, as a kind of {@link RunView.WaitingFor}. */
    public static String kind(String rule, Optional<Instant> until) {
      return switch (HoldReason.of(rule, until)) {
        case CONFIRMATION, CLIENT, CALLER -> rule;
        case CONSENT -> CONNECTION_KIND;
        case UNKNOWN_OUTCOME, SERVICE, JOB_EVIDENCE, ORDER, FACTS, REPLAY -> "timer";
        case LIMIT -> "quota";
        case FREEZE -> "freeze";
      };
    }
  }

  /**
   * A job received a request for a model call or tool call that it has not made before. For a tool,
   * the previous event started the task execution; otherwise this event starts it.
   *
   * @param ticket identifies the request, so that it can find its response
   * @param process the requesting process, if known
   * @param call the identity by which a repeated request is recognised
   * @param about the call's details: for a model, the response that its transcript continues from;
   *     for a tool, the earlier calls with different arguments and the child run to start, if any
   */
  record JobAsked(
      long id,
      long parent,
      String task,
      String ticket,
      Optional<String> process,
      String call,
      String target,
      JsonNode about,
      Optional<JobRequestFacts> facts)
      implements RunEvent {}

  /**
   * A job received a request that repeats its call {@code id}. The request gets that call's result,
   * and nothing is sent again. The event also records that a result was handed to a client.
   */
  record JobRecalled(
      long id,
      String task,
      String ticket,
      Optional<String> process,
      String target,
      Optional<JobRequestFacts> facts)
      implements RunEvent {
    /** Returns whether the event only records that the result was handed to a client. */
    public boolean recordsDelivery() {
      return facts.flatMap(JobRequestFacts::deliveredTo).isPresent();
    }

    /** Returns the notice, if the event only records that the result carries one. */
    public Optional<JobNotice> recordedNotice() {
      return facts.flatMap(JobRequestFacts::notice);
    }
  }

  /**
   * The run is part of a replay. This directly follows {@link RunStarted}, and is no field of it so
   * that an earlier version, which would act for real, cannot read the run.
   */
  record ReplayStarted(ReplayMode replay) implements RunEvent {}

  /** A replay answered the call without executing it. The next event has the outcome. */
  record CallReplayed(long id, String task, ReplayNote note) implements RunEvent {}
}
