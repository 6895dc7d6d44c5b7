package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.event.CloudEvent;
import java.util.Optional;

/**
 * An event that is to be delivered to a run.
 *
 * @param target the subscription's id, or the digest of the workflow to start
 * @param input the run's input, present if the event starts the run
 * @param again whether the run may already have received it
 */
record EventDelivery(
    RunId run, String target, CloudEvent event, Optional<JsonNode> input, boolean again) {
  /** Creates a first delivery. */
  EventDelivery(RunId run, String target, CloudEvent event, Optional<JsonNode> input) {
    this(run, target, event, input, false);
  }

  boolean starts() {
    return input.isPresent();
  }
}
