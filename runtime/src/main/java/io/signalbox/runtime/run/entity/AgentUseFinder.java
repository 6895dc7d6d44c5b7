package io.signalbox.runtime.run.entity;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.runtime.catalog.DefinitionCache;
import io.signalbox.runtime.run.state.ChildRunCall;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Finds out whether a workflow calls agents, itself or in its children. In doubt, it does. */
record AgentUseFinder(DefinitionCache definitions, String tenant) {
  private static final int MAX_DEPTH = 3;

  CompletionStage<Boolean> usesAgents(Optional<DefinitionCache.ResolvedVersion> workflow) {
    return usesAgents(workflow, 0);
  }

  private CompletionStage<Boolean> usesAgents(
      Optional<DefinitionCache.ResolvedVersion> workflow, int depth) {
    if (workflow.isEmpty() || depth > MAX_DEPTH) {
      return CompletableFuture.completedStage(true);
    }
    return definitions
        .byDigest(tenant, workflow.get().digest())
        .thenCompose(
            definition -> {
              CompletionStage<Boolean> found = CompletableFuture.completedStage(false);
              for (WorkflowStep step : definition.steps().values()) {
                if (step.task() instanceof WorkflowTask.Call call) {
                  found =
                      found.thenCompose(
                          it ->
                              it
                                  ? CompletableFuture.completedStage(true)
                                  : usesAgents(call, depth));
                }
              }
              return found;
            })
        .exceptionally(_ -> true);
  }

  private CompletionStage<Boolean> usesAgents(WorkflowTask.Call call, int depth) {
    JsonNode with = call.with();
    if (call.kind() == CallKind.WORKFLOW) {
      WorkflowRef child = ChildRunCall.read(with).workflow();
      return definitions
          .resolve(tenant, child.namespace(), child.name(), child.version())
          .thenCompose(it -> usesAgents(it, depth + 1));
    }
    return CompletableFuture.completedStage(
        call.kind() == CallKind.AGENT || with.path("tool").asText().startsWith(InternalTools.CREW));
  }
}
