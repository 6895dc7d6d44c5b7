package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.objects;
import static io.signalbox.formats.responses.ResponsesJson.optionalString;
import static io.signalbox.formats.responses.ResponsesJson.shallowCopy;
import static io.signalbox.formats.responses.ResponsesJson.string;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ProviderCodec;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import java.util.ArrayList;
import java.util.List;

/**
 * Speaks OpenAI's Responses API towards providers. Requests store nothing at the provider, so the
 * model's reasoning travels with the conversation as encrypted content.
 */
public final class ResponsesProviderCodec implements ProviderCodec {

  @Override
  public ObjectNode encodeRequest(Prompt prompt, ProviderTarget target, TranslationLosses losses) {
    return new ResponsesRequestWriter(target, losses).write(prompt);
  }

  /**
   * Every known call that the client executes becomes a tool call, so that guardrails and
   * transcripts see it whatever its kind.
   */
  @Override
  public ModelReply decodeReply(JsonNode body) {
    List<ContentBlock> blocks = new ArrayList<>();
    objects(body, "output").forEach(it -> readItem(it, blocks));
    String model = string(body, "model");
    var usage = usage(body.path("usage"));
    var citations = ResponsesCitations.read(body);
    return new ModelReply(
        string(body, "id"), model, blocks, finish(body, blocks), usage, citations);
  }

  @Override
  public StreamDecoder newStreamDecoder() {
    return new ResponsesStreamDecoder();
  }

  private static void readItem(JsonNode item, List<ContentBlock> blocks) {
    String type = string(item, "type");
    switch (type) {
      case "message" -> blocks.addAll(messageBlocks(item));
      case "reasoning" -> ResponsesReasoning.read(item).ifPresent(blocks::add);
      case "image_generation_call" ->
          blocks.add(ResponsesContent.readGeneratedImage(item).orElseGet(() -> asNative(item)));
      case "computer_call" -> {
        String actions = shallowCopy(item).retain("action", "actions").toString();
        blocks.add(new ContentBlock.ToolCall(callId(item, blocks.size()), "computer", actions));
      }
      default ->
          blocks.add(
              ResponsesCallKind.ofItem(type)
                  .filter(_ -> ResponsesHostedTools.isClientCall(item))
                  .<ContentBlock>map(
                      kind ->
                          new ContentBlock.ToolCall(
                              callId(item, blocks.size()), kind.nameIn(item), kind.arguments(item)))
                  .orElseGet(() -> asNative(item)));
    }
  }

  /** Returns the blocks of a message item, without empty text. */
  static List<ContentBlock> messageBlocks(JsonNode message) {
    List<ContentBlock> blocks = new ArrayList<>();
    optionalString(message, "content").map(ContentBlock.Text::new).ifPresent(blocks::add);
    for (ObjectNode part : objects(message, "content")) {
      if (string(part, "type").equals("refusal")) {
        blocks.add(new ContentBlock.Refusal(string(part, "refusal")));
      } else if (part.has("text")) {
        optionalString(part, "text").map(ContentBlock.Text::new).ifPresent(blocks::add);
      } else {
        blocks.add(asNative(part));
      }
    }
    return blocks;
  }

  private static ContentBlock asNative(JsonNode value) {
    return new ContentBlock.Native(ModelApi.RESPONSES, string(value, "type"), value);
  }

  private static String callId(JsonNode item, int position) {
    return optionalString(item, "call_id")
        .or(() -> optionalString(item, "id"))
        .orElse("call_" + position);
  }

  private static ModelReply.Finish finish(JsonNode body, List<ContentBlock> blocks) {
    // The status is optional, so a body that has output and no sign of trouble is complete.
    boolean hasOutput = body.path("output").isArray() && !body.hasNonNull("error");
    String implied =
        body.hasNonNull("incomplete_details") ? "incomplete" : hasOutput ? "completed" : "";
    String status = optionalString(body, "status").orElse(implied);
    if (status.equals("completed")) {
      return new ModelReply.Finish(
          blocks.stream().anyMatch(ContentBlock.ToolCall.class::isInstance)
              ? ModelReply.FinishReason.TOOL_CALLS
              : blocks.stream().anyMatch(ContentBlock.Refusal.class::isInstance)
                  ? ModelReply.FinishReason.REFUSAL
                  : ModelReply.FinishReason.STOP,
          status);
    }
    var incomplete = optionalString(body.path("incomplete_details"), "reason");
    String reason = incomplete.or(() -> optionalString(body.path("error"), "code")).orElse(status);
    return new ModelReply.Finish(
        switch (reason) {
          case "max_output_tokens", "max_tokens" -> ModelReply.FinishReason.LENGTH;
          case "content_filter" -> ModelReply.FinishReason.CONTENT_FILTER;
          case "max_messages" -> ModelReply.FinishReason.PAUSED;
          default -> ModelReply.FinishReason.ERROR;
        },
        reason);
  }

  private static TokenUsage usage(JsonNode usage) {
    JsonNode input = usage.path("input_tokens_details");
    return new TokenUsage(
        usage.path("input_tokens").asLong(),
        input.path("cached_tokens").asLong(),
        input.path("cache_write_tokens").asLong(),
        input.at("/cache_write_tokens_details/ttl_12h_tokens").asLong(),
        usage.path("output_tokens").asLong(),
        usage.at("/output_tokens_details/reasoning_tokens").asLong());
  }
}
