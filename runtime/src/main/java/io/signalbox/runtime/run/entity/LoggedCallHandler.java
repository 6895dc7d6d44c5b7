package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.calllog.AdoptCall;
import io.signalbox.protocol.calllog.CallEnd;
import io.signalbox.protocol.calllog.CallStart;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.llm.exchange.LiveExchanges;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.support.crypto.EntityEncryption;
import io.signalbox.protocol.support.crypto.TimeOrderedIds;
import io.signalbox.runtime.history.RunJournalReader;
import io.signalbox.runtime.run.entity.RunEntity.PersistedRun;
import io.signalbox.runtime.run.interpreter.LoggedCallHistory;
import io.signalbox.runtime.run.state.RunState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.typed.javadsl.EffectFactories;
import org.apache.pekko.persistence.typed.javadsl.ReplyEffect;

/**
 * Answers the commands for a logged call, which has no journal. Reading it writes nothing. Any
 * other command first copies the history of the ended call into the journal, so that the rules for
 * runs apply to it from then on. Not thread-safe.
 */
final class LoggedCallHandler {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final int MAX_POLLS = 120;

  private final RunId run;
  private final RunJournalReader journal;
  private final ActorContext<RunCommand> context;
  private final EffectFactories<JournalRow<RunEventBatch>, PersistedRun> pekkoEffects;
  private final RunResponder responder;
  private final EntityEncryption cipher;

  LoggedCallHandler(RunEntityComponents components) {
    this.run = components.run;
    this.journal = components.dependencies.journal();
    this.context = components.context;
    this.pekkoEffects = components.pekkoEffects;
    this.responder = components.responder;
    this.cipher = components.cipher;
  }

  /** A command, and how often it has found its call still in flight. */
  record Request(RunCommand command, ActorRef<RunReply> replyTo, int polls) {

    Optional<RunCommand.Control> cancellation() {
      return command instanceof RunCommand.Control it && it.verb() == Verb.CANCEL
          ? Optional.of(it)
          : Optional.empty();
    }
  }

  /**
   * Starts to read the call log if the command could be for a logged call, and returns whether it
   * did.
   */
  boolean tryLookUp(RunCommand command) {
    ActorRef<RunReply> replyTo =
        switch (command) {
          case RunCommand.Get it -> it.replyTo();
          case RunCommand.Await it -> it.replyTo();
          case RunCommand.Control it -> it.replyTo();
          case RunCommand.Resolve it -> it.replyTo();
          case RunCommand.Migrate it -> it.replyTo();
          default -> null;
        };
    if (replyTo == null || !TimeOrderedIds.matches(run.id())) {
      return false;
    }
    await(new Request(command, replyTo, 0), journal.findLoggedCall(run));
    return true;
  }

  private void await(Request request, CompletionStage<Optional<LoggedCall>> lookup) {
    responder.onReadStarted(request.replyTo());
    context.pipeToSelf(
        lookup,
        (call, failure) ->
            failure == null
                ? new InternalRunCommand.CallLogRead(request, call)
                : new InternalRunCommand.CallLogFailed(request.replyTo(), failure));
  }

  ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onFound(Request request, LoggedCall call) {
    List<RunEventBatch> history = LoggedCallHistory.of(call);
    if (isAnsweredByView(request, call)) {
      RunState state = RunState.UNSTARTED;
      for (RunEventBatch batch : history) {
        state = state.after(batch);
      }
      return pekkoEffects.reply(request.replyTo(), responder.viewReply(state));
    }
    return call.end().isPresent()
        ? becomeRun(history, request.command())
        : onInFlight(request, call.start());
  }

  private static boolean isAnsweredByView(Request request, LoggedCall call) {
    return switch (request.command()) {
      case RunCommand.Get _ -> true;
      case RunCommand.Await _ -> call.end().isPresent();
      default -> request.polls() > 0 && call.end().flatMap(CallEnd::cancelled).isPresent();
    };
  }

  /** Only the node that serves a call can end it. */
  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onInFlight(
      Request request, CallStart start) {
    if (request.cancellation().isEmpty() && !(request.command() instanceof RunCommand.Await)) {
      String reason =
          "The model call is running. Cancel run " + run.id() + " or wait for its end first.";
      return pekkoEffects.reply(
          request.replyTo(),
          new RunReply.Refused(
              new Refusal.Conflict(reason).withCode(ErrorCode.RUN_STATE_CONFLICT)));
    }
    request
        .cancellation()
        .ifPresent(
            it ->
                LiveExchanges.of(context.getSystem())
                    .cancel(start.node(), run, it.by(), it.reason()));
    // After the last poll the sender's request has timed out, and the sender repeats or reports it.
    if (request.polls() < MAX_POLLS) {
      await(
          new Request(request.command(), request.replyTo(), request.polls() + 1),
          Patterns.after(POLL_INTERVAL, context.getSystem(), () -> journal.findLoggedCall(run)));
    }
    return pekkoEffects.noReply();
  }

  /** Journals the start of a call that must wait, and then decides its answer like any other. */
  ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> adopt(AdoptCall request) {
    RunEventBatch first = LoggedCallHistory.started(request.start());
    // The due time wakes the run if this node is lost before the answer is journalled.
    RunEventBatch batch =
        new RunEventBatch(
            first.firstSeq(),
            first.at(),
            "",
            first.facts(),
            first.status(),
            Optional.of(first.at()));
    return pekkoEffects
        .persist(cipher.encrypt(batch, true))
        .thenRun(
            (PersistedRun _) -> {
              responder.await(request.replyTo());
              context.getSelf().tell(request.answer());
            })
        .thenNoReply();
  }

  /** The rows are one write, so the journal never holds a call that seems to be in flight. */
  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> becomeRun(
      List<RunEventBatch> history, RunCommand command) {
    List<JournalRow<RunEventBatch>> rows = new ArrayList<>();
    for (RunEventBatch it : history) {
      String previous = rows.isEmpty() ? "" : rows.getLast().digest();
      rows.add(
          cipher.encrypt(
              new RunEventBatch(
                  it.firstSeq(), it.at(), previous, it.facts(), it.status(), it.due()),
              rows.isEmpty()));
    }
    return pekkoEffects
        .persist(rows)
        .thenRun((PersistedRun _) -> context.getSelf().tell(command))
        .thenNoReply();
  }
}
