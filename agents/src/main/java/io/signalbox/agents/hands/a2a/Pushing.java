package io.signalbox.agents.hands.a2a;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.web.Ask;
import io.signalbox.agents.hands.web.Talk;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.a2a.Older;
import io.signalbox.protocol.a2a.Pushes;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * Sends push notifications (Agent2Agent, section 4.3.3). A notification contains only the state,
 * and the receiver fetches the task with its own credential.
 */
public final class Pushing {
  private Pushing() {}

  /** Sends the notification and returns whether the receiver accepted it. */
  public static boolean tell(Talk talk, Pushes.Push push, String state) {
    JsonNode config = push.config();
    ObjectNode news =
        Json.object()
            .put(push.older() ? "id" : "taskId", config.path("taskId").asText())
            .put("contextId", push.context());
    news.putObject("status").put("state", state);
    JsonNode body =
        push.older() ? Older.writeResult("GetTask", news) : Json.object().set("statusUpdate", news);
    Map<String, List<String>> headers =
        new HashMap<>(Map.of("Content-Type", List.of("application/json")));
    if (config.hasNonNull("token")) {
      headers.put("X-A2A-Notification-Token", List.of(config.get("token").asText()));
    }
    JsonNode given = config.path("authentication");
    if (given.hasNonNull("credentials")) {
      headers.put(
          "Authorization",
          List.of(given.path("scheme").asText() + " " + given.get("credentials").asText()));
    }
    try {
      return talk.ask(
              new Ask(
                  "POST",
                  URI.create(config.path("url").asText()),
                  headers,
                  Optional.of(ByteString.fromString(body.toString())),
                  true))
          .isSuccess();
    } catch (Setback _) {
      return false;
    }
  }
}
