package io.signalbox.http.admission;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.HttpEndpoint;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Recognizes the requests that begin new work. Calls within a job, answers and events do not count,
 * because runs in progress may be waiting for them.
 */
public final class NewRunRequests {
  private static final Pattern BY_ROUTE =
      Pattern.compile(
          "POST /v1/(runs|runs/\\{id}/(fork|replay)|tools/\\{name}/call|(agents|crews)/.*/messages"
              + "|suites/\\{name}/evaluations|threads/\\{id}/model-comparisons)|PUT /jobs/\\{job}");

  private static final Set<String> A2A_SENDS =
      Set.of("SendMessage", "SendStreamingMessage", "message/send", "message/stream");

  private NewRunRequests() {}

  /** Returns whether every request of the endpoint begins new work. */
  public static boolean matches(HttpEndpoint endpoint) {
    return BY_ROUTE.matcher(endpoint.method() + " " + endpoint.pattern()).matches();
  }

  /** Returns whether a body of MCP, A2A or a web chat begins new work. */
  public static boolean matches(JsonNode body) {
    if (body.isArray()) {
      return body.valueStream().anyMatch(NewRunRequests::matches);
    }
    String method = body.path("method").asText();
    JsonNode params = body.path("params");
    JsonNode messages = body.path("messages");
    JsonNode last = messages.isArray() ? messages.path(messages.size() - 1) : body.path("message");
    return (method.equals("tools/call") && !params.has("requestState"))
        || (A2A_SENDS.contains(method) && !params.path("message").hasNonNull("taskId"))
        || (last.path("role").asText().equals("user") && body.path("resume").isEmpty());
  }
}
