package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.model.provider.StreamedOutput;
import io.signalbox.agents.trace.SpanContentGate;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.quota.LimitExceeded;
import io.signalbox.protocol.recording.RecordedHistory;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Makes the model calls of one session, one at a time, and retries those that fail for a passing
 * reason. It runs on the actor's thread.
 */
final class SessionModelCaller {
  private final ActorContext<SessionCommand> context;
  private final TimerScheduler<SessionCommand> timers;
  private final SessionDependencies dependencies;
  private final SessionModelService modelService;
  private final SessionGuardrails guardrails;
  final SessionFollowers followers = new SessionFollowers();
  private Optional<PendingCall> pending = Optional.empty();
  private Optional<String> limitingRule = Optional.empty();
  private String incarnationId = "";
  private StreamedOutput streamedOutput = new StreamedOutput();

  /** Whether the journal contains a model call that an earlier incarnation started. */
  private boolean hasInheritedCall;

  /** Whether the pending call has an attempt whose end is still to arrive. */
  private boolean hasOpenAttempt;

  /**
   * The model call that this incarnation has in flight or is waiting to retry. Completing {@code
   * stop} ends it early.
   */
  private record PendingCall(
      String key,
      int call,
      int attempt,
      CompletableFuture<ModelAnswer> answer,
      CompletableFuture<Done> stop) {
    boolean matches(String otherKey, int otherCall) {
      return key.equals(otherKey) && call == otherCall;
    }
  }

  /** One attempt of a model call has ended. */
  record ModelCallCompleted(String key, int call, int attempt, ModelAnswer answer)
      implements SessionCommand {}

  /** The delay before the next attempt of a model call has passed. */
  record RetryModelCall(String key, int call, int attempt) implements SessionCommand {}

  SessionModelCaller(
      ActorContext<SessionCommand> context,
      TimerScheduler<SessionCommand> timers,
      SessionDependencies dependencies) {
    this.context = context;
    this.timers = timers;
    this.dependencies = dependencies;
    this.modelService =
        new SessionModelService(
            dependencies.model(), dependencies.modelCalls(), dependencies.settings());
    this.guardrails = dependencies.sessionGuardrails();
  }

  /** Starts the call unless it is in flight. */
  void start(SessionState state, String key, int call) {
    if (!isPending(key, call)) {
      attempt(state, key, call, 1);
    }
  }

  void retry(SessionState state, RetryModelCall retry) {
    if (isPending(retry.key(), retry.call()) && !isStopping()) {
      attempt(state, retry.key(), retry.call(), retry.attempt());
    }
  }

  private boolean isPending(String key, int call) {
    return pending.filter(it -> it.matches(key, call)).isPresent();
  }

  private void attempt(SessionState state, String key, int call, int attempt) {
    if (state.active().isEmpty()) {
      return;
    }
    AgentExchange exchange = state.active().get();
    var received = exchange.received();
    streamedOutput = new StreamedOutput(_ -> followers.announce());
    // Output is not streamed if a guardrail must check it first.
    boolean streams =
        received.agent().abilities().stream()
            && received.guards().filter(it -> it.inspects(GuardrailStage.OUTPUT)).isEmpty();
    var prompt =
        new PromptLoader(
            dependencies, state, exchange, Optional.of(streamedOutput).filter(_ -> streams));
    SpanContentGate spans = new SpanContentGate();
    CompletableFuture<Done> stop = new CompletableFuture<>();
    String billKey = exchange.key() + "/" + exchange.asked() + "/" + attempt + "/" + incarnationId;
    var unchecked =
        modelService.callAsync(billKey, received, spans, stop, prompt::load, prompt::complete);
    CompletableFuture<ModelAnswer> answer = guardrails.checkOutputAsync(exchange, spans, unchecked);
    pending = Optional.of(new PendingCall(key, call, attempt, answer, stop));
    hasOpenAttempt = true;
    context.pipeToSelf(
        answer,
        (completed, failure) ->
            new ModelCallCompleted(
                key, call, attempt, failure == null ? completed : modelService.toFailure(failure)));
  }

  /**
   * Returns the answer if it is final and must be journalled. Otherwise the call is retried, or it
   * was cancelled, or an earlier incarnation made it.
   */
  Optional<ModelAnswer> accept(ModelCallCompleted completed) {
    String key = completed.key();
    if (pending
        .filter(it -> it.matches(key, completed.call()) && it.attempt() == completed.attempt())
        .isEmpty()) {
      return Optional.empty();
    }
    hasOpenAttempt = false;
    limitingRule = Optional.empty();
    if (isStopping() && completed.answer() instanceof ModelAnswer.Failed) {
      pending = Optional.empty();
      return Optional.of(
          cutOff(streamedOutput.text(), streamedOutput.reasoning(), completed.answer().usage()));
    }
    Optional<Duration> limitDelay = SessionModelService.limitDelay(completed.answer());
    if (limitDelay.isPresent()) {
      limitingRule = ((ModelAnswer.Failed) completed.answer()).limited().map(LimitExceeded::rule);
      timers.startSingleTimer(
          key, new RetryModelCall(key, completed.call(), completed.attempt()), limitDelay.get());
      return Optional.empty();
    }
    if (modelService.shouldRetry(completed.answer(), completed.attempt())) {
      context
          .getLog()
          .info(
              "Model call {} of message {} failed and will be retried: {}",
              completed.call(),
              key,
              completed.answer());
      timers.startSingleTimer(
          key,
          new RetryModelCall(key, completed.call(), completed.attempt() + 1),
          modelService.retryDelay(completed.answer(), completed.attempt()));
      return Optional.empty();
    }
    pending = Optional.empty();
    return Optional.of(completed.answer());
  }

