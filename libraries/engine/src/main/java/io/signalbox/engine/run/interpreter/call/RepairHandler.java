package io.signalbox.engine.run.interpreter.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.run.interpreter.authorization.ApprovalRequester;
import io.signalbox.engine.run.interpreter.authorization.ApprovalRules;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.task.TaskCompleter;
import io.signalbox.engine.run.retry.RetryStep;
import io.signalbox.engine.run.state.AttemptHistory;
import io.signalbox.engine.run.state.CallRecord;
import io.signalbox.engine.run.state.ChildRunCall;
import io.signalbox.engine.run.state.RepairState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.approval.ApprovalPreview;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.run.ApprovalRenewal;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.CallSummary;
import io.signalbox.protocol.run.CallWait;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.run.WriteRule;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Sees each call of a workflow's task before the policies do. After a retry, it answers a repeated
 * write with its earlier result, or asks a person if the two differ. After a migration, it has a
 * changed write approved again. It never sends a call.
 */
public record RepairHandler(DecisionContext context) {

  /** Returns the arguments of a call that is to be made, or nothing if it is answered or waits. */
  public Optional<JsonNode> prepare(
      TaskExecution execution, CallKind kind, String target, JsonNode computed) {
    if (execution.asked().isPresent() || kind == CallKind.MODEL || kind == CallKind.APPROVAL) {
      return Optional.of(computed);
    }
    var matcher = new RepeatMatcher(context, execution, CallSummary.targetOf(kind, target));
    List<JsonNode> versions = new EarlierDecisions(matcher).versionsOf(computed);
    return kind.durable()
            || WriteRule.writes(kind, target, matcher.tool().map(ToolDefinition::risk))
        ? prepareWrite(matcher, target, versions)
        : Optional.of(versions.getLast());
  }

  /** Returns whether the event must not be published now. */
  public boolean interceptsEmit(TaskExecution execution, CloudEvent event) {
    return prepareWrite(
            new RepeatMatcher(context, execution, CallSummary.EMIT), "", List.of(event.toJson()))
        .isEmpty();
  }

  private Optional<JsonNode> prepareWrite(
      RepeatMatcher matcher, String address, List<JsonNode> versions) {
    TaskExecution execution = matcher.execution();
    boolean isNew =
        AttemptHistory.of(context.state()).calls().isEmpty()
            || repair().permitted().contains(execution.id());
    Optional<CallRecord> earlier =
        isNew
            ? Optional.empty()
            : matcher
                .find(versions)
                .or(
                    () ->
                        matcher.find(
                            new EarlierDecisions(matcher).versionsOf(versions.getFirst(), true)));
    return earlier
        .filter(it -> it.open().stream().allMatch(open -> open.target().equals(address)))
        .map(it -> repeat(matcher, it, versions))
        .orElse(Optional.of(versions.getLast()))
        .filter(it -> !awaitsRenewal(execution, matcher.target(), it));
  }

  private Optional<JsonNode> repeat(
      RepeatMatcher matcher, CallRecord earlier, List<JsonNode> versions) {
    CallSummary call = earlier.call();
    JsonNode arguments = versions.getLast();
    boolean isSame =
        earlier.isPlanned()
            ? matcher.repeats(call, versions)
            : matcher.isSameSince(earlier.order(), call.arguments(), arguments);
    boolean isChild = matcher.target().startsWith(CallKind.WORKFLOW.text());
    JsonNode version = arguments.path("version");
    RetryStep step =
        earlier
            .rule()
            .stepFor(
                isSame
                    && (!isChild
                        || version.asText().equals("latest")
                        || version.equals(call.arguments().path("version"))));
    if (step == RetryStep.RESUME) {
      // The rules and the approvers must see the timestamps that will be sent.
      return Optional.of(
          call.calls(CallKind.TOOL) ? matcher.essence(call.arguments()) : call.arguments());
    }
    if (step == RetryStep.ASK && isChild && isReplaceable(matcher, call)) {
      return Optional.of(
          ChildRunCall.replacing(
              arguments,
              newestRuns(matcher.execution(), call),
              Optional.of(call.key()).filter(_ -> isSame)));
    }
    // An agent that has not answered continues after the calls that it is shown.
    boolean continues =
        !isChild
            && call.result().isEmpty()
            && !AttemptHistory.ofAgents(context.state(), matcher.execution()).isEmpty();
    return Optional.of(arguments).filter(it -> continues || !answers(matcher, step, call, it));
  }

  /** A child stays kept after one with another input has replaced it, and that one knows more. */
  private List<String> newestRuns(TaskExecution execution, CallSummary child) {
    return AttemptHistory.at(context.state(), execution)
        .map(it -> it.call().runs())
        .filter(it -> it.contains(child.runs().getFirst()))
        .max(Comparator.comparingInt(List::size))
        .orElse(child.runs());
  }

  /** The new child compares each of its writes with those of the old one, unless it is a crew. */
  private static boolean isReplaceable(RepeatMatcher matcher, CallSummary child) {
    boolean isCrew =
        matcher
            .target()
            .startsWith(CallSummary.targetOf(CallKind.WORKFLOW, InternalTools.CREWS + "/"));
    return !child.runs().isEmpty()
        && (child.result().isEmpty() || !isCrew)
        && (matcher.hasPosition(child.path()) || matcher.isOrphan(child));
  }

