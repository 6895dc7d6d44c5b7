package io.signalbox.runtime.run.interpreter.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.approval.ApprovalPreview;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.run.ApprovalRenewal;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.KeptCall;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.runtime.run.interpreter.authorization.ApprovalRequester;
import io.signalbox.runtime.run.interpreter.authorization.ApprovalRules;
import io.signalbox.runtime.run.interpreter.decision.DecisionContext;
import io.signalbox.runtime.run.interpreter.task.TaskCompleter;
import io.signalbox.runtime.run.state.AgentCall;
import io.signalbox.runtime.run.state.AgentCallHistory;
import io.signalbox.runtime.run.state.CallSideEffects;
import io.signalbox.runtime.run.state.ChildRunCall;
import io.signalbox.runtime.run.state.ReceivedEvents;
import io.signalbox.runtime.run.state.RepairState;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.UnsettledCall;
import io.signalbox.text.credential.CredentialMasker;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Sees each call of a workflow's task before the policies do. After a retry, it answers a repeated
 * write with its earlier result, or asks a person if the two differ. After a migration, it has a
 * changed write approved again. It never sends a call.
 */
public record RepairHandler(DecisionContext context) {
  private static final Pattern LIST_INDEX = Pattern.compile("/\\d+/");
  private static final String EARLIER = "earlier";

  /** The fields that the run adds to the arguments of agents and built-in tools. */
  private static final List<String> ADDED_FIELDS =
      List.of(AgentCall.VOUCHED, "session", "scopes", "by", "trust");

  /** Returns the arguments of a call that is to be made, or nothing if it is answered or waits. */
  public Optional<JsonNode> prepare(
      TaskExecution execution, CallKind kind, String target, JsonNode arguments) {
    return switch (kind) {
      case MODEL, APPROVAL, JOB -> Optional.of(arguments);
      case WORKFLOW -> prepareChild(execution, target, arguments);
      case TOOL, HTTP, OPENAPI, A2A, PROCESS, AGENT ->
          Optional.of(arguments)
              .filter(it -> !intercepts(execution, KeptCall.targetOf(kind, target), it));
    };
  }

  /** Returns whether the event must not be published now. */
  public boolean interceptsEmit(TaskExecution execution, CloudEvent event) {
    return intercepts(execution, KeptCall.EMIT, event.toJson());
  }

  private boolean intercepts(TaskExecution execution, String target, JsonNode arguments) {
    Optional<KeptCall> earlier =
        findEarlier(execution, target, arguments)
            // An agent that has not answered continues after the calls that it is shown.
            .filter(
                it ->
                    it.result().isPresent()
                        || AgentCallHistory.of(context.state(), execution).isEmpty());
    earlier.ifPresent(it -> reuseOrAsk(execution, it, target, arguments));
    return earlier.isPresent() || awaitsRenewal(execution, target, arguments);
  }

  /** Returns the arguments with which a child starts now, which name any child that it replaces. */
  private Optional<JsonNode> prepareChild(
      TaskExecution execution, String workflow, JsonNode arguments) {
    String target = KeptCall.targetOf(CallKind.WORKFLOW, workflow);
    Optional<KeptCall> earlier = findEarlier(execution, target, arguments);
    if (earlier.isPresent() && !isReplaceable(execution, earlier.get(), target, arguments)) {
      reuseOrAsk(execution, earlier.get(), target, arguments);
      return Optional.empty();
    }
    Optional<String> sameCall =
        earlier.filter(it -> isSame(it, target, arguments)).map(KeptCall::key);
    return earlier
        .map(it -> ChildRunCall.replacing(arguments, newestRuns(execution, it), sameCall))
        .or(() -> Optional.of(arguments))
        .filter(_ -> !awaitsRenewal(execution, target, arguments));
  }

  /** A child stays kept after one with another input has replaced it, and that one knows more. */
  private List<String> newestRuns(TaskExecution execution, KeptCall child) {
    return repair()
        .at(path(execution))
        .map(KeptCall::runs)
        .filter(it -> it.contains(child.runs().getFirst()))
        .max(Comparator.comparingInt(List::size))
        .orElse(child.runs());
  }

  /** The new child compares each of its writes with those of the old one, unless it is a crew. */
  private boolean isReplaceable(
      TaskExecution execution, KeptCall child, String target, JsonNode arguments) {
    boolean isCrew =
        ChildRunCall.read(arguments).workflow().namespace().equals(InternalTools.CREWS);
    return !child.runs().isEmpty()
        && (child.result().isEmpty() || !(isCrew || isReusable(child, target, arguments)))
        && (hasPositionOf(execution, child) || !taskNames().contains(withoutIndexes(child.task())));
  }

