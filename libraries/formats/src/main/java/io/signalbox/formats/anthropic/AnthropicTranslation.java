package io.signalbox.formats.anthropic;

import static io.signalbox.formats.anthropic.AnthropicBlockWriter.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.Citation;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ClientTranslation;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.formats.wire.StreamEncoder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import java.util.List;
import java.util.Optional;

/** A translated request of the Messages API, which writes the reply in that API. */
record AnthropicTranslation(Prompt prompt, AnthropicToolNames names, TranslationLosses losses)
    implements ClientTranslation {
  @Override
  public ObjectNode encodeReply(ResponseIdentity identity, ModelReply reply) {
    ObjectNode message = envelope(identity, reply);
    ArrayNode content = message.putArray("content");
    StringBuilder text = new StringBuilder();
    for (ContentBlock block : reply.blocks()) {
      if (block instanceof ContentBlock.Text it) {
        text.append(it.text());
      } else if (block instanceof ContentBlock.Refusal it) {
        text.append(it.text());
      } else {
        encodeBlock(block).ifPresent(it -> flush(text, content).add(it));
      }
    }
    flush(text, content);
    List<JsonNode> texts = content.valueStream().filter(it -> it.has("text")).toList();
    List<ObjectNode> citations = citations(reply, !texts.isEmpty());
    if (!citations.isEmpty()) {
      ((ObjectNode) texts.getLast()).putArray(AnthropicCitations.FIELD).addAll(citations);
    }
    return message;
  }

  /** Returns the citations for the last text block, and reports those that have no place. */
  private List<ObjectNode> citations(ModelReply reply, boolean hasTextBlock) {
    if (!hasTextBlock && !reply.citations().isEmpty()) {
      losses.report(Citation.LOSS);
      return List.of();
    }
    reply.reportOtherCitations(losses);
    return AnthropicCitations.write(reply);
  }

  /** Neighbouring texts form one block, as in a stream. Anthropic refuses an empty one. */
  private static ArrayNode flush(StringBuilder text, ArrayNode content) {
    if (!text.isEmpty()) {
      content.add(AnthropicBlockWriter.text(text.toString()));
      text.setLength(0);
    }
    return content;
  }

  @Override
  public StreamEncoder newStreamEncoder(ResponseIdentity identity) {
    return new AnthropicStreamEncoder(identity);
  }

  /**
   * Returns a block of the reply, unless it is empty or is another API's record of a hosted tool.
   */
  private Optional<ObjectNode> encodeBlock(ContentBlock block) {
    return switch (block) {
      case ContentBlock.Native it when it.api() != ModelApi.ANTHROPIC -> {
        losses.report("output." + it.type());
        yield Optional.empty();
      }
      case ContentBlock.Reasoning it when it.text().isEmpty() && it.signature().isEmpty() ->
          Optional.empty();
      case ContentBlock.ToolCall it -> Optional.of(AnthropicBlockWriter.write(names.toClient(it)));
      case ContentBlock.Media it -> Optional.of(generatedFile(it));
      case ContentBlock.Native _,
          ContentBlock.Reasoning _,
          ContentBlock.Text _,
          ContentBlock.Refusal _,
          ContentBlock.ToolResult _ ->
          Optional.of(AnthropicBlockWriter.write(block));
    };
  }

  /** Claude generates no files, so they take the form that they have in a request. */
  private static ObjectNode generatedFile(ContentBlock.Media media) {
    ObjectNode block = AnthropicBlockWriter.typed(media.isImage() ? "image" : "document");
    ObjectNode source = block.putObject("source");
    switch (media.source()) {
      case ContentBlock.MediaSource.Inline it ->
          source
              .put("type", "base64")
              .put("media_type", media.mediaType())
              .put("data", it.base64());
      case ContentBlock.MediaSource.Url it -> source.put("type", "url").put("url", it.url());
      case ContentBlock.MediaSource.Uploaded it ->
          source.put("type", "file").put("file_id", it.fileId());
    }
    return block;
  }

  /** Returns the message without its content. */
  private static ObjectNode envelope(ResponseIdentity identity, ModelReply reply) {
    ObjectNode message =
        Json.object()
            .put("id", "msg_" + identity.id())
            .put("type", "message")
            .put("role", "assistant")
            .put("model", reply.model().isEmpty() ? identity.model() : reply.model());
    message.putArray("content");
    return message
        .put("stop_reason", stopReason(reply))
        .put("stop_sequence", reply.finish().stopSequence().orElse(null))
        .set("usage", usage(reply.usage()));
  }

  private static String stopReason(ModelReply reply) {
    ModelReply.Finish finish = reply.finish();
    return switch (finish.reason()) {
      case STOP, TOOL_CALLS -> {
        if (!reply.toolCalls().isEmpty()) {
          yield "tool_use";
        }
        if (reply.blocksOf(ContentBlock.Refusal.class).findAny().isPresent()) {
          yield "refusal";
        }
        yield finish.stopSequence().isPresent() || finish.providerReason().equals("stop_sequence")
            ? "stop_sequence"
            : "end_turn";
      }
      case LENGTH ->
          finish.providerReason().equals("model_context_window_exceeded")
              ? finish.providerReason()
              : "max_tokens";
      case CONTENT_FILTER, REFUSAL -> "refusal";
      case PAUSED -> "pause_turn";
      // The API has no reason for a failure. Every client reads this one as an incomplete reply.
      case ERROR -> "max_tokens";
    };
  }

  private static ObjectNode usage(TokenUsage tokens) {
    ObjectNode usage =
        Json.object()
            .put("input_tokens", tokens.uncachedInput())
            .put("cache_creation_input_tokens", tokens.cacheWrite())
            .put("cache_read_input_tokens", tokens.cachedInput())
            .put("output_tokens", tokens.output());
    if (tokens.cacheWrite() > 0) {
      usage
          .putObject("cache_creation")
          .put("ephemeral_5m_input_tokens", tokens.cacheWrite() - tokens.cacheWriteLong())
          .put("ephemeral_1h_input_tokens", tokens.cacheWriteLong());
    }
    if (tokens.reasoning() > 0) {
      usage.putObject("output_tokens_details").put("thinking_tokens", tokens.reasoning());
    }
    return usage;
  }

  /** Writes one translated reply as stream events of the Messages API. */
  private final class AnthropicStreamEncoder implements StreamEncoder {
    private enum Open {
      NOTHING,
      TEXT,
      THINKING
    }

    private static final ContentBlock.Reasoning UNSIGNED =
        new ContentBlock.Reasoning("", Optional.empty());

    private final ResponseIdentity identity;
    private final StringBuilder events = new StringBuilder();
    private boolean started;
    private Open open = Open.NOTHING;
    private int index;

    AnthropicStreamEncoder(ResponseIdentity identity) {

      this.identity = identity;
    }

    @Override
    public String text(String delta) {
      switchTo(Open.TEXT);
      events.append(AnthropicEvents.delta(index, typed("text_delta").put("text", delta)));
      return take();
    }

    @Override
    public String reasoning(String delta) {
      switchTo(Open.THINKING);
      events.append(AnthropicEvents.delta(index, typed("thinking_delta").put("thinking", delta)));
      return take();
    }

    @Override
    public String endReasoning(ContentBlock.Reasoning complete) {
      ObjectNode block = AnthropicBlockWriter.write(complete);
      if (open == Open.THINKING && block.has("signature")) {
        endThinking(block);
        return take();
      }
      // Any text has been written, in a block that later output closed.
      return complete.signature().isEmpty()
          ? ""
          : block(new ContentBlock.Reasoning("", complete.signature()));
    }

    @Override
    public String block(ContentBlock block) {
      if (block instanceof ContentBlock.Refusal it) {
        return it.text().isEmpty() ? "" : text(it.text());
      }
      encodeBlock(block)
          .ifPresent(
              it -> {
                switchTo(Open.NOTHING);
                events.append(AnthropicEvents.block(index++, it));
              });
      return take();
    }

    @Override
    public String endText(ModelReply reply) {
      for (ObjectNode it : citations(reply, open == Open.TEXT)) {
        events.append(AnthropicEvents.delta(index, typed("citations_delta").set("citation", it)));
      }
      return take();
    }

    @Override
    public String finish(ModelReply reply) {
      start(reply.model(), reply.usage());
      switchTo(Open.NOTHING);
      events.append(AnthropicEvents.messageEnd(envelope(identity, reply)));
      return take();
    }

    private void start(String model, TokenUsage usage) {
      if (!started) {
        started = true;
        ModelReply.Finish pending = new ModelReply.Finish(ModelReply.FinishReason.STOP, "");
        ModelReply empty = new ModelReply("", model, List.of(), pending, usage);
        events.append(AnthropicEvents.messageStart(envelope(identity, empty)));
      }
    }

    private void switchTo(Open next) {
      start("", TokenUsage.NONE);
      if (open == next) {
        return;
      }
      if (open == Open.THINKING) {
        endThinking(AnthropicBlockWriter.write(UNSIGNED));
      } else if (open == Open.TEXT) {
        events.append(AnthropicEvents.blockStop(index++));
      }
      open = next;
      if (next != Open.NOTHING) {
        var block =
            next == Open.TEXT
                ? AnthropicBlockWriter.text("")
                : typed("thinking").put("thinking", "").put("signature", "");
        events.append(AnthropicEvents.blockStart(index, block));
      }
    }

    private void endThinking(ObjectNode block) {
      events.append(
          AnthropicEvents.delta(
              index, typed("signature_delta").set("signature", block.get("signature"))));
      events.append(AnthropicEvents.blockStop(index++));
      open = Open.NOTHING;
    }

    private String take() {
      String taken = events.toString();
      events.setLength(0);
      return taken;
    }
  }
}
