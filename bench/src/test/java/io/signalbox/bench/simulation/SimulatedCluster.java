package io.signalbox.bench.simulation;

import io.signalbox.agents.model.call.ModelCallServices;
import io.signalbox.agents.model.call.TokenEstimateSettings;
import io.signalbox.agents.model.pipeline.CachedPromptTracker;
import io.signalbox.agents.model.pipeline.ModelPipeline;
import io.signalbox.agents.model.provider.ModelPriceTable;
import io.signalbox.agents.model.provider.SimulatedProvider;
import io.signalbox.agents.model.routing.ModelFallbackRouter;
import io.signalbox.agents.session.SessionDependencies;
import io.signalbox.agents.session.SessionReplayCache;
import io.signalbox.agents.session.SessionSettings;
import io.signalbox.agents.session.SimulatedSession;
import io.signalbox.agents.tool.quota.QuotaAccounting;
import io.signalbox.agents.tool.quota.QuotaTimeouts;
import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.HistorySetup;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.Violation;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SharedAgentServices;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.runtime.conversation.SimulatedConversations;
import io.signalbox.runtime.event.SimulatedEventRouter;
import io.signalbox.runtime.quota.SimulatedQuota;
import io.signalbox.runtime.run.entity.SimulatedRun;
import io.signalbox.runtime.run.lock.KeyQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The nodes of one simulated gateway, with its entities and the services that they share. */
public final class SimulatedCluster {
  static final String TENANT = "default";

  private static final SessionSettings SESSIONS =
      new SessionSettings(
          100,
          Duration.ofMinutes(2),
          Duration.ofMinutes(5),
          3,
          Duration.ofSeconds(1),
          Duration.ofSeconds(30));
  private static final QuotaTimeouts QUOTA_TIMEOUTS =
      new QuotaTimeouts(Duration.ofSeconds(5), Duration.ofSeconds(30), 1);
  private static final ModelPriceTable PRICES = new ModelPriceTable(Map.of());

  public final EventQueue queue;
  public final SimulatedProvider provider;
  public final SimulatedActions actions = new SimulatedActions(this);
  public final SimulatedEventRouter events = new SimulatedEventRouter(this);
  public final Map<String, KeyQueue> keyQueues = new HashMap<>();
  public final Set<String> announcedRuns = new HashSet<>();
  final SimulatedCatalog catalog;
  final List<ModelCallRecord> callLog = new ArrayList<>();

  final List<SimulatedExecutor.ServedCall> served = new ArrayList<>();
  final List<Consumer<DecidedInput>> observers = new ArrayList<>();
  final RequestRule requests = new RequestRule(this);
  final Set<Integer> disturbed = new HashSet<>();
  final Set<String> editors = new HashSet<>();
  final Set<Evidence.Answer> answers = new HashSet<>();

  /** The violations that only the inside of the gateway shows. */
  final List<Violation> violations = new ArrayList<>();

  private final Map<String, SimulatedRun> runs = new LinkedHashMap<>();
  private final Map<SessionId, SimulatedSession> sessions = new LinkedHashMap<>();
  private final List<Runnable> pollers = new ArrayList<>();
  private final SimulatedConversations conversations = new SimulatedConversations(this);
  private final SessionDependencies dependencies;
  private final SimulatedExecutor executor;
  private final int[] kills;
  private long numbers;

  @SuppressWarnings("NullAway") // Memory and replays are not simulated.
  SimulatedCluster(EventQueue queue, OutsideWorld world, boolean hasSafeDefaults) {
    this.queue = queue;
    this.catalog = new SimulatedCatalog(hasSafeDefaults);
    this.kills = new int[1 + queue.nextInt(3)];
    this.provider = new SimulatedProvider(world);
    world.resources().definitions().forEach(catalog::put);
    String lead = world.resources().principal(HistorySetup.LEAD);
    catalog.deploy(world.resources().notesWorkflow(), catalog.authenticate(lead, Set.of()));
    var quotas = new QuotaAccounting(new SimulatedQuota(this), QUOTA_TIMEOUTS, queue);
    var storage = new SimulatedStorage(this);
    var pipeline =
        new ModelPipeline(
            _ -> CompletableFuture.completedFuture(rules().forModelCalls(false)),
            quotas,
            PRICES,
            new ModelFallbackRouter(queue),
            (attempts, _) -> callLog.addAll(attempts),
            queue,
            new CachedPromptTracker());
    this.dependencies =
        new SessionDependencies(
            SESSIONS,
            provider,
            new ModelCallServices(
                pipeline, new TokenEstimateSettings(2, 8, 0, 0), null, SESSIONS.modelTimeout()),
            this::tell,
            SimulatedGuardrails.EXECUTOR.enforcer(),
            storage,
            new SharedAgentServices(
                conversations,
                storage,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                actions),
            new SessionReplayCache(),
            32 << 20);
    this.executor = new SimulatedExecutor(this, world, quotas, conversations);
  }

  public TenantRules rules() {
    return catalog.rules();
  }

  public WorkflowDefinition definition(String digest) {
    return catalog.byDigest(digest);
  }

  public Optional<WorkflowDefinition> findWorkflow(String namespace, String name) {
    return catalog.findWorkflow(namespace, name);
  }

  public Optional<WorkflowDefinition> findWorkflow(String namespace, String name, String version) {
    return version.equals("latest")
        ? findWorkflow(namespace, name)
        : catalog.findWorkflow(new WorkflowRef(namespace, name, version));
  }

  /** Returns the entity of a run, which need not have started. */
  public SimulatedRun run(String id) {
    return runs.computeIfAbsent(id, _ -> new SimulatedRun(this, new RunId(TENANT, id)));
  }

