package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.mcp.McpRequestHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Implements the message rules of revision 2026-07-28, which has no sessions: each request states
 * its revision and its client's capabilities. The rules follow the specification pages {@code
 * basic/index} (metadata, error codes), {@code basic/versioning}, {@code
 * basic/transports/streamable-http} (headers, server validation), {@code basic/patterns/mrtr}
 * (required input) and {@code server/utilities/caching}. It performs no I/O.
 */
public final class McpStatelessProtocol {
  public static final String VERSION = "2026-07-28";
  public static final int HEADER_MISMATCH = -32020;
  public static final int MISSING_CAPABILITY = -32021;
  public static final int UNSUPPORTED_VERSION = -32022;

  private static final String PREFIX = "io.modelcontextprotocol/";
  private static final String TASKS = PREFIX + "tasks";
  private static final Map<String, String> NAME_FIELD_BY_METHOD =
      Map.of(
          "tools/call", "name",
          "prompts/get", "name",
          "resources/read", "uri",
          "tasks/get", "taskId",
          "tasks/update", "taskId",
          "tasks/cancel", "taskId");
  private static final Map<String, String> CAPABILITY_BY_METHOD =
      Map.of(
          "sampling/createMessage", "sampling",
          "elicitation/create", "elicitation",
          "roots/list", "roots");
  private static final Set<String> CACHEABLE =
      Set.of(
          "server/discover",
          "tools/list",
          "prompts/list",
          "resources/list",
          "resources/templates/list",
          "resources/read");
  private static final int CACHE_TTL_MILLIS = 5000;

  private McpStatelessProtocol() {}

  public static boolean isStatelessVersion(String version) {
    return version.equals(VERSION);
  }

  /** Returns whether a message belongs to this revision instead of one with sessions. */
  public static boolean isStatelessMessage(
      JsonNode message, Optional<String> header, boolean hasSession) {
    return message.at("/params/_meta").has(PREFIX + "protocolVersion")
        || message.path("method").asText().equals("server/discover")
        || header
            .filter(
                it -> isStatelessVersion(it) || (!hasSession && !McpJsonRpc.VERSIONS.contains(it)))
            .isPresent();
  }

  public static JsonNode capabilities(JsonNode params) {
    return meta(params, "clientCapabilities");
  }

  /** Returns whether a client with these capabilities accepts a task as a response. */
  public static boolean supportsTasks(JsonNode capabilities) {
    return capabilities.path("extensions").has(TASKS);
  }

  /** Adds the tasks extension to the capabilities. */
  public static void declareTasks(ObjectNode capabilities) {
    capabilities.putObject("extensions").putObject(TASKS);
  }

  public static ObjectNode missingTasksError(JsonNode id) {
    ObjectNode required = Json.object();
    declareTasks(required);
    return undeclared(id, "extension " + TASKS, required);
  }

  public static JsonNode clientInfo(JsonNode params) {
    JsonNode info = meta(params, "clientInfo");
    return info.isObject() ? info : Json.object();
  }

  private static JsonNode meta(JsonNode params, String key) {
    return params.path("_meta").path(PREFIX + key);
  }

  /** Validates the request's metadata and headers, and returns the error if they are invalid. */
  public static Optional<ObjectNode> validate(
      JsonNode message, Function<String, Optional<String>> header) {
    JsonNode id = message.path("id");
    JsonNode params = message.path("params");
    JsonNode version = meta(params, "protocolVersion");
    if (!version.isTextual() || !capabilities(params).isObject()) {
      String detail =
          "params._meta requires %sprotocolVersion and %sclientCapabilities."
              .formatted(PREFIX, PREFIX);
      return Optional.of(McpJsonRpc.error(id, McpJsonRpc.INVALID_PARAMS, detail));
    }
    String declared = version.asText();
    if (!header.apply("MCP-Protocol-Version").equals(Optional.of(declared))) {
      return headerMismatch(id, "MCP-Protocol-Version", declared);
    }
    if (!isStatelessVersion(declared)) {
      ObjectNode errorObject =
          McpJsonRpc.error(id, UNSUPPORTED_VERSION, "Unsupported protocol version");
      ObjectNode data = errorObject.withObjectProperty("error").withObjectProperty("data");
      data.set("supported", Json.tree(supportedVersions()));
      data.put("requested", declared);
      return Optional.of(errorObject);
    }
    String method = message.path("method").asText();
    if (!header.apply("Mcp-Method").equals(Optional.of(method))) {
      return headerMismatch(id, "Mcp-Method", method);
    }
    String field = NAME_FIELD_BY_METHOD.get(method);
    if (field != null) {
      String name = params.path(field).asText();
      if (!header.apply("Mcp-Name").map(McpRequestHeaders::decode).equals(Optional.of(name))) {
        return headerMismatch(id, "Mcp-Name", name);
      }
    }
    return Optional.empty();
  }

