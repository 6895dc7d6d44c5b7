package io.signalbox.formats.bedrock;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32;

/** Writes frames of AWS's binary event stream. */
final class AwsEventStreamWriter {
  private AwsEventStreamWriter() {}

  /** Returns string headers, given as names and values in turn. */
  static byte[] headers(String... namesAndValues) {
    ByteBuffer bytes = ByteBuffer.allocate(1_024);
    for (int i = 0; i < namesAndValues.length; i += 2) {
      byte[] name = namesAndValues[i].getBytes(StandardCharsets.UTF_8);
      byte[] value = namesAndValues[i + 1].getBytes(StandardCharsets.UTF_8);
      bytes
          .put((byte) name.length)
          .put(name)
          .put((byte) 7)
          .putShort((short) value.length)
          .put(value);
    }
    return Arrays.copyOf(bytes.array(), bytes.position());
  }

  static byte[] frame(byte[] headers, String payload) {
    byte[] body = payload.getBytes(StandardCharsets.UTF_8);
    int total = 16 + headers.length + body.length;
    ByteBuffer frame = ByteBuffer.allocate(total).put(prelude(total, headers.length));
    return withChecksum(frame.put(headers).put(body));
  }

  static byte[] prelude(int totalBytes, int headerBytes) {
    return withChecksum(ByteBuffer.allocate(12).putInt(totalBytes).putInt(headerBytes));
  }

  private static byte[] withChecksum(ByteBuffer bytes) {
    CRC32 crc = new CRC32();
    crc.update(bytes.duplicate().flip());
    return ByteBuffer.allocate(bytes.capacity())
        .put(bytes.flip())
        .putInt((int) crc.getValue())
        .array();
  }
}
