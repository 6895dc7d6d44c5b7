package io.signalbox.agents.session;

import io.signalbox.agents.model.call.HostedModelCall;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.session.SessionModelCaller.PromptLoader;
import io.signalbox.bench.simulation.SimulatedCluster;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.run.Usage;
import java.time.Duration;
import java.util.Optional;

/**
 * Stands in for {@link SessionModelCaller} during one incarnation of a session. The prompt, the
 * pipeline with its budgets and freezes, and the choice to retry are the real ones.
 */
final class SimulatedModelCaller {
  private final SimulatedCluster cluster;
  private final SimulatedSession session;
  private final SessionDependencies dependencies;
  private final SessionModelService service;
  private Optional<Call> pending = Optional.empty();
  private boolean hasInheritedCall;

  /** A call in flight, with what its provider has billed so far. */
  private static final class Call {
    final String key;
    final int number;
    Usage billed = Usage.NONE;

    Call(String key, int number) {
      this.key = key;
      this.number = number;
    }
  }

  SimulatedModelCaller(
      SimulatedCluster cluster, SimulatedSession session, SessionDependencies dependencies) {
    this.cluster = cluster;
    this.session = session;
    this.dependencies = dependencies;
    this.service =
        new SessionModelService(
            dependencies.model(), dependencies.modelCalls(), dependencies.settings());
    this.hasInheritedCall = session.state().active().isPresent();
  }

  boolean takeInheritedCall() {
    boolean inherited = hasInheritedCall && pending.isEmpty();
    hasInheritedCall &= !inherited;
    return inherited;
  }

  void start(String key, int number) {
    if (find(key, number).isEmpty() && session.state().active().isPresent()) {
      hasInheritedCall = false;
      Call call = new Call(key, number);
      pending = Optional.of(call);
      attempt(call, 1);
    }
  }

  void cancel(String key) {
    pending = pending.filter(it -> !it.key.equals(key));
  }

  void interrupt(String key, int number) {
    Optional<Call> stopped = find(key, number);
    ModelAnswer answer =
        SessionModelCaller.cutOff("", "", stopped.map(it -> it.billed).orElse(Usage.NONE));
    cluster.queue.within(
        20,
        stopped
            .map(it -> whilePending(it, () -> deliver(it, answer)))
            .orElseGet(
                () ->
                    session.inThisIncarnation(
                        () -> session.tell(new SessionCommand.ModelReplied(key, number, answer)))));
  }

  private Optional<Call> find(String key, int number) {
    return pending.filter(it -> it.key.equals(key) && it.number == number);
  }

  private void attempt(Call call, int attempt) {
    SessionState state = session.state();
    if (state.active().isEmpty()) {
      return;
    }
    AgentExchange exchange = state.active().get();
    var prompt = new PromptLoader(dependencies, state, exchange, Optional.empty());
    var redacted = prompt.load();
    ModelRequest request = redacted.request();
    ModelAnswer answer =
        prompt.complete(
            request,
            redacted
                .restorer()
                .apply(
                    new HostedModelCall(
                            dependencies.modelCalls(),
                            dependencies.model(),
                            call.key + "/" + cluster.nextNumber(),
                            exchange.received(),
                            request)
                        .execute()));
    call.billed = answer.usage();
    Optional<Duration> limitDelay = SessionModelService.limitDelay(answer);
    if (limitDelay.isPresent()) {
      // Only a change of the rules lifts a freeze, so the polls before it are left out.
      cluster.afterNextRuleChange(
          limitDelay.get(), whilePending(call, () -> attempt(call, attempt)));
      return;
    }
    int latency = cluster.queue.nextInt(request.agent().model().startsWith("a2a/") ? 5 : 150);
    cluster.queue.after(
        cluster.provider.lastDelay().plusMillis(latency),
        whilePending(call, () -> onAnswer(call, attempt, answer)));
  }

  private void onAnswer(Call call, int attempt, ModelAnswer answer) {
    if (service.shouldRetry(answer, attempt)) {
      cluster.queue.within(2_000, whilePending(call, () -> attempt(call, attempt + 1)));
    } else {
      deliver(call, answer);
    }
  }

  private void deliver(Call call, ModelAnswer answer) {
    pending = Optional.empty();
    session.tell(new SessionCommand.ModelReplied(call.key, call.number, answer));
  }

  private Runnable whilePending(Call call, Runnable action) {
    return session.inThisIncarnation(
        () -> {
          if (pending.equals(Optional.of(call))) {
            action.run();
          }
        });
  }
}
