package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.CausingPerson;
import io.signalbox.protocol.event.CloudEvent;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An event that is to be delivered to a run.
 *
 * @param target the subscription's id, or the digest of the workflow to start
 * @param input the run's input, present if the event starts the run
 */
record EventDelivery(RunId run, String target, CloudEvent event, Optional<JsonNode> input) {
  /** The member of a stored input's event that has its people. No attribute can have this name. */
  private static final String CAUSED_BY = "causedBy";

  /** The deliveries to one subscription. */
  record Lane(RunId run, String target) {}

  Lane lane() {
    return new Lane(run, target);
  }

  /** Returns the stored form of one of several events that start a run together. */
  static JsonNode toInputItem(CloudEvent part) {
    return part.causedBy().isEmpty()
        ? part.toJson()
        : part.toJson().set(CAUSED_BY, Json.tree(part.causedBy()));
  }

  /** Returns the input as the run gets it. */
  JsonNode runInput() {
    JsonNode events = input.orElseThrow().deepCopy();
    events.forEach(it -> ((ObjectNode) it).remove(CAUSED_BY));
    return events;
  }

  /** Returns the people behind all events that start the run. */
  List<CausingPerson> causedBy() {
    var causes = input.orElseThrow().valueStream().flatMap(it -> it.path(CAUSED_BY).valueStream());
    Stream<CausingPerson> ofParts = causes.map(it -> Json.fromTree(it, CausingPerson.class));
    return CausingPerson.distinct(Stream.concat(event.causedBy().stream(), ofParts));
  }

  boolean starts() {
    return input.isPresent();
  }
}
