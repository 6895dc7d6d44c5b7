package io.signalbox.engine.run.interpreter.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.run.interpreter.agent.AgentMessageBuilder;
import io.signalbox.engine.run.interpreter.agent.TaintSources;
import io.signalbox.engine.run.interpreter.authorization.ToolCallAuthorizer;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.RunCallers;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.interpreter.decision.WorkflowErrors;
import io.signalbox.engine.run.interpreter.task.TaskCompleter;
import io.signalbox.engine.run.state.ChildRunCall;
import io.signalbox.engine.run.state.ChildRunEventApplier;
import io.signalbox.engine.run.state.RunKey;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.ParentRun;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Executes {@code run: workflow} tasks as child runs. The child's id is derived from this run's id
 * and the task execution's number, so starting it twice is harmless.
 */
public record ChildRunHandler(
    DecisionContext context,
    TaskCompleter completer,
    ToolCallAuthorizer policies,
    CallRefuser refuser,
    CallSender calls) {
  private static final List<String> UNENDED =
      Stream.of(RunStatus.values()).filter(it -> !it.ended()).map(RunStatus::text).toList();

  public void begin(TaskExecution execution, JsonNode with) {
    int depth =
        context.state().begun().flatMap(RunStartInfo::parent).map(ParentRun::depth).orElse(0);
    if (depth >= context.bounds().nesting() && execution.asked().isPresent()) {
      refuser.refuse(
          execution,
          new PolicyDecision.Refused("nesting", "crews are already nested " + depth + " deep"));
      return;
    }
    if (depth >= context.bounds().nesting()) {
      String detail =
          "Runs are already nested %s deep, which is the limit (signalbox.runtime.runs.nesting)."
              .formatted(depth);
      var error = WorkflowErrors.runtime(detail, execution.task());
      completer.fail(execution, error.withCode(ErrorCode.LIMIT_EXCEEDED));
      return;
    }
    WorkflowRef workflow = ChildRunCall.read(with).workflow();
    String target = "%s/%s:%s".formatted(workflow.namespace(), workflow.name(), workflow.version());
    JsonNode arguments =
        execution.asked().isPresent()
            ? with
            : AgentMessageBuilder.withCrewAttachments(context.state().startInfo(), with);
    JsonNode vouched = TaintSources.withTrustedTopic(context, execution, arguments);
    calls.dispatch(execution, CallKind.WORKFLOW, target, vouched, OnUnknownOutcome.IDEMPOTENT);
  }

  public void onWorkflowFound(RunInput.ChildFound input) {
    Optional<TaskExecution> found = CallFinder.find(context.state(), input.key());
    if (found.isPresent()
        && found.get().work() instanceof TaskState.Calling call
        && call.kind() == CallKind.WORKFLOW
        && ChildRunCall.read(call.arguments()).run().isEmpty()) {
      TaskExecution execution = found.get();
      var workflow = input.workflow();
      if (workflow.isPresent()
          && isReachable(execution, workflow.get(), ChildRunCall.read(call.arguments()).input())) {
        context.record(
            new RunEvent.ChildPinned(
                execution.id(),
                execution.task(),
                input.key(),
                ChildRunCall.childRunId(context.state(), call),
                workflow.get(),
                input.digest(),
                input.hasAgents()));
      } else {
        String detail = "there is no workflow " + call.target();
        var failed = new Outcome.Failed("configuration", 400, detail, Optional.empty());
        settle(execution, call, failed.withCode(ErrorCode.WORKFLOW_NOT_FOUND));
      }
    }
  }

  /**
   * The policies have already checked a crew that an agent calls as a tool. A built-in child has no
   * owner, so its parent must reach the agent or tool that it calls.
   */
  private boolean isReachable(TaskExecution execution, WorkflowRef child, JsonNode input) {
    if (!policies.agent(execution).isEmpty()) {
      return true;
    }
    ResourceId workflow = ResourceId.workflow(child.namespace(), child.name());
    ResourceId target =
        switch (child.namespace().equals(MessageOrigin.SYSTEM_NAMESPACE) ? child.name() : "") {
          case "call-tool" -> context.rules().reach().idOfTool(input.path("tool").asText());
          case "ask-agent" -> new ResourceId(ResourceId.AGENT, input.path("agent").asText());
          default -> workflow;
        };
    return RunCallers.reaches(context, execution, target);
  }

  /** Handles the end of a child run, or its start if it is not awaited. */
  public void onOutcome(
      TaskExecution execution, TaskState.Calling call, RunInput.Performed answer) {
    Outcome outcome = answer.outcome();
    // The failure that an earlier attempt has already seen can arrive again.
    if (answer.attempt() != call.attempt() && !(outcome instanceof Outcome.Succeeded)) {
      return;
    }
    if (outcome instanceof Outcome.Absent) {
      JsonNode arguments = ChildRunCall.unpinned(call.arguments());
      if (execution.asked().isEmpty()) {
        arguments =
            ChildRunCall.replacing(
                arguments, ChildRunCall.allRuns(call.arguments()), Optional.empty());
      }
      calls
          .gate()
          .resend(execution, call.withArguments(arguments), "its child run cannot continue");
    } else if (outcome instanceof Outcome.Succeeded ok) {
      ChildRunCall child = ChildRunCall.read(call.arguments());
      JsonNode result =
          child.returnsNothing()
              ? NullNode.getInstance()
              : child.awaited() ? ok.result() : execution.input();
      settle(execution, call, ok.withResult(result));
    } else {
      settle(execution, call, outcome);
    }
  }

  /** Forgets a cancelled child. A run with a key first waits for the child's compensations. */
  public void onChildGone(RunInput.ChildStopped input) {
    if (RunKey.current(context.state()).isPresent() && UNENDED.contains(input.status())) {
      return;
    }
    Optional<TaskExecution> found = CallFinder.find(context.state(), input.key());
    if (found.isPresent() && found.get().work() instanceof TaskState.CancellingChild leaving) {
      context.record(
          new RunEvent.ChildReleased(
              found.get().id(), found.get().task(), input.key(), leaving.run(), input.status()));
    }
  }

  private void settle(TaskExecution execution, TaskState.Calling call, Outcome outcome) {
    context.settle(execution, call.key(), outcome, ChildRunEventApplier.SETTLED_BY_CHILD);
  }
}
