package io.signalbox.agents.model.provider.transport;

import io.signalbox.protocol.support.net.NetworkFailure;
import io.signalbox.protocol.support.net.ProxyServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLSession;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.io.entity.AbstractHttpEntity;

/**
 * One request and its response, whose body is read by the thread that sent the request. Closing it
 * before the end of the body closes the connection, which tells the provider to stop. Times are
 * values of {@link System#nanoTime}.
 */
public final class ProviderExchange implements AutoCloseable {
  private static final int MAX_INITIAL_BUFFER = 1 << 20;

  private final Thread owner = Thread.currentThread();
  private final HttpUriRequestBase request;
  private final Optional<ProxyServer> proxy;
  private final ExchangeWatchdog watchdog;
  private final StreamPacing pacing;
  private final ConnectionInput input = new ConnectionInput();
  private final Map<String, String> headers = new HashMap<>();
  private InputStream body = InputStream.nullInputStream();
  private long contentLength = -1;
  private int status;
  private boolean sent;
  private boolean mayRenegotiate = true;
  private boolean ended;
  private boolean isPaced;
  private boolean isDrained;
  private Optional<IOException> deferredFailure = Optional.empty();
  private volatile long expiresAt;
  private volatile boolean waiting = true;
  private volatile boolean timedOut;

  ProviderExchange(
      HttpUriRequestBase request,
      Optional<ProxyServer> proxy,
      byte[] content,
      long expiresAt,
      ExchangeWatchdog watchdog,
      StreamPacing pacing) {
    this.pacing = pacing;
    this.request = request;
    this.proxy = proxy;
    this.expiresAt = expiresAt;
    this.watchdog = watchdog;
    sent = request.getMethod().equals("GET");
    if (!sent) {
      request.setEntity(new RequestBody(content));
    }
  }

  /** Takes over the response whose headers have arrived, unless it is the proxy's refusal. */
  void accept(ClassicHttpResponse response, boolean isEncrypted) throws IOException {
    waiting = false;
    status = response.getCode();
    boolean isChallenge = status == 407 && response.containsHeader("Proxy-Authenticate");
    boolean needsTunnel = "https".equalsIgnoreCase(request.getScheme());
    if (proxy.isPresent() && (needsTunnel ? !isEncrypted : isChallenge)) {
      sent = false;
      throw NetworkFailure.proxyRefusal(status);
    }
    for (Header header : response.getHeaders()) {
      headers.putIfAbsent(header.getName().toLowerCase(Locale.ROOT), header.getValue());
    }
    HttpEntity entity = response.getEntity();
    if (entity != null) {
      body = entity.getContent();
      contentLength = entity.getContentLength();
    }
  }

  ConnectionInput input() {
    return input;
  }

  public int status() {
    return status;
  }

  /** Returns the first value of each response header, by its name in lower case. */
  public Map<String, String> headers() {
    return headers;
  }

  /** Returns the announced length of the body, or a negative number. */
  public long contentLength() {
    return contentLength;
  }

  /**
   * Waits for the next bytes of the body.
   *
   * @return the number of bytes, or -1 at the end
   * @throws ProviderTimeoutException if no byte arrives by {@code until}
   * @throws CancellationException if the thread is interrupted
   */
  public int read(byte[] buffer, int offset, int length, long until) throws IOException {
    if (ended) {
      return -1;
    }
    if (deferredFailure.isPresent()) {
      throw deferredFailure.get();
    }
    // A provider that never pauses would not be seen waiting.
    if (until - System.nanoTime() <= 0) {
      timedOut = true;
    }
    if (timedOut || owner.isInterrupted()) {
      throw explain(new IOException("The exchange was aborted."));
    }
    expiresAt = until;
    waiting = true;
    try {
      int count = body.read(buffer, offset, length);
      ended = count < 0;
      return count;
    } catch (IOException e) {
      throw explain(e);
    } finally {
      waiting = false;
    }
  }

