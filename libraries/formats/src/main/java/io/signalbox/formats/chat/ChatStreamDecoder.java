package io.signalbox.formats.chat;

import static io.signalbox.formats.chat.ChatParts.string;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.Json;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Reads a streamed chat completion. It is complete once every choice has finished, but the usage
 * follows that, so the caller reads on until {@link #isDone} or the end of the stream.
 *
 * <p>Some servers end a stream in a way that OpenAI's clients cannot use. If {@link #needsRepair}
 * says so, {@link #repairedEnd} replaces all the events that were held.
 */
public final class ChatStreamDecoder implements StreamDecoder {
  private final boolean forwardsUsage;
  private final ChatChunkMerger all = new ChatChunkMerger();

  /** The chunks from the first one that was held, which no client has seen. */
  private final ChatChunkMerger held = new ChatChunkMerger();

  private Optional<JsonNode> error = Optional.empty();
  private boolean isHolding;
  private boolean isDone;
  private boolean isMalformed;
  private boolean hasOutput;

  /**
   * Creates a decoder.
   *
   * @param forwardsUsage whether the client asked for the usage chunk (see {@link
   *     ChatCompletions#asksForUsage}); otherwise that chunk is never released
   */
  public ChatStreamDecoder(boolean forwardsUsage) {
    this.forwardsUsage = forwardsUsage;
  }

  @Override
  public Release accept(String type, JsonNode data, Listener listener) {
    if (!data.isObject()) {
      return acceptText(type, data);
    }
    Optional<JsonNode> reported = findError(type, data);
    JsonNode delta = all.merge(data);
    if (reported.isPresent()) {
      error = error.or(() -> reported);
      return Release.NEVER;
    }
    JsonNode choices = data.path("choices");
    if (choices.isEmpty() && !forwardsUsage && !data.path("usage").isEmpty()) {
      return Release.NEVER;
    }
    for (JsonNode choice : choices) {
      isHolding |= mustBeHeld(choice);
    }
    if (listener != Listener.NONE) {
      notify(delta, listener);
    }
    if (!isHolding) {
      return Release.NOW;
    }
    held.merge(data);
    return Release.AFTER_JOURNAL;
  }

  private Release acceptText(String type, JsonNode data) {
    String text = string(data).strip();
    if (text.equals("[DONE]")) {
      isDone = true;
      isHolding = true;
    } else if (type.equals("error") || data.path(0).has("error")) {
      JsonNode reported = data.isArray() ? data.path(0) : Json.object().set("error", data);
      error = error.or(() -> Optional.of(reported));
      return Release.NEVER;
    } else if (text.startsWith("{") || data.isArray()) {
      // A chunk that cannot be read may have held a part of the reply.
      isMalformed = true;
      return Release.NEVER;
    }
    return isHolding ? Release.AFTER_JOURNAL : Release.NOW;
  }

  private static Optional<JsonNode> findError(String type, JsonNode data) {
    if (isError(data.path("error"))) {
      return Optional.of(data);
    }
    JsonNode nested = data.path("x_groq").path("error");
    for (JsonNode choice : data.path("choices")) {
      nested = isError(nested) ? nested : choice.path("error");
    }
    if (type.equals("error") || string(data.path("object")).equals("error")) {
      nested = data;
    }
    return isError(nested) ? Optional.of(Json.object().set("error", nested)) : Optional.empty();
  }

  private static boolean isError(JsonNode error) {
    return error.isTextual() ? !error.textValue().isBlank() : !error.isEmpty();
  }

  private static boolean mustBeHeld(JsonNode choice) {
    return !ChatFinishReasons.word(choice).isEmpty()
        || hasCall(choice.path("delta"))
        || hasCall(choice.path("message"));
  }

  static boolean hasCall(JsonNode delta) {
    return !delta.path("tool_calls").isEmpty() || !delta.path("function_call").isEmpty();
  }

  private void notify(JsonNode delta, Listener listener) {
    String reasoning = ChatServerFields.reasoningText(delta);
    if (!reasoning.isEmpty()) {
      listener.onReasoning(reasoning);
    }
    String text = ChatParts.text(delta.path("content"));
    if (text.isEmpty()) {
      return;
    }
    if (!hasOutput) {
      hasOutput = true;
      ChatCompletions.blocks(all.choices().firstEntry().getValue().build(0).path("message"))
          .stream()
          .takeWhile(ContentBlock.Reasoning.class::isInstance)
          .forEach(it -> listener.onReasoningEnd((ContentBlock.Reasoning) it));
    }
    listener.onText(text);
  }

  @Override
  public boolean isComplete() {
    Collection<ChatChoiceMerger> choices = all.choices().values();
    return !isMalformed
        && (isDone
            || (!choices.isEmpty() && choices.stream().allMatch(ChatChoiceMerger::isFinished)));
  }

  /** Returns whether {@code [DONE]} has arrived, which is the last event. */
  public boolean isDone() {
    return isDone;
  }

  /** Returns an object whose field {@code error} holds the error. */
  @Override
  public Optional<JsonNode> error() {
    return error;
  }

  @Override
  public ObjectNode body() {
    ObjectNode body = all.build();
    error.ifPresent(it -> body.set("error", it.get("error")));
    return body;
  }

  /**
   * Returns whether the held events of a complete stream have tool calls without their ids, indexes
   * or arguments, have a wrong finish reason, or lack the role, the requested usage or the end.
   */
  public boolean needsRepair() {
    ObjectNode body = body();
    return !isDone
        || (forwardsUsage && body.path("usage").isEmpty())
        || all.choices().values().stream().anyMatch(it -> it.isIrregular() || !it.hasRole())
        || body.path("choices").valueStream().anyMatch(ChatStreamDecoder::isFaulty);
  }

  private static boolean isFaulty(JsonNode choice) {
    List<JsonNode> calls = ChatAssistantMessages.calls(choice.path("message"));
    List<JsonNode> repaired = calls.stream().map(JsonNode::<JsonNode>deepCopy).toList();
    ChatCompletions.repairCalls(repaired, Json::object);
    return !repaired.equals(calls)
        || !ChatFinishReasons.repair(choice).equals(ChatFinishReasons.word(choice));
  }

  /**
   * Returns the events that replace all held ones, up to and including {@code [DONE]}.
   *
   * @param normalized the result of {@link ChatCompletions#normalize} for {@link #body}
   */
  public String repairedEnd(JsonNode normalized) {
    ObjectNode rest = ChatParts.copy(normalized);
    ArrayNode choices = rest.putArray("choices");
    all.choices()
        .forEach(
            (index, merged) -> {
              JsonNode whole = normalized.path("choices").path(choices.size());
              ObjectNode choice =
                  held.choices().getOrDefault(index, new ChatChoiceMerger()).build(index);
              ObjectNode message = choice.withObjectProperty("message");
              ChatCompletions.flattenContent(message);
              if (!merged.hasRole()) {
                message.put("role", "assistant");
              }
              if (message.has("tool_calls")) {
                message.set("tool_calls", whole.at("/message/tool_calls"));
              }
              choices.add(choice.put("finish_reason", ChatFinishReasons.word(whole)));
            });
    return ChatEventWriter.events(rest, forwardsUsage);
  }

  /**
   * Returns the chunk with strings in place of content parts, if it has any. Mistral's reasoning
   * models stream parts, which OpenAI's clients cannot read.
   */
  public static Optional<ObjectNode> standardize(JsonNode chunk) {
    boolean hasParts = false;
    for (JsonNode choice : chunk.path("choices")) {
      hasParts |= choice.path("delta").path("content").isArray();
    }
    if (!hasParts) {
      return Optional.empty();
    }
    ObjectNode copy = chunk.deepCopy();
    for (JsonNode choice : copy.path("choices")) {
      if (choice.path("delta") instanceof ObjectNode delta) {
        ChatCompletions.flattenContent(delta);
      }
    }
    return Optional.of(copy);
  }
}
