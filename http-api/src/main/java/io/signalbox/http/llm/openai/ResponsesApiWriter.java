package io.signalbox.http.llm.openai;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.StreamingResponses;
import io.signalbox.http.llm.core.ResponseWriter;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.model.ChatFormat;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Writes a chat completion in the format of the Responses API. */
final class ResponsesApiWriter implements ResponseWriter {
  private final String id;
  private final ObjectNode responseTemplate;
  private int sequence;
  private boolean messageStarted;

  ResponsesApiWriter(JsonNode request, String id, Instant now) {
    this.id = id;
    this.responseTemplate =
        Json.object()
            .put("id", "resp_" + id)
            .put("object", "response")
            .put("created_at", now.getEpochSecond())
            .put("status", "in_progress")
            .put("parallel_tool_calls", true)
            .put("tool_choice", "auto")
            .putNull("error")
            .putNull("incomplete_details");
    responseTemplate.putArray("tools");
    responseTemplate.putArray("output");
    Stream.of(
            "model",
            "instructions",
            "tools",
            "tool_choice",
            "parallel_tool_calls",
            "temperature",
            "top_p",
            "max_output_tokens",
            "previous_response_id",
            "metadata",
            "text")
        .filter(request::hasNonNull)
        .forEach(it -> responseTemplate.set(it, request.get(it)));
  }

  /** Converts a message to output items whose IDs refer back to the exchange. */
  static List<ObjectNode> outputItems(String id, JsonNode message) {
    List<ObjectNode> items = new ArrayList<>();
    String text = ChatFormat.text(message.path("content"));
    if (!text.isEmpty() || message.path("tool_calls").isEmpty()) {
      items.add(messageItem(id).put("status", "completed"));
      items
          .getFirst()
          .withArrayProperty("content")
          .add(
              text.isEmpty() && message.hasNonNull("refusal")
                  ? Json.object()
                      .put("type", "refusal")
                      .put("refusal", message.get("refusal").asText())
                  : textPart(text));
    }
    for (JsonNode call : message.path("tool_calls")) {
      items.add(
          Json.object()
              .put("id", "fc_" + id + "_" + items.size())
              .put("type", "function_call")
              .put("status", "completed")
              .put("call_id", call.path("id").asText())
              .put("name", call.at("/function/name").asText())
              .put("arguments", call.at("/function/arguments").asText()));
    }
    return items;
  }

  private static ObjectNode messageItem(String id) {
    return Json.object()
        .put("id", "msg_" + id)
        .put("type", "message")
        .put("role", "assistant")
        .put("status", "in_progress")
        .set("content", Json.MAPPER.createArrayNode());
  }

  private static ObjectNode textPart(String text) {
    return Json.object()
        .put("type", "output_text")
        .put("text", text)
        .set("annotations", Json.MAPPER.createArrayNode());
  }

  @Override
  public ObjectNode complete(ObjectNode completion) {
    ObjectNode response = responseTemplate.deepCopy().put("status", "completed");
    response.putArray("output").addAll(outputItems(id, completion.at(ChatFormat.MESSAGE_POINTER)));
    String reason = completion.at("/choices/0/finish_reason").asText();
    if (reason.equals("length") || reason.equals("content_filter")) {
      response
          .put("status", "incomplete")
          .putObject("incomplete_details")
          .put("reason", reason.replace("length", "max_output_tokens"));
    }
    JsonNode chatUsage = completion.path("usage");
    ObjectNode usage =
        response
            .putObject("usage")
            .put("input_tokens", chatUsage.path("prompt_tokens").asLong())
            .put("output_tokens", chatUsage.path("completion_tokens").asLong())
            .put("total_tokens", chatUsage.path("total_tokens").asLong());
    usage
        .putObject("input_tokens_details")
        .put("cached_tokens", chatUsage.at("/prompt_tokens_details/cached_tokens").asLong())
        .put(
            "cache_write_tokens",
            chatUsage.at("/prompt_tokens_details/cache_write_tokens").asLong());
    usage
        .putObject("output_tokens_details")
        .put(
            "reasoning_tokens",
            chatUsage.at("/completion_tokens_details/reasoning_tokens").asLong());
    return response;
  }

  @Override
  public String textDelta(String delta) {
    return openingEvents()
        + messageStartEvents()
        + event("output_text.delta", textEventData().put("delta", delta));
  }

  @Override
  public String finish(ObjectNode completion) {
    ObjectNode response = complete(completion);
    StringBuilder events = new StringBuilder(openingEvents());
    int index = 0;
    for (JsonNode item : response.path("output")) {
      if (item.has("call_id")) {
        ObjectNode call = atOutputIndex(index).put("item_id", item.path("id").asText());
        events
            .append(
                event(
                    "output_item.added",
                    atOutputIndex(index)
                        .set(
                            "item",
                            item.<ObjectNode>deepCopy()
                                .put("arguments", "")
                                .put("status", "in_progress"))))
            .append(
                event(
                    "function_call_arguments.delta",
                    call.deepCopy().set("delta", item.get("arguments"))))
            .append(
                event(
                    "function_call_arguments.done",
                    call.put("name", item.path("name").asText())
                        .set("arguments", item.get("arguments"))));
      } else {
        events
            .append(messageStartEvents())
            .append(
                event(
                    "output_text.done",
                    textEventData().put("text", item.at("/content/0/text").asText())))
            .append(event("content_part.done", textEventData().set("part", item.at("/content/0"))));
      }
      events.append(event("output_item.done", atOutputIndex(index++).set("item", item)));
    }
    return events
        + event(response.path("status").asText(), Json.object().set("response", response));
  }

  @Override
  public String error(ObjectNode error) {
    return openingEvents()
        + "event: error\n"
        + StreamingResponses.sseData(
            error
                .deepCopy()
                .<ObjectNode>setAll(error.withObjectProperty("error"))
                .put("type", "error")
                .put("sequence_number", sequence++))
        + event(
            "failed",
            Json.object()
                .set(
                    "response", responseTemplate.deepCopy().put("status", "failed").setAll(error)));
  }

  private String openingEvents() {
    return sequence > 0
        ? ""
        : event("created", Json.object().set("response", responseTemplate))
            + event("in_progress", Json.object().set("response", responseTemplate));
  }

  private String messageStartEvents() {
    if (messageStarted) {
      return "";
    }
    messageStarted = true;
    return event("output_item.added", atOutputIndex(0).set("item", messageItem(id)))
        + event("content_part.added", textEventData().set("part", textPart("")));
  }

  private static ObjectNode atOutputIndex(int index) {
    return Json.object().put("output_index", index);
  }

  private ObjectNode textEventData() {
    return atOutputIndex(0)
        .put("item_id", "msg_" + id)
        .put("content_index", 0)
        .set("logprobs", Json.MAPPER.createArrayNode());
  }

  private String event(String type, ObjectNode data) {
    return "event: response."
        + type
        + "\n"
        + StreamingResponses.sseData(
            data.put("type", "response." + type).put("sequence_number", sequence++));
  }
}
