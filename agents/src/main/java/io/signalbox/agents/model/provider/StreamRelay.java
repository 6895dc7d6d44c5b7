package io.signalbox.agents.model.provider;

import io.signalbox.agents.model.provider.transport.StreamFrame;
import io.signalbox.formats.wire.StreamDecoder;
import java.io.IOException;

/** Passes the events of a provider's stream on while they arrive. */
interface StreamRelay extends StreamDecoder.Listener {
  /** Ignores the stream. */
  StreamRelay NONE = new StreamRelay() {};

  /** Receives a frame after its text and reasoning have been passed to the listener's methods. */
  default void accept(StreamFrame frame, StreamDecoder.Release release) throws IOException {}

  /** Sends what may be sent. It is called after the frames of each read. */
  default void flush() {}
}
