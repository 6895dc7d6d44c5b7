package io.signalbox.protocol.audit;

import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;

/** Writes entries to the audit trail. Any module may call it from any thread. */
public final class Trail {
  private final ClusterSharding sharding;

  private Trail(ClusterSharding sharding) {
    this.sharding = sharding;
  }

  public static Trail of(ActorSystem<?> system) {
    return new Trail(ClusterSharding.get(system));
  }

  /**
   * Records an entry without waiting. Use it where the caller must not be delayed, as with
   * refusals.
   */
  public void tell(AuditNote note) {
    gate(note).tell(new GateCommand.Enter(id(), note, Optional.empty()));
  }

  /**
   * Records an entry and completes once it is stored. Use it for actions that are valid only when
   * recorded.
   */
  public CompletionStage<GateReply> write(AuditNote note, Duration patience) {
    String id = id();
    return gate(note).ask(to -> new GateCommand.Enter(id, note, Optional.of(to)), patience);
  }

  private EntityRef<GateCommand> gate(AuditNote note) {
    return sharding.entityRefFor(GateCommand.KEY, GateId.of(note).text());
  }

  private static String id() {
    return UUID.randomUUID().toString();
  }
}
