package io.signalbox.protocol.audit;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;

/** Writes entries to the audit trail. Any module may call it from any thread. */
public final class AuditTrail implements Extension {
  private static final ExtensionId<AuditTrail> ID =
      new ExtensionId<>() {
        @Override
        public AuditTrail createExtension(ActorSystem<?> system) {
          return new AuditTrail(ClusterSharding.get(system));
        }
      };

  /** The change that this thread's request makes, if it is an administrative one. */
  public static final ScopedValue<PendingChange> CURRENT_CHANGE = ScopedValue.newInstance();

  private final ClusterSharding sharding;
  private volatile Optional<Outbox> outbox = Optional.empty();

  /** Stores entries in the database until the journal has them. Its methods block. */
  public interface Outbox {
    PendingChange begin(AuditNote ifUnfinished, AuditNote ifStored);

    void add(AuditNote note);
  }

  /** A change that has a provisional entry. */
  public interface PendingChange {
    /** Replaces the provisional entry, with none if nothing was changed. This method blocks. */
    void finish(List<AuditNote> notes);

    /** Gives the log the entry that was committed last, after a failure. This method blocks. */
    void abandon();
  }

  private AuditTrail(ClusterSharding sharding) {
    this.sharding = sharding;
  }

  public static AuditTrail of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Names the outbox, which a node does before it accepts requests. */
  public void use(Outbox nodeOutbox) {
    outbox = Optional.of(nodeOutbox);
  }

  /**
   * Commits an entry before a change is made, and throws if it cannot. The transaction that stores
   * the change replaces it with {@code ifStored}. The log gets the one that remains, unless the
   * change is finished. This method blocks.
   */
  public PendingChange beginChange(AuditNote ifUnfinished, AuditNote ifStored) {
    return outbox.orElseThrow().begin(ifUnfinished, ifStored);
  }

  /** Records a change that has been made, even if no runtime node is up. This method blocks. */
  public void recordChange(AuditNote note) {
    outbox.orElseThrow().add(note);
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
    return recordAndConfirm(newId(), note, timeout);
  }

  /** Records an entry that may be sent again under the same id. */
  public CompletionStage<GateReply> recordAndConfirm(String id, AuditNote note, Duration timeout) {
    return entityFor(note).ask(to -> new GateCommand.Enter(id, note, Optional.of(to)), timeout);
  }

  private EntityRef<GateCommand> entityFor(AuditNote note) {
    return sharding.entityRefFor(GateCommand.KEY, AuditLogId.of(note).text());
  }

  private static String newId() {
    return UUID.randomUUID().toString();
  }
}
