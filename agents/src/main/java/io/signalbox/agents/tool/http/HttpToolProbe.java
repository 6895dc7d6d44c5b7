package io.signalbox.agents.tool.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.IdempotencyMarker;
import io.signalbox.agents.tool.support.ToolOutcomes;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.tool.ToolDefinition;
import java.net.URI;

/**
 * Checks whether a call of an http tool took effect. It sends a GET to the config's {@code
 * probe.url}, in which {@code {idempotencyKey}} is replaced by the call key. A success means that
 * the call took effect, and the body is its result. Status 404 means that it did not. Any other
 * status leaves the outcome unknown.
 */
final class HttpToolProbe {
  private static final int NOT_FOUND = 404;

  private HttpToolProbe() {}

  static boolean isDeclared(ToolDefinition tool) {
    return tool.config().path("probe").hasNonNull("url");
  }

  static URI address(Perform call) throws CallException {
    ObjectNode arguments = Json.object();
    arguments.setAll((ObjectNode) call.arguments());
    arguments.put("idempotencyKey", IdempotencyMarker.of(call).text());
    var probe = call.tool().orElseThrow().config().path("probe");
    return HttpRequestEncoder.uri(
        new ArgumentTemplate(arguments).fillAddress(probe.path("url").asText()), Json.object());
  }

  static Outcome execute(HttpCallScope http, OutboundRequest request, RequestAuthorization user)
      throws CallException {
    var response =
        RedirectFollower.sendAuthenticated(http, user.apply(http, request), true, user).response();
    if (response.isSuccess()) {
      return ToolOutcomes.succeeded(ResponseBodyParser.parse(response, OutcomeClassifier.READ));
    }
    return response.status() == NOT_FOUND
        ? ToolOutcomes.absent()
        : new Outcome.Unknown(
            "GET %s answered %d: %s"
                .formatted(request.uri().getPath(), response.status(), response.excerpt()));
  }
}
