package io.signalbox.formats.bedrock;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * Reads the binary framing {@code application/vnd.amazon.eventstream}. A frame has its total length
 * and the length of its headers, a CRC of those, the headers, the payload, and a CRC of everything.
 * The reader keeps no state and reads no further than the frame that it returns.
 */
public final class AwsEventStreamReader {
  /** The type of an event that reports a failure which the operation's model does not define. */
  public static final String ERROR = "error";

  private static final int PRELUDE_BYTES = 12;
  private static final int CRC_BYTES = 4;
  private static final int STRING = 7;

  /** The size of a header's value by its type. A negative size means that a length comes first. */
  private static final List<Integer> VALUE_BYTES = List.of(0, 0, 1, 2, 4, 8, -1, -1, 8, 16);

  /**
   * One frame, as {@link StreamDecoder#accept} takes it.
   *
   * @param type the event's type, or the name of an exception, which ends in {@code Exception}, or
   *     {@link #ERROR}
   * @param payload the frame's JSON, or a text node if it is not JSON
   */
  public record Event(String type, JsonNode payload) {}

  /** The bytes are not an event stream, or a frame exceeds the size limit. */
  public static final class InvalidFrameException extends IOException {
    InvalidFrameException(String message) {
      super(message);
    }
  }

  /**
   * Blocks until the next frame has arrived.
   *
   * @return empty if the stream ends between two frames
   * @throws EOFException if the stream ends inside a frame
   * @throws InvalidFrameException if the frame is damaged or has more than {@code maxFrameBytes}
   */
  public Optional<Event> read(InputStream in, int maxFrameBytes) throws IOException {
    byte[] prelude = in.readNBytes(PRELUDE_BYTES);
    if (prelude.length == 0) {
      return Optional.empty();
    }
    requireComplete(prelude, PRELUDE_BYTES);
    CRC32 crc = new CRC32();
    verify(crc, prelude);
    long total = Integer.toUnsignedLong(ByteBuffer.wrap(prelude).getInt(0));
    long headerBytes = Integer.toUnsignedLong(ByteBuffer.wrap(prelude).getInt(4));
    if (total > maxFrameBytes) {
      throw new InvalidFrameException(
          "An event has %d bytes, and the limit is %d.".formatted(total, maxFrameBytes));
    }
    if (headerBytes > total - PRELUDE_BYTES - CRC_BYTES) {
      throw new InvalidFrameException("The headers of an event are longer than the event.");
    }
    byte[] rest = in.readNBytes((int) total - PRELUDE_BYTES);
    requireComplete(rest, (int) total - PRELUDE_BYTES);
    verify(crc, rest);
    int start = (int) headerBytes;
    var payload = new String(rest, start, rest.length - CRC_BYTES - start, StandardCharsets.UTF_8);
    return Optional.of(toEvent(headers(ByteBuffer.wrap(rest, 0, start)), parse(payload)));
  }

  private static void requireComplete(byte[] bytes, int expected) throws EOFException {
    if (bytes.length < expected) {
      throw new EOFException("The event stream ended in the middle of an event.");
    }
  }

  /** Checks the CRC that ends the bytes, and leaves the running CRC after all of them. */
  private static void verify(CRC32 crc, byte[] bytes) throws InvalidFrameException {
    int end = bytes.length - CRC_BYTES;
    crc.update(bytes, 0, end);
    if ((int) crc.getValue() != ByteBuffer.wrap(bytes).getInt(end)) {
      throw new InvalidFrameException("The checksum of an event does not match its bytes.");
    }
    crc.update(bytes, end, CRC_BYTES);
  }

  private static Map<String, String> headers(ByteBuffer bytes) throws InvalidFrameException {
    Map<String, String> headers = new HashMap<>();
    try {
      while (bytes.hasRemaining()) {
        String name = take(bytes, Byte.toUnsignedInt(bytes.get()));
        int type = Byte.toUnsignedInt(bytes.get());
        if (type >= VALUE_BYTES.size()) {
          throw new InvalidFrameException(
              "A header of an event has the unknown type " + type + ".");
        }
        int size = VALUE_BYTES.get(type);
        String value = take(bytes, size < 0 ? Short.toUnsignedInt(bytes.getShort()) : size);
        if (type == STRING) {
          headers.put(name, value);
        }
      }
    } catch (BufferUnderflowException _) {
      throw new InvalidFrameException("A header of an event is incomplete.");
    }
    return headers;
  }

  private static String take(ByteBuffer bytes, int length) {
    byte[] taken = new byte[length];
    bytes.get(taken);
    return new String(taken, StandardCharsets.UTF_8);
  }

  private static JsonNode parse(String payload) {
    return payload.isBlank()
        ? Json.object()
        : UntrustedJson.parse(payload).orElseGet(() -> TextNode.valueOf(payload));
  }

  private static Event toEvent(Map<String, String> headers, JsonNode payload) {
    return switch (headers.getOrDefault(":message-type", "event")) {
      case "event" -> new Event(headers.getOrDefault(":event-type", ""), payload);
      case "exception" -> {
        String type = headers.getOrDefault(":exception-type", "");
        yield new Event(type.endsWith("Exception") ? type : ERROR, payload);
      }
      default ->
          new Event(
              ERROR,
              Json.object()
                  .put("code", headers.getOrDefault(":error-code", ""))
                  .put("message", headers.getOrDefault(":error-message", "")));
    };
  }
}
