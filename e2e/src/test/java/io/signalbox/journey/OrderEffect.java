package io.signalbox.journey;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** One step of an order, as the external service received it, with its idempotency key. */
record OrderEffect(String run, String step, String key) {
  static List<OrderEffect> receivedBy(RecordingService outside) throws IOException {
    List<OrderEffect> effects = new ArrayList<>();
    for (RecordingService.Received request : outside.received("/act")) {
      JsonNode body = Json.MAPPER.readTree(request.body());
      effects.add(
          new OrderEffect(
              body.required("run").asText(),
              body.required("step").asText(),
              request.header("Idempotency-Key").orElseThrow()));
    }
    return effects;
  }
}
