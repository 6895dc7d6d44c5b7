package io.signalbox.engine.run.interpreter.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.run.interpreter.authorization.BindingVotes;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.retry.RetryStep;
import io.signalbox.engine.run.state.AttemptHistory;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.CallDecision;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.CallSummary;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Applies what people decided in earlier attempts to a call. An edit replaces the arguments that it
 * was made for, and only a new approval overrules a rejection or an edit. {@link BindingVotes} adds
 * the votes from outside the retried work.
 */
public record EarlierDecisions(RepeatMatcher matcher) {
  private static final int MAX_SHOWN = 20;

  static EarlierDecisions of(
      DecisionContext context, TaskExecution execution, ToolDefinition tool) {
    return new EarlierDecisions(
        new RepeatMatcher(context, execution, CallSummary.targetOf(tool.name())));
  }

  /** Returns the computed arguments, followed by what each vote on them has left. */
  List<JsonNode> versionsOf(JsonNode computed) {
    return versionsOf(computed, false);
  }

  /** With {@code mayHaveMoved}, the votes on equal arguments count at every position. */
  List<JsonNode> versionsOf(JsonNode computed, boolean mayHaveMoved) {
    List<JsonNode> versions = new ArrayList<>(List.of(computed));
    for (CallDecision it : all().toList()) {
      versions.stream()
          .filter(
              version ->
                  (mayHaveMoved || hasPosition(it, version))
                      && matcher.isSameSince(it.id(), it.arguments(), version))
          .findFirst()
          .map(it.edited()::orElse)
          .ifPresent(versions::add);
    }
    return versions;
  }

  /** Adds an approval to the judgement of a call that would overrule a person. */
  static CallJudge.Judgement applyTo(
      CallJudge.Judgement judgement, DecisionContext context, TaskExecution execution) {
    PolicyDecision decision = judgement.decision();
    JsonNode arguments = judgement.arguments();
    if (decision.permittedTool().isEmpty()) {
      return judgement;
    }
    ToolDefinition tool = decision.permittedTool().get();
    EarlierDecisions earlier = of(context, execution, tool);
    BindingVotes binding = earlier.binding(tool);
    return earlier
        .findOverruled(arguments)
        // A retry has judged the votes of its own task, and has allowed for later timestamps.
        .or(() -> binding.findOverruled(arguments).filter(it -> !has(earlier.about(arguments), it)))
        .map(
            it ->
                new CallJudge.Judgement(binding.ask(decision, it), arguments, judgement.granted()))
        .orElse(judgement);
  }

  private BindingVotes binding(ToolDefinition tool) {
    return new BindingVotes(matcher.context(), matcher.execution(), tool, matcher::isSame);
  }

  private static boolean has(List<CallDecision> votes, CallDecision other) {
    return votes.stream().anyMatch(it -> it.vote().equals(other.vote()));
  }

  private Optional<CallDecision> findOverruled(JsonNode arguments) {
    return all().anyMatch(it -> isOwn(it) && it.permits())
        ? Optional.empty()
        : findOverruled(about(arguments), arguments);
  }

  private Optional<CallDecision> findOverruled(List<CallDecision> votes, JsonNode arguments) {
    return votes.stream().noneMatch(CallDecision::objects)
        ? Optional.empty()
        : Optional.of(votes.getLast()).filter(it -> stepAfter(it, arguments) == RetryStep.ASK);
  }

  private RetryStep stepAfter(CallDecision last, JsonNode arguments) {
    return BindingVotes.stepAfter(
        last, matcher.isSameSince(last.id(), last.finalArguments(), arguments));
  }

  /** Returns the details with which an approval shows the earlier votes. */
  ObjectNode describe(JsonNode arguments) {
    return describe(about(arguments));
  }

  /** Also shows the votes on equal calls elsewhere in the run. */
  ObjectNode describe(ToolDefinition tool, JsonNode arguments) {
    List<CallDecision> ofTask = about(arguments);
    Stream<CallDecision> others =
        binding(tool).inRun(arguments).stream().filter(it -> !has(ofTask, it));
    return describe(
        Stream.concat(others, ofTask.stream())
            .sorted(Comparator.comparing(it -> it.vote().at()))
            .toList());
  }

