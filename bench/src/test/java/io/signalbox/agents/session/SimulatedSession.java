package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.session.SessionEntity.NoticeOrder;
import io.signalbox.bench.simulation.SimulatedCluster;
import io.signalbox.bench.simulation.SimulatedEntity;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionCommand.Heeded;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionOwners;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Stands in for {@link SessionEntity}. The real deciders handle every command, and the real loaders
 * build the prompts and the tool requests. It has only the entity's bookkeeping.
 */
public final class SimulatedSession extends SimulatedEntity<SessionState, SessionEventBatch> {
  private static final SessionSnapshotSerializer SNAPSHOTS = new SessionSnapshotSerializer();
  private static final SessionCommand WAKE = new SessionCommand.Wake(Long.MAX_VALUE);
  private static final Duration BUSY_WAKE_DELAY = Duration.ofSeconds(30);

  public final SessionId id;
  private final SessionDependencies dependencies;
  private final SessionDecider decider;
  private final List<Map.Entry<String, Consumer<Heeded>>> withdrawals = new ArrayList<>();
  private final Queue<Runnable> awaitingLoad = new ArrayDeque<>();
  private NoticeOrder notices = new NoticeOrder();
  private Optional<SimulatedModelCaller> models = Optional.empty();

  public SimulatedSession(
      SimulatedCluster cluster, SessionId id, SessionDependencies dependencies) {
    super(cluster, SessionState.empty(id), SessionEventBatch.class, SNAPSHOTS);
    this.id = id;
    this.dependencies = dependencies;
    this.decider = new SessionDecider(dependencies.settings().maxQueue());
  }

  /** Handles a command without a reply. */
  public void tell(SessionCommand command) {
    load();
    queue.count(command.getClass());
    afterActions(command, () -> dispatch(command));
  }

  /** Loads the chat's actions first, if the command needs them. One that does not may overtake. */
  private void afterActions(SessionCommand command, Runnable handler) {
    if (!new ChatActionLoader(state()).precedes(command)) {
      handler.run();
      return;
    }
    awaitingLoad.add(() -> loadActions(command, handler));
    if (awaitingLoad.size() == 1) {
      awaitingLoad.element().run();
    }
  }

  private void loadActions(SessionCommand command, Runnable handler) {
    var loaded = new ChatActionLoader(state()).load(dependencies.services().actions(), command);
    Runnable handleAndLoadNext =
        () -> {
          awaitingLoad.remove();
          Optional.ofNullable(awaitingLoad.peek()).ifPresent(Runnable::run);
          handler.run();
        };
    queue.within(
        5,
        whileLoaded(
            () -> {
              var decision = new ChatActionLoader(state()).decide(loaded, queue.instant());
              decide(decision, () -> queue.within(1, whileLoaded(handleAndLoadNext)));
            }));
  }

  /** Handles {@link SessionCommand.Listen}, with which every reader of the chat begins. */
  @SuppressWarnings("NullAway") // The simulator has no actors, and the loader never replies.
  public void listen() {
    begin(SessionCommand.Listen.class);
    var loader = new ChatActionLoader(state());
    var listen = new SessionCommand.Listen(null);
    if (loader.precedes(listen)) {
      decide(
          loader.decide(loader.load(dependencies.services().actions(), listen), queue.instant()));
    }
  }

  private void dispatch(SessionCommand command) {
    SessionState state = state();
    Instant now = queue.instant();
    switch (command) {
      case SessionCommand.Converse it when notices.takeAbandonment(it.key()) -> {}
      case SessionCommand.Converse it
          when state.earlier().isEmpty()
              && !state.erased()
              && it.brief().flatMap(MessageContext::seed).isPresent() ->
          seed(it);
      case SessionCommand.Converse it -> decide(decider.converse(state, it, now));
      case SessionCommand.ModelReplied it -> decide(decider.modelReplied(state, it, now));
      case SessionCommand.ToolSettled it -> decide(decider.toolSettled(state, it, now));
      case SessionCommand.Abandon it -> {
        notices.onAbandon(state, it.key());
        decide(decider.abandon(state, it, now));
      }
      case SessionCommand.Waiting it -> {
        if (notices.accept(state, it)) {
          decide(new WaitDecider(state).onNotice(it, now));
        }
      }
      case SessionCommand.Wake it -> {
        if (models.orElseThrow().takeInheritedCall()) {
          decide(SessionDecider.recovered(state, now));
        } else if (rows().size() <= it.seenAt()) {
          SessionEffectPlanner.inFlight(state).forEach(this::execute);
        }
      }
      default -> throw new IllegalArgumentException("The simulator cannot deliver " + command);
    }
  }

