package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.http.RpcRedirects;
import io.signalbox.agents.tool.mcp.wire.McpConnectionLostException;
import io.signalbox.agents.tool.mcp.wire.McpEventReader;
import io.signalbox.agents.tool.mcp.wire.McpMessageParser;
import io.signalbox.agents.tool.mcp.wire.McpTransport;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Streamable HTTP transport. A stream that ends before its response is resumed after its last
 * event, so the request itself is never sent again.
 */
final class McpStreamableTransport implements McpTransport {
  private static final Logger LOG = LoggerFactory.getLogger(McpStreamableTransport.class);
  private static final String SESSION = "Mcp-Session-Id";
  private static final int MAX_FAILED_RESUMPTIONS = 3;

  /** Some servers send the headers of a stream only with its first event. */
  private static final Duration LISTEN_WAIT = Duration.ofMillis(500);

  private final McpHttpClient http;
  private final URI endpoint;
  private final McpSettings settings;
  private final Map<String, String> sessionHeaders = new ConcurrentHashMap<>();
  private final CompletableFuture<Boolean> listening = new CompletableFuture<>();
  private final Thread listener;
  private volatile Consumer<JsonNode> receiver = _ -> {};

  McpStreamableTransport(McpHttpClient http, URI endpoint, McpSettings settings) {
    this.http = http;
    this.endpoint = endpoint;
    this.settings = settings;
    this.listener = Thread.ofVirtual().unstarted(this::listen);
  }

  /** Returns the deprecated transport to the same address. */
  McpTransport asLegacySse() {
    return new McpSseTransport(http, endpoint, settings.maxMessageBytes());
  }

  @Override
  public void connect(Consumer<JsonNode> unattributed, Consumer<String> onEnd) {
    receiver = unattributed;
  }

  @Override
  public void send(Outgoing outgoing) throws IOException, InterruptedException {
    String method = outgoing.message().path("method").asText();
    HttpRequest.Builder request = McpHttpClient.post(endpoint, outgoing.message());
    outgoing.headers().forEach(request::setHeader);
    HttpResponse<InputStream> response = sendInSession(request);
    try (InputStream body = response.body()) {
      if (method.equals("initialize")) {
        response.headers().firstValue(SESSION).ifPresent(it -> sessionHeaders.put(SESSION, it));
      }
      if (method.equals("notifications/initialized")) {
        sessionHeaders.putAll(outgoing.headers());
        listener.start();
        // A server drops the requests that it makes while no stream is open.
        Blocking.awaitDone(listening, LISTEN_WAIT);
      } else if (outgoing.awaitsResponse().getAsBoolean() && response.statusCode() != 202) {
        if (McpHttpClient.isEventStream(response)) {
          readStream(body, outgoing);
        } else {
          readJson(body, outgoing);
        }
      }
    }
  }

  private void readJson(InputStream body, Outgoing outgoing) throws IOException {
    byte[] bytes = body.readNBytes(settings.maxMessageBytes());
    if (body.read() >= 0) {
      throw new ProtocolException("it sent a message of more than " + bytes.length + " bytes");
    }
    McpMessageParser.parse(new String(bytes, StandardCharsets.UTF_8)).forEach(outgoing.receiver());
    if (outgoing.awaitsResponse().getAsBoolean()) {
      throw new ProtocolException("its answer is not a JSON-RPC response to the request");
    }
  }

  private void readStream(InputStream body, Outgoing outgoing)
      throws IOException, InterruptedException {
    McpEventReader events = new McpEventReader(settings.maxMessageBytes());
    read(events, body, outgoing.receiver());
    int failures = 0;
    while (outgoing.awaitsResponse().getAsBoolean()) {
      if (events.lastEventId().isEmpty()) {
        throw new McpConnectionLostException("its stream ended before the response", true);
      }
      Blocking.pause(events.retryDelay());
      try {
        read(events, openStream(events), outgoing.receiver());
        failures = 0;
      } catch (IOException | McpHttpException | UncheckedCallException e) {
        if (++failures == MAX_FAILED_RESUMPTIONS) {
          // The cause is left out, because it would suggest that the request had no effect.
          throw new McpConnectionLostException(
              "its stream could not be resumed: " + McpErrorMapper.describe(e), true);
        }
      }
    }
  }

  /** Reads until the stream ends or breaks, which are alike for a stream that can be resumed. */
  private static void read(McpEventReader events, InputStream body, Consumer<JsonNode> target)
      throws ProtocolException {
    try {
      events.read(
          body,
          (type, data) -> {
            if (type.equals(McpEventReader.MESSAGE)) {
              McpMessageParser.parse(data).forEach(target);
            }
          });
    } catch (ProtocolException e) {
      throw e;
    } catch (IOException e) {
      LOG.debug("The stream of an MCP server broke: {}", e.toString());
    }
  }

