package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.NodeRole;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * Moves a busy run off a leaving node. The run sends itself a message that arrives at its new node,
 * so that it continues at once and its in-flight calls do not become unknown.
 */
final class RunHandover {
  private RunHandover() {}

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
    if (hasOtherRuntimeNode(system)) {
      var next = ClusterSharding.get(system).entityRefFor(RunCommand.KEY, run.text());
      next.tell(handover);
      outcomes.forEach(next::tell);
    }
  }

  /** Without another node, the message would keep this node from leaving. */
  private static boolean hasOtherRuntimeNode(ActorSystem<?> system) {
    Cluster cluster = Cluster.get(system);
    for (var member : cluster.state().getMembers()) {
      if (member.status().equals(MemberStatus.up())
          && member.hasRole(NodeRole.RUNTIME.text())
          && !member.uniqueAddress().equals(cluster.selfMember().uniqueAddress())) {
        return true;
      }
    }
    return false;
  }

  /** Returns the keys of the calls that are being executed and whose lease has not expired. */
  static Set<String> inFlightKeys(RunState state, Instant now) {
    Set<String> keys = new HashSet<>();
    for (TaskExecution execution : state.live().values()) {
      if (execution.work() instanceof TaskState.Calling call
          && !call.kind().durable()
          && call.stage() != TaskState.Stage.ASKING
          && call.leaseUntil().isAfter(now)) {
        keys.add(call.key());
      }
    }
    return keys;
  }
}
