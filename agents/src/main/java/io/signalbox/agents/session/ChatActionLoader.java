package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.action.Action;
import io.signalbox.protocol.action.ActionLog;
import io.signalbox.protocol.agent.ChatContext;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEvent.WaitSettled;
import io.signalbox.protocol.agent.SessionOwners;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.run.ActionScope;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.Usage;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Copies the actions that were made for a chat from the record of actions into its session. The
 * session loads them before each command that can end a turn or begin one. No run has to deliver
 * them, so a crash loses none.
 */
record ChatActionLoader(SessionState state) {

  private static final int MAX_ACTIONS = 200;

  /** The number of newest turns whose failure makes a chat without notes load its actions. */
  private static final int RECENT_TURNS = 4;

  /** Returns whether the command must wait for a load. */
  boolean precedes(SessionCommand command) {
    if (leavesDoubt(command)) {
      return true;
    }
    boolean isWatched = state.history().actions().isPresent();
    return switch (command) {
      case SessionCommand.Converse it ->
          (isWatched || hasFailure(RECENT_TURNS) || isEdit(it))
              && it.origin()
                  .filter(origin -> SessionOwners.isDirect(origin.namespaces()))
                  .isPresent()
              && state.open(it.key()).isEmpty()
              && state.answered(it.key()).isEmpty();
      case SessionCommand.ToolSettled it ->
          isWatched && isOpen(it.key(), turn -> turn.delegates(it.callId()) || turn.isReplaced());
      case SessionCommand.Waiting it ->
          isWatched
              && isOpen(
                  it.key(),
                  turn ->
                      turn.hasDelegated()
                          && (!it.waits().isEmpty() || turn.waits().all().findAny().isPresent()));
      case SessionCommand.Interrupt _, SessionCommand.Abandon _ -> isWatched && state.busy();
      case SessionCommand.Listen _ -> precedesReads();
      default -> false;
    };
  }

  /**
   * A call that was in flight when its turn ended has its outcome only later, however many turns
   * have followed.
   */
  boolean precedesReads() {
    return state.history().actions().isPresent()
        && (hasFailure(Integer.MAX_VALUE)
            || state.history().notes().stream()
                .anyMatch(it -> it.stage() == ActionNote.Stage.SENT));
  }

  /** Returns whether the turn goes on, or ends, without the outcome of one of its calls. */
  private boolean leavesDoubt(SessionCommand command) {
    return switch (command) {
      case SessionCommand.ToolSettled it ->
          it.outcome() instanceof Outcome.Unknown && isOpen(it.key(), AgentExchange::isDirect);
      case SessionCommand.Abandon it ->
          isOpen(it.key(), turn -> turn.isDirect() && turn.settled().size() < turn.calls().size());
      default -> false;
    };
  }

  static boolean isEdit(SessionCommand command) {
    return command instanceof SessionCommand.Converse it
        && !MessageContext.replacedTurns(it.brief()).isEmpty();
  }

  private boolean isOpen(String key, Predicate<AgentExchange> condition) {
    return state.open(key).filter(condition).isPresent();
  }

  private boolean hasFailure(int newestTurns) {
    return state.answered().reversed().stream()
        .limit(newestTurns)
        .anyMatch(it -> !(it.outcome() instanceof Outcome.Succeeded));
  }

  /** Returns the events for the actions that have changed. It blocks. */
  List<WaitSettled> load(ActionLog log, SessionCommand next) {
    String tenant = state.id().tenant();
    List<Action> all = log.ofConversation(tenant, ActionScope.ofSession(state.id()), MAX_ACTIONS);
    List<Action> changed =
        all.stream()
            .filter(_ -> state.history().actions().isPresent() || isEdit(next) || leavesDoubt(next))
            .filter(it -> it.state().isFinal() || it.state().mayHaveTakenEffect())
            .filter(it -> findTurn(it).isPresent())
            .filter(
                it ->
                    isNews(
                        subject(it),
                        it.state().isFinal() ? ActionNote.Stage.SETTLED : ActionNote.Stage.SENT))
            .toList();
    List<WaitSettled> events =
        changed.isEmpty()
            ? List.of()
            : log.withDetails(tenant, changed).stream().flatMap(this::toEvents).toList();
    if (next instanceof SessionCommand.Converse message) {
      List<String> mentioned =
          all.reversed().stream()
              .filter(it -> isMentioned(it, message))
              .limit(ActionNote.MAX_SHOWN)
              .map(Action::id)
              .toList();
      if (!mentioned.isEmpty()) {
        log.markMentioned(tenant, mentioned, message.run().id(), mentionOf(message));
      }
    }
    return events;
  }

