package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunCommand.GoOn.Executing;
import io.signalbox.runtime.run.interpreter.RunInput;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Watches the executors of the model calls that a run brought along from another node. If one of
 * them dies, its calls are repeated at once instead of when their long leases expire. Not
 * thread-safe.
 */
final class ModelExecutorWatcher {
  private final ActorContext<RunCommand> context;
  private final ActorRef<Perform> localExecutor;
  private final Map<String, Executing> elsewhere = new HashMap<>();

  ModelExecutorWatcher(ActorContext<RunCommand> context, ActorRef<Perform> localExecutor) {
    this.context = context;
    this.localExecutor = localExecutor;
  }

  void watch(List<Executing> calls) {
    for (Executing call : calls) {
      elsewhere.put(call.key(), call);
      context.watchWith(call.executor(), new InternalRunCommand.ExecutorLost(call.executor()));
    }
  }

  /** Returns the run's model calls with these keys, each with its executor. */
  List<Executing> executing(RunState state, Set<String> keys) {
    return sentModelCalls(state).filter(it -> keys.contains(it.key())).toList();
  }

  /** Returns an unknown outcome for each call that the lost executor has not answered. */
  List<RunInput> onLost(RunState state, ActorRef<Perform> executor) {
    return sentModelCalls(state)
        .filter(it -> it.executor().equals(executor))
        .<RunInput>map(
            it ->
                new RunInput.Performed(
                    it.key(),
                    it.attempt(),
                    new Outcome.Unknown("the gateway stopped while the call was in flight")
                        .withCode(ErrorCode.NODE_LOST),
                    Optional.empty()))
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
