package io.signalbox.runtime.modelcall.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of a tool call in a message of a thread, as the client reported it.
 *
 * @param id the id of the call, or empty if the message has none
 * @param name the tool's name, or empty if the message has none
 * @param content the result in the client's API
 */
public record ReportedResult(String id, String name, boolean isError, JsonNode content) {
  /** Returns the results in a message of any API that clients speak. */
  public static List<ReportedResult> findIn(JsonNode message) {
    String role = message.path("role").asText();
    if ((role.equals("tool") || role.equals("function")) && !message.has("parts")) {
      return List.of(of(message, "tool_call_id", false, message.path("content")));
    }
    if (message.path("type").asText().endsWith("_output")) {
      boolean failed = message.path("status").asText().equals("failed");
      return List.of(
          of(message, message.has("call_id") ? "call_id" : "id", failed, message.path("output")));
    }
    var blocks = Stream.of("content", "parts").flatMap(it -> message.path(it).valueStream());
    return blocks.flatMap(it -> inBlock(it).stream()).toList();
  }

  /** Returns the results that follow the model's last message. */
  public static List<ReportedResult> findNewIn(JsonNode messages) {
    List<ReportedResult> results = new ArrayList<>();
    for (JsonNode message : messages) {
      String role = message.path("role").asText();
      if (role.equals("assistant")
          || role.equals("model")
          || message.path("type").asText().endsWith("_call")) {
        results.clear();
      }
      results.addAll(findIn(message));
    }
    return results;
  }

  private static Optional<ReportedResult> inBlock(JsonNode block) {
    if (block.path("type").asText().equals("tool_result")) {
      boolean failed = block.path("is_error").asBoolean();
      return Optional.of(of(block, "tool_use_id", failed, block.path("content")));
    }
    return Stream.of("functionResponse", "function_response")
        .map(block::path)
        .filter(JsonNode::isObject)
        .findFirst()
        .map(it -> of(it, "id", it.path("response").has("error"), it.path("response")));
  }

  private static ReportedResult of(
      JsonNode holder, String idField, boolean isError, JsonNode content) {
    JsonNode value = content.isMissingNode() ? NullNode.getInstance() : content;
    return new ReportedResult(
        holder.path(idField).asText(""), holder.path("name").asText(""), isError, value);
  }
}