  /** Ends the call at once. Its attempt is still settled and recorded before the answer arrives. */
  void interrupt(String key, int call) {
    if (!isPending(key, call)) {
      context
          .getSelf()
          .tell(new SessionCommand.ModelReplied(key, call, cutOff("", "", Usage.NONE)));
      return;
    }
    PendingCall stopped = pending.orElseThrow();
    stopped.stop().complete(Done.getInstance());
    if (!hasOpenAttempt) {
      timers.cancel(key);
      var unsent = new ModelAnswer.Failed(409, "The turn was interrupted.");
      context.getSelf().tell(new ModelCallCompleted(key, call, stopped.attempt(), unsent));
    }
  }

  /** Stops the message's attempt, and returns whether it has one whose end will now arrive. */
  boolean stopAttempt(String key) {
    Optional<PendingCall> open = pending.filter(it -> hasOpenAttempt && it.key().equals(key));
    open.ifPresent(it -> it.stop().complete(Done.getInstance()));
    return open.isPresent();
  }

  private boolean isStopping() {
    return pending.filter(it -> it.stop().isDone()).isPresent();
  }

  /** Only streamed text is kept, and text that a guardrail must check first is never streamed. */
  static ModelAnswer cutOff(String text, String reasoning, Usage usage) {
    ObjectNode metadata = Json.object().put(ModelAnswer.CUT_OFF, true);
    return new ModelAnswer.Text(
        text, reasoning.isEmpty() ? metadata : metadata.put("thoughts", reasoning), usage);
  }

  /** Drops a call that waits for its next attempt. */
  void cancel(String key) {
    if (pending.filter(it -> it.key().equals(key)).isPresent()) {
      timers.cancel(key);
      pending = Optional.empty();
    }
  }

  void stop() {
    followers.announce();
    pending.ifPresent(it -> it.answer().cancel(false));
    pending = Optional.empty();
  }

  void onRecovered(SessionState state) {
    timers.cancelAll();
    stop();
    incarnationId = UUID.randomUUID().toString();
    hasInheritedCall = state.active().isPresent();
  }

  /** Returns whether the work of an earlier incarnation has yet to be continued. */
  boolean hasInheritedCall() {
    return hasInheritedCall;
  }

  /** Returns {@link #hasInheritedCall} and clears it. */
  boolean takeInheritedCall() {
    boolean inherited = hasInheritedCall;
    hasInheritedCall = false;
    return inherited;
  }

  boolean isIdle() {
    return pending.isEmpty();
  }

  /** Returns the budget or freeze for which the call waits. */
  Optional<String> limitingRule() {
    return limitingRule.filter(_ -> pending.isPresent());
  }

  SessionCommand.Live live(long rows) {
    return isIdle()
        ? new SessionCommand.Live(rows, "", "")
        : new SessionCommand.Live(rows, streamedOutput.text(), streamedOutput.reasoning());
  }

  /**
   * Loads everything that one attempt of a model call needs, and prepares its answer for the
   * journal. It blocks, so call it on a virtual thread.
   */
  record PromptLoader(
      SessionDependencies dependencies,
      SessionState state,
      AgentExchange exchange,
      Optional<StreamedOutput> live) {
    PromptRedactor.RedactedPrompt load() {

      AgentExchange loaded = dependencies.resolve(state, exchange).withResolvedMessage();
      boolean summarises =
          exchange.purpose(exchange.asked()).equals(Optional.of(SessionStepPlanner.SUMMARY));
      ConversationContext given =
          dependencies.contextLoader().load(exchange, ContextWindow.contextTokens(state, exchange));
      ConversationContext context =
          summarises
              ? ConversationContext.EMPTY
              : dependencies.sessionGuardrails().checkContext(exchange.received(), given);
      SessionHistory stored = dependencies.resolve(state, state.shownHistory());
      var history =
          new SessionHistory(
              dependencies.deletedMemories().apply(exchange, stored.turns()), stored.earlier());
      Optional<JsonNode> remoteReply = exchange.isRemote() ? findRemoteReply() : Optional.empty();
      var prompt = new PromptBuilder(state.withHistory(history), loaded, context, remoteReply);
      return new PromptRedactor(dependencies, prompt, given.handed().senders())
          .redact(prompt.request(live));
    }

    /** A trial's first message follows the reply that the recorded session had got before it. */
    private Optional<JsonNode> findRemoteReply() {
      var received = exchange.received();
      var remote = dependencies.remoteReplies().find(state, exchange);
      return remote.or(
          () ->
              PortableCheckpoints.findReplay(state.id(), received.brief(), received.origin())
                  .flatMap(it -> PortableCheckpoints.findHistory(dependencies, it))
                  .flatMap(RecordedHistory::remoteReply));
    }

    /**
     * Stores the files of the model and for a remote agent as blobs, and adds the prompt's size to
     * an overflow.
     */
    ModelAnswer complete(ModelRequest request, ModelAnswer given) {
      ModelAnswer answer = new AnswerTrustMarker(dependencies, state, exchange).mark(given);
      if (answer instanceof ModelAnswer.Text it && it.attachments().isPresent()) {
        return it.withAttachments(
            Blocking.await(dependencies.blobs().externalize(request.tenant(), it.attachments())));
      }
      if (answer instanceof ModelAnswer.ToolCalls it && exchange.isRemote()) {
        return Blocking.await(dependencies.blobs().externalize(request.tenant(), it));
      }
      return answer instanceof ModelAnswer.Failed it && it.overflowed()
          ? it.withPromptTokens(PromptTokens.of(request))
          : answer;
    }
  }
}
