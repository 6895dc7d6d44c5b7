package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionOwners;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.text.conversation.ReasoningMarkup;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides the next step of a session's loop of message, model call, tool calls and reply, without
 * performing it. Once an input is recorded, the rest of the turn follows from the state alone.
 */
record SessionDecider(int maxQueue) {
  static final int MAX_PARALLEL_CALLS = 32;

  /** The events to store, the effects to perform, and the state after the events, if any. */
  record Decision(
      List<SessionEvent> events, List<SessionEffect> effects, Optional<SessionState> after) {
    static final Decision NOTHING = new Decision(List.of(), List.of(), Optional.empty());
  }

  Decision converse(SessionState state, SessionCommand.Converse message, Instant at) {
    Optional<SessionState.Answered> previousAnswer = state.answered(message.key());
    if (previousAnswer.isPresent()) {
      return reply(message, previousAnswer.get().outcome());
    }
    if (state.open(message.key()).isPresent()) {
      return Decision.NOTHING;
    }
    if (SessionOwnerGuard.isNameTaken(state, message)) {
      String reason = "Session " + state.id().session() + " belongs to another owner.";
      var error =
          WorkflowError.standard("authorization", 403, "Not allowed", reason, "")
              .withRule(SessionOwners.TAKEN_NAME_RULE);
      return reply(
          message,
          new Outcome.Failed("authorization", 403, reason, Optional.empty(), Optional.of(error)));
    }
    if (state.erased()) {
      String reason = "Session " + state.id().session() + " was erased; use another one.";
      return reply(message, SessionStepPlanner.conflict(ErrorCode.CONTENT_ERASED, reason));
    }
    Optional<String> foreign = ReplaySessionGuard.findRefusal(state, message);
    if (foreign.isPresent()) {
      return reply(message, SessionStepPlanner.conflict(ErrorCode.CONFLICT, foreign.get()));
    }
    boolean isForeign =
        message
            .origin()
            .filter(it -> SessionOwnerGuard.isForeign(state, message.run(), it))
            .isPresent();
    if (isForeign || !state.isOpenTo(message.origin())) {
      var home = state.home().filter(_ -> !isForeign);
      String holder = home.map(it -> "the namespace " + it.getFirst()).orElse("another owner");
      String reason =
          "Session %s belongs to %s; use a session with another name."
              .formatted(state.id().session(), holder);
      Outcome forbidden =
          new Outcome.Failed("authorization", 403, reason, Optional.empty())
              .withCode(ErrorCode.NOT_ALLOWED);
      return reply(message, forbidden);
    }
    Optional<MessageContext.Hop> hop = message.brief().flatMap(MessageContext::hop);
    boolean oneWay = hop.filter(it -> it.kind().equals("tell")).isPresent();
    boolean outOfOrder =
        hop.flatMap(MessageContext.Hop::after)
            .filter(it -> state.open(it).isEmpty() && state.answered(it).isEmpty())
            .isPresent();
    if (outOfOrder || (oneWay && state.open().size() > maxQueue)) {
      return Decision.NOTHING; // The run still has the message and sends it again.
    }
    var received =
        new SessionEvent.MessageReceived(
            message.key(),
            message.run(),
            message.attempt(),
            message.agent(),
            message.tools(),
            message.message(),
            message.data(),
            message.claimed(),
            message.vouched(),
            message.guards(),
            message.origin(),
            message.brief());
    List<SessionEvent> drops = new ArrayList<>();
    for (AgentExchange turn : state.open()) {
      if (received.replaces(turn.key())) {
        drops.add(
            new SessionEvent.Interrupted(turn.key(), AgentExchange.of(received).caller(), true));
      }
    }
    if (!oneWay
        && state.open().size() > drops.size()
        && SessionStepPlanner.whenBusy(message.agent(), message.brief()).equals("reject")) {
      return reply(
          message,
          SessionStepPlanner.conflict(
              ErrorCode.SESSION_BUSY, "The agent is processing another message."));
    }
    if (state.open().size() > maxQueue) {
      String reason =
          maxQueue
              + " messages already wait in session "
              + state.id().session()
              + ". Retry in 5 s.";
      Outcome queueFull =
          new Outcome.Failed("communication", 503, reason, Optional.of(Duration.ofSeconds(5)))
              .withCode(ErrorCode.SESSION_BUSY);
      return reply(message, queueFull);
    }
    return advance(
        state, at, Stream.concat(drops.stream(), Stream.of(received)).toArray(SessionEvent[]::new));
  }

