package io.signalbox.agents.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.Reply.Finish;
import io.signalbox.agents.model.Reply.Wanted;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer.Call;
import io.signalbox.protocol.run.Usage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Chat completions, as OpenAI made them and many others copy them with additions of their own. What
 * a server adds to a message it gets back with it: some refuse to go on without.
 */
record OpenAiFormat(String host) implements Format {
  private static final String OLD_LIMIT = "max_tokens";
  private static final String NEW_LIMIT = "max_completion_tokens";

  /** Fields of a message that say nothing to the one who wrote it. */
  private static final List<String> TOLD_ONCE =
      List.of("role", "tool_calls", "refusal", "annotations", "audio", "function_call");

  /** Whether OpenAI's own models answer there: newer ones refuse {@code max_tokens}. */
  static boolean isOpenAi(String host) {
    return host.equals("openai.com") || host.endsWith(".openai.com");
  }

  private boolean isAzure() {
    return host.endsWith(".azure.com") || host.endsWith(".azure.us") || host.endsWith(".azure.cn");
  }

  @Override
  public String path() {
    return "/chat/completions";
  }

  @Override
  public Map<String, String> headers(Optional<String> key) {
    return key.map(
            it ->
                isAzure()
                    ? Map.of("Authorization", "Bearer " + it, "api-key", it)
                    : Map.of("Authorization", "Bearer " + it))
        .orElse(Map.of());
  }

  @Override
  public ObjectNode body(ModelRequest request, ToolNames names) {
    ObjectNode body = Json.object().put("model", request.model());
    ArrayNode messages = body.putArray("messages");
    messages.addObject().put("role", "system").put("content", request.system());
    request.lines().forEach(line -> messages.add(message(line, names)));
    if (!request.tools().isEmpty()) {
      body.set("tools", tools(request, names));
    }
    String limit = isOpenAi(host) || isAzure() ? NEW_LIMIT : OLD_LIMIT;
    return body.put(limit, request.agent().limits().maxOutputTokens()).put("stream", false);
  }

  static ArrayNode tools(ModelRequest request, ToolNames names) {
    ArrayNode tools = Json.MAPPER.createArrayNode();
    for (var tool : request.tools()) {
      ObjectNode function = tools.addObject().put("type", "function").putObject("function");
      function.put("name", names.wire(tool.name())).put("description", tool.description());
      function.set("parameters", ToolSchema.of(tool.parameters()));
    }
    return tools;
  }

  private static ObjectNode message(Line line, ToolNames names) {
    return switch (line) {
      case Line.User user -> Json.object().put("role", "user").put("content", user.text());
      case Line.Agent agent -> said(agent, names);
      case Line.Tool tool ->
          Json.object()
              .put("role", "tool")
              .put("tool_call_id", tool.callId())
              .put("content", tool.text());
    };
  }

  private static ObjectNode said(Line.Agent agent, ToolNames names) {
    JsonNode attached = agent.attached().orElseGet(Json::object);
    ObjectNode message = Json.object().put("role", "assistant");
    message.put("content", agent.text().isBlank() ? null : agent.text());
    message.setAll((ObjectNode) attached.deepCopy());
    message.remove("tool_calls");
    if (!agent.calls().isEmpty()) {
      ArrayNode calls = message.putArray("tool_calls");
      for (Call call : agent.calls()) {
        ObjectNode wanted = calls.addObject();
        wanted.setAll(object(attached.path("tool_calls").path(calls.size() - 1)));
        wanted.put("id", call.id()).put("type", "function");
        ObjectNode function = object(wanted.path("function"));
        function.put("name", names.wire(call.tool()));
        function.put("arguments", Reply.shown(call.arguments()).toString());
        wanted.set("function", function);
      }
    }
    return message;
  }

  private static ObjectNode object(JsonNode node) {
    return node instanceof ObjectNode object ? object.deepCopy() : Json.object();
  }

  @Override
  public Reply read(JsonNode body) {
    JsonNode choice = body.path("choices").path(0);
    JsonNode message = choice.path("message");
    List<Wanted> calls = new ArrayList<>();
    for (JsonNode call : message.path("tool_calls")) {
      JsonNode function = call.path("function");
      calls.add(
          new Wanted(function.path("name").asText(), Reply.arguments(function.path("arguments"))));
    }
    return new Reply(
        Parts.text(message.path("content")),
        Parts.refusal(message),
        calls,
        finish(choice.path("finish_reason")),
        usage(body.path("usage")),
        attached(message),
        body);
  }

  private static Optional<Finish> finish(JsonNode reason) {
    return Optional.of(reason)
        .filter(JsonNode::isTextual)
        .map(
            it ->
                switch (it.textValue().toLowerCase(Locale.ROOT)) {
                  case "stop", "end_turn", "eos" -> Finish.STOP;
                  case "length", "max_tokens", "model_length" -> Finish.LENGTH;
                  case "tool_calls", "function_call" -> Finish.TOOL_EXECUTION;
                  case "content_filter", "safety", "recitation" -> Finish.CONTENT_FILTER;
                  case "refusal" -> Finish.REFUSAL;
                  default -> Finish.OTHER;
                });
  }

  /** Some count what a model thinks in the total alone. */
  private static Usage usage(JsonNode usage) {
    Usage told = Reply.usage(usage.path("prompt_tokens"), usage.path("completion_tokens"));
    long out =
        Math.max(told.outputTokens(), usage.path("total_tokens").asLong() - told.inputTokens());
    return new Usage(1, told.inputTokens(), out, 0);
  }

  private static Optional<JsonNode> attached(JsonNode message) {
    ObjectNode rest = object(message);
    if (!rest.path("content").isArray()) {
      rest.remove("content");
    }
    rest.remove(TOLD_ONCE);
    rest.properties().removeIf(field -> field.getValue().isNull());
    ArrayNode calls = Json.MAPPER.createArrayNode();
    for (JsonNode call : message.path("tool_calls")) {
      ObjectNode more = object(call).remove(List.of("id", "type", "index"));
      ObjectNode function = object(call.path("function")).remove(List.of("name", "arguments"));
      more.set("function", function);
      calls.add(function.isEmpty() ? more.without("function") : more);
    }
    for (JsonNode call : calls) {
      if (!call.isEmpty()) {
        rest.set("tool_calls", calls);
      }
    }
    return rest.isEmpty() ? Optional.empty() : Optional.of(rest);
  }

  @Override
  public Optional<ObjectNode> instead(ObjectNode refused, String words) {
    ObjectNode other = refused.deepCopy();
    if (words.contains("stream_options") && other.remove("stream_options") != null) {
      return Optional.of(other);
    }
    boolean old = refused.has(OLD_LIMIT);
    if (words.contains(NEW_LIMIT)) {
      JsonNode most = other.remove(old ? OLD_LIMIT : NEW_LIMIT);
      return Optional.of(other.set(old ? NEW_LIMIT : OLD_LIMIT, most));
    }
    return Attached.without(other, words);
  }

  @Override
  public ObjectNode streamed(ObjectNode body) {
    body.putObject("stream_options").put("include_usage", true);
    return body.put("stream", true);
  }
}
