package io.signalbox.http.chat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.agent.AgentReplyText;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.text.conversation.ReasoningMarkup;
import io.signalbox.text.credential.CredentialMasker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The events of one turn so far. It determines which of the model's texts are the agent's words in
 * a chat. All methods are pure.
 */
record FeedTurn(List<SessionEvent> events) {

  /** Returns whether a call's text may be shown while the model is still writing it. */
  boolean speaksLive(int call) {
    return isForReply(call)
        && ofType(SessionEvent.MessageReceived.class)
            .allMatch(it -> it.agent().outputSchema().isEmpty());
  }

  /** Returns whether a model call is neither a plan nor a summary. */
  boolean isForReply(int call) {
    return ofType(SessionEvent.ModelAsked.class)
        .noneMatch(it -> it.call() == call && it.purpose().isPresent());
  }

  /**
   * Returns the words of a model's text answer. They are empty unless the answer is the reply.
   *
   * @param following the events that were journalled together with the answer, after it
   */
  String wordsOf(int call, ModelAnswer.Text answer, List<SessionEvent> following) {
    if (answer.metadata().path(ModelAnswer.CUT_OFF).asBoolean()) {
      return speaksLive(call) ? ReasoningMarkup.beforeTags(answer.content()) : "";
    }
    String words =
        following.stream()
            .filter(it -> events.stream().limit(1).anyMatch(own -> own.key().equals(it.key())))
            .flatMap(
                it ->
                    it instanceof SessionEvent.Replied(String _, Outcome.Succeeded ok, boolean _)
                        ? Stream.of(ok.result())
                        : it instanceof SessionEvent.Concluded end
                            ? Stream.of(end.result())
                            : Stream.empty())
            .findFirst()
            .filter(it -> !isWithheld(it))
            .map(it -> it.path("message").asText())
            .orElse("");
    // The streamed text may differ from the reply in its outer white space.
    return words.strip().equals(answer.content().strip()) ? answer.content() : words;
  }

  /** Returns the words of a reply that a tool call has given, as after a handoff. */
  String wordsOf(Outcome outcome) {
    if (!(outcome instanceof Outcome.Succeeded reply)
        || !(reply.result().has("answeredBy") || reply.result().has("finished"))
        || isWithheld(reply.result())) {
      return "";
    }
    var requests = answers().filter(ModelAnswer.ToolCalls.class::isInstance);
    Stream<String> texts = requests.map(it -> ((ModelAnswer.ToolCalls) it).content());
    long said = texts.filter(it -> !ReasoningMarkup.withoutBlocks(it).isBlank()).count();
    var last = Stream.of(reply.result().path("message").asText());
    return AgentReplyText.join(
        Stream.concat(AgentReplyText.earlier(reply.result()).stream().skip(said), last));
  }

  /**
   * Returns the outcomes that only the record of actions has reported, because the turn was
   * cancelled or was told that the outcome is unknown. Each is shown once the turn has ended.
   *
   * @param next the end of the turn, or the outcome of an action
   */
  List<FeedEvent.ToolResult> lateResults(
      SessionEvent next, String cursor, UnaryOperator<Outcome> mask) {
    Stream<SessionEvent.WaitSettled> actions =
        next instanceof SessionEvent.WaitSettled it
            ? Stream.of(it).filter(_ -> openMessage().isEmpty())
            : ofType(SessionEvent.WaitSettled.class);
    List<FeedEvent.ToolResult> results = new ArrayList<>();
    for (SessionEvent.WaitSettled it : actions.toList()) {
      boolean isKnown =
          it.outcome() instanceof Outcome.Succeeded
              || (it.outcome() instanceof Outcome.Failed failure
                  && failure.errorCode() != ErrorCode.CALL_WITHDRAWN);
      var own = it.action().filter(action -> isKnown && action.own());
      Optional<ModelAnswer.Call> doubted =
          own.flatMap(action -> findDoubtedCall(action, it.outcome()));
      if (doubted.orElse(null) instanceof ModelAnswer.Call(String id, String tool, _)) {
        Outcome shown = mask.apply(it.outcome());
        results.add(new FeedEvent.ToolResult(cursor, it.key(), id, tool, false, false, shown));
      }
    }
    return results;
  }

