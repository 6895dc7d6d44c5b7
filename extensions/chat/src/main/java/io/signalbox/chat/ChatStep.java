package io.signalbox.chat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.chat.ChatTranscript.Failure;
import io.signalbox.http.chat.FeedEvent;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.agent.SessionWait.Kind;
import io.signalbox.protocol.run.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One answer of the model within a turn: its text, its tool calls and their waits. */
final class ChatStep {
  private static final String NO_RESULT = "The call has ended without a known result.";

  private final String id;
  private final String turn;
  private final StringBuilder text = new StringBuilder();
  private final List<Call> calls = new ArrayList<>();
  private final List<Wait> waits = new ArrayList<>();
  private Optional<Outcome> reply = Optional.empty();
  private boolean isComplete;

  ChatStep(String id, String turn) {
    this.id = id;
    this.turn = turn;
  }

  /** A tool call. Its ID is unique in the session, which the model's own ID need not be. */
  final class Call {
    private final String id = ChatStep.this.id + "-call" + (calls.size() + 1);
    private FeedEvent.Call request;
    private Optional<Outcome> outcome = Optional.empty();
    private boolean isAction;

    private Call(FeedEvent.Call request) {
      this.request = request;
    }

    String id() {
      return id;
    }

    FeedEvent.Call request() {
      return request;
    }

    Optional<JsonNode> output() {
      return outcome.map(it -> it instanceof Outcome.Succeeded ok ? ok.result() : null);
    }

    Optional<String> error() {
      return outcome.flatMap(ChatStep::toFailure).map(Failure::message);
    }

    Optional<Wait> findOpenWait(Kind kind) {
      return ownWaits().stream().filter(it -> it.isOpen && it.kind() == kind).findFirst();
    }

    boolean waitsForUser() {
      return ownWaits().stream().anyMatch(it -> it.isOpen && it.kind().isForSender());
    }

    /**
     * A page runs its tool when it sees the call, so it must not see it before policies allow it.
     */
    private boolean isVisible() {
      return !request.client()
          || outcome.isPresent()
          || ownWaits().stream().anyMatch(it -> it.kind().isForSender());
    }

    /** The call of another agent has the ID of its first wait. */
    private boolean isOwn() {
      return !isAction && waits.stream().noneMatch(it -> it.id().equals(request.id()));
    }

    private List<Wait> ownWaits() {
      return waits.stream().filter(it -> it.call.equals(Optional.of(this))).toList();
    }
  }

  /** A call that is held, or was. */
  final class Wait {
    private final FeedEvent.Waiting event;
    private final Optional<Call> call;
    private boolean isOpen = true;

    private Wait(FeedEvent.Waiting event, Optional<Call> call) {
      this.event = event;
      this.call = call;
    }

    String id() {
      return event.waitId();
    }

    String turn() {
      return turn;
    }

    String tool() {
      return event.tool();
    }

    Kind kind() {
      return event.kind();
    }

    Optional<JsonNode> steered() {
      return event.steered();
    }

    Optional<String> call() {
      return call.map(Call::id);
    }

    boolean isOpen() {
      return isOpen;
    }

    void end() {
      isOpen = false;
    }

    ObjectNode toJson() {
      ObjectNode json =
          Json.object()
              .put("waitId", id())
              .put("tool", tool())
              .put("open", isOpen)
              .put("sent", event.sent());
      call.filter(Call::isVisible).ifPresent(it -> json.put("toolCallId", it.id));
      event.arguments().ifPresent(it -> json.set("arguments", it));
      return json.set("for", Json.tree(kind()));
    }
  }

  void append(String words) {
    text.append(words);
  }

  void discard() {
    text.setLength(0);
  }

  void complete() {
    isComplete = true;
  }

  void request(List<FeedEvent.Call> requested) {
    complete();
    requested.stream().filter(it -> !it.builtIn()).forEach(it -> calls.add(new Call(it)));
  }

