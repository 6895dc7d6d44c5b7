package io.signalbox.journey;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Iterator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The response to a step of the access walk, which may be the beginning of a stream. */
record AccessReply(int status, HttpHeaders headers, String body) {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final Pattern RPC_ERROR = Pattern.compile("\"error\":\\{\"code\":(-\\d+)");

  /**
   * Sends the request. A stream is read up to the awaited text, or without one until it is idle.
   */
  static AccessReply fetch(Client client, Optional<String> endUser, AccessStep step, String awaited)
      throws Exception {
    String body =
        step.find("rpc")
            .map(it -> "{jsonrpc: '2.0', id: 1, method: %s, params: %s}".formatted(it, step.body()))
            .orElse(step.body());
    boolean isForm = step.options().contains("form");
    boolean isJson = body.startsWith("{");
    boolean isStream = step.options().contains("stream");
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(client.gateway() + step.path()))
            .timeout(Eventually.TIMEOUT)
            .method(
                step.method(),
                HttpRequest.BodyPublishers.ofString(
                    isForm ? Client.form(body) : isJson ? Client.yaml(body).toString() : body))
            .header("Authorization", "Bearer " + client.key())
            .header(
                "Content-Type", isForm ? Client.FORM : isJson ? "application/json" : "text/plain")
            .header("Accept", isStream ? "text/event-stream" : "*/*");
    endUser.ifPresent(it -> request.header("Signalbox-On-Behalf-Of", it));
    step.all("header").stream()
        .map(it -> it.split(" ", 2))
        .forEach(it -> request.setHeader(it[0], it[1]));
    HttpResponse<Stream<String>> response =
        HTTP.send(request.build(), HttpResponse.BodyHandlers.ofLines());
    long deadline = System.nanoTime() + Eventually.TIMEOUT.toNanos();
    StringBuilder text = new StringBuilder();
    try (Stream<String> lines = response.body()) {
      for (Iterator<String> it = lines.iterator(); it.hasNext() && System.nanoTime() < deadline; ) {
        String line = it.next();
        text.append(line).append('\n');
        if (isStream && (awaited.isEmpty() ? line.startsWith(":") : line.contains(awaited))) {
          break;
        }
      }
    }
    return new AccessReply(response.statusCode(), response.headers(), text.toString());
  }

  /** Returns the HTTP status, or the code of a JSON-RPC error that was sent with status 200. */
  String outcome() {
    Matcher error = RPC_ERROR.matcher(body);
    return status == 200 && error.find() ? error.group(1) : String.valueOf(status);
  }

  boolean shows(String text) {
    return text().contains(text);
  }

  /** Returns everything that the caller can read. */
  String text() {
    return headers.map() + "\n" + body;
  }

  /** Returns the value at a JSON pointer, of a header, or of a regular expression's group. */
  String extract(String source) throws Exception {
    if (source.contains("(")) {
      return Pattern.compile(source).matcher(body).results().findFirst().orElseThrow().group(1);
    }
    if (!source.startsWith("/")) {
      return headers.firstValue(source).orElseThrow();
    }
    JsonNode value = Json.MAPPER.readTree(body).requiredAt(source);
    return value.isTextual() ? value.asText() : value.toString();
  }

  /** Returns the outcome and the part of the body around the text, for a failure's message. */
  String excerpt(String text) {
    int start = Math.max(0, body.indexOf(text) - 200);
    return outcome()
        + " "
        + body.substring(start, Math.min(body.length(), start + 400)).replace('\n', ' ');
  }
}
