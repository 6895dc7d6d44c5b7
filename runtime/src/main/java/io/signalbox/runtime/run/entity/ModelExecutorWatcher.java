package io.signalbox.runtime.run.entity;

import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunCommand.GoOn.Executing;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Watches the executors of the model calls that a run brought along from another node. If one of
 * them dies, its calls are repeated at once instead of when their long leases expire.
 *
 * <p>Any message can start a run on its new node, so the run may recover before its handover has
 * arrived. A model call whose executor is not known yet is therefore <em>awaited</em> for a while,
 * because repeating it would break its stream. Not thread-safe.
 */
final class ModelExecutorWatcher {
  private final ActorContext<RunCommand> context;
  private final ActorRef<Perform> localExecutor;
  private final Map<String, Executing> elsewhere = new HashMap<>();
  private final Map<String, Integer> awaitedAttempts = new HashMap<>();

  ModelExecutorWatcher(ActorContext<RunCommand> context, ActorRef<Perform> localExecutor) {
    this.context = context;
    this.localExecutor = localExecutor;
  }

  /** Awaits the run's model calls, except those that are known to be in flight. */
  void awaitHandover(RunState state, Set<String> inFlight) {
    awaitedAttempts.clear();
    sentModelCalls(state)
        .filter(it -> !inFlight.contains(it.key()))
        .forEach(it -> awaitedAttempts.put(it.key(), it.attempt()));
  }

  /** Returns the keys of the calls that no handover has named yet. */
  Set<String> awaitedKeys(RunState state) {
    return awaited(state).map(Executing::key).collect(Collectors.toUnmodifiableSet());
  }

  /** Stops waiting, and returns an unknown outcome for each call that is still awaited. */
  List<RunCommand.Performed> onHandoverOverdue(RunState state) {
    List<RunCommand.Performed> outcomes = unknownOutcomes(awaited(state));
    awaitedAttempts.clear();
    return outcomes;
  }

  private Stream<Executing> awaited(RunState state) {
    return sentModelCalls(state)
        .filter(it -> Objects.equals(awaitedAttempts.get(it.key()), it.attempt()));
  }

  void onHandover(RunCommand.GoOn handover) {
    handover.underWay().forEach(awaitedAttempts::remove);
    for (Executing call : handover.models().orElse(List.of())) {
      elsewhere.put(call.key(), call);
      context.watchWith(call.executor(), new InternalRunCommand.ExecutorLost(call.executor()));
    }
  }

  /** Returns the run's model calls with these keys, each with its executor. */
  List<Executing> executing(RunState state, Set<String> keys) {
    return sentModelCalls(state).filter(it -> keys.contains(it.key())).toList();
  }

  /** Returns an unknown outcome for each call that the lost executor has not answered. */
  List<RunCommand.Performed> onLost(RunState state, ActorRef<Perform> executor) {
    return unknownOutcomes(sentModelCalls(state).filter(it -> it.executor().equals(executor)));
  }

  private static List<RunCommand.Performed> unknownOutcomes(Stream<Executing> calls) {
    Outcome lost =
        new Outcome.Unknown("the gateway stopped while the call was in flight")
            .withCode(ErrorCode.NODE_LOST);
    return calls
        .map(it -> new RunCommand.Performed(it.key(), it.attempt(), lost, Optional.empty()))
        .toList();
  }

  private Stream<Executing> sentModelCalls(RunState state) {
    return state.live().values().stream()
        .map(TaskExecution::work)
        .flatMap(
            work ->
                work instanceof TaskState.Calling call
                        && call.kind() == CallKind.MODEL
                        && call.stage() == TaskState.Stage.SENT
                    ? Stream.of(withExecutor(call))
                    : Stream.empty());
  }

  private Executing withExecutor(TaskState.Calling call) {
    return Optional.ofNullable(elsewhere.get(call.key()))
        .filter(it -> it.attempt() == call.attempt())
        .orElseGet(() -> new Executing(call.key(), call.attempt(), localExecutor));
  }
}