  /** If the user must answer for the call of another agent, that call is added to this step. */
  Wait hold(FeedEvent.Waiting event) {
    complete();
    String subject = SessionWait.subjectOf(event.waitId());
    var sameSubject = waits.stream().filter(it -> SessionWait.subjectOf(it.id()).equals(subject));
    Stream<Call> heldBefore = sameSubject.flatMap(it -> it.call.stream());
    Optional<Call> named = findCall(event.callId());
    Optional<Call> call =
        named.filter(it -> it.request.tool().equals(event.tool())).or(heldBefore::findFirst);
    if (event.kind().isForSender()) {
      // The user gets the arguments with which the call will run, which a guardrail may have
      // changed.
      String callId = call.map(it -> it.request.id()).orElse(event.waitId());
      var known = event.arguments().or(() -> named.map(it -> it.request.arguments()));
      JsonNode arguments = known.orElseGet(Json::object);
      FeedEvent.Call held =
          new FeedEvent.Call(callId, event.tool(), arguments, false, event.kind() == Kind.CLIENT);
      if (call.isEmpty()) {
        calls.add(new Call(held));
        call = Optional.of(calls.getLast());
      }
      call.get().request = held;
    }
    waits.add(new Wait(event, call));
    return waits.getLast();
  }

  /** Returns the card of another agent's action, which has one if the user had to confirm it. */
  Optional<Call> findAction(String actionId) {
    return calls.stream()
        .filter(it -> SessionWait.subjectOf(it.request.id()).equals(actionId))
        .findFirst();
  }

  /** Adds or updates the card of an action. While its outcome is not known, it is still running. */
  void report(FeedEvent.Action action) {
    if (findAction(action.actionId()).isEmpty()) {
      isComplete |= text.isEmpty();
      var request =
          new FeedEvent.Call(action.actionId(), action.tool(), action.arguments(), false, false);
      calls.add(new Call(request));
    }
    Call card = findAction(action.actionId()).orElseThrow();
    card.isAction = true;
    card.outcome = Optional.of(action.outcome()).filter(it -> !(it instanceof Outcome.Unknown));
  }

  /** Sets an outcome that is missing or unknown, and returns whether the step has such a call. */
  boolean settle(String callId, Outcome outcome) {
    var matching = calls.stream().filter(it -> it.request.id().equals(callId));
    Stream<Call> unknown =
        matching.filter(it -> it.outcome.orElse(null) instanceof Outcome.Unknown);
    Optional<Call> call = findCall(callId).or(unknown::findFirst);
    call.ifPresent(it -> it.outcome = Optional.of(outcome));
    return call.isPresent();
  }

  void endTurn(Outcome outcome) {
    reply = Optional.of(outcome);
  }

  /** Ends all that is still open, because the turn has ended. */
  void close() {
    complete();
    waits.forEach(Wait::end);
    calls.forEach(
        it -> it.outcome = it.outcome.or(() -> Optional.of(new Outcome.Unknown(NO_RESULT))));
  }

  private Optional<Call> findCall(String callId) {
    return calls.stream()
        .filter(it -> it.request.id().equals(callId) && it.outcome.isEmpty())
        .findFirst();
  }

  String id() {
    return id;
  }

  String turn() {
    return turn;
  }

  String text() {
    return text.toString();
  }

  /** Returns whether the text is final. */
  boolean isComplete() {
    return isComplete;
  }

  /** Returns whether a call waits, and no other call is still running. */
  boolean isHeld() {
    List<Wait> open = waits.stream().filter(Wait::isOpen).toList();
    return !open.isEmpty()
        && calls.stream()
            .filter(it -> it.outcome.isEmpty() && it.isOwn() && !it.waitsForUser())
            .allMatch(
                call -> open.stream().anyMatch(it -> it.event.callId().equals(call.request.id())));
  }

  List<Call> visibleCalls() {
    return calls.stream().filter(Call::isVisible).toList();
  }

  /** Returns the waits that the user cannot answer, including those that have ended. */
  List<Wait> waitsForOthers() {
    return waits.stream().filter(it -> !it.kind().isForSender()).toList();
  }

  /** Returns the files of the turn's reply. */
  List<Attachment> files() {
    return reply.orElse(null) instanceof Outcome.Succeeded it
        ? Attachment.listOf(it.result().path(Attachment.FIELD))
        : List.of();
  }

  boolean wasStopped() {
    return reply.orElse(null) instanceof Outcome.Failed it
        && it.errorCode() == ErrorCode.INTERRUPTED;
  }

  Optional<Failure> failure() {
    return reply.filter(_ -> !wasStopped()).flatMap(ChatStep::toFailure);
  }

  private static Optional<Failure> toFailure(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Succeeded _ -> Optional.empty();
      case Outcome.Failed it -> Optional.of(Failure.of(it.errorCode(), it.detail()));
      case Outcome.Unknown it -> Optional.of(Failure.of(it.errorCode(), it.detail()));
      case Outcome.Absent _ -> Optional.of(Failure.of(ErrorCode.RUNTIME_ERROR, NO_RESULT));
    };
  }
}