  Decision modelReplied(SessionState state, SessionCommand.ModelReplied reply, Instant at) {
    boolean awaited =
        state
            .active()
            .filter(exchange -> exchange.key().equals(reply.key()))
            .filter(exchange -> exchange.phase().equals(new TurnPhase.Asking(reply.call())))
            .isPresent();
    if (!awaited) {
      return Decision.NOTHING;
    }
    AgentExchange exchange = state.active().orElseThrow();
    ModelAnswer answer = ToolCallIds.assign(reply.answer(), reply.call());
    if (exchange.purpose(reply.call()).equals(Optional.of(SessionStepPlanner.SUMMARY))) {
      answer = SummaryValidator.check(answer, state.history().summary());
    }
    var replied = new SessionEvent.ModelReplied(reply.key(), reply.call(), answer);
    if (!(answer instanceof ModelAnswer.ToolCalls requested)) {
      return advance(state, at, replied);
    }
    // This is a safe point to interrupt: the answer is recorded, and none of its tool calls has
    // started.
    if (new SessionStepPlanner(state, exchange).isInterrupted()) {
      return advance(state, at, replied, new SessionStepPlanner(state, exchange).interruption());
    }
    // No model would read the results of the last call, so its tools run only beside a reply.
    boolean unread =
        exchange.isLastCall()
            && requested.calls().stream().noneMatch(it -> exchange.endsTurn(it.tool()));
    List<SessionEvent> events = new ArrayList<>(List.of(replied));
    if (unread) {
      Outcome refusal =
          SessionStepPlanner.failed(
                  "runtime", 409, "The agent has reached its limit of model calls.")
              .withCode(ErrorCode.LIMIT_EXCEEDED);
      for (ModelAnswer.Call call : requested.calls()) {
        events.add(new SessionEvent.ToolSettled(reply.key(), call.id(), refusal));
      }
    }
    return advance(state, at, events.toArray(SessionEvent[]::new));
  }

  /** Handles recovery. A model call that was in flight is journalled as repeated. */
  static Decision recovered(SessionState state, Instant at) {
    return state
        .active()
        .filter(it -> it.phase() instanceof TurnPhase.Asking)
        .map(it -> new SessionEvent.ModelAsked(it.key(), it.asked(), it.purpose(it.asked()), true))
        .map(it -> advance(state, at, it))
        .orElseGet(
            () -> new Decision(List.of(), SessionEffectPlanner.inFlight(state), Optional.empty()));
  }

  /** Handles a reply that was stored or that can never be stored. */
  static Decision replyStored(SessionState state, String key, Outcome outcome, Instant at) {
    var turn = state.open(key).filter(it -> it.phase() instanceof TurnPhase.Concluding);
    if (turn.isEmpty()) {
      return Decision.NOTHING;
    }
    return outcome instanceof Outcome.Succeeded
        ? advance(state, at, new SessionEvent.Replied(key, outcome))
        : advance(state, at, new SessionStepPlanner(state, turn.get()).fail(outcome));
  }

  Decision toolSettled(SessionState state, SessionCommand.ToolSettled settled, Instant at) {
    Optional<AgentExchange> turn = state.open(settled.key());
    boolean awaited =
        turn.isPresent()
            && (MemoryRecall.isCall(settled.callId())
                ? MemoryRecall.isPending(turn.get())
                : turn.get().pending().stream().anyMatch(it -> it.id().equals(settled.callId())));
    var event =
        new SessionEvent.ToolSettled(
            settled.key(), settled.callId(), settled.outcome(), settled.edited());
    return awaited ? advance(state, at, event) : Decision.NOTHING;
  }

  Decision abandon(SessionState state, SessionCommand.Abandon abandon, Instant at) {
    Optional<AgentExchange> turn = state.open(abandon.key());
    if (turn.isEmpty()) {
      return Decision.NOTHING;
    }
    // An open call is remembered as possibly made, which would keep the model from making it.
    List<SessionEvent> events = new ArrayList<>();
    for (ModelAnswer.Call call : turn.get().pending()) {
      turn.get()
          .waits()
          .findWithdrawal(call)
          .or(() -> findUnsent(turn.get(), call, abandon))
          .map(it -> new SessionEvent.ToolSettled(abandon.key(), call.id(), it, Optional.empty()))
          .ifPresent(events::add);
    }
    events.add(new SessionEvent.Abandoned(abandon.key()));
    return advance(state, at, events.toArray(SessionEvent[]::new));
  }

  /** A withdrawal goes to another run, so the turn's own run cannot tell whether it was made. */
  private static Optional<Outcome> findUnsent(
      AgentExchange turn, ModelAnswer.Call call, SessionCommand.Abandon abandon) {
    String detail = "The turn was stopped before the call was sent.";
    return abandon
        .recordedCalls()
        .filter(it -> !it.contains(call.id()) && !WaitWithdrawals.isCall(turn, call))
        .map(
            _ ->
                SessionStepPlanner.failed("runtime", 409, detail)
                    .withCode(ErrorCode.CALL_WITHDRAWN));
  }

  /** Returns the reason why the session's content cannot be erased now, if there is one. */
  static Optional<String> findRefusal(SessionState state) {
    if (state.digest().isEmpty()) {
      return Optional.of("There is no such session.");
    }
    return state.busy() ? Optional.of("The session is answering a message.") : Optional.empty();
  }

  private static Decision reply(SessionCommand.Converse message, Outcome outcome) {
    var reply =
        new SessionEffect.SendReply(message.run(), message.key(), message.attempt(), outcome);
    return new Decision(List.of(), List.of(reply), Optional.empty());
  }

