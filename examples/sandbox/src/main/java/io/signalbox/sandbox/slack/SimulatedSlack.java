package io.signalbox.sandbox.slack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.sandbox.SandboxExchange;
import io.signalbox.sandbox.SandboxJournal;
import io.signalbox.sandbox.SandboxJson;
import io.signalbox.sandbox.SandboxRequest;
import io.signalbox.sandbox.SandboxResponse;
import io.signalbox.sandbox.SandboxRouter;
import io.signalbox.sandbox.SimulatedService;
import java.util.Optional;
import java.util.function.Function;

/** Simulates {@code https://slack.com/api} under {@code /slack/api}. */
public final class SimulatedSlack implements SimulatedService {
  private final String token;
  private final SandboxRouter routes;

  public SimulatedSlack(String token, SandboxJournal journal) {
    this.token = token;
    SimulatedSlackMessages messages = new SimulatedSlackMessages(journal);
    this.routes = new SandboxRouter();
    addRoute("/api/auth.test", "auth-test", _ -> authTest());
    addRoute("/api/chat.postMessage", "post-message", messages::post);
    addRoute("/api/chat.update", "update-message", messages::update);
    addRoute("/api/conversations.history", "history", messages::history);
  }

  private void addRoute(
      String path, String operation, Function<JsonNode, SandboxResponse> handler) {
    SandboxRouter.Handler guarded =
        match -> {
          SandboxRequest request = match.request();
          return checkAccess(request).orElseGet(() -> handler.apply(parseArguments(request)));
        };
    routes.on("POST", path, operation, guarded).on("GET", path, operation, guarded);
  }

  @Override
  public String name() {
    return "slack";
  }

  @Override
  public String operation(SandboxRequest request) {
    return routes.operation(request);
  }

  @Override
  public SandboxResponse handle(SandboxRequest request) {
    return routes.handle(request).orElseGet(() -> error("unknown_method"));
  }

  @Override
  public SandboxResponse outageResponse() {
    return SandboxResponse.text(503, "text/html", "<html><body>Service unavailable</body></html>");
  }

  @Override
  public SandboxResponse rateLimitResponse(int retryAfterSeconds) {
    return SandboxResponse.json(
            429, SandboxJson.object().put("ok", false).put("error", "ratelimited"))
        .withHeader("Retry-After", Integer.toString(retryAfterSeconds));
  }

  /** As in Slack, an error is a 200 response with {@code ok: false} in its body. */
  static SandboxResponse error(String code) {
    return SandboxResponse.json(200, SandboxJson.object().put("ok", false).put("error", code));
  }

  private Optional<SandboxResponse> checkAccess(SandboxRequest request) {
    Optional<String> authorization = request.header("authorization");
    if (authorization.isEmpty()) {
      return Optional.of(error("not_authed"));
    }
    return authorization.get().equals("Bearer " + token)
        ? Optional.empty()
        : Optional.of(error("invalid_auth"));
  }

  /** Slack accepts JSON, forms and query parameters. A form value may contain JSON. */
  private static JsonNode parseArguments(SandboxRequest request) {
    boolean json = request.header("content-type").orElse("").startsWith("application/json");
    if (json && !request.body().isBlank()) {
      return request.json();
    }
    ObjectNode arguments = SandboxJson.object();
    request.query().forEach(arguments::put);
    SandboxExchange.parseForm(request.body())
        .forEach(
            (name, value) -> {
              JsonNode inner =
                  value.startsWith("[") || value.startsWith("{")
                      ? SandboxJson.parse(value)
                      : SandboxJson.object().textNode(value);
              arguments.set(name, inner);
            });
    return arguments;
  }

  private static SandboxResponse authTest() {
    return SandboxResponse.json(
        200,
        SandboxJson.object()
            .put("ok", true)
            .put("url", "https://sandbox.slack.com/")
            .put("team", "Signalbox sandbox")
            .put("user", "signalbox")
            .put("team_id", "T0SANDBOX")
            .put("user_id", SimulatedSlackMessages.BOT));
  }
}
