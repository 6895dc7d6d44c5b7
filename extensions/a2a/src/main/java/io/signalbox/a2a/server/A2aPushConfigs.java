package io.signalbox.a2a.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.RunView;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.UUID;

/**
 * Manages the push notification configs of a caller's tasks (sections 3.1.7 to 3.1.10). Credentials
 * are accepted but never returned.
 */
record A2aPushConfigs(A2aTasks tasks, A2aPushStore pushes, boolean legacy) {
  private static final int MAX_CONFIG_LENGTH = 8_000;

  /** Validates a config and returns the fields that are stored. */
  static ObjectNode validate(JsonNode config) {
    try {
      URI address = new URI(config.path("url").asText());
      if (address.getHost() != null
          && String.valueOf(address.getScheme()).matches("https?")
          && config.toString().length() <= MAX_CONFIG_LENGTH) {
        ObjectNode retained =
            config.<ObjectNode>deepCopy().retain("url", "token", "authentication");
        return retained.put(
            "id",
            config.path("id").asText("").isEmpty()
                ? UUID.randomUUID().toString()
                : ResourceNames.requireValid("receiver", config.get("id").asText()));
      }
    } catch (URISyntaxException _) { // The error is reported below.
    }
    throw A2aException.invalid(
        "A push notification config requires an http or https url and may have at most "
            + MAX_CONFIG_LENGTH
            + " characters.");
  }

  JsonNode put(RunView run, ObjectNode config) {
    pushes.put(
        tasks.id(run),
        new A2aPushStore.PushConfig(config.put("taskId", run.id()), A2aTasks.context(run), legacy));
    return withoutCredentials(config);
  }

  List<JsonNode> list(JsonNode params) {
    var run = tasks.id(tasks.find(params.path("taskId")));
    return pushes.list(run).stream().map(it -> withoutCredentials(it.config())).toList();
  }

  JsonNode get(JsonNode params) {
    String missing = "The task has no such push notification config.";
    return list(params).stream()
        .filter(it -> !params.hasNonNull("id") || it.path("id").equals(params.get("id")))
        .findFirst()
        .orElseThrow(() -> A2aException.Kind.TASK_NOT_FOUND.withMessage(missing));
  }

  JsonNode delete(JsonNode params) {
    pushes.delete(tasks.id(tasks.find(params.path("taskId"))), params.path("id").asText());
    return Json.object();
  }

  private static JsonNode withoutCredentials(JsonNode config) {
    JsonNode copy = config.deepCopy();
    if (copy.path("authentication") instanceof ObjectNode it) {
      it.remove("credentials");
    }
    return copy;
  }
}
