package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.http.RpcRedirects;
import io.signalbox.agents.tool.mcp.wire.McpEventReader;
import io.signalbox.agents.tool.mcp.wire.McpMessageParser;
import io.signalbox.agents.tool.mcp.wire.McpTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * The deprecated HTTP+SSE transport of revision 2024-11-05. One stream names the address for
 * requests and carries all of the server's messages, and the session ends with it.
 */
final class McpSseTransport implements McpTransport {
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
      URI target =
          RpcRedirects.target("POST", address, 307, endpoint.get())
              .orElseThrow(
                  () ->
                      new ProtocolException(
                          "it names an address of another origin for its messages"));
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
