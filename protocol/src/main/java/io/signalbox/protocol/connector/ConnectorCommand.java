package io.signalbox.protocol.connector;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.signalbox.protocol.Sent;
import io.signalbox.protocol.run.Perform;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/** The commands of the actor that holds a connector's connection, which may be on any node. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "command")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "carry", value = ConnectorCommand.Carry.class),
  @JsonSubTypes.Type(name = "describe", value = ConnectorCommand.Describe.class),
})
public sealed interface ConnectorCommand extends Sent {
  /** Returns the key for all connections of a tenant's connectors. */
  static ServiceKey<ConnectorCommand> allOf(String tenant) {
    return ServiceKey.create(ConnectorCommand.class, "signalbox-connectors|" + tenant);
  }

  /** Returns the key for the connections of one connector that accept calls. */
  static ServiceKey<ConnectorCommand> of(ConnectorId id) {
    return ServiceKey.create(ConnectorCommand.class, "signalbox-connector|" + id.text());
  }

  /**
   * Executes or probes a call. The requester is watched, and the call is abandoned if it stops.
   *
   * @param order the call request, in which large values are blob references
   */
  record Carry(Perform order, ActorRef<ConnectorReply> replyTo) implements ConnectorCommand {}

  /** Requests the status of the connection. */
  record Describe(ActorRef<ConnectorView> replyTo) implements ConnectorCommand {}
}