  /** Gives an approval or a listen task its earlier answer, if its data is unchanged. */
  public boolean reusesAnswer(TaskExecution execution, String target) {
    if (repair().calls().isEmpty()) {
      return false;
    }
    JsonNode data = RepairState.dataOf(context.state(), execution, target);
    Predicate<KeptCall> fits = it -> isReusable(it, target, data) && hasPositionOf(execution, it);
    Optional<KeptCall> earlier = repair().at(path(execution)).filter(fits).findFirst();
    if (earlier.isEmpty() && target.equals(KeptCall.LISTEN)) {
      earlier = repair().around(path(execution)).filter(fits).findFirst();
    }
    earlier.ifPresent(it -> settle(execution, it.key(), it));
    return earlier.isPresent();
  }

  /**
   * Finds the call that this one would repeat. Equal arguments count more than the position,
   * because items can be reordered and the tasks of a corrected child can move.
   */
  private Optional<KeptCall> findEarlier(
      TaskExecution execution, String target, JsonNode arguments) {
    if (repair().calls().isEmpty()
        || execution.asked().isPresent()
        || repair().permitted().contains(execution.id())
        || isRead(target, arguments)) {
      return Optional.empty();
    }
    String path = path(execution);
    Predicate<KeptCall> isSame = it -> isSame(it, target, arguments);
    Optional<KeptCall> own = repair().at(path).filter(isSame).findFirst();
    if (own.isPresent()
        || UnsettledCall.find(context.state(), execution)
            .filter(
                it ->
                    it.call().kind() != CallKind.WORKFLOW
                        && repair().find(path, it.call().key()).isEmpty())
            .isPresent()) {
      return own;
    }
    Set<String> names = taskNames();
    Predicate<KeptCall> isOrphan =
        it ->
            it.target().equals(KeptCall.UNKNOWN)
                || (it.target().equals(target) && !names.contains(withoutIndexes(it.task())));
    String position = withoutIndexes(path);
    String task = withoutIndexes(execution.task());
    Predicate<KeptCall> hasPosition = it -> withoutIndexes(it.path()).equals(position);
    Predicate<KeptCall> hasTask = it -> withoutIndexes(it.task()).equals(task);
    List<KeptCall> calls =
        repair()
            .around(path)
            .filter(it -> !it.onlyReceived())
            .filter(
                it ->
                    it.task().endsWith(task.substring(task.lastIndexOf("/")))
                        || !context.definition().steps().containsKey(it.task()))
            .sorted(Comparator.comparing(KeptCall::path))
            .toList();
    return calls.stream()
        .filter(isSame.and(hasPosition))
        .findFirst()
        .or(() -> calls.stream().filter(isSame.and(hasTask.or(isOrphan))).findFirst())
        .or(() -> calls.reversed().stream().filter(hasPosition).findFirst())
        .or(() -> calls.stream().filter(isOrphan).findFirst());
  }

  private boolean isRead(String target, JsonNode arguments) {
    return target.equals(CallKind.HTTP.text())
        ? CallSideEffects.isReadOnly(arguments)
        : findTool(target).filter(it -> it.risk() == ToolRisk.READ).isPresent();
  }

  private Optional<ToolDefinition> findTool(String target) {
    String prefix = KeptCall.targetOf(CallKind.TOOL, "");
    return target.startsWith(prefix)
        ? context.rules().tool(target.substring(prefix.length()))
        : Optional.empty();
  }

  private boolean hasPositionOf(TaskExecution execution, KeptCall call) {
    return withoutIndexes(call.path()).equals(withoutIndexes(path(execution)));
  }

  private Set<String> taskNames() {
    return context.definition().steps().keySet().stream()
        .map(RepairHandler::withoutIndexes)
        .collect(Collectors.toSet());
  }

  private static String withoutIndexes(String pointer) {
    return LIST_INDEX.matcher(pointer).replaceAll("/");
  }

  private boolean isReusable(KeptCall call, String target, JsonNode arguments) {
    return call.result().isPresent()
        && isSame(call, target, arguments)
        && (!call.calls(CallKind.WORKFLOW)
            || arguments.path("version").asText().equals("latest")
            || call.arguments().path("version").equals(arguments.path("version")));
  }

