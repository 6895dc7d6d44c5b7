package io.signalbox.http.openai;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.wire.Events;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.model.Chat;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Writes a chat completion in the format of the Responses API. */
final class ResponseTelling implements Telling {
  private final String id;
  private final ObjectNode head;
  private int sequence;
  private boolean speaking;

  ResponseTelling(JsonNode request, String id, Instant now) {
    this.id = id;
    this.head =
        Json.object()
            .put("id", "resp_" + id)
            .put("object", "response")
            .put("created_at", now.getEpochSecond())
            .put("status", "in_progress")
            .put("parallel_tool_calls", true)
            .put("tool_choice", "auto")
            .putNull("error")
            .putNull("incomplete_details");
    head.putArray("tools");
    head.putArray("output");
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
        .forEach(it -> head.set(it, request.get(it)));
  }

  /** Converts a message to output items whose IDs refer back to the exchange. */
  static List<ObjectNode> items(String id, JsonNode message) {
    List<ObjectNode> items = new ArrayList<>();
    String text = Chat.text(message.path("content"));
    if (!text.isEmpty() || message.path("tool_calls").isEmpty()) {
      items.add(message(id).put("status", "completed"));
      items
          .getFirst()
          .withArrayProperty("content")
          .add(
              text.isEmpty() && message.hasNonNull("refusal")
                  ? Json.object()
                      .put("type", "refusal")
                      .put("refusal", message.get("refusal").asText())
                  : part(text));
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

  private static ObjectNode message(String id) {
    return Json.object()
        .put("id", "msg_" + id)
        .put("type", "message")
        .put("role", "assistant")
        .put("status", "in_progress")
        .set("content", Json.MAPPER.createArrayNode());
  }

  private static ObjectNode part(String text) {
    return Json.object()
        .put("type", "output_text")
        .put("text", text)
        .set("annotations", Json.MAPPER.createArrayNode());
  }

  @Override
  public ObjectNode whole(ObjectNode completion) {
    ObjectNode response = head.deepCopy().put("status", "completed");
    response.putArray("output").addAll(items(id, completion.at(Chat.MESSAGE)));
    String reason = completion.at("/choices/0/finish_reason").asText();
    if (reason.equals("length") || reason.equals("content_filter")) {
      response
          .put("status", "incomplete")
          .putObject("incomplete_details")
          .put("reason", reason.replace("length", "max_output_tokens"));
    }
    JsonNode drawn = completion.path("usage");
    ObjectNode usage =
        response
            .putObject("usage")
            .put("input_tokens", drawn.path("prompt_tokens").asLong())
            .put("output_tokens", drawn.path("completion_tokens").asLong())
            .put("total_tokens", drawn.path("total_tokens").asLong());
    usage
        .putObject("input_tokens_details")
        .put("cached_tokens", drawn.at("/prompt_tokens_details/cached_tokens").asLong())
        .put("cache_write_tokens", drawn.at("/prompt_tokens_details/cache_write_tokens").asLong());
    usage
        .putObject("output_tokens_details")
        .put("reasoning_tokens", drawn.at("/completion_tokens_details/reasoning_tokens").asLong());
    return response;
  }

  @Override
  public String words(String words) {
    return opening() + speech() + event("output_text.delta", text().put("delta", words));
  }

  @Override
  public String end(ObjectNode completion) {
    ObjectNode response = whole(completion);
    StringBuilder events = new StringBuilder(opening());
    int index = 0;
    for (JsonNode item : response.path("output")) {
      if (item.has("call_id")) {
        ObjectNode call = at(index).put("item_id", item.path("id").asText());
        events
            .append(
                event(
                    "output_item.added",
                    at(index)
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
            .append(speech())
            .append(
                event("output_text.done", text().put("text", item.at("/content/0/text").asText())))
            .append(event("content_part.done", text().set("part", item.at("/content/0"))));
      }
      events.append(event("output_item.done", at(index++).set("item", item)));
    }
    return events
        + event(response.path("status").asText(), Json.object().set("response", response));
  }

  @Override
  public String failure(ObjectNode error) {
    return opening()
        + "event: error\n"
        + Events.data(
            error
                .deepCopy()
                .<ObjectNode>setAll(error.withObjectProperty("error"))
                .put("type", "error")
                .put("sequence_number", sequence++))
        + event(
            "failed",
            Json.object().set("response", head.deepCopy().put("status", "failed").setAll(error)));
  }

  private String opening() {
    return sequence > 0
        ? ""
        : event("created", Json.object().set("response", head))
            + event("in_progress", Json.object().set("response", head));
  }

  private String speech() {
    if (speaking) {
      return "";
    }
    speaking = true;
    return event("output_item.added", at(0).set("item", message(id)))
        + event("content_part.added", text().set("part", part("")));
  }

  private static ObjectNode at(int index) {
    return Json.object().put("output_index", index);
  }

  private ObjectNode text() {
    return at(0)
        .put("item_id", "msg_" + id)
        .put("content_index", 0)
        .set("logprobs", Json.MAPPER.createArrayNode());
  }

  private String event(String type, ObjectNode data) {
    return "event: response."
        + type
        + "\n"
        + Events.data(data.put("type", "response." + type).put("sequence_number", sequence++));
  }
}