  public SimulatedSession session(SessionId id) {
    return sessions.computeIfAbsent(id, _ -> new SimulatedSession(this, id, dependencies));
  }

  /** Returns the runs that have started, oldest first. */
  List<SimulatedRun> runs() {
    return runs.values().stream().filter(it -> !it.rows().isEmpty()).toList();
  }

  /** An approval, and the run that waits for it. */
  record OpenApproval(SimulatedRun run, ApprovalView approval) {

    RunInput.Decided vote(Principal voter, boolean approves) {
      return new RunInput.Decided(
          approval.id(),
          approves ? "approve" : "reject",
          voter,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.of(approval.requestedAt()));
    }
  }

  List<OpenApproval> openApprovals() {
    List<OpenApproval> all = new ArrayList<>();
    for (SimulatedRun run : runs()) {
      for (TaskExecution execution : run.state().live().values()) {
        if (execution.work() instanceof TaskState.Approving work) {
          all.add(new OpenApproval(run, work.approval()));
        }
      }
    }
    all.sort(Comparator.comparing(it -> it.approval().id()));
    return all;
  }

  List<SimulatedSession> sessions() {
    return sessions.values().stream().filter(it -> !it.rows().isEmpty()).toList();
  }

  public void tell(RunId run, RunCommand command) {
    queue.send(command, () -> run(run.id()).tell(command));
  }

  public void tell(SessionId session, SessionCommand command) {
    queue.send(command, () -> session(session).tell(command));
  }

  /** Lets a theme's own service answer the calls of a tool, which must not have a probe. */
  void serve(String tool, Function<Perform, OutsideWorld.ServiceAnswer> service) {
    executor.services.put(tool, service);
  }

  void serveProbes(String tool, Function<Perform, OutsideWorld.ServiceAnswer> probe) {
    executor.probes.put(tool, probe);
  }

  public void perform(SimulatedRun run, Perform call) {
    executor.perform(run, call);
  }

  /** Notes the service's answer in an input that a run has decided, once any events are stored. */
  public void onDecided(RunId run, RunInput input) {
    if (input instanceof RunInput.Performed it) {
      served.stream()
          .filter(
              one ->
                  one.call().run().equals(run)
                      && one.call().key().equals(it.key())
                      && one.call().attempt() == it.attempt())
          .flatMap(one -> one.finalAnswer().stream())
          .forEach(answers::add);
    }
  }

  /** Passes a decision to the rules that follow each one. */
  public void observe(DecidedInput decided) {
    if (decided.input() instanceof RunInput.Decided vote
        && vote.arguments().isPresent()
        && decided.refusal().isEmpty()) {
      editors.add(vote.by().id());
    }
    requests.read(decided);
    observers.forEach(it -> it.accept(decided));
  }

  /** Notes that a fault may keep the work of the run's caller from being done. */
  public void markDisturbed(SimulatedRun run) {
    String owner = run.state().startInfo().owner().principal();
    if (owner.contains("caller")) {
      disturbed.add(SimulatedGateway.callerOf(owner));
    }
  }

  /** Reports a row after which a kill would leave work undone, even if no kill follows. */
  public void reportMissingWakeUp(SimulatedRun run, RunEventBatch batch) {

    violations.add(
        new Violation(
            Violation.Rule.NOTHING_LOST,
            "work-without-wake-up",
            "The %s has work left after [%s], but nothing would wake it in time."
                .formatted(run, SimulationStory.describe(batch.facts()))));
  }

  /** Returns a number that no earlier call has returned. */
  public long nextNumber() {
    return ++numbers;
  }

  /** Runs a poll within its interval after the rules have next changed. */
  public void afterNextRuleChange(Duration interval, Runnable poll) {
    pollers.add(() -> queue.within((int) interval.toMillis(), poll));
  }

  void changeRules(Consumer<SimulatedCatalog> change) {
    change.accept(catalog);
    pollers.forEach(Runnable::run);
    pollers.clear();
  }

  int chooseNode() {
    return queue.nextInt(kills.length);
  }

  /** Ends the node's entities and calls. Each entity recovers at its next message. */
  void kill(int node) {
    kills[node]++;
    entities()
        .filter(it -> it.node == node)
        .forEach(
            it -> {
              it.unload();
              it.onNodeKilled();
            });
    queue.within(10_000, this::sweep);
  }

  /**
   * Returns an action that kills all nodes and puts back the journals, actions and conversations as
   * they are now. Budgets, key queues and the events' inbox are not put back.
   */
  Runnable backUp() {
    Map<SimulatedEntity<?, ?>, Runnable> stored = new HashMap<>();
    entities().forEach(it -> stored.put(it, it.backUp()));
    List<Runnable> tables = List.of(actions.backUp(), conversations.backUp());
    return () -> {
      queue.dropMessages();
      IntStream.range(0, kills.length).forEach(this::kill);
      entities().forEach(it -> stored.getOrDefault(it, it::clear).run());
      tables.forEach(Runnable::run);
    };
  }

  /** Returns an action that does nothing once the node has been killed. */
  Runnable whileAlive(int node, Runnable action) {
    int before = kills[node];
    return () -> {
      if (kills[node] == before) {
        action.run();
      }
    };
  }

  /** Pings every entity that is in the wake-up table. */
  void sweep() {
    entities().forEach(SimulatedEntity::sweep);
  }

  private Stream<SimulatedEntity<?, ?>> entities() {
    return Stream.concat(
        List.copyOf(runs.values()).stream(), List.copyOf(sessions.values()).stream());
  }
}
