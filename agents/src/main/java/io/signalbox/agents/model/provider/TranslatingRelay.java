package io.signalbox.agents.model.provider;

import io.signalbox.agents.model.provider.transport.StreamFrame;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.wire.ReplyStreamer;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.formats.wire.StreamEncoder;
import java.nio.charset.StandardCharsets;

/**
 * Writes a provider's text and reasoning as the events of a client's API. From the first frame that
 * must wait for the journal, all output is left to {@link #finish}.
 */
final class TranslatingRelay implements StreamRelay {
  private final LiveOutput live;
  private final ReplyStreamer streamer;
  private String releasable = "";
  private boolean holding;

  TranslatingRelay(LiveOutput live, StreamEncoder encoder) {
    this.live = live;
    this.streamer = new ReplyStreamer(encoder);
  }

  @Override
  public void onText(String delta) {
    if (!holding) {
      streamer.onText(delta);
    }
  }

  @Override
  public void onReasoning(String delta) {
    if (!holding) {
      streamer.onReasoning(delta);
    }
  }

  @Override
  public void onReasoningEnd(ContentBlock.Reasoning complete) {
    if (!holding) {
      streamer.onReasoningEnd(complete);
    }
  }

  @Override
  public void accept(StreamFrame frame, StreamDecoder.Release release) {
    holding |= release == StreamDecoder.Release.AFTER_JOURNAL;
    if (!holding) {
      String events = streamer.take();
      releasable = releasable.isEmpty() ? events : releasable + events;
    }
  }

  @Override
  public void flush() {
    if (!releasable.isEmpty()) {
      byte[] events = releasable.getBytes(StandardCharsets.UTF_8);
      releasable = "";
      live.send(events);
    }
  }

  /** Returns the events that the client has yet to get. */
  byte[] finish(ModelReply reply) {
    return streamer.finish(reply).getBytes(StandardCharsets.UTF_8);
  }
}
