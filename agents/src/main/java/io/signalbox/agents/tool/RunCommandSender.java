package io.signalbox.agents.tool;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.support.cluster.UnjournalledCalls;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/** Sends a command to the run that requested a call, on whichever node the run now lives. */
@FunctionalInterface
public interface RunCommandSender {
  void tell(RunId run, RunCommand command);

  /** Returns a sender that uses cluster sharding, or another node once this node is leaving. */
  static RunCommandSender sharded(ActorSystem<?> system) {
    var sharding = ClusterSharding.get(system);
    var unjournalled = UnjournalledCalls.of(Adapter.toClassic(system));
    RunCommandSender delegate =
        ShutdownAwareRunClient.wrap(
            (run, command) -> sharding.entityRefFor(RunCommand.KEY, run.text()).tell(command),
            system);
    return (run, command) -> {
      if (command instanceof RunCommand.Performed performed) {
        unjournalled.record(run, performed);
      }
      delegate.tell(run, command);
    };
  }
}
