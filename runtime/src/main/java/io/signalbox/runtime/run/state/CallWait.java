package io.signalbox.runtime.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterables;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.CallSummary;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.TaskCall;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.runtime.policy.PolicyCheckResult.RequireApproval;
import java.util.List;
import java.util.Optional;

/**
 * A call that waits, and the reason. It decodes the forms in which holds and approvals store them.
 *
 * @param arguments the arguments as the approvers have left them
 * @param doubted present in a guardrail's review if an earlier attempt may have taken effect, if
 *     the call continues that of an earlier execution, or if the result is that of a later attempt
 * @param result present if the call was executed, so that only its result is held
 * @param later the stored form of {@link #laterApprovals}, which may be a blob outside a decision
 */
public record CallWait(
    HoldReason reason,
    CallKind kind,
    String target,
    JsonNode arguments,
    OnUnknownOutcome onUnknownOutcome,
    Optional<Doubted> doubted,
    Optional<Outcome.Succeeded> result,
    JsonNode later) {
  /** The field of an approval's details for the approvals that a later decision would not find. */
  public static final String LATER_APPROVALS = "laterApprovals";

  /** The key under which the call must be sent again, and the counts of its attempts. */
  public record Doubted(String key, int attempt, int doubts) {}

  /**
   * The write about which a repaired run asks. It has not reached the gate, so it has no tool yet.
   *
   * @param target as in {@link CallSummary}
   * @param earlier the key of the call that it may repeat, or empty
   */
  public record Repair(String target, JsonNode arguments, String earlier) {
    /** Reads the details of a request that has the rule of a repair. */
    public static Repair read(JsonNode details) {
      return new Repair(
          details.at("/now/target").asText(),
          details.path("now").optional("arguments").orElseGet(Json::object),
          details.at("/earlier/call").asText());
    }

    public Optional<String> tool() {
      String prefix = CallSummary.targetOf(CallKind.TOOL, "");
      return Optional.of(target)
          .filter(it -> it.startsWith(prefix))
          .map(it -> it.substring(prefix.length()));
    }
  }

  /** Returns the wait of a task execution, if it has a call that waits. */
  public static Optional<CallWait> of(TaskState work) {
    if (work instanceof TaskState.Held it) {
      return Optional.of(
          new CallWait(
              it.reason(),
              it.kind(),
              it.target(),
              it.arguments(),
              it.onUnknownOutcome(),
              Optional.empty(),
              Optional.empty(),
              it.approvals().orElseGet(Json::object)));
    }
    return work instanceof TaskState.Approving it ? of(it.approval()) : Optional.empty();
  }

  /** Returns the approval's call. An approval task has none, whatever its author's details say. */
  public static Optional<CallWait> of(ApprovalView approval) {
    return approval.tool().map(tool -> read(approval, tool));
  }

  private static CallWait read(ApprovalView approval, String tool) {
    JsonNode held = approval.details().path(HeldResults.FIELD);
    TaskCall call =
        held.isObject()
            ? new TaskCall(
                CallKind.valueOf(held.path("kind").asText()),
                held.path("target").asText(),
                OnUnknownOutcome.valueOf(held.path("onUnknownOutcome").asText()))
            : TaskCall.find(approval.tool(), approval.details())
                .orElse(new TaskCall(CallKind.TOOL, tool, OnUnknownOutcome.ASK));
    Usage usage =
        held.get("usage") instanceof ObjectNode it ? Json.fromTree(it, Usage.class) : Usage.NONE;
    return new CallWait(
        HoldReason.of(approval),
        call.kind(),
        call.target(),
        approval.arguments().orElseGet(Json::object),
        call.onUnknownOutcome(),
        held.optional("doubts")
            .map(
                it ->
                    new Doubted(
                        held.path("key").asText(), held.path("attempt").asInt(), it.asInt())),
        held.optional("result").map(it -> new Outcome.Succeeded(it, usage)),
        approval.details().path(LATER_APPROVALS));
  }

  /** Stores a guardrail's hold. A retried call keeps its key, so that its action is settled. */
  public static void store(
      ObjectNode details, TaskState.Calling call, Outcome outcome, boolean isRetried) {
    ObjectNode held =
        details
            .putObject(HeldResults.FIELD)
            .put("kind", call.kind().name())
            .put("target", call.target())
            .put("onUnknownOutcome", call.onUnknownOutcome().name());
    if (call.doubts() > 0
        || isRetried
        || (call.attempt() > 1 && outcome instanceof Outcome.Succeeded)) {
      held.put("key", call.key()).put("attempt", call.attempt()).put("doubts", call.doubts());
    }
    if (outcome instanceof Outcome.Succeeded it) {
      held.<ObjectNode>set("result", it.result()).set("usage", Json.tree(it.usage()));
    }
  }

  /** Returns an approval that takes its approvers from other rules for as long as they name any. */
  public static RequireApproval following(
      List<String> sources, String rule, List<String> approvers, String reason) {
    return new RequireApproval(
        rule, approvers, reason, Optional.of(Json.object().set("approversOf", Json.tree(sources))));
  }

  /** Returns the rules from which the execution's request has its approvers. */
  public static List<String> sourcesOf(TaskExecution execution, ApprovalView approval) {
    JsonNode followed = approval.details().at("/reasons/0/detail/approversOf");
    List<String> rules = approval.termsOrDefault().rules();
    if (rules.isEmpty()) {
      return Iterables.getLast(CallApprovals.of(execution).guardrails(), List.<String>of()).stream()
          .map("guardrail:"::concat)
          .toList();
    }
    return followed.isEmpty()
        ? List.of(rules.getFirst())
        : followed.valueStream().map(JsonNode::asText).toList();
  }

  public static boolean holdsResult(TaskState work) {
    return of(work).flatMap(CallWait::result).isPresent();
  }

  /**
   * Returns the approvals that stay due, because a new decision cannot know what an agent had read.
   */
  public List<RequireApproval> laterApprovals() {
    return later.valueStream().map(it -> Json.fromTree(it, RequireApproval.class)).toList();
  }
}
