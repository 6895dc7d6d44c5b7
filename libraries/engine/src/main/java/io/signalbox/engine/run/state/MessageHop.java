package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.definition.CallKind;
import java.time.Instant;
import java.util.Optional;

/**
 * The place of an agent call in a chain of messages between agents, as its arguments store it.
 *
 * @param kind {@code ask}, {@code tell} or {@code handoff}
 * @param depth the number of messages between agents up to and including this one
 * @param until the time at which the sender stops waiting for the answer
 * @param back whether this is a handoff to an agent that has handed off the same task before
 */
public record MessageHop(
    String kind, String from, int depth, Optional<Instant> until, boolean back) {
  /** The hop of a call that no agent sent, or whose arguments are erased. */
  static final MessageHop NONE = new MessageHop("", "", 0, Optional.empty(), false);

  private static final String FIELD = "hop";

  public static MessageHop of(TaskState.Calling call) {
    return call.kind() == CallKind.AGENT ? read(call.arguments()) : NONE;
  }

  static MessageHop read(JsonNode arguments) {
    JsonNode hop = arguments.path(FIELD);
    return new MessageHop(
        hop.path("kind").asText(),
        hop.path("from").asText(),
        hop.path("depth").asInt(),
        Optional.ofNullable(hop.path("until").textValue()).map(Instant::parse),
        hop.has("back"));
  }

  public void addTo(ObjectNode arguments) {
    ObjectNode hop =
        arguments.putObject(FIELD).put("kind", kind).put("from", from).put("depth", depth);
    until.ifPresent(it -> hop.put("until", it.toString()));
    if (back) {
      hop.put("back", true);
    }
  }
}