  /** Gives an approval or a listen task its earlier answer, if its data is unchanged. */
  public boolean reusesAnswer(TaskExecution execution, String target) {
    var matcher = new RepeatMatcher(context, execution, target);
    Optional<CallSummary> earlier =
        Stream.concat(
                AttemptHistory.at(context.state(), execution),
                target.equals(CallSummary.LISTEN) ? matcher.planned() : Stream.empty())
            .map(CallRecord::call)
            .filter(
                it ->
                    it.target().equals(target)
                        && it.result().isPresent()
                        && matcher.hasPosition(it.path()))
            .filter(
                it ->
                    matcher.isSame(
                        it.arguments(), RepairState.dataOf(context.state(), execution, target)))
            .findFirst();
    earlier.ifPresent(it -> settle(execution, it.key(), it));
    return earlier.isPresent();
  }

  /** Returns the details that show the votes of an approval task's earlier attempts. */
  public ObjectNode describeVotes(TaskExecution execution) {
    return new EarlierDecisions(new RepeatMatcher(context, execution, CallSummary.APPROVAL))
        .describe(Json.object())
        .retain(ApprovalView.EARLIER_DECISIONS_FIELD);
  }

  /** Reuses the earlier result or asks a person, and returns false for any other step. */
  boolean answers(RepeatMatcher matcher, RetryStep step, CallSummary earlier, JsonNode arguments) {
    switch (step) {
      case REUSE -> settle(matcher.execution(), earlier.key(), earlier);
      case ASK -> ask(matcher, earlier, arguments);
      case RESUME, SEND, EDIT -> {
        return false;
      }
    }
    return true;
  }

  private void ask(RepeatMatcher matcher, CallSummary earlier, JsonNode arguments) {
    TaskExecution execution = matcher.execution();
    String target = matcher.target();
    ObjectNode request =
        Json.object().put("title", "Repeat the write of " + context.step(execution.task()).name());
    List<String> approvers = matcher.tool().map(ToolDefinition::approvers).orElse(List.of());
    // While teams are separated, a request that names nobody asks the team's leads.
    boolean usesDefault = approvers.isEmpty() && !context.rules().separatesTeams();
    List<String> defaults = List.of("role:" + Role.APPROVER, "role:" + Role.ADMIN);
    request.set("approvers", Json.tree(usesDefault ? defaults : approvers));
    ObjectNode details =
        request.putObject("details").setAll(new EarlierDecisions(matcher).describe(arguments));
    details.put(
        "reason",
        earlier.result().isPresent()
            ? "This task wrote before the run was retried, and its call has changed since."
            : "This task may have written before the run was retried. Check that in the other system.");
    details.set(
        "earlier", describe(earlier.target(), earlier.arguments()).put("call", earlier.key()));
    details.set("now", describe(target, arguments));
    var preview =
        new ApprovalPreview(
            "The new call is made as well, if the other rules allow it.",
            "The new call is not made. The run continues with the earlier call in its place.",
            Optional.empty());
    new ApprovalRequester(context)
        .requestForRepair(execution, request, RepairState.REPEAT_RULE, preview);
  }

  private boolean awaitsRenewal(TaskExecution execution, String target, JsonNode arguments) {
    Optional<ApprovalRenewal> renewal =
        repair().renewals().stream()
            .filter(it -> it.tasks().contains(execution.task()))
            .findFirst();
    if (renewal.isEmpty()) {
      return false;
    }
    ObjectNode request = renewal.get().request().deepCopy();
    ObjectNode details = request.putObject("details");
    details.put(
        "reason",
        "The run was migrated to version %s after this approval, which can change the write of %s."
            .formatted(context.definition().ref().version(), execution.task()));
    details.set("approved", renewal.get().request().get("details"));
    details.set("now", describe(target, arguments));
    var preview =
        new ApprovalPreview(
            "The changed task makes this call and its later ones, if the other rules allow them.",
            "The call is not made, and its task fails.",
            Optional.empty());
    new ApprovalRequester(context)
        .requestForRepair(execution, request, renewal.get().rule(), preview);
    return true;
  }

  private static ObjectNode describe(String target, JsonNode arguments) {
    return Json.object()
        .put("target", target)
        .set("arguments", RepeatMatcher.mask(target, arguments));
  }

  /** Continues a task whose request was rejected or has expired. An approved one begins again. */
  public void onDenied(TaskExecution execution, ApprovalView approval, TaskCompleter completer) {
    String rule = approval.termsOrDefault().rules().getFirst();
    if (rule.equals(RepairState.REPEAT_RULE)) {
      // The earlier call stays kept, because it may belong to another item.
      String key = CallWait.Repair.read(approval.details()).earlier();
      settle(
          execution,
          context.keyOf(execution),
          AttemptHistory.find(context.state(), execution.id(), key)
              .map(CallRecord::call)
              .orElse(CallSummary.unknown(key)));
    } else {
      String reason = ApprovalRules.rejectionReason(approval);
      var error =
          WorkflowError.standard("authorization", 403, "Not approved", reason, execution.task());
      completer.fail(execution, error.withRule(rule).withCode(ErrorCode.APPROVAL_DENIED));
    }
  }

  private void settle(TaskExecution execution, String key, CallSummary earlier) {
    String reason = "The earlier call has no result that can be used.";
    JsonNode result = earlier.result().orElseGet(() -> HeldResults.withheld(reason));
    String note =
        "Nothing was sent. This is the result of the earlier call %s.".formatted(earlier.key());
    var outcome = new Outcome.Succeeded(result, Usage.NONE, Optional.of(note));
    context.settle(execution, key, outcome, CallSummary.SETTLED_BY);
  }

  private RepairState repair() {
    return RepairState.of(context.state());
  }
}
