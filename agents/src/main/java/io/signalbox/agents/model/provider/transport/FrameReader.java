package io.signalbox.agents.model.provider.transport;

import java.io.IOException;

/** Splits the bytes of one stream into frames. Instances are not thread-safe. */
public interface FrameReader {
  /** Receives frames. */
  @FunctionalInterface
  interface Receiver {
    void accept(StreamFrame frame) throws IOException;
  }

  /**
   * Passes the complete frames in a range to the receiver.
   *
   * @param last whether the stream ends with these bytes
   * @return the position of the first byte that is still needed; the next call's range begins with
   *     the bytes from there on
   * @throws MalformedStreamException if a frame cannot be read
   */
  int read(byte[] bytes, int start, int end, boolean last, Receiver receiver) throws IOException;
}