  /** An action does not name the model's call, so one of several equal calls stays in doubt. */
  private Optional<ModelAnswer.Call> findDoubtedCall(
      SessionEvent.ActionCall action, Outcome outcome) {
    Class<? extends Outcome> opposite =
        outcome instanceof Outcome.Failed ? Outcome.Succeeded.class : Outcome.Failed.class;
    List<ModelAnswer.Call> equal =
        answers()
            .filter(ModelAnswer.ToolCalls.class::isInstance)
            .flatMap(it -> ((ModelAnswer.ToolCalls) it).calls().stream())
            .filter(it -> it.tool().equals(action.tool()))
            .filter(it -> SessionWait.bounded(it.arguments()).equals(action.arguments()))
            .filter(it -> !hasOutcome(it, opposite))
            .toList();
    return equal.stream()
        .filter(it -> equal.size() == 1 && !hasOutcome(it, outcome.getClass()))
        .findFirst();
  }

  private boolean hasOutcome(ModelAnswer.Call call, Class<? extends Outcome> kind) {
    return ofType(SessionEvent.ToolSettled.class)
        .anyMatch(it -> it.callId().equals(call.id()) && kind.isInstance(it.outcome()));
  }

  /** Returns the turn's message, unless the turn has ended. */
  Optional<SessionEvent.MessageReceived> openMessage() {
    boolean hasEnded =
        events.stream()
            .anyMatch(
                it -> it instanceof SessionEvent.Replied || it instanceof SessionEvent.Abandoned);
    return ofType(SessionEvent.MessageReceived.class).findFirst().filter(_ -> !hasEnded);
  }

  Optional<SessionWait> findWait(String waitId) {
    var waits = ofType(SessionEvent.WaitStarted.class).map(SessionEvent.WaitStarted::held);
    return waits.filter(it -> it.waitId().equals(waitId)).findFirst();
  }

  boolean hasWaits() {
    return ofType(SessionEvent.WaitStarted.class).count()
        > ofType(SessionEvent.WaitEnded.class).count();
  }

  /** Returns whether a guardrail holds the reply and no one has approved it. */
  static boolean isWithheld(JsonNode reply) {
    return HeldResults.isHeldReply(reply.path("metadata"))
        && reply.path("message").asText().equals(HeldResults.WITHHELD_REPLY);
  }

  /** Returns the tool of a call. The only call that no model requests is the recall. */
  String toolOf(String callId) {
    return answers()
        .flatMap(
            it -> it instanceof ModelAnswer.ToolCalls all ? all.calls().stream() : Stream.empty())
        .filter(it -> it.id().equals(callId))
        .map(ModelAnswer.Call::tool)
        .findFirst()
        .orElse(InternalTools.SEARCH);
  }

  /** A tool that the agent was not given counts as built in, so that an end user never sees it. */
  boolean isBuiltIn(String tool) {
    return ofType(SessionEvent.MessageReceived.class)
        .flatMap(it -> it.tools().stream())
        .noneMatch(it -> it.name().equals(tool) && !InternalTools.isInternal(it));
  }

  boolean isClient(String tool) {
    return ofType(SessionEvent.MessageReceived.class)
        .flatMap(it -> it.tools().stream())
        .anyMatch(it -> it.name().equals(tool) && ClientTool.runsInClient(it));
  }

  FeedEvent.Call toFeedCall(ModelAnswer.Call call) {
    JsonNode arguments = CredentialMasker.mask(call.arguments());
    return new FeedEvent.Call(
        call.id(), call.tool(), arguments, isBuiltIn(call.tool()), isClient(call.tool()));
  }

  private Stream<ModelAnswer> answers() {
    return ofType(SessionEvent.ModelReplied.class)
        .filter(it -> isForReply(it.call()))
        .map(SessionEvent.ModelReplied::answer);
  }

  private <T> Stream<T> ofType(Class<T> type) {
    return events.stream().filter(type::isInstance).map(type::cast);
  }
}
