package io.signalbox.engine.policy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.policy.tenant.CallAddress;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.SecretMarker;
import io.signalbox.protocol.run.WriteRule;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Presents a {@link TaskCall} to the policies as the call of a tool. All methods are pure. */
final class TaskCallView {

  private TaskCallView() {}

  /** Returns a definition that stands in for the tool. */
  static ToolDefinition definition(String name, JsonNode arguments) {
    boolean reads = name.equals("call:http") && WriteRule.isReadOnly(arguments);
    return new ToolDefinition(
        name,
        "task",
        name.startsWith("run:")
            ? "A workflow starts this process."
            : "A workflow sends this request.",
        Json.object().put("type", "object"),
        Optional.empty(),
        reads ? ToolRisk.READ : ToolRisk.WRITE,
        OnUnknownOutcome.ASK,
        Duration.ZERO,
        List.of(),
        Json.object());
  }

  /**
   * Returns the task's arguments with the address in one spelling. A part that cannot be determined
   * is left out, so that a condition which reads it restricts the call.
   */
  static JsonNode arguments(String name, JsonNode given) {
    if (!(given instanceof ObjectNode fields)) {
      return given;
    }
    ObjectNode view =
        Json.object().<ObjectNode>setAll(fields).remove(List.of("url", "host", "path", "secrets"));
    if (name.equals("call:http")) {
      view.put("method", WriteRule.httpMethod(given));
    }
    Optional<String> url = CallAddress.endpointOf(given);
    url.ifPresent(it -> view.put("url", it));
    url.flatMap(CallAddress::parse)
        .ifPresent(it -> view.put("host", it.host()).put("path", it.path()));
    if (view.path("path").asText().contains(SecretMarker.PREFIX)) {
      view.remove("path");
    }
    return view;
  }
}
