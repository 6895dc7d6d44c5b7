package io.signalbox.engine.run.job;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.state.JobActions;
import io.signalbox.engine.run.state.JobCallCaller;
import io.signalbox.engine.run.state.JobCallRequests;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.job.JobRequestFacts.Slot;
import io.signalbox.protocol.job.ModelToolCall;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.transcript.TranscriptAnalyzer.JobFacts;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Connects a job's journal with the taint analysis of its transcripts. All methods are pure. */
public final class JobTaintFacts {

  private JobTaintFacts() {}

  /** Returns what the analysis of a model call needs from its job, if it is made in one. */
  public static Optional<JobFacts> forModelCall(long call, RunState state, TenantRules rules) {
    return JobEventApplier.openJob(state)
        .map(
            job ->
                new JobFacts(
                    Optional.ofNullable(state.startInfo().input().path(JobFacts.TASK).textValue()),
                    job.children().stream()
                        .map(state::get)
                        .filter(
                            it ->
                                it.work() instanceof TaskState.Returned && !JobActions.isAction(it))
                        .flatMap(it -> it.asked().stream())
                        .filter(it -> hasTrustedResults(rules.tools().get(it.tool())))
                        .map(it -> new ModelToolCall("", it.tool(), it.arguments()))
                        .toList(),
                    Optional.ofNullable(state.live().get(call))
                        .flatMap(JobCallCaller::of)
                        .or(() -> Optional.of(state.startInfo().starter()))));
  }

  private static boolean hasTrustedResults(@Nullable ToolDefinition tool) {
    return tool != null && (tool.trust().trusted() || !tool.trust().trustedFields().isEmpty());
  }

  /** Returns the evidence of the reply that requested a call which the job has recorded. */
  public static TaintEvidence evidenceOf(RunState state, TaskExecution execution) {
    JobCall call = JobCall.of(execution);
    return evidenceOf(
        state,
        call.target(),
        call.received().about(),
        call.claims().stream().map(JobCallRequests.Claim::slot).toList());
  }

  /**
   * Returns the evidence of the reply that requested a call.
   *
   * @param slots the tool calls of replies that the call answers, beginning with its own
   */
  public static TaintEvidence evidenceOf(
      RunState state, String tool, JsonNode details, List<Slot> slots) {
    Optional<String> gatewayTool = Optional.of(tool).filter(_ -> !details.has(JobActions.FIELD));
    return slots.stream()
        .findFirst()
        .map(it -> JobCall.of(state.get(it.reply())).toolCallJson(it.index()))
        .filter(it -> it.has(TaintEvidence.FIELD))
        .map(TaintEvidence::of)
        // A failed analysis could not tell which tool the reply meant.
        .map(it -> it.known() ? it : TaintEvidence.unknownFor(gatewayTool))
        .filter(it -> it.gatewayTool().equals(gatewayTool))
        .orElse(TaintEvidence.UNKNOWN);
  }
}
