package io.signalbox.engine.run.interpreter.authorization;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.run.interpreter.agent.AgentMessageTree;
import io.signalbox.engine.run.interpreter.agent.TaintSources;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.state.AgentCall;
import io.signalbox.engine.run.state.CallApprovals;
import io.signalbox.engine.run.state.JobCallRequests;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.engine.run.state.LocalCallHolds;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.approval.UserRequest;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.transcript.TranscriptAnalyzer.JobFacts;
import io.signalbox.text.credential.CredentialMasker;
import java.util.Comparator;
import java.util.Optional;

/** Records in the details of an approval whose message led an agent to the held call. */
public record UserRequestRecorder(DecisionContext context) {

  /**
   * Adds the sender's part in the call, and the {@link UserRequest}. A call that a workflow or a
   * client makes directly has no request.
   */
  public void recordIn(ObjectNode details, TaskExecution call, ToolDefinition tool) {
    addSender(details, call, tool);
    JsonNode input = context.state().startInfo().input();
    TaskExecution task = AgentMessageTree.rootTask(context.state(), call);
    if (JobEventApplier.openJob(context.state()).isPresent()
        && input.path(JobFacts.TASK).isTextual()) {
      addText(details, task, input.get(JobFacts.TASK).textValue());
    } else if (LocalCallHolds.isHold(call)) {
      addReference(details, context.state().get(call.parent()));
    } else if (JobEventApplier.delivery(call).isPresent()) {
      findRequestingReply(call).ifPresent(it -> addReference(details, it));
    } else if (task.work() instanceof TaskState.Calling agent && agent.kind() == CallKind.AGENT) {
      // A crew composes its members' messages from the topic that it was given.
      boolean isCrew =
          context.state().startInfo().workflow().namespace().equals(InternalTools.CREWS);
      JsonNode text = isCrew ? input.path("topic") : AgentCall.of(agent).content().message();
      JsonNode chatMessage = context.state().startInfo().chatTexts(CrewAgent.MESSAGE);
      addText(details, task, (chatMessage.isTextual() ? chatMessage : text).asText(""));
    }
  }

  /** A call that needs a confirmation reaches its approvals only after it has got one. */
  private void addSender(ObjectNode details, TaskExecution call, ToolDefinition tool) {
    RunStartInfo run = context.state().startInfo();
    run.owner().endUser().ifPresent(it -> details.put(ApprovalView.END_USER_FIELD, it));
    boolean isConfirmed =
        tool.confirm()
            || CallApprovals.of(call).rules().containsKey(RunEvent.CallHeld.CONFIRMATION_RULE);
    if (isConfirmed) {
      details.put(ApprovalView.CONFIRMED_FIELD, true);
    }
    if (isConfirmed || ApprovalRules.hasFixedArguments(tool)) {
      details.put("fixedArguments", true);
    }
    if (run.repliesToBrowser()) {
      details.put("reasonWithheld", true);
    }
  }

  /** Returns the model call whose reply has a job's tool call, or else the job's latest one. */
  private Optional<TaskExecution> findRequestingReply(TaskExecution call) {
    return JobEventApplier.delivery(call).flatMap(JobCallRequests::tracking).stream()
        .flatMap(it -> it.claims().stream())
        .findFirst()
        .map(it -> context.state().get(it.slot().reply()))
        .or(
            () ->
                context.state().get(call.parent()).children().stream()
                    .sorted(Comparator.reverseOrder())
                    .map(context.state()::get)
                    .filter(it -> LocalReply.result(it).isPresent())
                    .findFirst());
  }

  private void addText(ObjectNode details, TaskExecution task, String text) {
    boolean untrusted = !TaintSources.splitByTrust(context, task, text).untrusted().isBlank();
    new UserRequest(CredentialMasker.excerpt(text, UserRequest.MAX_LENGTH), untrusted)
        .addTo(details);
  }

  /** A job forgets the request of a model call that has returned, so it refers to the response. */
  private void addReference(ObjectNode details, TaskExecution modelCall) {
    JsonNode arguments =
        modelCall.work() instanceof TaskState.Calling call
            ? call.arguments()
            : context.state().startInfo().input();
    ModelCallReference.find(arguments.path("request"))
        .map(it -> Json.tree(it.stored()))
        .or(
            () ->
                LocalReply.result(modelCall)
                    .flatMap(ModelCallReference.StoredResponse::find)
                    .map(it -> Json.object().put("thread", it.thread()).put("response", it.id())))
        .ifPresent(it -> details.set(UserRequest.REFERENCE_FIELD, it));
  }
}
