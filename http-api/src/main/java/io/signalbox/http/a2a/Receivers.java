package io.signalbox.http.a2a;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.wire.Names;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.a2a.Pushes;
import io.signalbox.protocol.run.RunView;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.UUID;

/**
 * Manages the push notification configs of a caller's tasks (sections 3.1.7 to 3.1.10). Credentials
 * are accepted but never returned.
 */
record Receivers(Tasks tasks, Pushes pushes, boolean older) {
  private static final int LONGEST = 8_000;

  /** Validates a config and returns the fields that are stored. */
  static ObjectNode checked(JsonNode config) {
    try {
      URI address = new URI(config.path("url").asText());
      if (address.getHost() != null
          && String.valueOf(address.getScheme()).matches("https?")
          && config.toString().length() <= LONGEST) {
        ObjectNode kept = config.<ObjectNode>deepCopy().retain("url", "token", "authentication");
        return kept.put(
            "id",
            config.path("id").asText("").isEmpty()
                ? UUID.randomUUID().toString()
                : Names.take("receiver", config.get("id").asText()));
      }
    } catch (URISyntaxException _) { // The error is reported below.
    }
    throw A2aFault.invalid(
        "A push notification config requires an http or https url and may have at most "
            + LONGEST
            + " characters.");
  }

  JsonNode put(RunView run, ObjectNode config) {
    pushes.put(
        tasks.id(run), new Pushes.Push(config.put("taskId", run.id()), Tasks.context(run), older));
    return shown(config);
  }

  List<JsonNode> all(JsonNode params) {
    return pushes.of(tasks.id(tasks.find(params.path("taskId")))).stream()
        .map(it -> shown(it.config()))
        .toList();
  }

  JsonNode get(JsonNode params) {
    return all(params).stream()
        .filter(it -> !params.hasNonNull("id") || it.path("id").equals(params.get("id")))
        .findFirst()
        .orElseThrow(
            () ->
                A2aFault.Kind.TASK_NOT_FOUND.because(
                    "The task has no such push notification config."));
  }

  JsonNode delete(JsonNode params) {
    pushes.delete(tasks.id(tasks.find(params.path("taskId"))), params.path("id").asText());
    return Json.object();
  }

  private static JsonNode shown(JsonNode config) {
    JsonNode shown = config.deepCopy();
    if (shown.path("authentication") instanceof ObjectNode it) {
      it.remove("credentials");
    }
    return shown;
  }
}
