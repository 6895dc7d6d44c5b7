package io.signalbox.example;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import io.signalbox.agents.tool.ToolSet;
import io.signalbox.agents.tool.http.OutboundHttpTransport;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.agents.tool.support.ToolOutcomes;
import io.signalbox.protocol.Json;
import java.util.Map;

/** Executes the tool that {@code tools.json} in this package declares. */
record GreetingTools(String salutation) implements ToolSet {
  static GreetingTools from(Config config) {
    return new GreetingTools(config.getString("signalbox.greetings.salutation"));
  }

  @Override
  public Map<String, ToolExecutor> executors(OutboundHttpTransport transport) {
    return Map.of(
        "greeting.compose",
        call -> ToolOutcomes.succeeded(compose(call.arguments().path("name").asText())));
  }

  JsonNode compose(String name) {
    return Json.object().put("greeting", salutation + ", " + name + "!");
  }
}
