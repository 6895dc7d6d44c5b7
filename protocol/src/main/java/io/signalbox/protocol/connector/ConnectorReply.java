package io.signalbox.protocol.connector;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.signalbox.protocol.Sent;
import io.signalbox.protocol.run.Outcome;

/** The result of a call that was passed to a connection. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "reply")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "settled", value = ConnectorReply.Settled.class),
  @JsonSubTypes.Type(name = "not-taken", value = ConnectorReply.NotTaken.class),
  @JsonSubTypes.Type(name = "lost", value = ConnectorReply.Lost.class),
})
public sealed interface ConnectorReply extends Sent {
  /**
   * The connector reported an outcome.
   *
   * @param outcome the outcome, in which large values are blob references
   */
  record Settled(Outcome outcome) implements ConnectorReply {}

  /** The call did not leave the gateway, so another connection may be tried. */
  record NotTaken(String why) implements ConnectorReply {}

  /** The connection ended while the call was in progress. */
  record Lost(String why) implements ConnectorReply {}
}
