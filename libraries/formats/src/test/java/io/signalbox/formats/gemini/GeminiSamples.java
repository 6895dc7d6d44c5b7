package io.signalbox.formats.gemini;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ClientTranslation;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Builds the inputs of the Gemini codecs' tests. JSON is written with single quotes. */
final class GeminiSamples {
  static final GeminiClientCodec CLIENT = new GeminiClientCodec();
  static final GeminiProviderCodec PROVIDER = new GeminiProviderCodec();
  static final ResponseIdentity IDENTITY = new ResponseIdentity("r1", "asked", Instant.EPOCH);
  static final String HELLO = "'contents':[{'role':'user','parts':[{'text':'Hello'}]}]";

  private GeminiSamples() {}

  static RawJson raw(String text) {
    return RawJson.scan(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
  }

  static JsonNode json(String text) {
    return raw("{'value':" + text + "}").field("value");
  }

  /** Parses the tree's text again, so that equal numbers have the same node type. */
  static JsonNode sent(JsonNode tree) {
    return RawJson.of(tree).tree();
  }

  static Prompt prompt(String request) {
    return CLIENT.translate(json(request), new TranslationLosses()).prompt();
  }

  static ClientTranslation translation(boolean showsThoughts) {
    return CLIENT.translate(
        json(
            "{%s,'generationConfig':{'thinkingConfig':{'includeThoughts':%s}}}"
                .formatted(HELLO, showsThoughts)),
        new TranslationLosses());
  }

  static ModelReply reply(ModelReply.FinishReason reason, ContentBlock... blocks) {
    return new ModelReply(
        "", "", List.of(blocks), new ModelReply.Finish(reason, ""), TokenUsage.of(7, 3));
  }

  static ContentBlock.Reasoning reasoning(String text, ModelApi issuer, String signature) {
    return new ContentBlock.Reasoning(text, Optional.of(new ReasoningSignature(issuer, signature)));
  }

  static ContentBlock.Media media(String type, ContentBlock.MediaSource source) {
    return new ContentBlock.Media(
        type, source, Optional.empty(), Optional.empty(), Optional.empty());
  }

  static ContentBlock.ToolResult result(String callId, ContentBlock... content) {
    return new ContentBlock.ToolResult(callId, List.of(content), false, Optional.empty());
  }

  static Prompt.Turn user(ContentBlock... blocks) {
    return new Prompt.Turn(Prompt.Role.USER, List.of(blocks));
  }

  static Prompt.Turn model(ContentBlock... blocks) {
    return new Prompt.Turn(Prompt.Role.ASSISTANT, List.of(blocks));
  }

  static List<JsonNode> events(String stream) {
    return stream
        .lines()
        .filter(it -> it.startsWith("data: "))
        .<JsonNode>map(it -> RawJson.scan(it.substring(6).getBytes(StandardCharsets.UTF_8)).tree())
        .toList();
  }
}
