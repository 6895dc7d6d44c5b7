package io.signalbox.runtime.run.entity;

import com.google.common.collect.Sets;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.support.cluster.UnjournalledCalls;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Keeps a run's calls in flight, and their outcomes that are not yet in the journal, across a
 * restart of its entity or a move to another node. Only a call that it cannot account for gets an
 * unknown outcome. Not thread-safe.
 */
final class InFlightCallTracker {
  private static final String HANDOVER_TIMER = "handover";

  private final RunId run;
  private final RunDependencies dependencies;
  private final ActorContext<RunCommand> context;
  private final TimerScheduler<RunCommand> timers;
  private final RunInputQueue queue;
  private final UnjournalledCalls.RunCalls unjournalled;
  private final ModelExecutorWatcher executors;
  private boolean handedOver;

  InFlightCallTracker(
      RunId run,
      RunDependencies dependencies,
      ActorContext<RunCommand> context,
      TimerScheduler<RunCommand> timers,
      RunInputQueue queue,
      UnjournalledCalls.RunCalls unjournalled) {
    this.run = run;
    this.dependencies = dependencies;
    this.context = context;
    this.timers = timers;
    this.queue = queue;
    this.unjournalled = unjournalled;
    this.executors = new ModelExecutorWatcher(context, dependencies.callDispatcher());
  }

  /** Queues the outcomes that this node knows, and then the recovery of all other calls. */
  void onRecovered(RunState state) {
    unjournalled.outcomes().forEach(it -> queue.add(RunInputMapper.toInput(it)));
    awaitHandover(state);
    queue.add(recovery(state));
  }

  private void awaitHandover(RunState state) {
    if (RunHandover.isPossible(context.getSystem())) {
      executors.awaitHandover(state, unjournalled.inFlight());
    }
    if (!executors.awaitedKeys(state).isEmpty()) {
      timers.startSingleTimer(
          HANDOVER_TIMER, new InternalRunCommand.HandoverOverdue(), RunHandover.MAX_DELAY);
    }
  }

  /** Returns the input that settles every call except those in flight, answered or awaited. */
  private RunInput.Recovered recovery(RunState state) {
    Set<String> keys = new HashSet<>(unjournalled.inFlight());
    keys.addAll(RunHandover.answeredKeys(state, unjournalled.outcomes()));
    keys.addAll(executors.awaitedKeys(state));
    return new RunInput.Recovered(keys);
  }

  /** Records an outcome before it is queued. */
  void onOutcome(RunState state, RunCommand.Performed performed) {
    // An executor on another node cannot record its outcome here, and the run may move again.
    unjournalled.record(performed);
    if (queue.find(RunInput.Recovered.class).isPresent()) {
      queue.replaceRecovery(recovery(state));
    }
  }

  /** Forgets the outcomes among these inputs, because their batch has ended. */
  void markJournalled(List<RunInput> handled) {
    for (RunInput input : handled) {
      if (input instanceof RunInput.Performed pending) {
        unjournalled.markJournalled(pending.key(), pending.attempt());
      }
    }
  }

  /** Tells the executors once the run's cancellation is in the journal. */
  void signalIfCancelled(RunState state) {
    if (state.phase() instanceof RunPhase.Cancelled) {
      unjournalled.signalCancellation();
    }
  }

  /** Applies a handover before the in-flight calls are decided. */
  void onHandover(RunState state, RunCommand.GoOn handover) {
    executors.onHandover(handover);
    handover.underWay().forEach(unjournalled::markSent);
    queue.replaceRecovery(recovery(state));
  }

  void onHandoverOverdue(RunState state) {
    executors.onHandoverOverdue(state).forEach(this::onCallLost);
  }

  void onExecutorLost(RunState state, InternalRunCommand.ExecutorLost lost) {
    executors.onLost(state, lost.executor()).forEach(this::onCallLost);
  }

  /** Records the unknown outcome, so that a handover cannot name the call as still in flight. */
  private void onCallLost(RunCommand.Performed unknown) {
    unjournalled.recordIfUnanswered(unknown);
    queue.add(RunInputMapper.toInput(unknown));
  }

  /** Begins an orderly stop, and returns the outcomes that are not yet in the journal. */
  List<RunCommand.Performed> close() {
    handedOver = true;
    return unjournalled.close();
  }

  /**
   * Makes the run's next entity continue at once after an orderly stop.
   *
   * @param passivating whether the entity asked to be stopped, as opposed to its shard moving
   * @param remaining the result of {@link #close}
   */
  void continueAfterStop(
      RunState state, boolean passivating, List<RunCommand.Performed> remaining) {
    Set<String> inFlight =
        passivating || queue.find(RunInput.Recovered.class).isPresent()
            ? callsSentFromHere(state)
            : RunHandover.inFlightKeys(state, dependencies.clock().instant());
    handOver(state, Sets.difference(inFlight, executors.awaitedKeys(state)), remaining);
  }

  /**
   * A moving shard stops its entities by force after a few seconds. An entity that is waiting for
   * the journal has not seen its stop command by then, so it hands over its calls here.
   */
  void onStopped(RunState state) {
    List<RunCommand.Performed> remaining = unjournalled.close();
    if (!handedOver && !callsSentFromHere(state).isEmpty()) {
      // The write in progress may begin another attempt at an answered call, which is never sent.
      Set<String> unanswered = new HashSet<>(callsSentFromHere(state));
      remaining.forEach(it -> unanswered.remove(it.key()));
      handOver(state, unanswered, remaining);
    }
  }

  /** Returns the keys of the calls in flight that this entity has sent or has been handed. */
  Set<String> callsSentFromHere(RunState state) {
    Set<String> sent = unjournalled.inFlight();
    return sent.isEmpty()
        ? sent
        : Sets.intersection(sent, RunHandover.inFlightKeys(state, dependencies.clock().instant()));
  }

  private void handOver(RunState state, Set<String> inFlight, List<RunCommand.Performed> outcomes) {
    var goOn = new RunCommand.GoOn(inFlight, Optional.of(executors.executing(state, inFlight)));
    RunHandover.continueElsewhere(context.getSystem(), run, goOn, outcomes);
  }
}
