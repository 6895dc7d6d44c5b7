package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.mcp.wire.McpConnectionLostException;
import io.signalbox.agents.tool.mcp.wire.McpTransport;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.mcp.McpRequestHeaders;
import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.support.platform.BuildInfo;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The revision that the gateway and a server have agreed on. Sessions are tried first, because a
 * server that speaks both kinds of revision keeps a caller's state only in a session.
 *
 * @param description the server's result of {@code initialize} or {@code server/discover}
 */
record McpHandshake(McpRpcChannel channel, String version, JsonNode description) {
  static final String STATELESS_VERSION = "2026-07-28";
  static final String META_PREFIX = "io.modelcontextprotocol/";

  private static final String SESSION_VERSION = "2025-11-25";
  private static final int UNSUPPORTED_VERSION = -32022;

  /** Finds the server's revision and transport. The transport is closed if that fails. */
  static McpHandshake perform(
      McpConnectionKey key, McpTransport transport, McpClientRelay relay, Duration timeout) {
    JsonNode capabilities = key.owner().capabilities();
    McpRpcChannel channel = new McpRpcChannel(transport, relay);
    try {
      return demandsStateless(key.reach())
          ? discover(channel, capabilities, timeout, true)
          : negotiate(channel, capabilities, timeout);
    } catch (RuntimeException e) {
      channel.close();
      if (transport instanceof McpStreamableTransport http
          && e instanceof McpHttpException
          && isNotUnderstood(e)) {
        try {
          return perform(key, http.asLegacySse(), relay, timeout);
        } catch (McpConnectionLostException _) {
          // The address has no such stream, so the first answer explains the failure best.
        }
      }
      throw e;
    }
  }

  private static boolean demandsStateless(McpTransportConfig reach) {
    return reach instanceof McpTransportConfig.Http http
        && http.headers().entrySet().stream()
            .filter(it -> it.getKey().equalsIgnoreCase(McpRequestHeaders.VERSION))
            .anyMatch(it -> it.getValue().equals(STATELESS_VERSION));
  }

  private static McpHandshake negotiate(
      McpRpcChannel channel, JsonNode capabilities, Duration timeout) {
    try {
      return initialize(channel, capabilities, timeout);
    } catch (McpRpcException | McpHttpException first) {
      if (!isNotUnderstood(first)) {
        throw first;
      }
      try {
        return discover(channel, capabilities, timeout, true);
      } catch (McpRpcException | McpHttpException second) {
        throw isNotUnderstood(second) ? first : second;
      }
    }
  }

  private static boolean isNotUnderstood(RuntimeException e) {
    return e instanceof McpRpcException
        || (e instanceof McpHttpException it && Set.of(400, 404, 405).contains(it.status()));
  }

  private static McpHandshake initialize(
      McpRpcChannel channel, JsonNode capabilities, Duration timeout) {
    ObjectNode params = Json.object().put("protocolVersion", SESSION_VERSION);
    params.set("capabilities", capabilities);
    params.set("clientInfo", clientInfo());
    var request = McpServerRequest.of("initialize", params, timeout);
    JsonNode result = channel.request(request, Map.of(McpRequestHeaders.VERSION, SESSION_VERSION));
    String version = result.path("protocolVersion").asText(SESSION_VERSION);
    var headers = Map.of(McpRequestHeaders.VERSION, version);
    channel.notify("notifications/initialized", Json.object(), headers, timeout);
    return new McpHandshake(channel, version, result);
  }

  private static McpHandshake discover(
      McpRpcChannel channel, JsonNode capabilities, Duration timeout, boolean mayRetry) {
    try {
      var request = McpServerRequest.of("server/discover", Json.object(), timeout);
      return new McpHandshake(
          channel, STATELESS_VERSION, sendStateless(channel, request, capabilities));
    } catch (McpRpcException | McpHttpException e) {
      // The instances of a server may differ while it is upgraded.
      if (mayRetry && McpErrorMapper.code(e) == UNSUPPORTED_VERSION) {
        return discover(channel, capabilities, timeout, false);
      }
      throw e;
    }
  }

  boolean isStateless() {
    return version.equals(STATELESS_VERSION);
  }

  /** Sends one request in the form of the agreed revision. */
  JsonNode send(McpServerRequest request, JsonNode capabilities) {
    return isStateless()
        ? sendStateless(channel, request, capabilities)
        : channel.request(request, Map.of());
  }

  private static JsonNode sendStateless(
      McpRpcChannel channel, McpServerRequest request, JsonNode capabilities) {
    ObjectNode params = request.params().deepCopy();
    ObjectNode meta = params.withObjectProperty("_meta");
    meta.put(META_PREFIX + "protocolVersion", STATELESS_VERSION);
    meta.set(META_PREFIX + "clientCapabilities", capabilities);
    meta.set(META_PREFIX + "clientInfo", clientInfo());
    // A client's session applies the client's own level.
    var session = request.run().flatMap(McpSessionClient::sessionOf);
    session.ifPresent(_ -> meta.put(META_PREFIX + "logLevel", "debug"));
    var headers = new HashMap<>(McpRequestHeaders.of(request.method(), params, request.schema()));
    headers.put(McpRequestHeaders.VERSION, STATELESS_VERSION);
    return channel.request(request.withParams(params), headers);
  }

  JsonNode serverInfo() {
    return description.has("serverInfo")
        ? description.path("serverInfo")
        : Objects.requireNonNullElseGet(
            description.path("_meta").get(META_PREFIX + "serverInfo"), Json::object);
  }

  private static JsonNode clientInfo() {
    return Json.object().put("name", "signalbox").put("version", BuildInfo.VERSION);
  }
}