  /**
   * Waits for the next bytes like {@link #read}, and then also takes the further chunks that have
   * arrived, so that they can be passed on together.
   */
  public int readArrived(byte[] buffer, int offset, int length, long until) throws IOException {
    int count = read(buffer, offset, length, until);
    try {
      while (!ended && count < length && (isPaced ? input.hasArrived() : input.hasBuffered())) {
        count += Math.max(0, read(buffer, offset + count, length - count, until));
      }
    } catch (IOException e) {
      // The bytes before the failure may complete the response.
      deferredFailure = Optional.of(e);
    }
    isDrained = count < length;
    return count;
  }

  /**
   * Lets further tokens arrive if the node is busy. It returns at once if the last {@link
   * #readArrived} may have left bytes behind, so it never limits a stream's throughput.
   */
  public void pace() {
    Duration delay = pacing.delay(watchdog.openExchanges());
    boolean wasPaced = isPaced;
    // Without knowing what has arrived, a stream would get only one TLS record per wait.
    isPaced =
        delay.isPositive()
            && (input.seesBelowTls() || !"https".equalsIgnoreCase(request.getScheme()));
    if (wasPaced && isPaced && isDrained && !ended) {
      pacing.pause(delay);
    }
  }

  /**
   * Reads the rest of the body.
   *
   * @param start the bytes of the body that were read before
   * @param until returns the time by which the next bytes must arrive
   * @throws ResponseTooLargeException if the body is longer than {@code maxBytes}
   */
  public byte[] readAll(byte[] start, long maxBytes, LongSupplier until) throws IOException {
    if (Math.max(contentLength, start.length) > maxBytes) {
      throw new ResponseTooLargeException(maxBytes);
    }
    byte[] bytes = start;
    int length = start.length;
    byte[] probe = new byte[1];
    while (true) {
      if (length < bytes.length) {
        int count = read(bytes, length, bytes.length - length, until.getAsLong());
        if (count < 0) {
          return Arrays.copyOf(bytes, length);
        }
        length += count;
      } else if (read(probe, 0, 1, until.getAsLong()) < 0) {
        return bytes;
      } else if (length >= maxBytes) {
        throw new ResponseTooLargeException(maxBytes);
      } else {
        bytes = Arrays.copyOf(bytes, (int) Math.min(nextCapacity(length), maxBytes));
        bytes[length++] = probe[0];
      }
    }
  }

  /** Trusts the announced length only as far as the bytes so far make it plausible. */
  private long nextCapacity(int length) {
    return contentLength > length
        ? Math.min(contentLength, Math.max(MAX_INITIAL_BUFFER, 8L * length))
        : Math.max(2_048, 2L * length);
  }

  /** Returns the exception that says why the exchange failed. */
  IOException explain(IOException failure) {
    if (owner.isInterrupted()) {
      throw new CancellationException("The model call was cancelled.");
    }
    if (sent && timedOut) {
      return new ProviderTimeoutException();
    }
    IOException cause = timedOut ? new HttpTimeoutException("The deadline has passed.") : failure;
    return new NetworkFailure(cause, proxy).toException(sent ? 1 : 0, mayRenegotiate);
  }

  /** Notes the TLS session of a request that has got no response. */
  void noteSession(SSLSession session) {
    mayRenegotiate = NetworkFailure.allowsRenegotiation(session);
  }

  boolean isAborted() {
    return timedOut || owner.isInterrupted();
  }

  /** An interrupt closes the socket of a virtual thread by itself, but not of a platform thread. */
  void abortIfOverdue(long now) {
    if (waiting && !timedOut && (now - expiresAt >= 0 || owner.isInterrupted())) {
      timedOut = true;
      Thread.ofVirtual().name("model-abort").start(request::cancel);
    }
  }

  @Override
  public void close() {
    watchdog.forget(this);
    if (!ended) {
      request.cancel();
    }
  }

  /** Notes when the request has been written, and then lets go of its bytes. */
  private final class RequestBody extends AbstractHttpEntity {
    private final int length;
    private byte[] content;

    RequestBody(byte[] content) {
      super((String) null, null);
      this.content = content;
      this.length = content.length;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
      out.write(content);
      content = new byte[0];
      sent = true;
    }

    @Override
    public InputStream getContent() {
      return new ByteArrayInputStream(content);
    }

    @Override
    public long getContentLength() {
      return length;
    }

    @Override
    public boolean isStreaming() {
      return false;
    }

    @Override
    public void close() {}
  }
}
