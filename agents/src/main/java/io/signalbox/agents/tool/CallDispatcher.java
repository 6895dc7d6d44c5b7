package io.signalbox.agents.tool;

import io.signalbox.agents.guardrail.enforcement.GuardedCallExecutor;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer;
import io.signalbox.agents.tool.mcp.McpConnectionPool;
import io.signalbox.agents.tool.quota.QuotaAccounting;
import io.signalbox.agents.tool.resilience.ToolCircuitBreakers;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.agent.WaitAnswer;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.support.cluster.CancellationSignal;
import io.signalbox.protocol.support.cluster.UnjournalledCalls;
import io.signalbox.protocol.support.concurrent.FairConcurrencyLimiter;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.trace.Traces;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * Executes outbound calls, each on its own virtual thread, up to a concurrency limit. The outcome
 * of each call is reported to its run exactly once, unless this node fails first.
 */
public final class CallDispatcher extends AbstractBehavior<Perform> {
  private static final Duration RETRY_AFTER = Duration.ofSeconds(2);

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Services node;
  private final ToolExecutorRegistry executors;
  private final GuardedCallExecutor guardedCalls;
  private final UnjournalledCalls unjournalled;
  private final CopyFreeze copyFreeze;

  /**
   * The services with which a node executes calls.
   *
   * @param clusterExecutor the executor for tools that need the cluster: the gateway's own tools
   *     and connector tools
   * @param models executes model calls, applying its own guardrails, budgets and concurrency limit,
   *     and reports their outcomes
   * @param inlineExecutor may use this dispatcher's executors until the dispatcher stops
   * @param permits holds one permit for each call in flight
   */
  public record Services(
      ToolSettings settings,
      McpConnectionPool servers,
      ToolExecutor clusterExecutor,
      BiConsumer<Perform, Consumer<RunCommand.Performed>> models,
      RunCommandSender runs,
      QuotaAccounting accounts,
      GuardrailEnforcer guardrails,
      ToolCircuitBreakers circuitBreakers,
      InlineExecutor inlineExecutor,
      FairConcurrencyLimiter permits) {}

  private CallDispatcher(ActorContext<Perform> context, Services node) {
    super(context);
    this.node = node;
    this.executors =
        new ToolExecutorRegistry(
            node.settings(), node.servers(), node.clusterExecutor(), NodeClock.SOURCE);
    executors.warmUp();
    node.inlineExecutor().setExecutors(Optional.of(executors));
    this.guardedCalls = new GuardedCallExecutor(node.guardrails());
    this.copyFreeze = CopyFreeze.of(context.getSystem());
    this.unjournalled = UnjournalledCalls.of(Adapter.toClassic(context.getSystem()));
  }

  public static Behavior<Perform> create(Services node) {
    return Behaviors.setup(context -> new CallDispatcher(context, node));
  }

  /** Returns the definitions of the tools that ship with the gateway. */
  public static List<ToolDefinition> builtins(ToolSettings settings) {
    try (var executors = ToolExecutorRegistry.open(settings, NodeClock.SOURCE)) {
      return executors.builtins();
    }
  }

  @Override
  public Receive<Perform> createReceive() {
    return newReceiveBuilder()
        .onMessage(Perform.class, this::dispatch)
        .onSignal(PreRestart.class, _ -> stop())
        .onSignal(PostStop.class, _ -> stop())
        .build();
  }

  private Behavior<Perform> dispatch(Perform call) {
    if (copyFreeze.isFrozen()) {
      // An ordinary freeze lets begun work finish, but on a copy that work is the original's.
      var self = getContext().getSelf();
      copyFreeze.whenLifted(() -> self.tell(call));
      return this;
    }
    if (call.kind() == CallKind.MODEL) {
      threads.execute(
          () -> node.models().accept(call, performed -> reportOutcome(call, performed)));
      return this;
    }
    Optional<Outcome> inlineOutcome = node.inlineExecutor().apply(call);
    if (inlineOutcome.isPresent()) {
      reportOutcome(call, inlineOutcome.get());
      return this;
    }
    // The probe of a cancelled run's call is not cancelled with it.
    boolean sends = call.mode() == Perform.Mode.SEND;
    CancellationSignal signal =
        sends ? unjournalled.cancellation(call.run()) : new CancellationSignal();
    Runnable task =
        () -> {
          try (var _ = Traces.enter(call.run(), call.trace())) {
            reportOutcome(
                call, signal.bind(() -> guardedCalls.execute(call, this::executeWithinBudget)));
          } finally {
            node.permits().release().filter(_ -> !threads.isShutdown()).ifPresent(threads::execute);
          }
        };
    switch (node.permits().acquire(call.run().tenant(), task)) {
      case GRANTED -> threads.execute(task);
      case QUEUED -> {} // The call starts when another call releases its permit.
      case REJECTED -> reportOutcome(call, overloaded());
    }
    return this;
  }

  /**
   * A call that the circuit breaker rejects was certainly not sent, so its reservation returns to
   * the budgets.
   */
  private Outcome executeWithinBudget(Perform call) {
    if (CancellationSignal.current().isCancelled()) {
      return new Outcome.Failed(
              "runtime", 409, "The run was cancelled before the call was sent.", Optional.empty())
          .withCode(ErrorCode.RUN_CANCELLED);
    }
    return node.accounts()
        .executeWithinQuota(
            call,
            () ->
                call.tool().filter(ClientTool::runsInClient).isPresent()
                        || call.hasToolOfKind(LocalToolCall.KIND)
                    ? relayToClient(call)
                    : node.circuitBreakers().execute(call, () -> executors.execute(call)));
  }

  private void reportOutcome(Perform call, Outcome outcome) {
    reportOutcome(call, new RunCommand.Performed(call.key(), call.attempt(), outcome));
  }

  /**
   * Notifies the quota entity before the run. Otherwise the entity might release the reservation of
   * the next attempt.
   */
  private void reportOutcome(Perform call, RunCommand.Performed performed) {
    node.accounts().release(call);
    node.runs().tell(call.run(), performed);
  }

  private static Outcome overloaded() {
    String detail =
        "This node has too many calls in flight. Retry in " + RETRY_AFTER.toSeconds() + " s.";
    return new Outcome.Failed("communication", 503, detail, Optional.of(RETRY_AFTER))
        .withCode(ErrorCode.OVERLOADED);
  }

  private Behavior<Perform> stop() {
    threads.shutdownNow();
    node.inlineExecutor().setExecutors(Optional.empty());
    executors.close();
    return this;
  }

  /**
   * Stands in for the executor of a client tool or an action, so that guardrails see its arguments
   * and its result. It returns the checked arguments to the run, or the client's answer as the
   * call's outcome, and sends nothing.
   */
  private static Outcome relayToClient(Perform call) {
    if (call.carriesReport()) {
      return Json.fromTree(call.arguments(), Outcome.class);
    }
    return !call.hasToolOfKind(ClientTool.ANSWER_KIND)
        ? ClientTool.handOver(call.arguments())
        : WaitAnswer.parse(JsonFieldReader.of(call.arguments())).outcome().orElseThrow();
  }
}
