package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.session.SessionGuardrails.CheckedEdit;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionOwners;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.persistence.typed.javadsl.ReplyEffect;

/**
 * Handles the commands that bring something into a session and may need a check or a lookup first:
 * messages, an operator's actions, forks and rewinds. It runs on the actor's thread.
 */
record SessionInputHandler(
    ActorContext<SessionCommand> context,
    SessionDependencies dependencies,
    SessionJournalWriter writer,
    SessionDecider decider) {
  private static final SessionCommand WAKE = new SessionCommand.Wake(Long.MAX_VALUE);

  /** The input guardrails have checked a message. {@code checked} is empty if the check failed. */
  record InputChecked(
      SessionCommand.Converse request, Optional<SessionGuardrails.CheckedMessage> checked)
      implements SessionCommand {}

  /** The input guardrails have checked an operator's edit of a message from this run. */
  private record EditChecked(
      RunId run, CheckedEdit checked, ActorRef<SessionCommand.Heeded> replyTo)
      implements SessionCommand {}

  /** The checkpoint from which a session in a forked run starts has been looked up. */
  private record SeedLoaded(SessionCommand.Converse message, Optional<JsonNode> checkpoint)
      implements SessionCommand {}

  /** The checkpoint for a fork or rewind has been looked up. */
  private record CheckpointLoaded(SessionCommand.Continue command, Optional<JsonNode> checkpoint)
      implements SessionCommand {}

  ReplyEffect<JournalRow<SessionEventBatch>, SessionState> handle(
      SessionState state, SessionCommand command, Instant now) {
    return switch (command) {
      case SessionCommand.Converse it
          when state.earlier().isEmpty()
              && !state.erased()
              && ReplaySessionGuard.findRefusal(state, it).isEmpty()
              && it.brief().flatMap(MessageContext::seed).isPresent() ->
          loadSeed(state, it);
      case SeedLoaded it -> onSeedLoaded(state, it, now);
      case SessionCommand.Continue it ->
          loadCheckpoint(it.from(), checkpoint -> new CheckpointLoaded(it, checkpoint));
      case CheckpointLoaded it -> onCheckpointLoaded(state, it, now);
      case SessionCommand.Steer it ->
          SessionGuardrails.findGuardedTarget(state, it.act())
              .map(target -> checkEdit(target, it))
              .orElseGet(() -> steer(state, it.act(), it.replyTo(), now));
      case EditChecked it -> onEditChecked(state, it, now);
      case SessionCommand.Converse it when needsInputCheck(state, it) -> checkInput(state.id(), it);
      case InputChecked it -> onInputChecked(state, it, now);
      case SessionCommand.Converse it ->
          writer.persistDecision(state, decider.converse(state, it, now), now);
      default -> writer.effects.unhandled().thenNoReply();
    };
  }

  private void answer(SessionCommand.Converse it, Outcome outcome) {
    dependencies.runs().tell(it.run(), new RunCommand.Performed(it.key(), it.attempt(), outcome));
  }

  /** A message that the session already knows was checked when it first arrived. */
  private static boolean needsInputCheck(SessionState state, SessionCommand.Converse message) {
    return SessionGuardrails.hasInputGuardrails(message)
        && state.answered(message.key()).isEmpty()
        && state.open(message.key()).isEmpty();
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> checkInput(
      SessionId session, SessionCommand.Converse it) {
    writer.executor.offload(
        "check the message " + it.key() + " with its guardrails",
        () ->
            new InputChecked(
                it, Optional.of(dependencies.sessionGuardrails().checkInput(session, it))),
        new InputChecked(it, Optional.empty()));
    return writer.effects.noReply();
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> onInputChecked(
      SessionState state, InputChecked input, Instant now) {
    SessionCommand.Converse request = input.request();
    if (input.checked().isEmpty()) {
      Outcome failure =
          SessionStepPlanner.failed(
              "runtime",
              500,
              "The guardrails could not check the message. See the gateway's log for the cause.");
      answer(request, failure);
      return writer.effects.noReply();
    }
    SessionGuardrails.CheckedMessage checked = input.checked().get();
    checked.runCommand().ifPresent(it -> dependencies.runs().tell(request.run(), it));
    return checked
        .message()
        .map(message -> writer.persistDecision(state, decider.converse(state, message, now), now))
        .orElseGet(() -> writer.effects.noReply());
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> checkEdit(
      SessionEvent.MessageReceived target, SessionCommand.Steer command) {
    RunId run = target.run();
    SessionGuardrails guardrails = dependencies.sessionGuardrails();
    var guards = target.guards().orElseThrow();
    String reason = "The guardrails could not check the edit. See the gateway's log for the cause.";
    var refused =
        CheckedEdit.refused(command.act(), new Refusal.TooBusy(reason, Duration.ofSeconds(5)));
    writer.executor.offload(
        "check an edit of " + target.key() + " with its guardrails",
        () ->
            new EditChecked(
                run, guardrails.checkEdit(run, guards, command.act()), command.replyTo()),
        new EditChecked(run, refused, command.replyTo()));
    return writer.effects.noReply();
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> onEditChecked(
      SessionState state, EditChecked it, Instant now) {
    SessionEvent.Steered edit = it.checked().edit();
    Optional<Refusal> refusal =
        it.checked().refusal().or(() -> MailboxOperations.findRefusal(state, edit));
    if (refusal.isPresent()) {
      return writer.effects.reply(it.replyTo(), new SessionCommand.Heeded(refusal));
    }
    it.checked().notice().ifPresent(notice -> dependencies.runs().tell(it.run(), notice));
    return steer(state, edit, it.replyTo(), now);
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> steer(
      SessionState state,
      SessionEvent.Steered action,
      ActorRef<SessionCommand.Heeded> replyTo,
      Instant now) {
    Optional<Refusal> refusal = MailboxOperations.findRefusal(state, action);
    return writer.applyOperatorCommand(
        state, refusal, () -> MailboxOperations.applyAction(state, action, now), replyTo, now);
  }

  /**
   * Loads a checkpoint from the journal. If the journal cannot be read, the sender repeats its
   * request.
   */
  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> loadCheckpoint(
      MessageContext.MessageRef point, Function<Optional<JsonNode>, SessionCommand> toCommand) {
    var journals = dependencies.services().journals();
    writer.executor.offload(
        "load a checkpoint", () -> toCommand.apply(SessionCheckpoint.at(journals, point)), WAKE);
    return writer.effects.noReply();
  }

  /** A trial's session begins with the history in its recording, and any other with a session's. */
  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> loadSeed(
      SessionState state, SessionCommand.Converse message) {
    Optional<RunId> replay =
        PortableCheckpoints.findReplay(state.id(), message.brief(), message.origin());
    if (replay.isEmpty()) {
      return loadCheckpoint(
          message.brief().flatMap(MessageContext::seed).orElseThrow(),
          checkpoint -> new SeedLoaded(message, checkpoint));
    }
    writer.executor.offload(
        "load a recording", () -> loadRecordedSeed(message, replay.get()), WAKE);
    return writer.effects.noReply();
  }

  /** Unlike the other methods, this one runs on a virtual thread. */
  private SessionCommand loadRecordedSeed(SessionCommand.Converse message, RunId replay) {
    try {
      return new SeedLoaded(message, Optional.of(PortableCheckpoints.load(dependencies, replay)));
    } catch (RefusalException e) {
      if (e.refusal() instanceof Refusal.Invalid invalid) {
        answer(message, SessionStepPlanner.failed("validation", 422, invalid.detail()));
      }
      return WAKE;
    }
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> onSeedLoaded(
      SessionState state, SeedLoaded it, Instant now) {
    MessageContext.MessageRef from =
        it.message().brief().flatMap(MessageContext::seed).orElseThrow();
    String by = SessionOwners.RUN_PREFIX + it.message().run().id();
    SessionEvent[] events =
        SessionCheckpoint.toEvents(it.checkpoint().orElseGet(Json::object), from, by);
    var decision =
        state.earlier().isPresent()
            ? SessionDecider.Decision.NOTHING
            : SessionDecider.advance(state, now, events);
    return writer
        .decisionEffect(state, decision, now)
        .thenReply(context.getSelf(), _ -> it.message());
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> onCheckpointLoaded(
      SessionState state, CheckpointLoaded it, Instant now) {
    MessageContext.MessageRef from = it.command().from();
    Optional<Refusal> refusal =
        it.checkpoint().isEmpty()
            ? Optional.of(new Refusal.NotFound("The session has answered no such message."))
            : Optional.ofNullable(it.checkpoint().get().path("replay").textValue())
                .<Refusal>map(replay -> new Refusal.Conflict(ReplaySessionGuard.readOnly(replay)))
                .or(() -> MailboxOperations.findRefusal(state, from.session()));
    var command = it.command();
    Supplier<SessionDecider.Decision> decide =
        () -> {
          var events =
              SessionCheckpoint.toEvents(it.checkpoint().orElseThrow(), from, command.by());
          return SessionDecider.advance(state, now, events);
        };
    return writer.applyOperatorCommand(state, refusal, decide, command.replyTo(), now);
  }
}
