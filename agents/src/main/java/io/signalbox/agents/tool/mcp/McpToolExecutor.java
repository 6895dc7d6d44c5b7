package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.outcome.CallEnding;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Outcome.Failed;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Executes tools of kind mcp. A tool is called only if the server's current definition matches the
 * accepted one. A server that has changed the definition since then is not trusted.
 */
public final class McpToolExecutor implements ToolExecutor {
  /** The part of the lease that is reserved for delivering the outcome to the run. */
  private static final Duration LEASE_MARGIN = Duration.ofSeconds(1);

  private final McpConnectionPool servers;

  public McpToolExecutor(McpConnectionPool servers) {
    this.servers = servers;
  }

  @Override
  public Outcome send(Perform request) throws CallException {
    ToolDefinition tool = request.tool().orElseThrow();
    JsonNode config = tool.config();
    if (config.path("quarantined").asBoolean(false)) {
      throw pinMismatch(config.path("tool").asText(), config);
    }
    McpConnectionKey connectionKey =
        new McpConnectionKey(
                request.run().tenant(),
                config.path("server").asText(),
                parseTransport(config),
                McpSessionClient.sessionOf(request.run()))
            .forOwner(request.owner());
    OutcomeClassifier classifier = OutcomeClassifier.of(tool.risk() != ToolRisk.READ, request);
    JsonNode result = callWithReconnect(connectionKey, request, config, classifier);
    if (result.path("isError").asBoolean(false)) {
      Failed failed = new Failed("runtime", 500, McpErrorText.ofResult(result), Optional.empty());
      // The server is trusted to report the failure, so its read-only annotation is trusted too.
      boolean readOnly = config.path("reads").asBoolean(false);
      throw new CallException(
          (readOnly ? OutcomeClassifier.READ : classifier)
              .classify(new CallEnding.ServerError(failed)));
    }
    return new Outcome.Succeeded(result, new Usage(1, 0, 0, 0));
  }

  private JsonNode callWithReconnect(
      McpConnectionKey connectionKey,
      Perform request,
      JsonNode config,
      OutcomeClassifier classifier)
      throws CallException {
    for (int attempt = 1; ; attempt++) {
      McpConnection connection = servers.get(connectionKey, request.owner().map(Owner::principal));
      boolean sent = false;
      try {
        verifyPin(connection, config, request.arguments());
        sent = true;
        return call(connection, request, config);
      } catch (RuntimeException e) {
        if (!McpErrorMapper.isServerResponse(e)) {
          connection.markBroken();
        }
        // A server that has lost the session or never received the request has not acted, so a
        // retry is safe.
        if (attempt > 1 || !(McpErrorMapper.isSessionExpired(e) || McpErrorMapper.isUnsent(e))) {
          throw McpErrorMapper.callFailure(
              connectionKey, e, sent ? classifier : OutcomeClassifier.READ);
        }
      }
    }
  }

  /** Returns the remaining lease, limited to the tool's timeout. */
  private static Duration timeout(Perform request) throws CallException {
    Duration remaining = Duration.between(Instant.now(), request.leaseUntil()).minus(LEASE_MARGIN);
    if (!remaining.isPositive()) {
      throw CallException.leaseExpired();
    }
    Duration toolTimeout = request.tool().orElseThrow().timeout();
    return remaining.compareTo(toolTimeout) < 0 ? remaining : toolTimeout;
  }

  private static JsonNode call(McpConnection connection, Perform request, JsonNode config)
      throws CallException {
    Duration timeout = timeout(request);
    return switch (config.path("does").asText("call")) {
      case "read-resource" ->
          connection.request(request.run().id(), "resources/read", request.arguments(), timeout);
      case "get-prompt" ->
          connection.request(request.run().id(), "prompts/get", request.arguments(), timeout);
      default -> {
        ObjectNode params = Json.object().put("name", config.path("tool").asText());
        params.set("arguments", request.arguments());
        params.putObject("_meta").put("progressToken", request.run().id());
        yield connection.request(request.run().id(), "tools/call", params, timeout);
      }
    };
  }

  /** Verifies that the server's current definition matches the accepted one. */
  private static void verifyPin(McpConnection connection, JsonNode config, JsonNode arguments)
      throws CallException {
    switch (config.path("does").asText("call")) {
      case "read-resource" -> {
        // Resource content is data and is labelled as such, so it has no pin.
      }
      case "get-prompt" -> {
        String name = arguments.path("name").asText();
        String pin = config.path("pins").path(name).asText("");
        if (pin.isEmpty()) {
          throw CallException.failed(
              "validation", 404, "There is no accepted prompt '" + name + "'.");
        }
        if (!connection.matchesPin("prompts/" + name, pin)) {
          throw pinMismatch(name, config);
        }
      }
      default -> {
        String name = config.path("tool").asText();
        if (!connection.matchesPin("tools/" + name, config.path("pin").asText())) {
          throw pinMismatch(name, config);
        }
      }
    }
  }

  private static CallException pinMismatch(String item, JsonNode config) {
    String server = config.path("server").asText();
    return CallException.failed(
            "authorization",
            403,
            ("mcp-pin: the server '%s' has changed '%s' since it was accepted. Review and accept"
                    + " the change at /v1/mcp-servers/%s.")
                .formatted(server, item, server))
        .withCode(ErrorCode.TOOL_CHANGED);
  }

  private static McpTransportConfig parseTransport(JsonNode config) throws CallException {
    try {
      return Json.MAPPER.treeToValue(config.path("reach"), McpTransportConfig.class);
    } catch (JsonProcessingException | IllegalArgumentException e) {
      throw CallException.invalid("/config/reach: " + e.getMessage());
    }
  }
}