  private void seed(SessionCommand.Converse message) {
    var from = message.brief().flatMap(MessageContext::seed).orElseThrow();
    SessionEvent[] events =
        SessionCheckpoint.toEvents(
            SessionCheckpoint.at(dependencies.services().journals(), from).orElseGet(Json::object),
            from,
            SessionOwners.RUN_PREFIX + message.run().id());
    decide(
        SessionDecider.advance(state(), queue.instant(), events),
        () -> queue.within(1, whileLoaded(() -> tell(message))));
  }

  /** Handles {@link SessionCommand.Interrupt}. */
  @SuppressWarnings("NullAway") // The simulator has no actors, and the loader never replies.
  public void interrupt(String by, Consumer<Heeded> replyTo) {
    begin(SessionCommand.Interrupt.class);
    afterActions(
        new SessionCommand.Interrupt(by, null),
        () -> {
          var waits = new WaitDecider(state());
          obey(waits.findInterruptRefusal(), () -> waits.interrupt(by, queue.instant()), replyTo);
        });
  }

  /** Handles {@link SessionCommand.Withdraw}, which is answered when the wait has ended. */
  public void withdraw(String waitId, String by, Consumer<Heeded> replyTo) {
    begin(SessionCommand.Withdraw.class);
    withdrawals.add(Map.entry(waitId, replyTo));
    onStoredDecision(new WaitWithdrawals(state()).request(waitId, by).stream().toList());
  }

  /** Handles {@link SessionCommand.Steer}. */
  public void steer(SessionEvent.Steered action, Consumer<Heeded> replyTo) {
    begin(SessionCommand.Steer.class);
    obey(
        MailboxOperations.findRefusal(state(), action),
        () -> MailboxOperations.applyAction(state(), action, queue.instant()),
        replyTo);
  }

  /** Handles a {@link SessionCommand.Continue} that goes back to before the last message. */
  public void rewind(String by, Consumer<Heeded> replyTo) {
    begin(SessionCommand.Continue.class);
    String last = newestTurn().orElse("");
    var from = new MessageContext.MessageRef(id, MessageContext.MessageRef.BEFORE + last);
    Optional<JsonNode> checkpoint = SessionCheckpoint.at(dependencies.services().journals(), from);
    obey(
        checkpoint.isEmpty()
            ? Optional.of(new Refusal.NotFound("There is no earlier message."))
            : MailboxOperations.findRefusal(state(), id),
        () ->
            SessionDecider.advance(
                state(),
                queue.instant(),
                SessionCheckpoint.toEvents(checkpoint.orElseThrow(), from, by)),
        replyTo);
  }

  /** Returns the key of the last message. */
  public Optional<String> newestTurn() {
    return messages().reduce((_, later) -> later).map(SessionEvent::key);
  }

  public boolean hasMessageOf(String run) {
    return messages().anyMatch(it -> it.run().id().equals(run));
  }

  private Stream<SessionEvent.MessageReceived> messages() {
    return rows().stream()
        .flatMap(it -> it.batch().facts().stream())
        .filter(SessionEvent.MessageReceived.class::isInstance)
        .map(SessionEvent.MessageReceived.class::cast);
  }

  public boolean isPaused() {
    return state().paused();
  }

  /** Returns the waits of the stored state, without waking the entity. */
  public List<SessionWait> waits() {
    return state().waits();
  }

  /** Returns the keys of the messages that have no answer yet. */
  public List<String> openMessages() {
    return state().open().stream().map(AgentExchange::key).toList();
  }

  private void begin(Class<? extends SessionCommand> command) {
    load();
    queue.count(command);
  }

