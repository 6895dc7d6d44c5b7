package io.signalbox.agents.model.provider.transport;

import com.google.common.collect.MapMaker;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.util.Map;
import javax.net.ssl.SSLSocket;
import org.apache.hc.client5.http.impl.io.DefaultHttpResponseParserFactory;
import org.apache.hc.client5.http.ssl.TlsSocketStrategy;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.io.HttpMessageParser;
import org.apache.hc.core5.http.io.HttpMessageParserFactory;
import org.apache.hc.core5.http.io.SessionInputBuffer;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether more of a response has arrived. The HTTP library returns one chunk per read and
 * does not look beyond it, so this class looks at the connection's buffer and socket.
 */
final class ConnectionInput {
  /** The input of the request that the current thread is sending. */
  static final ScopedValue<ConnectionInput> CURRENT = ScopedValue.newInstance();

  /** Fewer bytes may be only the end of one chunk and the header of the next. */
  private static final int CHUNK_FRAMING_BYTES = 16;

  /** Fewer bytes may be a TLS record that holds only such framing. */
  private static final int RECORD_FRAMING_BYTES = 96;

  /** A TLS stream reports only decrypted bytes, so each is mapped to the stream below it. */
  private static final Map<InputStream, InputStream> BELOW_TLS =
      new MapMaker().weakKeys().makeMap();

  private @Nullable SessionInputBuffer buffer;
  private InputStream stream = InputStream.nullInputStream();
  private @Nullable InputStream belowTls;

  /** Returns response parsers that attach their connection to {@link #CURRENT}. */
  static HttpMessageParserFactory<ClassicHttpResponse> parsers(Http1Config config) {
    return _ -> {
      HttpMessageParser<ClassicHttpResponse> parser =
          new DefaultHttpResponseParserFactory(config).create();
      return (buffer, stream) -> {
        ConnectionInput input = CURRENT.get();
        input.buffer = buffer;
        input.stream = stream;
        input.belowTls = BELOW_TLS.get(stream);
        return parser.parse(buffer, stream);
      };
    };
  }

  /**
   * Returns a strategy whose sockets this class can look below. It also limits the handshake, which
   * the library does not do in a tunnel.
   */
  static TlsSocketStrategy observing(TlsSocketStrategy tls, int handshakeMillis) {
    return (Socket socket, String host, int port, Object attachment, HttpContext context) -> {
      socket.setSoTimeout(handshakeMillis);
      SSLSocket secured = tls.upgrade(socket, host, port, attachment, context);
      socket.setSoTimeout(0);
      BELOW_TLS.put(secured.getInputStream(), socket.getInputStream());
      return secured;
    };
  }

  /** Returns false for a plain connection, and if the library's wire log wraps the TLS stream. */
  boolean seesBelowTls() {
    return belowTls != null;
  }

  /** Returns whether content is in the connection's buffer. This needs no system call. */
  boolean hasBuffered() {
    return buffer != null && buffer.length() > CHUNK_FRAMING_BYTES;
  }

  /** Returns whether content is in the connection's buffer or in its socket. */
  boolean hasArrived() throws IOException {
    return hasBuffered()
        || stream.available() > CHUNK_FRAMING_BYTES
        || (belowTls != null && belowTls.available() > RECORD_FRAMING_BYTES);
  }
}
