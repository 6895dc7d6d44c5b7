package io.signalbox.agents.hands.mcp;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.hands.kit.Hand;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.outcome.Ending;
import io.signalbox.agents.hands.outcome.Stake;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.mcp.McpReach;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Outcome.Failed;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.Risk;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Executes tools of kind mcp. A tool is called only if the server's current definition matches the
 * accepted one. A server that has changed the definition since then is not trusted.
 */
public final class McpHand implements Hand {
  /** The part of the lease that is reserved for delivering the outcome to the run. */
  private static final Duration SLACK = Duration.ofSeconds(1);

  private final McpServers servers;

  public McpHand(McpServers servers) {
    this.servers = servers;
  }

  @Override
  public Outcome send(Perform order) throws Setback {
    ToolDefinition tool = order.tool().orElseThrow();
    JsonNode config = tool.config();
    if (config.path("quarantined").asBoolean(false)) {
      throw changed(config.path("tool").asText(), config);
    }
    Link link =
        new Link(
            order.run().tenant(),
            config.path("server").asText(),
            reach(config),
            SessionDoor.session(order.run()));
    Stake stake = Stake.of(tool.risk() != Risk.READ, order);
    JsonNode result = ask(link, order, config, stake);
    if (result.path("isError").asBoolean(false)) {
      Failed failed = new Failed("runtime", 500, ServerWords.ofResult(result), Optional.empty());
      // The server is trusted to report the failure, so its read-only annotation is trusted too.
      boolean reads = config.path("reads").asBoolean(false);
      throw new Setback((reads ? Stake.READ : stake).outcome(new Ending.Broken(failed)));
    }
    return new Outcome.Succeeded(result, new Usage(1, 0, 0, 0));
  }

  private JsonNode ask(Link link, Perform order, JsonNode config, Stake stake) throws Setback {
    for (int attempt = 1; ; attempt++) {
      McpConnection connection = servers.get(link);
      boolean asked = false;
      try {
        held(connection, config, order.arguments());
        asked = true;
        return call(connection, order, config);
      } catch (RuntimeException e) {
        if (!McpFaults.isAnswer(e)) {
          connection.spoil();
        }
        // A server that has lost the session or never received the request has not acted, so a
        // retry is safe.
        if (attempt > 1 || !(McpFaults.isForgotten(e) || McpFaults.isUnsent(e))) {
          throw McpFaults.calling(link, e, asked ? stake : Stake.READ);
        }
      }
    }
  }

  /** Returns the remaining lease, limited to the tool's timeout. */
  private static Duration patience(Perform order) throws Setback {
    Duration left = Duration.between(Instant.now(), order.leaseUntil()).minus(SLACK);
    if (!left.isPositive()) {
      throw Setback.late();
    }
    Duration most = order.tool().orElseThrow().timeout();
    return left.compareTo(most) < 0 ? left : most;
  }

  private static JsonNode call(McpConnection connection, Perform order, JsonNode config)
      throws Setback {
    Duration patience = patience(order);
    return switch (config.path("does").asText("call")) {
      case "read-resource" ->
          connection.request(order.run().id(), "resources/read", order.arguments(), patience);
      case "get-prompt" ->
          connection.request(order.run().id(), "prompts/get", order.arguments(), patience);
      default -> {
        ObjectNode params = Json.object().put("name", config.path("tool").asText());
        params.set("arguments", order.arguments());
        params.putObject("_meta").put("progressToken", order.run().id());
        yield connection.request(order.run().id(), "tools/call", params, patience);
      }
    };
  }

  /** Verifies that the server's current definition matches the accepted one. */
  private static void held(McpConnection connection, JsonNode config, JsonNode arguments)
      throws Setback {
    switch (config.path("does").asText("call")) {
      case "read-resource" -> {
        // Resource content is data and is labelled as such, so it has no pin.
      }
      case "get-prompt" -> {
        String name = arguments.path("name").asText();
        String pin = config.path("pins").path(name).asText("");
        if (pin.isEmpty()) {
          throw Setback.failed("validation", 404, "There is no accepted prompt '" + name + "'.");
        }
        if (!connection.holdsTo("prompts/" + name, pin)) {
          throw changed(name, config);
        }
      }
      default -> {
        String name = config.path("tool").asText();
        if (!connection.holdsTo("tools/" + name, config.path("pin").asText())) {
          throw changed(name, config);
        }
      }
    }
  }

  private static Setback changed(String item, JsonNode config) {
    String server = config.path("server").asText();
    return Setback.failed(
            "authorization",
            403,
            ("mcp-pin: the server '%s' has changed '%s' since it was accepted. Review and accept"
                 + " the change at /v1/mcp-servers/%s.")
                .formatted(server, item, server))
        .withCode(ErrorCode.TOOL_CHANGED);
  }

  private static McpReach reach(JsonNode config) throws Setback {
    try {
      return Json.MAPPER.treeToValue(config.path("reach"), McpReach.class);
    } catch (JsonProcessingException | IllegalArgumentException e) {
      throw Setback.invalid("/config/reach: " + e.getMessage());
    }
  }
}