  /**
   * Returns whether the message's prompt names an action whose requester has gone: one of a failed
   * turn, or one that an edit leaves out of the history.
   */
  private boolean isMentioned(Action action, SessionCommand.Converse message) {
    Optional<String> turn = findTurn(action);
    if (action.unreported() && action.state().isFinal()) {
      return turn.filter(state::hasFailed).isPresent();
    }
    List<String> dropped = MessageContext.replacedTurns(message.brief());
    return !dropped.isEmpty()
        && action.state() == CallState.SUCCEEDED
        && (turn.map(ChatContext::turnId).filter(dropped::contains).isPresent()
            || ActionNote.find(state, subject(action)).filter(ActionNote::shown).isPresent());
  }

  private ActionLog.Mention mentionOf(SessionCommand.Converse message) {
    List<String> dropped = MessageContext.replacedTurns(message.brief());
    if (dropped.isEmpty()) {
      return ActionLog.Mention.FAILED;
    }
    boolean isRepeated =
        state.memory().stream()
            .filter(it -> it.message().equals(message.message()))
            .flatMap(it -> it.work().stream())
            .anyMatch(it -> dropped.contains(ChatContext.turnId(it.key())));
    return isRepeated ? ActionLog.Mention.REGENERATED : ActionLog.Mention.EDITED;
  }

  /** Journals the loaded events, except those that another load or an erasure has outdated. */
  SessionDecider.Decision decide(List<WaitSettled> loaded, Instant at) {
    SessionEvent[] events =
        loaded.stream()
            .filter(it -> state.open(it.key()).isPresent() || state.answered(it.key()).isPresent())
            .filter(it -> isNews(it.waitId(), ActionNote.Stage.of(it.outcome())))
            .toArray(SessionEvent[]::new);
    return events.length == 0
        ? SessionDecider.Decision.NOTHING
        : SessionDecider.advance(state, at, events);
  }

  private boolean isNews(String id, ActionNote.Stage stage) {
    return ActionNote.find(state, id).filter(it -> it.stage().compareTo(stage) >= 0).isEmpty();
  }

  private String subject(Action action) {
    return SessionWait.subjectOf(new RunId(state.id().tenant(), action.run()), action.call());
  }

  /** A run that is retried sends its message again, and the newest turn then has its actions. */
  private Optional<String> findTurn(Action action) {
    Predicate<RunId> isRequest = run -> run.id().equals(action.request());
    var open = state.open().stream().filter(it -> isRequest.test(it.received().run()));
    var answered = state.answered().reversed().stream().filter(it -> isRequest.test(it.run()));
    return Stream.concat(open.map(AgentExchange::key), answered.map(SessionState.Answered::key))
        .findFirst();
  }

  private Stream<WaitSettled> toEvents(Action.Details details) {
    Action action = details.action();
    JsonNode requested =
        details.request().map(RunEvent.ToolRequested::arguments).orElse(details.arguments());
    var edited =
        Optional.of(details.arguments())
            .filter(it -> !it.equals(requested))
            .map(SessionWait::bounded);
    boolean isOwn = details.request().filter(it -> it.session().equals(state.id())).isPresent();
    var call =
        new SessionEvent.ActionCall(
            action.tool(), SessionWait.bounded(requested), edited, isOwn, details.sensitive());
    // The turn before a retry still shows its own call as unknown, so it gets the outcome too.
    Optional<String> earlier =
        ActionNote.find(state, subject(action)).filter(ActionNote::own).map(ActionNote::turn);
    return Stream.concat(earlier.stream(), findTurn(action).stream())
        .distinct()
        .map(it -> new WaitSettled(it, subject(action), outcome(details), Optional.of(call)));
  }

  /** The text of a failure is left out, because it may name rules or quote blocked content. */
  private static Outcome outcome(Action.Details details) {
    Outcome outcome = details.outcome().orElseGet(Outcome.Absent::new);
    return switch (details.action().state()) {
      case SUCCEEDED ->
          new Outcome.Succeeded(
              outcome instanceof Outcome.Succeeded it && !HeldResults.isWithheld(it.result())
                  ? SessionWait.bounded(it.result())
                  : NullNode.getInstance(),
              Usage.NONE);
      case FAILED ->
          failed(outcome instanceof Outcome.Failed it ? it.errorCode() : ErrorCode.RUNTIME_ERROR);
      case DENIED ->
          failed(outcome instanceof Outcome.Failed it ? it.errorCode() : ErrorCode.NOT_ALLOWED);
      case REJECTED, EXPIRED ->
          failed(outcome instanceof Outcome.Failed it ? it.errorCode() : ErrorCode.APPROVAL_DENIED);
      case WITHDRAWN -> failed(ErrorCode.CALL_WITHDRAWN);
      case REQUESTED, AWAITING_DECISION, HELD, SENT, RESENT, WITH_CLIENT, UNKNOWN, RESULT_HELD ->
          new Outcome.Unknown("It was sent, and has no outcome yet.");
    };
  }

  private static Outcome failed(ErrorCode code) {
    String cause = code == ErrorCode.CALL_WITHDRAWN ? " It was cancelled or withdrawn." : "";
    return SessionStepPlanner.failed("runtime", 409, "The call did not succeed." + cause)
        .withCode(code);
  }
}
