package io.signalbox.engine.run.interpreter.authorization;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.definition.ToolDigests;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.state.RunSafeguards;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Binds an approval to what its tool did when the approval was requested, so that replacing the
 * tool cannot redirect an approved call. All methods are pure.
 */
public final class ApprovedTools {
  /** The field of an approval's details. Approvals of earlier versions do not have it. */
  private static final String DIGEST = "toolDigest";

  private ApprovedTools() {}

  /** Records the tool and its account in the details of an approval. */
  public static void recordIn(ObjectNode details, ToolDefinition tool) {
    details.put(DIGEST, ToolDigests.of(tool));
    ActingAccount.of(tool).ifPresent(it -> details.set(ActingAccount.FIELD, Json.tree(it)));
  }

  /** Returns whether the approval was requested for a tool that did something else. */
  public static boolean hasChanged(ApprovalView approval, ToolDefinition current) {
    JsonNode approved = approval.details().path(DIGEST);
    return approved.isTextual() && !approved.asText().equals(ToolDigests.of(current));
  }

  /** Returns whether the two definitions do different things. */
  public static boolean hasChanged(ToolDefinition earlier, ToolDefinition current) {
    return !ToolDigests.of(earlier).equals(ToolDigests.of(current));
  }

  /**
   * Returns the digests of the tools that a request of these rules would cover, if it is an
   * approval task of a version with the safe defaults, or follows one.
   */
  static Optional<Map<String, String>> coveredBy(DecisionContext context, List<String> rules) {
    boolean follows =
        context.state().startInfo().safeguards().flatMap(RunSafeguards::approvedTools).isPresent();
    if (!follows
        && !(context.definition().hasSafeDefaults() && rules.contains("workflow-definition"))) {
      return Optional.empty();
    }
    Set<String> named = new HashSet<>();
    for (WorkflowStep step : context.definition().steps().values()) {
      if (step.task() instanceof WorkflowTask.Call(CallKind kind, JsonNode with)
          && (kind == CallKind.TOOL || kind == CallKind.WORKFLOW)) {
        // A child, a server's tool and a computed name may stand for any tool.
        String name = kind == CallKind.TOOL ? with.path("tool").asText() : "";
        named.addAll(
            name.isEmpty() || name.contains("${")
                ? context.rules().tools().keySet()
                : Set.of(name));
      }
    }
    return Optional.of(
        named.stream()
            .flatMap(it -> Stream.ofNullable(context.rules().tools().get(it)))
            .filter(it -> it.risk() != ToolRisk.READ)
            .collect(Collectors.toMap(ToolDefinition::name, ToolDigests::of)));
  }

  /**
   * Refuses the write of a workflow's task whose tool has changed since the latest approval task.
   */
  public static Optional<PolicyDecision.Refused> checkCovered(
      DecisionContext context, TaskExecution execution, ToolDefinition tool) {
    String reason =
        "the kind, config or connector of the tool "
            + tool.name()
            + " changed after the approval was requested, so the call was not sent; check the tool and retry the run from its approval task";
    return context
        .state()
        .startInfo()
        .safeguards()
        .flatMap(RunSafeguards::approvedTools)
        .filter(
            _ ->
                execution.asked().isEmpty()
                    && tool.risk() != ToolRisk.READ
                    && !InternalTools.isInternal(tool))
        .filter(it -> !ToolDigests.of(tool).equals(it.get(tool.name())))
        // No approval covers a compensation, which must not be kept from undoing a write.
        .filter(
            _ ->
                context
                    .state()
                    .lineage(execution)
                    .noneMatch(it -> it.work() instanceof TaskState.Undo))
        .map(_ -> new PolicyDecision.Refused("tool-changed", reason));
  }

  public static PolicyDecision.Refused refusal(String tool) {
    return new PolicyDecision.Refused(
        "tool-changed",
        "the kind, config or connector of the tool "
            + tool
            + " changed while this call waited, so it was not sent; check the tool and request the call again");
  }

  /** Returns the refusal of a call whose approval named another account than the current one. */
  public static Optional<PolicyDecision.Refused> checkAccount(
      Optional<ActingAccount> approved, Optional<ActingAccount> current) {
    if (approved.isEmpty() || current.isEmpty() || current.get().continues(approved.get())) {
      return Optional.empty();
    }
    String reason =
        "the call was approved for %s, but that connection has ended or changed, so it was not sent; request the call again"
            .formatted(approved.get().describe());
    return Optional.of(new PolicyDecision.Refused("account-changed", reason));
  }
}
