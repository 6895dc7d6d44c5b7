package io.signalbox.bench.traffic;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The messages of a conversation as serialized JSON. It is immutable, and a longer history shares
 * the bytes of the one that it continues.
 */
public final class ChatHistory {
  public static final ChatHistory EMPTY = new ChatHistory(List.of(), 0);

  private static final int TURN_BYTES = 2_000;
  private static final int REPLY_BYTES = 300;

  private final List<byte[]> parts;
  private final int bytes;

  private ChatHistory(List<byte[]> parts, int bytes) {
    this.parts = parts;
    this.bytes = bytes;
  }

  /** Generates about {@code bytes} of text in turns of 2 kB, ending with the user's message. */
  public static ChatHistory generate(ProseGenerator prose, int bytes) {
    StringBuilder json =
        new StringBuilder(message("user", prose.next(Math.min(bytes, TURN_BYTES))));
    for (int size = TURN_BYTES; size < bytes; size += TURN_BYTES) {
      json.append(',').append(message("assistant", prose.next(REPLY_BYTES)));
      json.append(',').append(message("user", prose.next(TURN_BYTES - REPLY_BYTES)));
    }
    return EMPTY.append(json.toString());
  }

  /** Returns this history and one more message, whose text must already be escaped for JSON. */
  public ChatHistory with(String role, String text) {
    return append(message(role, text));
  }

  private ChatHistory append(String json) {
    byte[] part = ((parts.isEmpty() ? "" : ",") + json).getBytes(StandardCharsets.UTF_8);
    List<byte[]> longer = new ArrayList<>(parts);
    longer.add(part);
    return new ChatHistory(longer, bytes + part.length);
  }

  private static String message(String role, String text) {
    return "{\"role\":\"" + role + "\",\"content\":\"" + text + "\"}";
  }

  /** Returns the size of the serialized messages. */
  public int bytes() {
    return bytes;
  }

  void writeTo(OutputStream out) throws IOException {
    for (byte[] part : parts) {
      out.write(part);
    }
  }
}
