package io.signalbox.formats.anthropic;

import static io.signalbox.formats.anthropic.AnthropicBlockWriter.typed;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.formats.wire.StreamEncoder;
import io.signalbox.protocol.llm.TokenUsage;
import java.util.List;
import java.util.Optional;

/** Writes one translated reply as stream events of the Messages API. */
final class AnthropicStreamEncoder implements StreamEncoder {
  private enum Open {
    NOTHING,
    TEXT,
    THINKING
  }

  private static final ContentBlock.Reasoning UNSIGNED =
      new ContentBlock.Reasoning("", Optional.empty());

  private final AnthropicTranslation translation;
  private final ResponseIdentity identity;
  private final StringBuilder events = new StringBuilder();
  private boolean started;
  private Open open = Open.NOTHING;
  private int index;

  AnthropicStreamEncoder(AnthropicTranslation translation, ResponseIdentity identity) {
    this.translation = translation;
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
    translation
        .encodeBlock(block)
        .ifPresent(
            it -> {
              switchTo(Open.NOTHING);
              events.append(AnthropicEvents.block(index++, it));
            });
    return take();
  }

  @Override
  public String endText(ModelReply reply) {
    for (ObjectNode it : translation.citations(reply, open == Open.TEXT)) {
      events.append(AnthropicEvents.delta(index, typed("citations_delta").set("citation", it)));
    }
    return take();
  }

  @Override
  public String finish(ModelReply reply) {
    start(reply.model(), reply.usage());
    switchTo(Open.NOTHING);
    events.append(AnthropicEvents.messageEnd(AnthropicTranslation.envelope(identity, reply)));
    return take();
  }

  private void start(String model, TokenUsage usage) {
    if (!started) {
      started = true;
      ModelReply.Finish pending = new ModelReply.Finish(ModelReply.FinishReason.STOP, "");
      ModelReply empty = new ModelReply("", model, List.of(), pending, usage);
      events.append(AnthropicEvents.messageStart(AnthropicTranslation.envelope(identity, empty)));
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
      events.append(
          AnthropicEvents.blockStart(
              index,
              next == Open.TEXT
                  ? AnthropicBlockWriter.text("")
                  : typed("thinking").put("thinking", "").put("signature", "")));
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
