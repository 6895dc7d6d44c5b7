package io.signalbox.http.core;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.util.ByteString;

/**
 * Renders HTTP responses. Every response forbids content sniffing, and forbids caching unless it
 * sets its own Cache-Control.
 */
public final class ResponseRenderer {
  private static final ContentType.WithFixedCharset PROBLEM_JSON =
      ContentTypes.create(
          MediaTypes.applicationWithFixedCharset("problem+json", HttpCharsets.UTF_8));
  private static final HttpHeader NO_SNIFF = RawHeader.create("X-Content-Type-Options", "nosniff");
  private static final HttpHeader NO_STORE = RawHeader.create("Cache-Control", "no-store");
  private static final List<HttpHeader> DEFAULT_HEADERS = List.of(NO_SNIFF, NO_STORE);

  /** Tells nginx to pass a stream on at once. */
  private static final HttpHeader NO_BUFFERING = RawHeader.create("X-Accel-Buffering", "no");

  private ResponseRenderer() {}

  public static HttpResponse render(ApiResponse answer) {
    return switch (answer) {
      case ApiResponse.RawResponse(HttpResponse response) -> renderRaw(response);
      case ApiResponse.JsonResponse document -> renderJson(document);
    };
  }

  /** Converts names and values to HTTP headers. */
  public static List<HttpHeader> toHeaders(Map<String, String> headers) {
    return headers.entrySet().stream()
        .<HttpHeader>map(it -> RawHeader.create(it.getKey(), it.getValue()))
        .toList();
  }

  private static HttpResponse renderRaw(HttpResponse response) {
    boolean controlsCache = response.getHeader("Cache-Control").isPresent();
    HttpResponse secured =
        controlsCache ? response.addHeader(NO_SNIFF) : response.addHeaders(DEFAULT_HEADERS);
    boolean isStream =
        response.entity().isChunked()
            || response.entity().getContentType().mediaType().equals(MediaTypes.TEXT_EVENT_STREAM);
    return isStream && response.getHeader(NO_BUFFERING.name()).isEmpty()
        ? secured.addHeader(NO_BUFFERING)
        : secured;
  }

  private static HttpResponse renderJson(ApiResponse.JsonResponse document) {

    HttpResponse response =
        HttpResponse.create()
            .withStatus(document.status())
            .addHeaders(toHeaders(document.headers()))
            .addHeaders(DEFAULT_HEADERS);
    ContentType type = document.status() >= 400 ? PROBLEM_JSON : ContentTypes.APPLICATION_JSON;
    return document.body().map(it -> response.withEntity(type, serialize(it))).orElse(response);
  }

  /** Serializes to UTF-8 JSON in chunks, so that a large page is held in memory only once. */
  private static ByteString serialize(Object body) {
    ByteStringOutput output = new ByteStringOutput();
    try {
      Json.MAPPER.writeValue(output, body);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return output.written;
  }

  private static final class ByteStringOutput extends OutputStream {
    private ByteString written = ByteString.emptyByteString();

    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int count) {
      written = written.concat(ByteString.fromArray(bytes, from, count));
    }
  }

  /** Serializes the value to UTF-8 JSON. */
  public static byte[] toJsonBytes(Object body) {
    try {
      return Json.MAPPER.writeValueAsBytes(body);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
