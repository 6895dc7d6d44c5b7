package io.signalbox.protocol.llm.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.io.IOException;

/**
 * Keeps the JSON form of long texts that are sent again and again, such as an agent's instructions
 * and the results of its earlier turns. A text is found by its identity, so only its holder can
 * reach the entry. Thread-safe.
 */
public final class EncodedTextCache {
  /** The cache of this process, which an erasure empties. */
  public static final EncodedTextCache SHARED =
      new EncodedTextCache(Runtime.getRuntime().maxMemory() / 32);

  /** Escaping a shorter text each time is cheaper than keeping and finding it. */
  static final int MIN_LENGTH = 2048;

  /** A longer text is a file, or is loaded anew for each request. */
  static final int MAX_LENGTH = 256 << 10;

  private static final int ENTRY_OVERHEAD_BYTES = 128;

  private final Cache<String, byte[]> encoded;

  EncodedTextCache(long maxBytes) {
    encoded =
        CacheBuilder.newBuilder()
            .weakKeys()
            .maximumWeight(maxBytes)
            .<String, byte[]>weigher((_, bytes) -> bytes.length + ENTRY_OVERHEAD_BYTES)
            .build();
  }

  /** Drops all entries, because an entry does not know its tenant. */
  public void invalidate() {
    encoded.invalidateAll();
  }

  /** Returns a generator that takes long texts from this cache, and writes to one of UTF-8. */
  JsonGenerator decorate(JsonGenerator out) {
    return new JsonGeneratorDelegate(out) {
      @Override
      public void writeString(String text) throws IOException {
        if (text.length() < MIN_LENGTH || text.length() > MAX_LENGTH) {
          super.writeString(text);
        } else {
          byte[] quoted = encode(text);
          writeRawUTF8String(quoted, 1, quoted.length - 2);
        }
      }
    };
  }

  private byte[] encode(String text) {
    byte[] bytes = encoded.getIfPresent(text);
    if (bytes == null) {
      bytes = RawJson.serialize(TextNode.valueOf(text));
      encoded.put(text, bytes);
    }
    return bytes;
  }

  long size() {
    return encoded.size();
  }
}
