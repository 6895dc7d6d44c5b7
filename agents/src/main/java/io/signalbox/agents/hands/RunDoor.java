package io.signalbox.agents.hands;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.Unjournalled;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/** Sends a command to the run that requested a call, on whichever node the run now lives. */
@FunctionalInterface
public interface RunDoor {
  void tell(RunId run, RunCommand command);

  /** Returns a sender that uses cluster sharding, or another node once this node is leaving. */
  static RunDoor sharded(ActorSystem<?> system) {
    var sharding = ClusterSharding.get(system);
    var unjournalled = Unjournalled.of(Adapter.toClassic(system));
    RunDoor home =
        LeavingDoor.behind(
            (run, command) -> sharding.entityRefFor(RunCommand.KEY, run.text()).tell(command),
            system);
    return (run, command) -> {
      if (command instanceof RunCommand.Performed news) {
        unjournalled.note(run, news);
      }
      home.tell(run, command);
    };
  }
}