  private void obey(
      Optional<Refusal> refusal,
      Supplier<SessionDecider.Decision> decision,
      Consumer<Heeded> replyTo) {
    decide(
        refusal.isPresent() ? SessionDecider.Decision.NOTHING : decision.get(),
        () -> replyTo.accept(new Heeded(refusal)));
  }

  private void decide(SessionDecider.Decision decision) {
    decide(decision, () -> {});
  }

  private void decide(SessionDecider.Decision decision, Runnable reply) {
    if (decision.events().isEmpty()) {
      decision.effects().forEach(this::execute);
      reply.run();
      return;
    }
    Instant now = queue.instant();
    SessionState decided = decision.after().orElseThrow();
    List<JournalRow<SessionEventBatch>> written = new ArrayList<>();
    SessionState after = state();
    for (List<SessionEvent> events : SessionJournalWriter.byRow(decision.events())) {
      SessionEventBatch batch = SessionJournalWriter.batch(events, decided, now);
      written.add(
          JournalRow.of(decided.withDefinitionOnce(batch, rows().size() + written.size() + 1)));
      decided = decided.withLastRow(written.getLast());
      after = after.after(written.getLast());
    }
    if (!after.equals(decided)) {
      throw new AssertionError("The decided state of " + this + " differs from that of its rows.");
    }
    persist(
        written,
        after,
        () -> {
          onStoredDecision(decision.effects());
          reply.run();
        });
  }

  private void onStoredDecision(List<SessionEffect> effects) {
    effects.forEach(this::execute);
    withdrawals.removeIf(
        it -> {
          Optional<Heeded> answer = new WaitWithdrawals(state()).answer(it.getKey());
          answer.ifPresent(it.getValue());
          return answer.isPresent();
        });
  }

  private void execute(SessionEffect effect) {
    SessionState state = state();
    switch (effect) {
      case SessionEffect.CallModel it -> models.orElseThrow().start(it.key(), it.call());
      case SessionEffect.CancelModelCall it -> models.orElseThrow().cancel(it.key());
      case SessionEffect.StopModelCall it -> models.orElseThrow().interrupt(it.key(), it.call());
      case SessionEffect.RequestTool it ->
          cluster.tell(
              it.run(),
              new SessionEffectExecutor.ToolRequestBuilder(dependencies, state, it, 512).build());
      case SessionEffect.SendReply it -> cluster.tell(it.run(), SessionGuardrails.toPerformed(it));
      case SessionEffect.Withdraw it ->
          cluster.tell(it.run(), new RunCommand.Withdraw(it.waitId(), it.by()));
      case SessionEffect.StoreReply(String key) -> {
        Outcome outcome =
            dependencies
                .replyRecorder()
                .store(id, state.open(key).orElseThrow(), state.shownHistory().sensitive());
        queue.within(
            10,
            whileLoaded(
                () -> decide(SessionDecider.replyStored(state(), key, outcome, queue.instant()))));
      }
    }
  }

  Runnable inThisIncarnation(Runnable action) {
    return whileLoaded(action);
  }

  @Override
  protected void onRecovered() {
    notices = new NoticeOrder();
    awaitingLoad.clear();
    withdrawals.clear();
    models = Optional.of(new SimulatedModelCaller(cluster, this, dependencies));
    if (state().inProgress().findAny().isPresent()) {
      queue.within(1, whileLoaded(() -> tell(WAKE)));
    }
  }

  @Override
  protected List<?> eventsOf(SessionEventBatch batch) {
    return batch.facts();
  }

  @Override
  protected SessionState apply(SessionState before, JournalRow<SessionEventBatch> row) {
    return before.after(row);
  }

  @Override
  protected Object toSnapshot(SessionState current) {
    return current;
  }

  @Override
  protected SessionState fromSnapshot(Object stored) {
    return (SessionState) stored;
  }

  @Override
  protected Optional<Instant> dueAfter(SessionEventBatch batch) {
    return Optional.of(batch.at().plus(BUSY_WAKE_DELAY)).filter(_ -> batch.busy());
  }

  @Override
  protected void sendWake(long seenAt) {
    cluster.tell(id, new SessionCommand.Wake(seenAt));
  }

  @Override
  public String toString() {
    return "session " + id.agent() + "/" + id.session();
  }
}
