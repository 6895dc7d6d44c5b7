package io.signalbox.protocol.audit;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.signalbox.protocol.Sent;

/** The replies of an audit log entity. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "reply")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "written", value = GateReply.Written.class),
  @JsonSubTypes.Type(name = "counted", value = GateReply.Counted.class),
})
public sealed interface GateReply extends Sent {
  /** The entry is stored in the journal. */
  record Written() implements GateReply {}

  /** An identical entry was stored recently. The number of repetitions will be stored later. */
  record Counted() implements GateReply {}
}