  private boolean isSame(KeptCall call, String target, JsonNode arguments) {
    // A number changes its Java type when it is read from the journal.
    return call.target().equals(target)
        && Json.isSameValue(essence(call, call.arguments()), essence(call, arguments));
  }

  /** Returns the arguments without the parts that differ between runs and attempts. */
  private JsonNode essence(KeptCall call, JsonNode arguments) {
    if (!(arguments instanceof ObjectNode fields)) {
      return arguments;
    }
    ObjectNode copy = Json.object().setAll(fields);
    if (call.calls(CallKind.WORKFLOW)) {
      return ChildRunCall.read(arguments).input();
    }
    if (call.onlyReceived()) {
      return copy.without(ReceivedEvents.KEPT_FIELD);
    }
    if (call.target().equals(KeptCall.EMIT)) {
      return copy.remove(List.of("id", "time", "source"));
    }
    if (call.calls(CallKind.AGENT)
        || findTool(call.target()).filter(InternalTools::isInternal).isPresent()) {
      return copy.remove(ADDED_FIELDS);
    }
    return call.calls(CallKind.TOOL) || !copy.has("secrets")
        ? copy
        : withoutTag(copy.without("secrets"), arguments.at("/secrets/tag").asText());
  }

  /** Removes the run's own tag from the markers of secrets. */
  private static JsonNode withoutTag(JsonNode value, String tag) {
    return Json.mapTexts(value, it -> TextNode.valueOf(it.asText().replace(tag, "")));
  }

  private void reuseOrAsk(
      TaskExecution execution, KeptCall earlier, String target, JsonNode arguments) {
    if (isReusable(earlier, target, arguments)) {
      settle(execution, earlier.key(), earlier);
      return;
    }
    ObjectNode request =
        Json.object().put("title", "Repeat the write of " + context.step(execution.task()).name());
    List<String> approvers = findTool(target).map(ToolDefinition::approvers).orElse(List.of());
    // While teams are separated, a request that names nobody asks the team's leads.
    boolean usesDefault = approvers.isEmpty() && !context.rules().separatesTeams();
    List<String> defaults = List.of("role:" + Role.APPROVER, "role:" + Role.ADMIN);
    request.set("approvers", Json.tree(usesDefault ? defaults : approvers));
    ObjectNode details = request.putObject("details");
    details.put(
        "reason",
        earlier.result().isPresent()
            ? "This task wrote before the run was retried, and its call has changed since."
            : "This task may have written before the run was retried. Check that in the other system.");
    details.set(
        EARLIER, describe(earlier.target(), earlier.arguments()).put("call", earlier.key()));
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
    if (renewal.isEmpty() || execution.asked().isPresent() || isRead(target, arguments)) {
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
    JsonNode shown = withoutTag(arguments, arguments.at("/secrets/tag").asText());
    JsonNode visible = target.startsWith(CallKind.TOOL.text()) ? arguments : shown;
    return Json.object().put("target", target).set("arguments", CredentialMasker.mask(visible));
  }

  /** Continues a task whose request was rejected or has expired. An approved one begins again. */
  public void onDenied(TaskExecution execution, ApprovalView approval, TaskCompleter completer) {
    String rule = RepairState.ruleOf(approval.terms()).orElseThrow();
    if (rule.equals(RepairState.REPEAT_RULE)) {
      // The earlier call stays kept, because it may belong to another item.
      String key = approval.details().path(EARLIER).path("call").asText();
      settle(
          execution,
          context.keyOf(execution),
          repair().find(path(execution), key).orElse(KeptCall.unknown(key)));
    } else {
      String reason = ApprovalRules.rejectionReason(approval);
      var error =
          WorkflowError.standard("authorization", 403, "Not approved", reason, execution.task());
      completer.fail(execution, error.withRule(rule).withCode(ErrorCode.APPROVAL_DENIED));
    }
  }

  private void settle(TaskExecution execution, String key, KeptCall earlier) {
    String reason = "The earlier call has no result that can be used.";
    JsonNode result = earlier.result().orElseGet(() -> HeldResults.withheld(reason));
    String note =
        "Nothing was sent. This is the result of the earlier call %s.".formatted(earlier.key());
    var outcome = new Outcome.Succeeded(result, Usage.NONE, Optional.of(note));
    context.settle(execution, key, outcome, KeptCall.SETTLED_BY);
  }

  private RepairState repair() {
    return RepairState.of(context.state());
  }

  private String path(TaskExecution execution) {
    return AgentCallHistory.path(context.state(), execution);
  }
}
