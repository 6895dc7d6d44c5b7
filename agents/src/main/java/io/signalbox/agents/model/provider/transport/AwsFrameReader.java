package io.signalbox.agents.model.provider.transport;

import io.signalbox.formats.bedrock.AwsEventStreamReader;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads the binary event stream of AWS, in which each message begins with its length. */
public final class AwsFrameReader implements FrameReader {
  private final AwsEventStreamReader messages = new AwsEventStreamReader();

  @Override
  public int read(byte[] bytes, int start, int end, boolean last, Receiver receiver)
      throws IOException {
    int frame = start;
    while (end - frame >= Integer.BYTES) {
      int length = ByteBuffer.wrap(bytes).getInt(frame);
      if (length > end - frame) {
        break;
      }
      AwsEventStreamReader.Event event = parse(bytes, frame, length);
      receiver.accept(new StreamFrame(event.type(), event.payload(), length));
      frame += length;
    }
    if (last && frame < end) {
      throw new MalformedStreamException();
    }
    return frame;
  }

  private AwsEventStreamReader.Event parse(byte[] bytes, int start, int length) throws IOException {
    try {
      return messages
          .read(new ByteArrayInputStream(bytes, start, Math.max(0, length)), length)
          .filter(it -> it.payload().isObject())
          .orElseThrow(MalformedStreamException::new);
    } catch (AwsEventStreamReader.InvalidFrameException | EOFException _) {
      throw new MalformedStreamException();
    }
  }
}