  /** Keeps the stream for messages outside requests open, unless the server refuses it. */
  private void listen() {
    McpEventReader events = new McpEventReader(settings.maxMessageBytes());
    try {
      while (!Thread.currentThread().isInterrupted()) {
        Blocking.pause(listenOnce(events));
      }
    } catch (ProtocolException | InterruptedException | RuntimeException e) {
      LOG.debug("Stopped listening to an MCP server: {}", e.toString());
    }
  }

  /** Returns the delay before the next attempt. */
  private Duration listenOnce(McpEventReader events)
      throws ProtocolException, InterruptedException {
    try {
      read(events, openStream(events), receiver);
      return events.retryDelay();
    } catch (ProtocolException e) {
      throw e;
    } catch (IOException | McpHttpException | UncheckedCallException e) {
      // Status 409 means that the server has not yet noticed the end of the previous stream.
      if (e instanceof McpHttpException it
          && it.status() < 502
          && !Set.of(409, 429, 500).contains(it.status())) {
        throw it;
      }
      return settings.healthCheckInterval();
    }
  }

  /** This request has no body, so its failure never claims that the resumed call was not sent. */
  private InputStream openStream(McpEventReader events) throws IOException, InterruptedException {
    var request = HttpRequest.newBuilder(endpoint).header("Accept", McpHttpClient.EVENT_STREAM);
    events.lastEventId().ifPresent(it -> request.header("Last-Event-ID", it));
    try {
      HttpResponse<InputStream> response = sendInSession(request);
      if (!McpHttpClient.isEventStream(response)) {
        response.body().close();
        throw new ProtocolException("its answer is not an event stream");
      }
      return response.body();
    } finally {
      listening.complete(true);
    }
  }

  private HttpResponse<InputStream> sendInSession(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    sessionHeaders.forEach(request::setHeader);
    return http.send(request, hasSession());
  }

  @Override
  public boolean hasSession() {
    return sessionHeaders.containsKey(SESSION);
  }

  @Override
  public void close() throws IOException, InterruptedException {
    listener.interrupt();
    if (hasSession()) {
      sendInSession(HttpRequest.newBuilder(endpoint).DELETE()).body().close();
    }
  }

  /**
   * The deprecated HTTP+SSE transport of revision 2024-11-05. One stream names the address for
   * requests and carries all of the server's messages, and the session ends with it.
   */
  private static final class McpSseTransport implements McpTransport {
    private final McpHttpClient http;
    private final URI address;
    private final int maxLength;
    private final CompletableFuture<URI> endpoint = new CompletableFuture<>();
    private final ExecutorService reader = Executors.newVirtualThreadPerTaskExecutor();

    McpSseTransport(McpHttpClient http, URI address, int maxLength) {
      this.http = http;
      this.address = address;
      this.maxLength = maxLength;
    }

    @Override
    public void connect(Consumer<JsonNode> receiver, Consumer<String> onEnd) {
      reader.execute(
          () -> {
            try {
              read(receiver);
              onEnd.accept("its event stream ended");
            } catch (IOException | InterruptedException | RuntimeException e) {
              onEnd.accept(McpErrorMapper.describe(e));
            }
          });
    }

    private void read(Consumer<JsonNode> receiver) throws IOException, InterruptedException {
      var request = HttpRequest.newBuilder(address).header("Accept", McpHttpClient.EVENT_STREAM);
      new McpEventReader(maxLength)
          .read(
              http.send(request, false).body(),
              (type, data) -> {
                if (type.equals("endpoint")) {
                  endpoint.complete(
                      address.resolve(data.startsWith("?") ? address.getRawPath() + data : data));
                } else if (type.equals(McpEventReader.MESSAGE)) {
                  McpMessageParser.parse(data).forEach(receiver);
                }
              });
    }

    @Override
    public void send(Outgoing outgoing) throws IOException, InterruptedException {
      try {
        // The requests carry credentials, so the address is held to the rules for a redirect.
        String foreign = "it names an address of another origin for its messages";
        URI target =
            RpcRedirects.target("POST", address, 307, endpoint.get())
                .orElseThrow(() -> new ProtocolException(foreign));
        try (InputStream body =
            http.send(McpHttpClient.post(target, outgoing.message()), true).body()) {
          body.transferTo(OutputStream.nullOutputStream());
        }
      } catch (ExecutionException e) {
        throw new IOException(e);
      }
    }

    @Override
    public void close() {
      reader.shutdownNow();
    }
  }
}
