package io.signalbox.agents.model.identity;

import io.signalbox.protocol.support.net.OutboundProxy;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Sends identity requests over HTTP. It is separate from the client for providers, so that a
 * metadata address never has to be exempt from the egress rules. Requests are rare, so it keeps no
 * connection and no thread between them.
 */
final class IdentityHttpClient implements IdentityTransport {
  /** A metadata service is on the local link, and outside a cloud nothing answers there. */
  private static final Duration LOCAL_CONNECT_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_RESPONSE_BYTES = 1 << 20;

  @Override
  public Response send(IdentityRequest request) throws IOException {
    HttpRequest.Builder builder =
        OutboundProxy.newRequest(request.target())
            .method(request.method(), HttpRequest.BodyPublishers.ofString(request.body()));
    try {
      request.headers().forEach(builder::header);
    } catch (IllegalArgumentException _) {
      // The library's message would quote the value.
      throw new IOException("a token has characters that a header cannot hold");
    }
    HttpClient client = newClient(request.target().getScheme().equals("https"));
    try {
      HttpResponse<String> response =
          client
              .sendAsync(
                  builder.build(),
                  HttpResponse.BodyHandlers.limiting(
                      HttpResponse.BodyHandlers.ofString(), MAX_RESPONSE_BYTES))
              .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      return new Response(response.statusCode(), response.body());
    } catch (ExecutionException e) {
      throw new IOException(String.valueOf(e.getCause()), e);
    } catch (TimeoutException e) {
      throw new IOException("no response within " + TIMEOUT.toSeconds() + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the request was cancelled", e);
    } finally {
      client.shutdownNow();
    }
  }

  /** Plain HTTP goes only to local services, whose credentials must not pass through a proxy. */
  private static HttpClient newClient(boolean isRemote) {
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .connectTimeout(isRemote ? TIMEOUT : LOCAL_CONNECT_TIMEOUT);
    return (isRemote ? builder : builder.proxy(HttpClient.Builder.NO_PROXY)).build();
  }
}
