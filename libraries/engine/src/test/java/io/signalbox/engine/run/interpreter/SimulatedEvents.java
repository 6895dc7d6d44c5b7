package io.signalbox.engine.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.run.RunEvent;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Delivers events to a simulated run. */
record SimulatedEvents(RunSimulator play) {
  static CloudEvent event(String id, String type, String data) {
    return event(id, type, data, Map.of());
  }

  static CloudEvent event(String id, String type, String data, Map<String, String> more) {
    Map<String, String> extensions = new HashMap<>(more);
    return new CloudEvent(
        id,
        Optional.ofNullable(extensions.remove("source")).orElse("https://test"),
        type,
        Optional.ofNullable(extensions.remove("subject")),
        Instant.parse("2026-01-01T00:00:00Z"),
        Optional.of("application/json"),
        extensions,
        RunSimulator.json(data));
  }

  SimulatedEvents give(String id, String type, String data) {
    return give(event(id, type, data));
  }

  /** As the router would, to whatever the run subscribed to last. */
  SimulatedEvents give(CloudEvent event) {
    play.give(new RunInput.Delivered(subscription(), event));
    return this;
  }

  String subscription() {
    return play.facts(RunEvent.ListenStarted.class).getLast().subscription();
  }

  JsonNode output() {
    return play.output();
  }

  List<RunEffect> effects() {
    return play.effects;
  }
}
