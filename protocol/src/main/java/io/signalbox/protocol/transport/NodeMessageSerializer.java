package io.signalbox.protocol.transport;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import com.typesafe.config.Config;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sent;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.BufferOverflowException;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes every message between nodes as CBOR, in the format of Pekko's Jackson serializer. A
 * message takes one frame, so large and small ones keep their order. {@link UndeliverableMessages}
 * fails the request of a message that does not fit or cannot be encoded.
 */
public final class NodeMessageSerializer extends SerializerWithStringManifest {
  private static final Logger LOG = LoggerFactory.getLogger(NodeMessageSerializer.class);

  /** The part of a frame that is left for addresses and the entity's id. */
  private static final int HEADER_BYTES = 8 * 1024;

  private final ExtendedActorSystem system;
  private final ObjectMapper mapper;
  private final long maxBytes;

  public NodeMessageSerializer(ExtendedActorSystem system) {
    this.system = system;
    // JSON can hold half of a surrogate pair. CBOR cannot, and gets a replacement character.
    var format = new CBORFactory().enable(CBORGenerator.Feature.LENIENT_UTF_ENCODING);
    mapper =
        JacksonObjectMapperProvider.get(system)
            .getOrCreate("signalbox-message", Optional.of(format));
    maxBytes = maxBytes(system.settings().config());
  }

  /** Returns the size of the largest message. */
  public static long maxBytes(Config config) {
    return config.getBytes("pekko.remote.artery.advanced.maximum-frame-size") - HEADER_BYTES;
  }

  @Override
  public int identifier() {
    return 7003;
  }

  @Override
  public String manifest(Object message) {
    return message.getClass().getName();
  }

  @Override
  public byte[] toBinary(Object message) {
    try {
      return encode(message instanceof RefusalException it ? it.refusal() : message);
    } catch (IOException e) {
      LOG.error("{} cannot be sent to another node.", manifest(message), e);
      // Pekko publishes a dropped message with its recipient only after this exception.
      return toBinary(
          UndeliverableMessages.findReplacement(message)
              .filter(it -> !it.equals(message))
              .orElseThrow(BufferOverflowException::new));
    }
  }

  /** Encodes a message, and fails as soon as it exceeds the limit. */
  public byte[] encode(Object message) throws IOException {
    var buffer = new FrameBuffer(maxBytes);
    mapper.writeValue(buffer, message);
    return buffer.bytes.toByteArray();
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    // Release 0.7 compresses until it notices a raised level. No CBOR value begins as gzip does.
    try (InputStream in =
        bytes[0] == 0x1f
            ? new GZIPInputStream(new ByteArrayInputStream(bytes))
            : new ByteArrayInputStream(bytes)) {
      Class<?> type = Class.forName(manifest, false, system.dynamicAccess().classLoader());
      return type == RefusalException.class
          ? new RefusalException(mapper.readValue(in, Refusal.class))
          : mapper.readValue(in, type.asSubclass(Sent.class));
    } catch (IOException | ClassNotFoundException e) {
      throw new IllegalArgumentException("This node cannot read " + manifest + ".", e);
    }
  }

  private static final class FrameBuffer extends OutputStream {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final long limit;

    FrameBuffer(long limit) {
      this.limit = limit;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value});
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
      if (length > limit - bytes.size()) {
        throw new IOException("The message exceeds " + limit + " bytes.");
      }
      bytes.write(source, offset, length);
    }
  }
}
