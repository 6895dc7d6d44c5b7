package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.model.provider.StreamedOutput;
import io.signalbox.agents.tool.RunCommandSender;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.JournalDeletion;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionView;
import io.signalbox.protocol.blob.BlobExternalizer;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.quota.LimitExceeded;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.support.cluster.RecoveryGuard;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.crypto.EntityEncryption;
import io.signalbox.protocol.trace.SpanContentGate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding.Passivate;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding.ShardCommand;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.apache.pekko.persistence.typed.javadsl.CommandHandlerWithReply;
import org.apache.pekko.persistence.typed.javadsl.EffectBuilder;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehaviorWithEnforcedReplies;
import org.apache.pekko.persistence.typed.javadsl.ReplyEffect;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/**
 * The event-sourced entity of one agent session. It journals the decisions of {@link
 * SessionDecider} and then calls the model, requests tools from the run, or replies to the sender.
 * Work that was in flight when it stopped is repeated when it starts.
 *
 * <p>Longer than 300 lines because every command of a session is handled here.
 */
public final class SessionEntity
    extends EventSourcedBehaviorWithEnforcedReplies<
        SessionCommand, JournalRow<SessionEventBatch>, SessionState> {
  private static final SessionSnapshotSerializer SNAPSHOTS = new SessionSnapshotSerializer();
  private static final SessionCommand WAKE = new SessionCommand.Wake(Long.MAX_VALUE);

  private final ActorContext<SessionCommand> context;
  private final TimerScheduler<SessionCommand> timers;
  private final SessionId id;
  private final SessionSettings settings;
  private final SessionDecider decider;
  private final SessionModelService modelService;
  private final RunCommandSender runs;
  private final SessionGuardrails sessionGuardrails;
  private final SessionDependencies dependencies;
  private final ActorRef<ShardCommand> shard;
  private final EntityEncryption cipher;
  private final RecoveryGuard<SessionEventBatch> recovery;
  private Optional<PendingModelCall> pendingCall = Optional.empty();
  private Optional<String> limitingRule = Optional.empty();
  private String incarnationId = "";
  private StreamedOutput streamedOutput = new StreamedOutput();

  /** Whether the journal contains a model call that an earlier incarnation started. */
  private boolean hasInheritedCall;

  /** The model call that this incarnation has in flight or is waiting to retry. */
  private record PendingModelCall(
      String key, int call, int attempt, CompletableFuture<ModelAnswer> answer) {
    boolean matches(String otherKey, int otherCall) {
      return key.equals(otherKey) && call == otherCall;
    }
  }

  /** One attempt of a model call has ended. */
  private record ModelCallCompleted(String key, int call, int attempt, ModelAnswer answer)
      implements SessionCommand {}

  /** The delay before the next attempt of a model call has passed. */
  private record RetryModelCall(String key, int call, int attempt) implements SessionCommand {}

  /** The input guardrails have checked a message. {@code checked} is empty if the check failed. */
  private record InputChecked(
      SessionCommand.Converse request, Optional<SessionGuardrails.CheckedMessage> checked)
      implements SessionCommand {}

  /** The input guardrails have checked an operator's edit of a message from this run. */
  private record EditChecked(
      RunId run, SessionGuardrails.CheckedEdit checked, ActorRef<SessionCommand.Heeded> replyTo)
      implements SessionCommand {}

  /** An attempt to store a reply has ended. {@code outcome} is empty if it must be retried. */
  private record ReplyStored(String key, Optional<Outcome> outcome) implements SessionCommand {}

  /** The checkpoint from which a session in a forked run starts has been looked up. */
  private record SeedLoaded(SessionCommand.Converse message, Optional<JsonNode> checkpoint)
      implements SessionCommand {}

  /** The checkpoint for a fork or rewind has been looked up. */
  private record CheckpointLoaded(SessionCommand.Continue command, Optional<JsonNode> checkpoint)
      implements SessionCommand {}

  private enum Idle implements SessionCommand {
    IDLE
  }

  /** Creates the behaviour of the session with this id. */
  public static Behavior<SessionCommand> create(
      SessionId id, SessionDependencies dependencies, ActorRef<ShardCommand> shard) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new SessionEntity(context, timers, id, dependencies, shard)));
  }

  private SessionEntity(
      ActorContext<SessionCommand> context,
      TimerScheduler<SessionCommand> timers,
      SessionId id,
      SessionDependencies dependencies,
      ActorRef<ShardCommand> shard) {
    super(
        PersistenceId.ofUniqueId("session|" + id.text()),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(20), 0.2));
    this.context = context;
    this.timers = timers;
    this.id = id;
    this.dependencies = dependencies;
    this.settings = dependencies.settings();
    this.decider = new SessionDecider(settings.maxQueue());
    this.modelService =
        new SessionModelService(dependencies.model(), dependencies.accounts(), settings);
    this.runs = dependencies.runs();
    this.sessionGuardrails = new SessionGuardrails(dependencies.guardrails(), dependencies.blobs());

    this.shard = shard;
    this.cipher =
        new EntityEncryption(Adapter.toClassic(context.getSystem()), persistenceId().id());
    this.recovery =
        new RecoveryGuard<>(
            Adapter.toClassic(context.getSystem()),
            persistenceId().id(),
            () -> lastSequenceNumber(context),
            batch -> batch.facts().stream().anyMatch(SessionEvent.SessionErased.class::isInstance));
  }

  @Override
  public SessionState emptyState() {
    return SessionState.empty(id);
  }

  @Override
  public CommandHandlerWithReply<SessionCommand, JournalRow<SessionEventBatch>, SessionState>
      commandHandler() {
    return (state, command) -> {
      try {
        return handle(state, command);
      } catch (StackOverflowError e) {
        return onStackOverflow(state, command, e);
      }
    };
  }

  /** Fails the one input that is nested too deeply, because an Error would end the node. */
  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> onStackOverflow(
      SessionState state, SessionCommand command, StackOverflowError error) {
    String reason = "A message or result is nested too deeply to be processed.";
    Outcome failure =
        new Outcome.Failed("runtime", 422, reason, Optional.empty())
            .withCode(ErrorCode.LIMIT_EXCEEDED);
    Instant now = Instant.now();
    return switch (command) {
      case SessionCommand.Converse it -> {
        runs.tell(it.run(), new RunCommand.Performed(it.key(), it.attempt(), failure));
        yield Effect().noReply();
      }
      case InputChecked it -> onStackOverflow(state, it.request(), error);
      case ModelCallCompleted it ->
          onStackOverflow(
              state, new SessionCommand.ModelReplied(it.key(), it.call(), it.answer()), error);
      case SessionCommand.ModelReplied it -> {
        var failed = new ModelAnswer.Failed(422, reason).withCode(ErrorCode.LIMIT_EXCEEDED);
        yield persistFailure(
            state,
            () ->
                decider.modelReplied(
                    state, new SessionCommand.ModelReplied(it.key(), it.call(), failed), now),
            now);
      }
      case SessionCommand.ToolSettled it ->
          persistFailure(
              state,
              () ->
                  decider.toolSettled(
                      state, new SessionCommand.ToolSettled(it.key(), it.callId(), failure), now),
              now);
      default -> throw new IllegalStateException(reason, error);
    };
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> persistFailure(
      SessionState state, Supplier<SessionDecider.Decision> decision, Instant now) {
    try {
      return persistDecision(state, decision.get(), now);
    } catch (StackOverflowError e) {
      throw new IllegalStateException("The session's state is nested too deeply.", e);
    }
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> handle(
      SessionState state, SessionCommand command) {
    Instant now = Instant.now();
    if (recovery.refusal().isPresent()
        && !(command instanceof SessionCommand.Erase && recovery.head().isPresent())) {
      UnreadableSessionCommands.refuse(command, recovery.refusal().get(), runs);
      return Effect().noReply();
    }
    return switch (command) {
      case SessionCommand.Converse it
          when state.earlier().isEmpty()
              && !state.erased()
              && it.brief().flatMap(MessageContext::seed).isPresent() ->
          loadCheckpoint(
              it.brief().flatMap(MessageContext::seed).orElseThrow(),
              checkpoint -> new SeedLoaded(it, checkpoint));
      case SeedLoaded it -> onSeedLoaded(state, it, now);
      case SessionCommand.Continue it ->
          loadCheckpoint(it.from(), checkpoint -> new CheckpointLoaded(it, checkpoint));
      case CheckpointLoaded it -> onCheckpointLoaded(state, it, now);
      case SessionCommand.GetMailbox it ->
          Effect().reply(it.replyTo(), MailboxOperations.of(state));
      case SessionCommand.Steer it ->
          SessionGuardrails.findGuardedTarget(state, it.act())
              .map(target -> checkEdit(target, it))
              .orElseGet(() -> steer(state, it.act(), it.replyTo(), now));
      case EditChecked it -> onEditChecked(state, it, now);
      case SessionCommand.Listen it ->
          Effect()
              .reply(
                  it.replyTo(),
                  new SessionCommand.Live(
                      lastSequenceNumber(context),
                      pendingCall.map(_ -> streamedOutput.text()).orElse(""),
                      pendingCall.map(_ -> streamedOutput.reasoning()).orElse("")));
      case ReplyStored it -> onReplyStored(state, it, now);
      case SessionCommand.Converse it when needsInputCheck(state, it) -> checkInput(it);
      case InputChecked it -> onInputChecked(state, it, now);
      case SessionCommand.Converse it ->
          persistDecision(state, decider.converse(state, it, now), now);
      case SessionCommand.ModelReplied it ->
          persistDecision(state, decider.modelReplied(state, it, now), now);
      case SessionCommand.ToolSettled it ->
          persistDecision(state, decider.toolSettled(state, it, now), now);
      case SessionCommand.Abandon it ->
          persistDecision(state, decider.abandon(state, it, now), now);
      case SessionCommand.Get it -> Effect().reply(it.replyTo(), view(state));
      case SessionCommand.Wake it -> wake(state, it, now);
      case SessionCommand.Erase it -> erase(state, it, now);
      case ModelCallCompleted it -> onModelCallCompleted(state, it, now);
      case RetryModelCall it -> retryModelCall(state, it);
      case Idle _ -> onIdle();
      default -> Effect().unhandled().thenNoReply();
    };
  }

  /** A message that the session already knows was checked when it first arrived. */
  private static boolean needsInputCheck(SessionState state, SessionCommand.Converse message) {
    return SessionGuardrails.hasInputGuardrails(message)
        && state.answered(message.key()).isEmpty()
        && state.open(message.key()).isEmpty();
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> checkInput(
      SessionCommand.Converse it) {
    context.pipeToSelf(
        sessionGuardrails.checkInputAsync(it),
        (checked, failure) -> {
          if (failure != null) {
            context
                .getSystem()
                .log()
                .error("The guardrails failed while checking message {}.", it.key(), failure);
          }
          return new InputChecked(it, Optional.ofNullable(checked));
        });
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> onInputChecked(
      SessionState state, InputChecked inputChecked, Instant now) {
    if (inputChecked.checked().isEmpty()) {
      var failure =
          new Outcome.Failed(
              "runtime",
              500,
              "The guardrails could not check the message. See the gateway's log for the cause.",
              Optional.empty());
      runs.tell(
          inputChecked.request().run(),
          new RunCommand.Performed(
              inputChecked.request().key(), inputChecked.request().attempt(), failure));
      return Effect().noReply();
    }
    inputChecked
        .checked()
        .get()
        .runCommand()
        .ifPresent(runCommand -> runs.tell(inputChecked.request().run(), runCommand));
    return inputChecked
        .checked()
        .get()
        .message()
        .map(message -> persistDecision(state, decider.converse(state, message, now), now))
        .orElseGet(() -> Effect().noReply());
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> checkEdit(
      SessionEvent.MessageReceived target, SessionCommand.Steer command) {
    context.pipeToSelf(
        sessionGuardrails.checkEditAsync(
            target.run(), target.guards().orElseThrow(), command.act()),
        (checked, failure) -> {
          if (failure == null) {
            return new EditChecked(target.run(), checked, command.replyTo());
          }
          context
              .getSystem()
              .log()
              .error("The guardrails failed while checking an edit of {}.", target.key(), failure);
          var refusal =
              new Refusal.TooBusy(
                  "The guardrails could not check the edit. See the gateway's log for the cause.",
                  Duration.ofSeconds(5));
          return new EditChecked(
              target.run(),
              SessionGuardrails.CheckedEdit.refused(command.act(), refusal),
              command.replyTo());
        });
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> onEditChecked(
      SessionState state, EditChecked it, Instant now) {
    SessionEvent.Steered edit = it.checked().edit();
    Optional<Refusal> refusal =
        it.checked().refusal().or(() -> MailboxOperations.findRefusal(state, edit));
    if (refusal.isPresent()) {
      return Effect().reply(it.replyTo(), new SessionCommand.Heeded(refusal));
    }
    it.checked().notice().ifPresent(notice -> runs.tell(it.run(), notice));
    return steer(state, edit, it.replyTo(), now);
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> steer(
      SessionState state,
      SessionEvent.Steered action,
      ActorRef<SessionCommand.Heeded> replyTo,
      Instant now) {
    return applyOperatorCommand(
        state,
        MailboxOperations.findRefusal(state, action),
        () -> MailboxOperations.applyAction(state, action, now),
        replyTo,
        now);
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> persistDecision(
      SessionState state, SessionDecider.Decision decision, Instant now) {
    return decisionEffect(state, decision, now).thenNoReply();
  }

  private EffectBuilder<JournalRow<SessionEventBatch>, SessionState> decisionEffect(
      SessionState state, SessionDecider.Decision decision, Instant now) {
    if (decision.events().isEmpty()) {
      decision.effects().forEach(effect -> executeEffect(state, effect));
      return Effect().none();
    }
    SessionState after = state;
    for (var event : decision.events()) {
      after = after.after(event, now);
    }
    var blobReferences =
        BlobExternalizer.findReferences(decision.events()).stream()
            .map(BlobReference::digest)
            .sorted()
            .toList();
    var row =
        cipher.encrypt(
            new SessionEventBatch(
                now,
                state.digest(),
                decision.events(),
                after.active().isPresent(),
                blobReferences.isEmpty() ? Optional.empty() : Optional.of(blobReferences),
                after.haltReason()),
            state.digest().isEmpty());
    return Effect()
        .persist(row)
        .thenRun(stored -> decision.effects().forEach(effect -> executeEffect(stored, effect)));
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> applyOperatorCommand(
      SessionState state,
      Optional<Refusal> refusal,
      Supplier<SessionDecider.Decision> decision,
      ActorRef<SessionCommand.Heeded> replyTo,
      Instant now) {
    return decisionEffect(
            state, refusal.isPresent() ? SessionDecider.Decision.NOTHING : decision.get(), now)
        .thenReply(replyTo, _ -> new SessionCommand.Heeded(refusal));
  }

  /**
   * Loads a checkpoint from the journal. If the journal cannot be read, the sender repeats its
   * request.
   */
  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> loadCheckpoint(
      MessageContext.MessageRef point, Function<Optional<JsonNode>, SessionCommand> toCommand) {
    context.pipeToSelf(
        Blocking.runOnVirtualThread(
            () -> SessionCheckpoint.at(dependencies.services().journals(), point)),
        (checkpoint, failure) -> failure == null ? toCommand.apply(checkpoint) : WAKE);
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> onSeedLoaded(
      SessionState state, SeedLoaded it, Instant now) {
    MessageContext.MessageRef from =
        it.message().brief().flatMap(MessageContext::seed).orElseThrow();
    var event =
        new SessionEvent.Continued(
            from.session(),
            from.key(),
            "run:" + it.message().run().id(),
            it.checkpoint().orElseGet(Json::object));
    return decisionEffect(
            state,
            state.earlier().isPresent()
                ? SessionDecider.Decision.NOTHING
                : SessionDecider.advance(state, now, event),
            now)
        .thenReply(context.getSelf(), _ -> it.message());
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> onCheckpointLoaded(
      SessionState state, CheckpointLoaded it, Instant now) {
    MessageContext.MessageRef from = it.command().from();
    return applyOperatorCommand(
        state,
        it.checkpoint().isEmpty()
            ? Optional.of(new Refusal.NotFound("The session has answered no such message."))
            : MailboxOperations.findRefusal(state, from.session()),
        () ->
            SessionDecider.advance(
                state,
                now,
                new SessionEvent.Continued(
                    from.session(), from.key(), it.command().by(), it.checkpoint().orElseThrow())),
        it.command().replyTo(),
        now);
  }

  /** A reply that could not be stored is retried at the next wake-up, until its run abandons it. */
  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> onReplyStored(
      SessionState state, ReplyStored it, Instant now) {
    return persistDecision(
        state,
        it.outcome()
            .map(outcome -> SessionDecider.replyStored(state, it.key(), outcome, now))
            .orElse(SessionDecider.Decision.NOTHING),
        now);
  }

  /**
   * Requests a tool call. The run evaluates its policies against everything that the agent has
   * read.
   */
  private void requestTool(SessionState state, SessionEffect.RequestTool it) {
    AgentExchange exchange = state.open(it.key()).orElseThrow();
    var checked =
        ConversationContextLoader.isNeeded(exchange)
            ? Blocking.runOnVirtualThread(() -> dependencies.contextLoader().load(exchange))
            : CompletableFuture.completedFuture(ConversationContext.EMPTY);
    // If the context cannot be loaded, the tool is requested again at the next wake-up.
    var _ =
        checked.thenAccept(
            conversationContext ->
                runs.tell(
                    it.run(),
                    new RunCommand.RequestTool(
                        id,
                        it.key(),
                        it.call().id(),
                        it.call().tool(),
                        it.call().arguments(),
                        Optional.of(
                                Stream.concat(
                                        state.recalled().stream(), conversationContext.recalled())
                                    .toList())
                            .filter(all -> !all.isEmpty()))));
  }

  private void executeEffect(SessionState state, SessionEffect effect) {
    switch (effect) {
      case SessionEffect.CallModel modelCall
          when pendingCall
              .filter(it -> it.matches(modelCall.key(), modelCall.call()))
              .isPresent() -> {}
      case SessionEffect.CallModel modelCall ->
          startModelCall(state, modelCall.key(), modelCall.call(), 1);
      case SessionEffect.RequestTool it -> requestTool(state, it);
      case SessionEffect.StoreReply(String key) ->
          context.pipeToSelf(
              Blocking.runOnVirtualThread(
                  () -> dependencies.replyRecorder().store(id, state.open(key).orElseThrow())),
              (outcome, failure) -> {
                if (failure != null) {
                  context
                      .getSystem()
                      .log()
                      .warn("Could not store the reply to {}. It will be retried.", key, failure);
                }
                return new ReplyStored(key, Optional.ofNullable(outcome));
              });
      case SessionEffect.SendReply it -> runs.tell(it.run(), SessionGuardrails.toPerformed(it));
      case SessionEffect.CancelModelCall ended -> cancelModelCall(ended.key());
    }
  }

  private void startModelCall(SessionState state, String key, int call, int attempt) {
    state
        .active()
        .ifPresent(
            exchange -> {
              CompletableFuture<ModelAnswer> answer = callModel(state, exchange, attempt);
              pendingCall = Optional.of(new PendingModelCall(key, call, attempt, answer));
              context.pipeToSelf(
                  answer,
                  (completed, failure) ->
                      new ModelCallCompleted(
                          key,
                          call,
                          attempt,
                          failure == null ? completed : modelService.toFailure(failure)));
            });
  }

  /**
   * Calls the model. Values that are stored as blobs are loaded first, so that the prompt is
   * complete.
   */
  private CompletableFuture<ModelAnswer> callModel(
      SessionState state, AgentExchange exchange, int attempt) {
    String billKey =
        "%s/%d/%d/%s".formatted(exchange.key(), exchange.asked(), attempt, incarnationId);
    hasInheritedCall = false;
    streamedOutput = new StreamedOutput();
    // Output is not streamed if a guardrail must check it first.
    Optional<StreamedOutput> live =
        Optional.of(streamedOutput)
            .filter(
                _ ->
                    exchange.received().agent().abilities().stream()
                        && exchange
                            .received()
                            .guards()
                            .filter(it -> it.inspects(GuardrailStage.OUTPUT))
                            .isEmpty());
    SpanContentGate spans = new SpanContentGate();
    return sessionGuardrails.checkOutputAsync(
        exchange,
        spans,
        modelService.callAsync(
            billKey,
            exchange.received(),
            spans,
            () ->
                PromptBuilder.build(
                    state,
                    Blocking.await(dependencies.blobs().resolve(id.tenant(), exchange))
                        .withResolvedMessage(),
                    ConversationContextLoader.isNeeded(exchange)
                        ? dependencies
                            .contextLoader()
                            .applyGuardrails(exchange, dependencies.contextLoader().load(exchange))
                        : ConversationContext.EMPTY,
                    live)));
  }

  private void cancelModelCall(String key) {
    pendingCall
        .filter(it -> it.key().equals(key))
        .ifPresent(
            it -> {
              timers.cancel(key);
              it.answer().cancel(false);
              pendingCall = Optional.empty();
            });
  }

  /** Ignores the answers of calls that were cancelled or that an earlier incarnation made. */
  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> onModelCallCompleted(
      SessionState state, ModelCallCompleted completed, Instant now) {
    if (pendingCall
        .filter(
            it ->
                it.matches(completed.key(), completed.call())
                    && it.attempt() == completed.attempt())
        .isEmpty()) {
      return Effect().noReply();
    }
    limitingRule = Optional.empty();
    Optional<Duration> limitDelay = SessionModelService.limitDelay(completed.answer());
    if (limitDelay.isPresent()) {
      limitingRule = ((ModelAnswer.Failed) completed.answer()).limited().map(LimitExceeded::rule);
      timers.startSingleTimer(
          completed.key(),
          new RetryModelCall(completed.key(), completed.call(), completed.attempt()),
          limitDelay.get());
      return Effect().noReply();
    }
    if (modelService.shouldRetry(completed.answer(), completed.attempt())) {
      context
          .getLog()
          .info(
              "Model call {} of message {} failed and will be retried: {}",
              completed.call(),
              completed.key(),
              completed.answer());
      timers.startSingleTimer(
          completed.key(),
          new RetryModelCall(completed.key(), completed.call(), completed.attempt() + 1),
          modelService.retryDelay(completed.answer(), completed.attempt()));
      return Effect().noReply();
    }
    pendingCall = Optional.empty();
    state
        .active()
        .ifPresent(
            it ->
                SessionGuardrails.findingsCommand(completed.key(), completed.answer())
                    .ifPresent(runCommand -> runs.tell(it.received().run(), runCommand)));
    var reply =
        new SessionCommand.ModelReplied(completed.key(), completed.call(), completed.answer());
    return persistDecision(state, decider.modelReplied(state, reply, now), now);
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> retryModelCall(
      SessionState state, RetryModelCall retry) {
    if (pendingCall.filter(it -> it.matches(retry.key(), retry.call())).isPresent()) {
      startModelCall(state, retry.key(), retry.call(), retry.attempt());
    }
    return Effect().noReply();
  }

  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> wake(
      SessionState state, SessionCommand.Wake wake, Instant now) {
    if (hasInheritedCall && pendingCall.isEmpty()) {
      hasInheritedCall = false;
      return persistDecision(state, SessionDecider.recovered(state, now), now);
    }
    if (lastSequenceNumber(context) <= wake.seenAt()) {
      SessionEffectPlanner.inFlight(state).forEach(effect -> executeEffect(state, effect));
    }
    return Effect().noReply();
  }

  /** Storing the erasure row deletes the encryption key, and the session is then passivated. */
  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> erase(
      SessionState state, SessionCommand.Erase it, Instant now) {
    Optional<String> unreadableHead = recovery.head();
    Optional<String> refusal =
        it.lastRow()
            .filter(row -> row != lastSequenceNumber(context))
            .map(_ -> "The session has just received a message. Send the request again.")
            .or(() -> SessionDecider.findRefusal(state).filter(_ -> unreadableHead.isEmpty()));
    if (refusal.isPresent() || (state.erased() && it.deletion().isEmpty())) {
      return Effect().reply(it.replyTo(), new SessionCommand.Erased(refusal));
    }
    // An erased or unreadable session may have no key with which it could start again.
    SessionEvent ended =
        new SessionEvent.SessionErased(
            it.by(),
            it.reason(),
            it.deletion()
                .map(
                    kind ->
                        state.erased() || unreadableHead.isPresent()
                            ? JournalDeletion.FINAL
                            : kind));
    return Effect()
        .persist(
            cipher.encrypt(
                new SessionEventBatch(
                    now, unreadableHead.orElse(state.digest()), List.of(ended), false),
                false))
        .thenRun(_ -> recovery.onHistoryDiscarded())
        .thenRun(_ -> shard.tell(new Passivate<>(context.getSelf())))
        .thenReply(it.replyTo(), _ -> new SessionCommand.Erased(Optional.empty()));
  }

  /**
   * Passivates the session unless a model call is in flight. Waiting for a tool needs no memory,
   * because the run's answer wakes the session.
   */
  private ReplyEffect<JournalRow<SessionEventBatch>, SessionState> onIdle() {
    if (pendingCall.isEmpty()) {
      shard.tell(new Passivate<>(context.getSelf()));
    }
    return Effect().noReply();
  }

  private SessionView view(SessionState state) {
    return new SessionView(
        id.agent(),
        id.session(),
        state.busy() ? "busy" : "idle",
        SessionTranscript.limitForTransfer(state.transcript()),
        state.usage(),
        limitingRule.filter(_ -> pendingCall.isPresent()));
  }

  @Override
  public EventHandler<SessionState, JournalRow<SessionEventBatch>> eventHandler() {
    return (state, row) ->
        recovery.apply(state, row, () -> state.after(cipher.decrypt(row, SessionEventBatch.class)));
  }

  @Override
  public SnapshotAdapter<SessionState> snapshotAdapter() {
    return new SnapshotAdapter<>() {
      @Override
      public Object toJournal(SessionState state) {
        return cipher.encrypt(state, SNAPSHOTS);
      }

      @Override
      public SessionState fromJournal(Object from) {
        return recovery.restore(emptyState(), () -> (SessionState) cipher.decrypt(from, SNAPSHOTS));
      }
    };
  }

  @Override
  public SignalHandler<SessionState> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), this::onRecovered)
        .onSignal(PostStop.instance(), _ -> pendingCall.ifPresent(it -> it.answer().cancel(false)))
        .build();
  }

  private void onRecovered(SessionState state) {
    ActorRef<SessionCommand> self = context.getSelf();
    recovery.onRecovered(() -> shard.tell(new Passivate<>(self)));
    context.setReceiveTimeout(settings.passivateAfter(), Idle.IDLE);
    timers.cancelAll();
    incarnationId = UUID.randomUUID().toString();
    pendingCall.ifPresent(it -> it.answer().cancel(false));
    pendingCall = Optional.empty();
    hasInheritedCall = state.active().isPresent();
    if (hasInheritedCall) {
      context.getSelf().tell(WAKE);
    }
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(100, 2);
  }
}
