package io.signalbox.agents.hands.web;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.hands.kit.Done;
import io.signalbox.agents.hands.kit.Marker;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.outcome.Stake;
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
final class HttpProbe {
  private static final int NOT_FOUND = 404;

  private HttpProbe() {}

  static boolean isDeclared(ToolDefinition tool) {
    return tool.config().path("probe").hasNonNull("url");
  }

  static URI address(Perform order) throws Setback {
    ObjectNode arguments = Json.object();
    arguments.setAll((ObjectNode) order.arguments());
    arguments.put("idempotencyKey", Marker.of(order).text());
    var probe = order.tool().orElseThrow().config().path("probe");
    return Bodies.uri(new Template(arguments).address(probe.path("url").asText()), Json.object());
  }

  static Outcome look(Talk talk, Ask ask) throws Setback {
    var answer = talk.ask(ask);
    if (answer.isSuccess()) {
      return Done.with(Content.of(answer, Stake.READ));
    }
    return answer.status() == NOT_FOUND
        ? Done.absent()
        : new Outcome.Unknown(
            "GET %s answered %d: %s"
                .formatted(ask.uri().getPath(), answer.status(), answer.shortened()));
  }
}
