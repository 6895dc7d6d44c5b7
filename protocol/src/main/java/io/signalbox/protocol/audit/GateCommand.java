package io.signalbox.protocol.audit;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.signalbox.protocol.Sent;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** The commands of an audit log entity, whose entity id is a {@link AuditLogId}. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "command")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "enter", value = GateCommand.Enter.class),
})
public interface GateCommand extends Sent {
  EntityTypeKey<GateCommand> KEY = EntityTypeKey.create(GateCommand.class, "gate");

  /**
   * Appends an entry to the audit log.
   *
   * @param id the unique id of the entry
   * @param replyTo receives a reply once the entry is stored or counted as a repetition
   */
  record Enter(String id, AuditNote note, Optional<ActorRef<GateReply>> replyTo)
      implements GateCommand {}
}
