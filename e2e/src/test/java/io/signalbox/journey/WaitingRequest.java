package io.signalbox.journey;

import com.google.common.collect.ObjectArrays;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;

/** A request whose response has begun. Closing it closes its connection. */
record WaitingRequest(HttpClient http, HttpResponse<InputStream> response)
    implements AutoCloseable {

  /** Posts YAML as JSON, and returns once the response's headers have arrived. */
  static WaitingRequest post(Client client, String path, String yaml, String... headers)
      throws Exception {
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(client.gateway() + path))
            .timeout(Eventually.TIMEOUT)
            .header("Authorization", "Bearer " + client.key())
            .headers(
                ObjectArrays.concat(
                    headers, new String[] {"Content-Type", "application/json"}, String.class))
            .POST(HttpRequest.BodyPublishers.ofString(Client.yaml(yaml).toString()))
            .build();
    return new WaitingRequest(http, http.send(request, HttpResponse.BodyHandlers.ofInputStream()));
  }

  String run() {
    return response.headers().firstValue("Signalbox-Run").orElseThrow();
  }

  /** Waits for the end of the response, and returns its body. */
  String body() throws IOException {
    return new String(response.body().readAllBytes(), StandardCharsets.UTF_8);
  }

  @Override
  public void close() throws IOException {
    response.body().close();
    http.shutdownNow();
    http.close();
  }
}
