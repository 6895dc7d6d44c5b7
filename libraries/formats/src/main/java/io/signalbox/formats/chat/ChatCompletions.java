package io.signalbox.formats.chat;

import static io.signalbox.formats.chat.ChatParts.elements;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.ModelReply.FinishReason;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;

/** Plain conversions between the neutral model and the bodies of the Chat Completions API. */
public final class ChatCompletions {
  static final String ID_PREFIX = "chatcmpl-";

  private ChatCompletions() {}

  /** Returns the reply as a chat completion. */
  public static ObjectNode of(ResponseIdentity identity, ModelReply reply) {
    return of(identity, reply, ChatAssistantMessages.write(reply.blocks()));
  }

  static ObjectNode of(ResponseIdentity identity, ModelReply reply, ObjectNode message) {
    ObjectNode completion = envelope(identity);
    if (!reply.model().isEmpty()) {
      completion.put("model", reply.model());
    }
    ObjectNode choice = completion.putArray("choices").addObject().put("index", 0);
    ChatCitations.write(reply, message);
    choice.set("message", message);
    choice.put("finish_reason", ChatFinishReasons.write(reply.finish().reason(), message));
    if (reply.finish().reason() == FinishReason.ERROR) {
      choice.put("native_finish_reason", reply.finish().providerReason());
    }
    return completion.set("usage", ChatUsage.write(reply.usage()));
  }

  static ObjectNode envelope(ResponseIdentity identity) {
    return Json.object()
        .put("id", ID_PREFIX + identity.id())
        .put("object", "chat.completion")
        .put("created", identity.createdAt().getEpochSecond())
        .put("model", identity.model());
  }

  /**
   * Returns the prompt as a chat request without a model. It never refuses: a block that the API
   * cannot express becomes a part of its own type, so that different prompts stay different.
   */
  public static ObjectNode request(Prompt prompt) {
    return ChatRequestWriter.write(prompt);
  }

  /** Returns the blocks of an assistant's message, with all the fields that must be sent back. */
  public static List<ContentBlock> blocks(JsonNode assistantMessage) {
    return ChatAssistantMessages.read(assistantMessage, () -> assistantMessage);
  }

  /** Returns whether a streamed request asks for the chunk with the usage. */
  public static boolean asksForUsage(RawJson request) {
    return request.field("stream_options").path("include_usage").asBoolean();
  }

  /**
   * Returns whether a response holds an answer. A choice that a filter or a failure ended counts
   * even without a message, because repeating its request would not help.
   */
  public static boolean hasAnswer(JsonNode body) {
    List<JsonNode> choices = elements(body.path("choices"));
    return !choices.isEmpty() && choices.stream().allMatch(ChatCompletions::isAnswer);
  }

  private static boolean isAnswer(JsonNode choice) {
    JsonNode message = choice.path("message");
    return ChatFinishReasons.read(choice) != FinishReason.STOP
        || (message.isObject()
            && !(ChatFinishReasons.word(choice).isEmpty() && blocks(message).isEmpty()));
  }

  /**
   * Completes a server's response with every field that OpenAI's clients rely on, and repairs its
   * finish reasons and tool calls. Made-up call ids are those that {@link
   * ChatProviderCodec#decodeReply} gives for the same body.
   *
   * @param identity supplies the id, time and model if the response has none
   * @param usage the decoded usage, or an estimate if the server reported none
   * @return the same instance if nothing had to change, so that the server's bytes can be forwarded
   */
  public static ObjectNode normalize(ObjectNode body, ResponseIdentity identity, TokenUsage usage) {
    ObjectNode normalized = body.deepCopy();
    envelope(identity).properties().stream()
        .filter(it -> ChatParts.isUnset(body.path(it.getKey())))
        .forEach(it -> normalized.set(it.getKey(), it.getValue()));
    normalized.put("object", "chat.completion");
    List<JsonNode> choices = elements(normalized.path("choices"));
    for (int i = 0; i < choices.size(); i++) {
      if (choices.get(i) instanceof ObjectNode choice) {
        int index = i;
        choice.put("finish_reason", ChatFinishReasons.repair(choice)).put("index", index);
        ObjectNode message =
            choice.path("message") instanceof ObjectNode it ? it : choice.putObject("message");
        flattenContent(message.put("role", "assistant"));
        message.putIfAbsent("content", NullNode.getInstance());
        repairCalls(ChatAssistantMessages.calls(message), () -> idSeed(body, index));
      }
    }
    normalized.set("usage", ChatUsage.update(body.path("usage"), usage));
    return normalized.equals(body) ? body : normalized;
  }

  /** The usage is part of the seed, because it differs between the turns of a conversation. */
  static JsonNode idSeed(JsonNode body, int choice) {
    return Json.MAPPER.createArrayNode().add(choice).add(body);
  }

  /** Replaces content parts in a message or delta by the strings that OpenAI's clients expect. */
  static void flattenContent(ObjectNode message) {
    if (!(message.path("content") instanceof ArrayNode parts)) {
      return;
    }
    String thoughts = ChatServerFields.reasoningText(message);
    if (!thoughts.isEmpty()) {
      message.put(ChatServerFields.REASONING_CONTENT, thoughts);
    }
    String text = ChatParts.text(parts);
    message.put("content", text.isEmpty() ? null : text);
    for (JsonNode part : parts) {
      if (part.has("refusal")) {
        message.set("refusal", part.get("refusal"));
      } else if (part.isObject() && !part.has("text") && !part.has("thinking")) {
        JsonNode existing = message.path("attachments");
        ArrayNode others = existing instanceof ArrayNode it ? it : message.putArray("attachments");
        others.add(part);
      }
    }
  }

  static void repairCalls(List<JsonNode> calls, Supplier<JsonNode> seed) {
    Iterator<String> ids = ChatToolCalls.ids(calls, seed).iterator();
    for (JsonNode it : calls) {
      ObjectNode call = ((ObjectNode) it).put("id", ids.next());
      if (ChatParts.isUnset(call.path("type"))) {
        call.put("type", call.hasNonNull("custom") ? "custom" : "function");
      }
      if (call.path("function") instanceof ObjectNode function) {
        function.put("arguments", ChatToolCalls.arguments(function));
      }
    }
  }
}
