package io.signalbox.runtime.run.entity;

import static io.signalbox.runtime.run.entity.RunEntityComponents.EFFECTS;
import static io.signalbox.runtime.run.entity.RunEntityComponents.refuse;

import io.signalbox.engine.run.interpreter.LoggedCallHistory;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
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
import io.signalbox.protocol.support.crypto.TimeOrderedIds;
import io.signalbox.runtime.run.entity.RunEntity.PersistedRun;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.typed.javadsl.ReplyEffect;

/**
 * Answers the commands for a logged call, which has no journal. Reading it writes nothing. Any
 * other command first copies the history of the ended call into the journal, so that the rules for
 * runs apply to it from then on. Not thread-safe.
 */
record LoggedCallHandler(RunEntityComponents entity) {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final int MAX_POLLS = 120;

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
    if (replyTo == null || !TimeOrderedIds.matches(entity.run.id())) {
      return false;
    }
    await(new Request(command, replyTo, 0), find());
    return true;
  }

  private CompletionStage<Optional<LoggedCall>> find() {
    return entity.dependencies.journal().findLoggedCall(entity.run);
  }

  private void await(Request request, CompletionStage<Optional<LoggedCall>> lookup) {
    var _ =
        entity.read(
            request.replyTo(),
            lookup.thenApply(it -> new InternalRunCommand.CallLogRead(request, it)));
  }

  ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> onFound(Request request, LoggedCall call) {
    List<RunEventBatch> history = LoggedCallHistory.of(call);
    if (isAnsweredByView(request, call)) {
      RunState state = RunState.UNSTARTED;
      for (RunEventBatch batch : history) {
        state = state.after(batch);
      }
      return EFFECTS.reply(request.replyTo(), entity.responder.viewReply(state));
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
          "The model call is running. Cancel run "
              + entity.run.id()
              + " or wait for its end first.";
      return refuse(
          request.replyTo(), new Refusal.Conflict(reason).withCode(ErrorCode.RUN_STATE_CONFLICT));
    }
    request
        .cancellation()
        .ifPresent(
            it ->
                LiveExchanges.of(entity.context.getSystem())
                    .cancel(start.node(), entity.run, it.by(), it.reason()));
    // After the last poll the sender's request has timed out, and the sender repeats or reports it.
    if (request.polls() < MAX_POLLS) {
      await(
          new Request(request.command(), request.replyTo(), request.polls() + 1),
          Patterns.after(POLL_INTERVAL, entity.context.getSystem(), () -> find()));
    }
    return EFFECTS.noReply();
  }

  /** Journals the start of a call that must wait, and then decides its answer like any other. */
  ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> adopt(AdoptCall request) {
    RunEventBatch first = LoggedCallHistory.started(request.start());
    // The due time wakes the run if this node is lost before the answer is journalled.
    Instant at = first.at();
    RunEventBatch batch =
        new RunEventBatch(first.firstSeq(), at, "", first.facts(), first.status(), Optional.of(at));
    return EFFECTS
        .persist(entity.cipher.encrypt(batch, true))
        .thenRun(
            (PersistedRun _) -> {
              entity.responder.await(request.replyTo());
              entity.context.getSelf().tell(request.answer());
            })
        .thenNoReply();
  }

  /** The rows are one write, so the journal never holds a call that seems to be in flight. */
  private ReplyEffect<JournalRow<RunEventBatch>, PersistedRun> becomeRun(
      List<RunEventBatch> history, RunCommand command) {
    List<JournalRow<RunEventBatch>> rows = new ArrayList<>();
    for (RunEventBatch it : history) {
      String previous = rows.isEmpty() ? "" : rows.getLast().digest();
      var chained =
          new RunEventBatch(it.firstSeq(), it.at(), previous, it.facts(), it.status(), it.due());
      rows.add(entity.cipher.encrypt(chained, rows.isEmpty()));
    }
    return EFFECTS
        .persist(rows)
        .thenRun((PersistedRun _) -> entity.context.getSelf().tell(command))
        .thenNoReply();
  }
}
