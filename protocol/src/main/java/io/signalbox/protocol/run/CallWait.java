package io.signalbox.protocol.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A call that waits, and the reason. It decodes the forms in which holds and approvals store them,
 * for the engine and for every reader.
 *
 * @param arguments the arguments as the approvers have left them
 * @param doubted present in a guardrail's review if an earlier attempt may have taken effect, if
 *     the call continues that of an earlier execution, or if the result is that of a later attempt
 * @param result present if the call was executed, so that only its result is held
 * @param unreadable whether a guardrail's review does not show if the call was executed, because
 *     its details are erased or in a blob that has not been loaded
 * @param later the approvals that stay due, because a new decision cannot know what an agent had
 *     read
 */
public record CallWait(
    HoldReason reason,
    CallKind kind,
    String target,
    JsonNode arguments,
    OnUnknownOutcome onUnknownOutcome,
    Optional<Doubted> doubted,
    Optional<Outcome.Succeeded> result,
    boolean unreadable,
    JsonNode later) {

  /** The field of an approval's details for the approvals that a later decision would not find. */
  public static final String LATER_APPROVALS = "laterApprovals";

  /** The field of a reason's detail that names the rules whose approvers it asks. */
  public static final String APPROVERS_OF = "approversOf";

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

  /** Returns a wait that no approver can end. */
  public static CallWait delayed(
      HoldReason.Delay reason,
      CallKind kind,
      String target,
      JsonNode arguments,
      OnUnknownOutcome onUnknownOutcome,
      Optional<JsonNode> later) {
    return new CallWait(
        reason,
        kind,
        target,
        arguments,
        onUnknownOutcome,
        Optional.empty(),
        Optional.empty(),
        false,
        later.orElseGet(Json::object));
  }

  /** Returns the approval's call. An approval task has none, whatever its author's details say. */
  public static Optional<CallWait> of(ApprovalView approval) {
    return approval
        .tool()
        .map(it -> read(HoldReason.of(approval), it, approval.arguments(), approval.details()));
  }

  /** Returns the call of a request for an approval, if it has one. */
  public static Optional<CallWait> of(RunEvent.ApprovalRequested request) {
    return request
        .tool()
        .map(it -> read(HoldReason.of(request), it, request.arguments(), request.details()));
  }

  private static CallWait read(
      HoldReason reason, String tool, Optional<JsonNode> arguments, JsonNode details) {
    JsonNode held = details.path(HeldResults.FIELD);
    TaskCall call =
        held.has("kind") && held.has("onUnknownOutcome")
            ? new TaskCall(
                CallKind.valueOf(held.path("kind").asText()),
                held.path("target").asText(),
                OnUnknownOutcome.valueOf(held.path("onUnknownOutcome").asText()))
            : TaskCall.find(Optional.of(tool), details)
                .orElse(new TaskCall(CallKind.TOOL, tool, OnUnknownOutcome.ASK));
    Usage usage =
        held.get("usage") instanceof ObjectNode it ? Json.fromTree(it, Usage.class) : Usage.NONE;
    return new CallWait(
        reason,
        call.kind(),
        call.target(),
        arguments.orElseGet(Json::object),
        call.onUnknownOutcome(),
        held.optional("doubts")
            .map(
                it ->
                    new Doubted(
                        held.path("key").asText(), held.path("attempt").asInt(), it.asInt())),
        held.optional("result").map(it -> new Outcome.Succeeded(it, usage)),
        reason == HoldReason.Review.GUARDRAIL && (!details.isObject() || held.isPojo()),
        details.path(LATER_APPROVALS));
  }

  /** Stores a guardrail's hold in the details of its approval. */
  public static void store(
      ObjectNode details, TaskCall call, Optional<Doubted> doubted, Outcome outcome) {
    ObjectNode held =
        details
            .putObject(HeldResults.FIELD)
            .put("kind", call.kind().name())
            .put("target", call.target())
            .put("onUnknownOutcome", call.onUnknownOutcome().name());
    doubted.ifPresent(
        it -> held.put("key", it.key()).put("attempt", it.attempt()).put("doubts", it.doubts()));
    if (outcome instanceof Outcome.Succeeded it) {
      held.<ObjectNode>set("result", it.result()).set("usage", Json.tree(it.usage()));
    }
  }

  /**
   * Tells a guardrail's review from an approval of the oldest journals, which has no terms either.
   */
  public static boolean recordsGuardrailHold(JsonNode details) {
    return details.has(HeldResults.FIELD);
  }

  /** Returns the rules from which a request with rules has its approvers. */
  public static List<String> approverSources(ApprovalView approval) {
    JsonNode followed = approval.details().at("/reasons/0/detail/" + APPROVERS_OF);
    return followed.isEmpty()
        ? approval.termsOrDefault().rules().stream().limit(1).toList()
        : followed.valueStream().map(JsonNode::asText).toList();
  }

  /**
   * Returns the findings of the taint rules about the arguments that untrusted text has steered.
   */
  public static Stream<JsonNode> steeredFindings(JsonNode details) {
    return details
        .path("reasons")
        .valueStream()
        .flatMap(it -> it.at("/detail/steered").valueStream());
  }

  /** Returns whether the call may have taken effect. Only a guardrail holds such a call. */
  public boolean mayHaveBeenSent() {
    return unreadable || result.isPresent() || doubted.isPresent();
  }
}