  /** Returns a decision with these events and all events that follow from them. */
  static Decision advance(SessionState state, Instant at, SessionEvent... initial) {
    List<SessionEvent> events = new ArrayList<>();
    SessionState current = state;
    for (SessionEvent event : initial) {
      current = append(events, current, event, at);
    }
    for (Optional<SessionEvent> next = SessionStepPlanner.next(current);
        next.isPresent();
        next = SessionStepPlanner.next(current)) {
      current = append(events, current, next.get(), at);
    }
    return new Decision(
        List.copyOf(events), SessionEffectPlanner.of(current, events), Optional.of(current));
  }

  private static SessionState append(
      List<SessionEvent> events, SessionState state, SessionEvent event, Instant at) {
    SessionState current = state;
    for (SessionEvent end : new WaitDecider(state).endsBefore(event)) {
      events.add(end);
      current = transition(current, end, at);
    }
    events.add(event);
    return transition(current, event, at);
  }

  private static SessionState transition(SessionState before, SessionEvent event, Instant at) {
    SessionState after = before.after(event, at);
    for (AgentExchange turn : after.open()) {
      before.open(turn.key()).ifPresent(it -> it.phase().requireTransitionTo(turn.phase()));
    }
    return after;
  }

  /** Keeps the messages of one owner out of another's session. This class is pure. */
  static final class SessionOwnerGuard {

    /**
     * Returns whether a name that a definition has chosen belongs to somebody else, so that the run
     * must use its owner's private session of that name.
     */
    static boolean isNameTaken(SessionState state, SessionCommand.Converse message) {
      String name = state.id().session();
      if (message.origin().isEmpty()
          || OwnedNames.findKey(name).isPresent()
          || SessionOwners.isNamedAfter(message.run(), name)) {
        return false;
      }
      MessageOrigin origin = message.origin().get();
      boolean isFromAgent = message.brief().flatMap(MessageContext::hop).isPresent();
      if (isFromAgent && origin.namespaces().contains(MessageOrigin.SYSTEM_NAMESPACE)) {
        // The HTTP API has checked only the caller's access to the first agent's session.
        return state
            .owner()
            .map(it -> !OwnedNames.isSame(it, origin.owner()))
            .orElse(!state.answered().isEmpty());
      }
      return !SessionOwners.isDirect(origin.namespaces())
          && isForeign(state, message.run(), origin);
    }

    /**
     * Returns whether the message must be kept from another owner's history. Only a workflow shares
     * a session, by a name without an owner, which it cannot use while teams are separated. The
     * same holds for a session whose journal names no sender.
     */
    static boolean isForeign(SessionState state, RunId run, MessageOrigin origin) {
      Optional<String> key = OwnedNames.findKey(state.id().session());
      if (key.isPresent()) {
        return !key.get().equals(OwnedNames.key(origin.owner()));
      }
      boolean isNamedAfterRun = SessionOwners.isNamedAfter(run, state.id().session());
      if (state.owner().isEmpty()) {
        return isNamedAfterRun
            && !state.answered().isEmpty()
            && state.answered().stream().noneMatch(it -> it.run().equals(run));
      }
      Owner owner = state.owner().get();
      boolean isPersonal =
          !owner.equals(Owner.ADMINISTRATORS)
              && (SessionOwners.isDirect(origin.namespaces())
                  || state.currentAudience() == SessionState.Audience.PERSONAL);
      return (isNamedAfterRun || isPersonal) && !OwnedNames.isSame(owner, origin.owner());
    }
  }

  /**
   * Checks the answer to a summary call before it is journalled, because a summary replaces the
   * earlier one for good. It is pure.
   */
  private static final class SummaryValidator {
    private static final int MAX_REFUSAL_LENGTH = 400;
    private static final int SHORT_LENGTH = 200;
    private static final Pattern REFUSAL =
        Pattern.compile(
            "(?i)\\W*((i['’]m |i am )?(so |very |really )?sorry|i apologi[sz]e|as an ai"
                + "|(unfortunately, )?i(['’]m| am)? (can['’]?t|cannot|won['’]t|will not|unable|not able))\\b");

    /**
     * Returns the answer, marked as failed or declined if it is no summary. A refusal is recognised
     * by its English wording, or in any language by being far shorter than the earlier summary.
     */
    static ModelAnswer check(ModelAnswer answer, String earlierSummary) {
      if (answer instanceof ModelAnswer.ToolCalls) {
        return new ModelAnswer.Failed(
            502, "The model called a tool instead of writing a summary.", answer.usage());
      }
      return answer instanceof ModelAnswer.Text it
              && it.metadata() instanceof ObjectNode metadata
              && isRefusal(ReasoningMarkup.withoutBlocks(it.content()), earlierSummary)
          ? new ModelAnswer.Text(
              it.content(), metadata.deepCopy().put("declined", true), it.usage())
          : answer;
    }

    private static boolean isRefusal(String text, String earlierSummary) {
      return text.length() < Math.min(SHORT_LENGTH, earlierSummary.length() / 4)
          || (text.length() < MAX_REFUSAL_LENGTH && REFUSAL.matcher(text).lookingAt());
    }
  }
}
