package io.signalbox.protocol.audit;

import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;

/** Writes entries to the audit trail. Any module may call it from any thread. */
public final class AuditTrail {
  private final ClusterSharding sharding;

  private AuditTrail(ClusterSharding sharding) {
    this.sharding = sharding;
  }

  public static AuditTrail of(ActorSystem<?> system) {
    return new AuditTrail(ClusterSharding.get(system));
  }

  /**
   * Records an entry without waiting. Use it where the caller must not be delayed, as with
   * refusals.
   */
  public void record(AuditNote note) {
    entityFor(note).tell(new GateCommand.Enter(newId(), note, Optional.empty()));
  }

  /**
   * Records an entry and completes once it is stored. Use it for actions that are valid only when
   * recorded.
   */
  public CompletionStage<GateReply> recordAndConfirm(AuditNote note, Duration timeout) {
    String id = newId();
    return entityFor(note).ask(to -> new GateCommand.Enter(id, note, Optional.of(to)), timeout);
  }

  private EntityRef<GateCommand> entityFor(AuditNote note) {
    return sharding.entityRefFor(GateCommand.KEY, AuditLogId.of(note).text());
  }

  private static String newId() {
    return UUID.randomUUID().toString();
  }
}