  private static Optional<ObjectNode> headerMismatch(JsonNode id, String header, String body) {
    String detail = "Header mismatch: %s must be '%s', as in the body.".formatted(header, body);
    return Optional.of(McpJsonRpc.error(id, HEADER_MISMATCH, detail));
  }

  /**
   * Rejects a tool call if an argument that its schema marks with {@code x-mcp-header} is missing
   * from the headers or differs there.
   */
  public static Optional<ObjectNode> validateMirroredHeaders(
      JsonNode id, JsonNode schema, JsonNode arguments, Function<String, Optional<String>> header) {
    for (var mirrored : McpRequestHeaders.mirroredArguments(schema, arguments)) {
      JsonNode value = mirrored.getValue();
      Optional<String> declared = header.apply(mirrored.getKey()).map(McpRequestHeaders::decode);
      boolean hasValue = !value.isMissingNode() && !value.isNull();
      if (hasValue
          ? declared.filter(it -> matchesValue(it, value)).isEmpty()
          : declared.isPresent()) {
        return headerMismatch(id, mirrored.getKey(), hasValue ? value.asText() : "");
      }
    }
    return Optional.empty();
  }

  private static boolean matchesValue(String declared, JsonNode value) {
    if (value.isNumber()) {
      try {
        return new java.math.BigDecimal(declared).compareTo(value.decimalValue()) == 0;
      } catch (NumberFormatException _) {
        return false;
      }
    }
    return declared.equals(value.asText());
  }

  /** Returns all supported revisions, newest first. */
  public static List<String> supportedVersions() {
    List<String> all = new ArrayList<>(List.of(VERSION));
    all.addAll(McpJsonRpc.VERSIONS);
    return all;
  }

  /** Converts a response to the format of this revision. */
  public static JsonNode adaptResponse(JsonNode message, String method) {
    JsonNode error = message.path("error");
    if (error.path("code").asInt() == McpJsonRpc.RESOURCE_NOT_FOUND
        && error instanceof ObjectNode errorObject) {
      errorObject.put("code", McpJsonRpc.INVALID_PARAMS);
    }
    if (!(message.path("result") instanceof ObjectNode original)) {
      return message;
    }
    ObjectNode result = original.deepCopy();
    if (!result.has("resultType")) {
      result.put("resultType", "complete");
    }
    if (CACHEABLE.contains(method) && result.path("resultType").asText().equals("complete")) {
      // The cache is private because the result depends on the caller's rights.
      result.put("ttlMs", CACHE_TTL_MILLIS).put("cacheScope", "private");
    }
    result.withObjectProperty("_meta").set(PREFIX + "serverInfo", McpJsonRpc.serverInfo());
    ObjectNode adapted = message.deepCopy();
    adapted.set("result", result);
    return adapted;
  }

  /** Builds the result that asks the client to repeat its request with this input. */
  public static ObjectNode inputRequired(String state, String key, String method, JsonNode params) {
    ObjectNode question = Json.object().put("method", method);
    question.set("params", params);
    return inputRequired(state, Map.of(key, question));
  }

  public static ObjectNode inputRequired(String state, Map<String, ObjectNode> questions) {
    ObjectNode result = Json.object().put("resultType", "input_required");
    ObjectNode requests = result.putObject("inputRequests");
    questions.forEach(requests::set);
    return result.put("requestState", state);
  }

  /** Returns the capability that this method requires, if the client has not declared it. */
  public static Optional<String> findMissingCapability(JsonNode capabilities, String method) {
    return Optional.ofNullable(CAPABILITY_BY_METHOD.get(method))
        .filter(it -> !capabilities.has(it));
  }

  public static ObjectNode missingCapabilityError(JsonNode id, String capability) {
    return undeclared(id, "capability " + capability, Json.object().set(capability, Json.object()));
  }

  private static ObjectNode undeclared(JsonNode id, String name, JsonNode required) {
    ObjectNode error =
        McpJsonRpc.error(id, MISSING_CAPABILITY, "The client has not declared the " + name + ".");
    error.withObject("/error/data").set("requiredCapabilities", required);
    return error;
  }

  /**
   * Removes the fields that a retry adds, which leaves the parameters that identify the request.
   */
  public static JsonNode identifyingParams(JsonNode params) {
    if (!(params instanceof ObjectNode all)) {
      return params;
    }
    ObjectNode remaining = all.deepCopy();
    remaining.remove(List.of("_meta", "requestState", "inputResponses"));
    return remaining;
  }

  /** Returns the HTTP status for a response that is not streamed. */
  public static int httpStatus(JsonNode message) {
    return switch (message.at("/error/code").asInt()) {
      case McpJsonRpc.METHOD_NOT_FOUND -> 404;
      case HEADER_MISMATCH, MISSING_CAPABILITY, UNSUPPORTED_VERSION -> 400;
      default -> 200;
    };
  }
}