  private static ObjectNode describe(List<CallDecision> votes) {
    ObjectNode details = Json.object();
    for (CallDecision it : votes.subList(Math.max(0, votes.size() - MAX_SHOWN), votes.size())) {
      ObjectNode vote = (ObjectNode) Json.tree(it.vote());
      details.withArrayProperty(ApprovalView.EARLIER_DECISIONS_FIELD).add(vote);
      if (it.edited().isPresent()) {
        vote.set("arguments", RepeatMatcher.mask(it.target(), it.finalArguments()));
        details.putIfAbsent("requestedArguments", RepeatMatcher.mask(it.target(), it.arguments()));
      }
    }
    return details;
  }

  /** Returns the votes that bind a call. An approval answers no later objection at its position. */
  private List<CallDecision> about(JsonNode arguments) {
    List<CallDecision> closest = closestTo(arguments);
    List<CallDecision> sinceApproval =
        all().filter(it -> !isOwn(it) && hasPosition(it, arguments)).toList().reversed().stream()
            .takeWhile(it -> !it.permits() || !matcher.isSame(it.finalArguments(), arguments))
            .toList()
            .reversed();
    return findOverruled(closest, arguments).isPresent()
            || findOverruled(sinceApproval, arguments).isEmpty()
        ? closest
        : Stream.concat(
                closest.stream().filter(it -> !sinceApproval.contains(it)), sinceApproval.stream())
            .toList();
  }

  /** Returns the earlier votes on these arguments, or else those on this task's call. */
  private List<CallDecision> closestTo(JsonNode arguments) {
    // The data of an approval task does not say what it asks.
    Predicate<CallDecision> isSame =
        it ->
            !it.target().equals(CallSummary.APPROVAL)
                && (matcher.isSame(it.arguments(), arguments)
                    || matcher.isSame(it.finalArguments(), arguments));
    Predicate<CallDecision> hasPosition = it -> hasPosition(it, arguments);
    return Stream.of(
            isSame.and(hasPosition), isSame, hasPosition.or(it -> mayHaveMoved(it, arguments)))
        .map(test -> all().filter(it -> !isOwn(it) && test.test(it)).toList())
        .filter(it -> !it.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  /** Until a rejected call is decided again, any unknown call of its task may be that one. */
  private boolean mayHaveMoved(CallDecision rejection, JsonNode arguments) {
    return rejection.state() == CallState.REJECTED
        && matcher.hasTask(rejection.path())
        && matcher.sharesIdentity(rejection.arguments(), arguments).isEmpty()
        && AttemptHistory.of(matcher.context().state()).decisions().reversed().stream()
            .takeWhile(it -> !it.equals(rejection))
            .noneMatch(
                it ->
                    it.target().equals(rejection.target())
                        && matcher.isSame(rejection.arguments(), it.arguments()));
  }

  private boolean hasPosition(CallDecision decision, JsonNode arguments) {
    return matcher
        .sharesIdentity(decision.arguments(), arguments)
        .orElseGet(() -> matcher.hasPosition(decision.path()));
  }

  private Stream<CallDecision> all() {
    AttemptHistory history = AttemptHistory.of(matcher.context().state());
    return history.decisions().stream()
        .filter(it -> it.target().equals(matcher.target()))
        .filter(
            it ->
                isOwn(it)
                    || (it.path().equals(matcher.path()) && history.lastRejections().contains(it))
                    || it.scope().filter(scope -> matcher.path().startsWith(scope)).isPresent());
  }

  private boolean isOwn(CallDecision decision) {
    return decision.id() == matcher.execution().id();
  }

  /** Returns the arguments of a task's tool call if a person edited them, in any attempt. */
  public static Optional<JsonNode> findEdit(DecisionContext context, TaskExecution execution) {
    List<CallDecision> edits =
        AttemptHistory.of(context.state()).decisions().stream()
            .filter(it -> it.edited().isPresent())
            .toList();
    if (edits.isEmpty()
        || !(context.step(execution.task()).task() instanceof WorkflowTask.Call call)
        || call.kind() != CallKind.TOOL) {
      return Optional.empty();
    }
    for (CallDecision it : edits.reversed()) {
      if (it.id() == execution.id()) {
        return it.edited();
      }
    }
    try {
      JsonNode with =
          Expressions.evaluateTemplate(
              call.with(), execution.input(), context.variables(execution));
      var matcher =
          new RepeatMatcher(
              context, execution, CallSummary.targetOf(CallKind.TOOL, with.path("tool").asText()));
      JsonNode computed = with.optional("arguments").orElseGet(Json::object);
      return Optional.of(new EarlierDecisions(matcher).versionsOf(computed).getLast())
          .filter(it -> !it.equals(computed));
    } catch (ExpressionException _) {
      return Optional.empty(); // Another branch has changed the context since the call began.
    }
  }
}
