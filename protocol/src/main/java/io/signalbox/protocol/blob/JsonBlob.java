package io.signalbox.protocol.blob;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.util.HexFormat;

/** A large value together with its blob reference. The {@code value} must not be modified. */
public record JsonBlob(BlobReference claim, JsonNode value) {
  /** Creates a blob by computing the value's digest. */
  public static JsonBlob of(JsonNode value) {
    try {
      DigestingStream stream = new DigestingStream(Sha256.newDigest());
      Json.MAPPER.writeValue(stream, value);
      return new JsonBlob(stream.toReference(), value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the value as UTF-8 JSON, from which the digest is computed. */
  public byte[] content() {
    try {
      return Json.MAPPER.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Computes a digest without buffering, so that a large value is not held in memory twice. */
  private static final class DigestingStream extends OutputStream {
    private final MessageDigest digest;
    private long length;

    DigestingStream(MessageDigest digest) {
      this.digest = digest;
    }

    BlobReference toReference() {
      return new BlobReference(HexFormat.of().formatHex(digest.digest()), length);
    }

    @Override
    public void write(int singleByte) {
      digest.update((byte) singleByte);
      length++;
    }

    @Override
    public void write(byte[] bytes, int offset, int count) {
      digest.update(bytes, offset, count);
      length += count;
    }
  }
}
