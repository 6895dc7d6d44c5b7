package io.signalbox.formats.wire;

import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes one reply as a client's event stream: first the text and reasoning while they are
 * generated, and then whatever else the complete reply holds. Instances are not thread-safe.
 */
public final class ReplyStreamer implements StreamDecoder.Listener {
  private final StreamEncoder encoder;
  private final StringBuilder pending = new StringBuilder();
  private int textWritten;
  private int reasoningWritten;
  private final List<ContentBlock.Reasoning> reasoningEnded = new ArrayList<>();

  public ReplyStreamer(StreamEncoder encoder) {
    this.encoder = encoder;
  }

  @Override
  public void onText(String delta) {
    if (!delta.isEmpty()) {
      textWritten += delta.length();
      pending.append(encoder.text(delta));
    }
  }

  @Override
  public void onReasoning(String delta) {
    if (!delta.isEmpty()) {
      reasoningWritten += delta.length();
      pending.append(encoder.reasoning(delta));
    }
  }

  @Override
  public void onReasoningEnd(ContentBlock.Reasoning complete) {
    reasoningEnded.add(complete);
    pending.append(encoder.endReasoning(complete));
  }

  /** Returns the events that were written since the last call. */
  public String take() {
    String events = pending.toString();
    pending.setLength(0);
    return events;
  }

  /** Returns all remaining events, including the final ones. */
  public String finish(ModelReply reply) {
    int text = textWritten;
    int reasoning = reasoningWritten;
    long textsLeft = reply.blocksOf(ContentBlock.Text.class).count();
    if (textsLeft == 0) {
      pending.append(encoder.endText(reply));
    }
    for (ContentBlock block : reply.blocks()) {
      if (block instanceof ContentBlock.Text it) {
        onText(skip(it.text(), text));
        text -= it.text().length();
        textsLeft--;
        if (textsLeft == 0) {
          pending.append(encoder.endText(reply));
        }
      } else if (block instanceof ContentBlock.Reasoning it) {
        onReasoning(skip(it.text(), reasoning));
        reasoning -= it.text().length();
        if (!removeEnded(it)) {
          pending.append(encoder.endReasoning(it));
        }
      } else {
        pending.append(encoder.block(block));
      }
    }
    return take() + encoder.finish(reply);
  }

  private boolean removeEnded(ContentBlock.Reasoning block) {
    if (reasoningEnded.remove(block)) {
      return true;
    }
    // The final event of the Responses API may carry the same reasoning with another ciphertext.
    var ended =
        reasoningEnded.stream().filter(it -> isFromResponses(it) && it.text().equals(block.text()));
    return isFromResponses(block) && ended.findFirst().map(reasoningEnded::remove).orElse(false);
  }

  private static boolean isFromResponses(ContentBlock.Reasoning block) {
    return block.signature().filter(it -> it.issuer() == ModelApi.RESPONSES).isPresent();
  }

  private static String skip(String text, int count) {
    return text.substring(Math.clamp(count, 0, text.length()));
  }
}
