package io.signalbox.agents.session;

import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.ShownContent;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Starts the effects of a session's decisions. It runs on the actor's thread, and leaves everything
 * that blocks to virtual threads.
 */
record SessionEffectExecutor(
    ActorContext<SessionCommand> context,
    SessionDependencies dependencies,
    SessionModelCaller models,
    PendingWithdrawals withdrawals) {

  /** An attempt to store a reply has ended. {@code outcome} is empty if it must be retried. */
  record ReplyStored(String key, Optional<Outcome> outcome) implements SessionCommand {}

  void execute(SessionState state, SessionEffect effect) {
    switch (effect) {
      case SessionEffect.CallModel it -> models.start(state, it.key(), it.call());
      case SessionEffect.RequestTool it -> requestTool(state, it);
      case SessionEffect.StoreReply(String key) -> storeReply(state, key);
      case SessionEffect.SendReply it ->
          dependencies.runs().tell(it.run(), SessionGuardrails.toPerformed(it));
      case SessionEffect.CancelModelCall it -> models.cancel(it.key());
      case SessionEffect.StopModelCall it -> models.interrupt(it.key(), it.call());
      case SessionEffect.Withdraw it ->
          dependencies.runs().tell(it.run(), new RunCommand.Withdraw(it.waitId(), it.by()));
    }
  }

  /** Starts the effects of a decision that is in the journal. */
  void onStored(SessionState state, List<SessionEffect> effects) {
    effects.forEach(it -> execute(state, it));
    withdrawals.answer(state);
  }

  /** Passes a caller's request on to the run. The caller is answered when the wait has ended. */
  void withdraw(SessionState state, SessionCommand.Withdraw request) {
    withdrawals.add(request);
    onStored(
        state,
        new WaitWithdrawals(state).request(request.waitId(), request.by()).stream().toList());
  }

  private void storeReply(SessionState state, String key) {
    context.pipeToSelf(
        Blocking.runOnVirtualThread(
            () ->
                dependencies
                    .replyRecorder()
                    .store(
                        state.id(),
                        state.open(key).orElseThrow(),
                        state.shownHistory().sensitive())),
        (outcome, failure) -> {
          if (failure != null) {
            context
                .getSystem()
                .log()
                .warn("Could not store the reply to {}. It will be retried.", key, failure);
          }
          return new ReplyStored(key, Optional.ofNullable(outcome));
        });
  }

  /**
   * Requests a tool call. The run evaluates its policies against everything that the agent has
   * read.
   */
  private void requestTool(SessionState state, SessionEffect.RequestTool request) {
    AgentExchange exchange = state.open(request.key()).orElseThrow();
    boolean runKnowsAll =
        state.shownHistory().isEmpty()
            && !ConversationContextLoader.isNeeded(exchange)
            && !MemoryRecall.isCall(request.call().id())
            && exchange.recalled().isEmpty()
            && exchange.messageContext().attachments().isEmpty()
            && exchange.settled().isEmpty();
    if (runKnowsAll) {
      send(state, request, List.of());
      return;
    }
    var _ =
        Blocking.runOnVirtualThread(
                () -> Map.entry(withQuery(request, exchange), shownContents(state, exchange)))
            .thenAccept(it -> send(state, it.getKey(), it.getValue()))
            .exceptionally(
                failure -> {
                  context
                      .getSystem()
                      .log()
                      .warn(
                          "Could not request a tool for {}. It will be retried.",
                          request.key(),
                          failure);
                  return null;
                });
  }

  /** The query of a recall is the message, which may be stored as a blob. */
  private SessionEffect.RequestTool withQuery(
      SessionEffect.RequestTool request, AgentExchange exchange) {
    if (!MemoryRecall.isCall(request.call().id())) {
      return request;
    }
    var received =
        Blocking.await(dependencies.blobs().resolve(request.run().tenant(), exchange.received()));
    return new SessionEffect.RequestTool(
        request.run(), request.key(), MemoryRecall.call(received.withResolvedMessage()));
  }

  private List<ShownContent> shownContents(SessionState state, AgentExchange exchange) {
    String tenant = state.id().tenant();
    return ShownContents.of(
        Blocking.await(dependencies.blobs().resolve(tenant, state.shownHistory())),
        Blocking.await(dependencies.blobs().resolve(tenant, TurnRecord.of(exchange))),
        dependencies.contextLoader().load(exchange, ContextWindow.contextTokens(state, exchange)));
  }

  private void send(
      SessionState state, SessionEffect.RequestTool request, List<ShownContent> shown) {
    Optional<List<ShownContent>> any = Optional.of(shown).filter(it -> !it.isEmpty());
    dependencies
        .runs()
        .tell(
            request.run(),
            new RunCommand.RequestTool(
                state.id(),
                request.key(),
                request.call().id(),
                request.call().tool(),
                request.call().arguments(),
                any.map(ShownContents::excerpts),
                any.map(it -> ShownContent.pack(it, dependencies.blobs().limit()))));
  }
}
