package io.signalbox.agents.session;

import io.signalbox.agents.guardrail.Redactor;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.ShownContent;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.text.pii.PseudonymText;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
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

  private static final long MAX_INLINE_BYTES = 1 << 20;

  /** An attempt to store a reply has ended. {@code outcome} is empty if it must be retried. */
  record ReplyStored(String key, Optional<Outcome> outcome) implements SessionCommand {}

  void execute(SessionState state, List<SessionEffect> effects) {
    CompletionStage<?> requests = CompletableFuture.completedFuture(Done.done());
    for (SessionEffect effect : effects) {
      switch (effect) {
        case SessionEffect.CallModel it -> models.start(state, it.key(), it.call());
        case SessionEffect.RequestTool it -> requests = requestTool(state, it, requests);
        case SessionEffect.StoreReply(String key) -> storeReply(state, key);
        case SessionEffect.SendReply it ->
            dependencies.runs().tell(it.run(), SessionGuardrails.toPerformed(it));
        case SessionEffect.CancelModelCall it -> models.cancel(it.key());
        case SessionEffect.StopModelCall it -> models.interrupt(it.key(), it.call());
        case SessionEffect.Withdraw it ->
            dependencies.runs().tell(it.run(), new RunCommand.Withdraw(it.waitId(), it.by()));
      }
    }
  }

  /** Starts the effects of a decision that is in the journal. */
  void onStored(SessionState state, List<SessionEffect> effects) {
    execute(state, effects);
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
    Supplier<SessionCommand> work =
        () -> {
          boolean isSensitive = state.shownHistory().sensitive();
          AgentExchange turn = state.open(key).orElseThrow();
          return new ReplyStored(
              key, Optional.of(dependencies.replyRecorder().store(state.id(), turn, isSensitive)));
        };
    offload("store the reply to " + key, work, new ReplyStored(key, Optional.empty()));
  }

  /** Runs blocking work, and sends the session its result, or the fallback if it fails. */
  void offload(String purpose, Supplier<SessionCommand> work, SessionCommand fallback) {
    var result = logFailure(purpose, Blocking.runOnVirtualThread(work));
    context.pipeToSelf(result, (command, failure) -> failure == null ? command : fallback);
  }

  private <T> CompletionStage<T> logFailure(String purpose, CompletionStage<T> work) {
    return work.exceptionallyCompose(
        failure -> {
          // Unlike the actor's own logger, this one may be used on any thread.
          context.getSystem().log().warn("A session could not {}.", purpose, failure);
          return work;
        });
  }

  /**
   * Requests are built in parallel and sent in order, because the run takes writes only in order.
   */
  private CompletionStage<?> requestTool(
      SessionState state, SessionEffect.RequestTool request, CompletionStage<?> earlier) {
    var builder = new ToolRequestBuilder(dependencies, state, request, maxInlineBytes());
    CompletionStage<RunCommand.RequestTool> built =
        builder.blocks()
            ? Blocking.runOnVirtualThread(builder::build)
            : CompletableFuture.completedFuture(builder.build());
    var sent =
        built.thenAcceptBoth(earlier, (it, _) -> dependencies.runs().tell(request.run(), it));
    // A request that fails is repeated at the next wake-up.
    return logFailure("request a tool for " + request.key(), sent).handle((_, _) -> Done.done());
  }

  /** The margin covers escapes, and the error of the estimate. */
  private long maxInlineBytes() {
    return Math.min(MAX_INLINE_BYTES, dependencies.maxMessageBytes() / 8);
  }

  /**
   * Builds the request for a tool call. The run evaluates its policies against everything that the
   * agent has read.
   *
   * @param maxInlineBytes the size up to which that content travels in the request itself
   */
  record ToolRequestBuilder(
      SessionDependencies dependencies,
      SessionState state,
      SessionEffect.RequestTool request,
      long maxInlineBytes) {
    /**
     * Returns whether the agent has read something that its run does not know, and that must be
     * loaded.
     */
    boolean blocks() {
      AgentExchange exchange = exchange();
      return !state.shownHistory().isEmpty()
          || ConversationContextLoader.isNeeded(exchange)
          || MemoryRecall.isCall(request.call().id())
          || exchange.recalled().isPresent()
          || exchange.messageContext().attachments().isPresent()
          || !exchange.settled().isEmpty()
          || !pseudonyms().isEmpty();
    }

    RunCommand.RequestTool build() {
      ModelAnswer.Call call = withQuery();
      Optional<List<ShownContent>> shown =
          blocks()
              ? Optional.of(withPseudonyms(shownContents())).filter(it -> !it.isEmpty())
              : Optional.empty();
      var packed =
          shown.map(
              it ->
                  ShownContent.inline(it, maxInlineBytes)
                      .orElseGet(() -> ShownContent.pack(it, dependencies.blobs().limit())));
      return new RunCommand.RequestTool(
          state.id(),
          request.key(),
          call.id(),
          call.tool(),
          call.arguments(),
          packed,
          earlierWrite());
    }

    private Optional<String> earlierWrite() {
      List<String> writes = exchange().pendingWrites();
      int index = writes.indexOf(request.call().id());
      return index > 0 ? Optional.of(writes.get(index - 1)) : Optional.empty();
    }

    private Set<String> pseudonyms() {
      return PseudonymText.findPseudonyms(request.call().arguments());
    }

    /** Taint tracking finds the source of a call's pseudonym only in content that has it too. */
    private List<ShownContent> withPseudonyms(List<ShownContent> shown) {
      if (pseudonyms().isEmpty()) {
        return shown;
      }
      var values =
          Blocking.await(
              dependencies.guardrails().pseudonyms().resolve(request.run(), pseudonyms()));
      var received = resolve(exchange().received()).withResolvedMessage();
      // The run knows the current message only with its values.
      Stream<ShownContent> current =
          Stream.of(
                  ShownContent.of(
                      ShownContent.Kind.TASK, received.vouched().orElse(received.message()), false))
              .filter(it -> !Redactor.conceal(it.value(), values).equals(it.value()));
      return Stream.concat(current, shown.stream())
          .map(it -> it.withValue(Redactor.conceal(it.value(), values)))
          .toList();
    }

    private AgentExchange exchange() {
      return state.open(request.key()).orElseThrow();
    }

    /** The query of a recall is the message, which may be stored as a blob. */
    private ModelAnswer.Call withQuery() {
      return MemoryRecall.isCall(request.call().id())
          ? MemoryRecall.call(
              resolve(exchange().received()).withResolvedMessage(),
              it -> SessionGuardrails.forMemory(dependencies.guardrails(), exchange(), it))
          : request.call();
    }

    private List<ShownContent> shownContents() {
      AgentExchange exchange = exchange();
      var history = resolve(state.shownHistory());
      TurnRecord current = resolve(TurnRecord.of(exchange));
      int maxTokens = ContextWindow.contextTokens(state, exchange);
      var context = dependencies.contextLoader().load(exchange, maxTokens);
      // An agent that is only asked or told does not see the chat, so the user's words must cover
      // its calls.
      boolean isDelegate =
          exchange.sender().isPresent() && HandoffLoader.source(exchange).isEmpty();
      var mark =
          exchange
              .lastAnswer()
              .filter(it -> !isDelegate && TurnTrust.isMarked(it))
              .map(_ -> ShownContent.TRUSTED_REQUEST);
      return Stream.concat(ShownContents.of(history, current, context).stream(), mark.stream())
          .toList();
    }

    private <T> T resolve(T value) {
      return dependencies.resolve(state, value);
    }
  }

  /**
   * The callers that wait for a run's decision on their withdrawals. One that is forgotten, at the
   * limit or in a restart, times out and can ask again. It runs on the actor's thread.
   */
  static final class PendingWithdrawals {
    private static final int MAX_CALLERS = 64;

    private final Deque<SessionCommand.Withdraw> requests = new ArrayDeque<>();

    void add(SessionCommand.Withdraw request) {
      if (requests.size() == MAX_CALLERS) {
        requests.removeFirst();
      }
      requests.add(request);
    }

    /** Replies to the callers whose answer follows from the journalled state. */
    void answer(SessionState state) {
      requests.removeIf(
          request -> {
            Optional<SessionCommand.Heeded> answer =
                new WaitWithdrawals(state).answer(request.waitId());
            answer.ifPresent(request.replyTo()::tell);
            return answer.isPresent();
          });
    }
  }
}
