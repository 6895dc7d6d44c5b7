package io.signalbox.runtime.run.entity;

import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.NodeRole;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunCommand;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Moves a busy run off a leaving node. The run sends itself a message that arrives at its new node,
 * so that it continues at once and its in-flight calls do not become unknown.
 */
final class RunHandover {
  /**
   * How long a recovered run waits for a handover before it repeats a model call. It exceeds the
   * pause after which a node counts as unreachable by default.
   */
  static final Duration MAX_DELAY = Duration.ofSeconds(3);

  /** Returns whether the cluster has another node from which a run may have moved here. */
  static boolean isPossible(ActorSystem<?> system) {
    return otherRuntimeNodes(system).findAny().isPresent();
  }

  /**
   * Sends the handover messages.
   *
   * @param outcomes the outcomes that are not yet in the journal
   */
  static void continueElsewhere(
      ActorSystem<?> system,
      RunId run,
      RunCommand.GoOn handover,
      List<RunCommand.Performed> outcomes) {
    if (hasNextNode(system)) {
      var next = ClusterSharding.get(system).entityRefFor(RunCommand.KEY, run.text());
      next.tell(handover);
      outcomes.forEach(next::tell);
    }
  }

  /** On the last node, the message would delay the shutdown. */
  private static boolean hasNextNode(ActorSystem<?> system) {
    return CoordinatedShutdown.get(system).getShutdownReason().isEmpty()
        || otherRuntimeNodes(system).anyMatch(it -> it.status().equals(MemberStatus.up()));
  }

  private static Stream<Member> otherRuntimeNodes(ActorSystem<?> system) {
    Cluster cluster = Cluster.get(system);
    return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
        .filter(it -> it.hasRole(NodeRole.RUNTIME.text()))
        .filter(it -> !it.uniqueAddress().equals(cluster.selfMember().uniqueAddress()));
  }

  /** Returns the keys of the calls whose current attempt has one of these outcomes. */
  static Set<String> answeredKeys(RunState state, List<RunCommand.Performed> outcomes) {
    Map<String, Integer> answeredAttempts = new HashMap<>();
    outcomes.forEach(it -> answeredAttempts.put(it.key(), it.attempt()));
    Set<String> keys = new HashSet<>();
    for (TaskExecution execution : state.live().values()) {
      if (execution.work().sentCall() instanceof TaskState.Calling call
          && Objects.equals(answeredAttempts.get(call.key()), call.attempt())) {
        keys.add(call.key());
      }
    }
    return keys;
  }

  /** Returns the keys of the calls that are being executed and whose lease has not expired. */
  static Set<String> inFlightKeys(RunState state, Instant now) {
    Set<String> keys = new HashSet<>();
    for (TaskExecution execution : state.live().values()) {
      if (execution.work().sentCall() instanceof TaskState.Calling call
          && !call.kind().durable()
          && call.stage() != TaskState.Stage.ASKING
          && call.leaseUntil().isAfter(now)) {
        keys.add(call.key());
      }
    }
    return keys;
  }
}
