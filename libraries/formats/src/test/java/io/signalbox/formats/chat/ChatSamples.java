package io.signalbox.formats.chat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.ModelReply.FinishReason;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Builds test data. JSON is written with single quotes. */
final class ChatSamples {
  static final ResponseIdentity IDENTITY =
      new ResponseIdentity("r1", "asked", Instant.ofEpochSecond(1_700_000_000));

  private ChatSamples() {}

  static RawJson raw(String text) {
    return RawJson.scan(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
  }

  static ObjectNode json(String text) {
    return raw(text).tree();
  }

  static JsonNode value(String text) {
    return json("{'value':" + text + "}").get("value");
  }

  /** Returns the tree that a receiver of the serialized node gets. */
  static ObjectNode received(JsonNode sent) {
    return RawJson.of(sent).tree();
  }

  static ObjectNode completion(String message, String finishReason) {
    return json("{'choices':[{'message':%s,'finish_reason':%s}]}".formatted(message, finishReason));
  }

  static List<JsonNode> events(String stream) {
    return stream
        .lines()
        .filter(it -> !it.isEmpty())
        .map(it -> it.substring("data: ".length()))
        .<JsonNode>map(
            it ->
                it.startsWith("{")
                    ? RawJson.scan(it.getBytes(StandardCharsets.UTF_8)).tree()
                    : TextNode.valueOf(it))
        .toList();
  }

  static ChatStreamDecoder decode(List<JsonNode> events) {
    ChatStreamDecoder decoder = new ChatProviderCodec().newStreamDecoder();
    events.forEach(it -> decoder.accept("", it, StreamDecoder.Listener.NONE));
    return decoder;
  }

  static ContentBlock.Reasoning signed(String text, ModelApi issuer, String signature) {
    return new ContentBlock.Reasoning(text, Optional.of(new ReasoningSignature(issuer, signature)));
  }

  static ModelReply reply(FinishReason reason, List<ContentBlock> blocks) {
    return new ModelReply(
        "",
        "",
        blocks,
        new ModelReply.Finish(reason, "own"),
        new TokenUsage(100, 60, 30, 0, 20, 5));
  }
}
