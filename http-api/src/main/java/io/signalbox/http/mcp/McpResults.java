package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.file.A2aFiles;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentReplyText;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.tool.InternalTools;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Converts the output of a run to an MCP result. */
final class McpResults {
  /** The entry of a failure's metadata that has its error code. */
  static final String CODE = "io.signalbox/code";

  /** Returns the output converter that the run's labels select. */
  static Function<RunView, JsonNode> converterFor(RunView run) {
    return McpTasks.isRaw(run.labels()) ? McpResults::raw : McpResults::structured;
  }

  /** Returns the output of a federated server, which is already an MCP result. */
  static JsonNode raw(RunView run) {
    return run.output().orElseGet(Json::object);
  }

  /** Returns whether the run was started by a call with these parameters. */
  static boolean matchesCall(RunView run, JsonNode params) {
    String tool = McpTasks.toolName(run);
    JsonNode rawArguments = params.path("arguments");
    JsonNode arguments = rawArguments.isObject() ? rawArguments : Json.object();
    boolean sameArguments =
        tool.startsWith(McpCatalog.AGENT_PREFIX)
            ? McpAgentArguments.matches(run.input(), arguments)
            : tool.startsWith(McpCatalog.WORKFLOW_PREFIX)
                ? run.input().equals(arguments)
                : run.input().path("arguments").equals(arguments);
    return sameArguments && !tool.isEmpty() && tool.equals(params.path("name").asText());
  }

  /** Builds the result of a failed tool call. */
  static ObjectNode failure(String reason) {
    ObjectNode result = Json.object().put("isError", true);
    result.putArray("content").addObject().put("type", "text").put("text", reason);
    return result;
  }

  /** Converts the output of a non-MCP tool to an MCP tool result. */
  static JsonNode structured(RunView view) {
    JsonNode output = view.output().orElseGet(Json::object);
    return McpTasks.toolName(view).startsWith(McpCatalog.AGENT_PREFIX)
            || view.workflow().namespace().equals(InternalTools.CREWS)
        ? ofAgentReply(AgentReplyText.joined(output))
        : ofToolOutput(output);
  }

  /** Converts any other output. Its files become content, and its structured form stays whole. */
  static JsonNode ofToolOutput(JsonNode output) {
    return Attachment.listOf(output.path(Attachment.FIELD)).isEmpty()
        ? toToolResult(output)
        : ((ObjectNode) ofAgentReply(output)).set("structuredContent", output);
  }

  /**
   * Converts a reply or a crew's result. Its files become content, and its JSON keeps only their
   * descriptions.
   */
  static JsonNode ofAgentReply(JsonNode reply) {
    List<Attachment> files = Attachment.listOf(reply.path(Attachment.FIELD));
    JsonNode described = reply.deepCopy();
    for (JsonNode entry : described.path(Attachment.FIELD)) {
      if (Attachment.of(entry).isPresent()) {
        ((ObjectNode) entry).remove("data");
      }
    }
    // The result of an A2A tool repeats the bytes in its list of parts.
    for (JsonNode part : described.path("files")) {
      if (part.has("raw") && A2aFiles.toAttachment(part).filter(files::contains).isPresent()) {
        ((ObjectNode) part).remove("raw");
      }
    }
    JsonNode result = toToolResult(described);
    for (int i = 0; i < files.size(); i++) {
      if (files.get(i).data().isPresent()) {
        result.withArrayProperty("content").add(toContent(files.get(i), i));
      }
    }
    return result;
  }

  private static ObjectNode toContent(Attachment file, int index) {
    String kind = file.mediaType().substring(0, file.mediaType().indexOf('/'));
    Optional<String> text = file.text();
    ObjectNode content = Json.object();
    if (text.isEmpty() && (kind.equals("image") || kind.equals("audio"))) {
      String data = file.data().orElseThrow();
      return content.put("type", kind).put("mimeType", file.mediaType()).put("data", data);
    }
    String name = URLEncoder.encode(file.name().orElse("file"), StandardCharsets.UTF_8);
    var resource = content.put("type", "resource").putObject("resource");
    resource
        .put("uri", "attachment:///" + index + "/" + name.replace("+", "%20"))
        .put("mimeType", file.mediaType())
        .put(text.isPresent() ? "text" : "blob", text.or(file::data).orElseThrow());
    return content;
  }

  /** Returns a failed tool result that carries the id of an error code in its metadata. */
  static ObjectNode failureWithCode(String detail, String errorCodeId) {
    ObjectNode result = failure(detail);
    result.putObject("_meta").put(CODE, errorCodeId);
    return result;
  }

  static JsonNode toToolResult(JsonNode output) {
    ObjectNode result = Json.object();
    String text = output.isTextual() ? output.asText() : output.toString();
    result.putArray("content").addObject().put("type", "text").put("text", text);
    if (output.isObject()) {
      result.set("structuredContent", output);
    }
    return result;
  }

  /**
   * Rewrites the URIs of the contents to those that the gateway exposes, or to the requested one.
   */
  static JsonNode withGatewayUris(
      McpFederatedOffers.Found resource, String requested, JsonNode result) {
    JsonNode copy = result.deepCopy();
    for (JsonNode content : copy.path("contents")) {
      if (content instanceof ObjectNode it && it.path("uri").isTextual()) {
        String uri = it.path("uri").asText();
        boolean isRequested = uri.equals(resource.serverSideName());
        it.put(
            "uri",
            isRequested ? requested : McpFederatedOffers.gatewayUri(resource.serverStatus(), uri));
      }
    }
    return copy;
  }
}
