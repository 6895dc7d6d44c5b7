package io.signalbox.http.wire;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.util.ByteString;

/**
 * Renders HTTP responses. Every response forbids content sniffing, and forbids caching unless it
 * sets its own Cache-Control.
 */
public final class Responses {
  private static final ContentType.WithFixedCharset PROBLEM =
      ContentTypes.create(
          MediaTypes.applicationWithFixedCharset("problem+json", HttpCharsets.UTF_8));
  private static final HttpHeader UNSNIFFED = RawHeader.create("X-Content-Type-Options", "nosniff");
  private static final HttpHeader UNCACHED = RawHeader.create("Cache-Control", "no-store");
  private static final List<HttpHeader> ALWAYS = List.of(UNSNIFFED, UNCACHED);

  private Responses() {}

  public static HttpResponse render(Answer answer) {
    return switch (answer) {
      case Answer.Other(HttpResponse response) ->
          response.getHeader("Cache-Control").isPresent()
              ? response.addHeader(UNSNIFFED)
              : response.addHeaders(ALWAYS);
      case Answer.Document document -> document(document);
    };
  }

  private static HttpResponse document(Answer.Document document) {
    List<HttpHeader> headers =
        document.headers().entrySet().stream()
            .<HttpHeader>map(e -> RawHeader.create(e.getKey(), e.getValue()))
            .toList();
    HttpResponse response =
        HttpResponse.create().withStatus(document.status()).addHeaders(headers).addHeaders(ALWAYS);
    return document
        .body()
        .map(body -> response.withEntity(HttpEntities.create(type(document.status()), text(body))))
        .orElse(response);
  }

  private static ContentType type(int status) {
    return status >= 400 ? PROBLEM : ContentTypes.APPLICATION_JSON;
  }

  /** Serializes to UTF-8 JSON in chunks, so that a large page is held in memory only once. */
  private static ByteString text(Object body) {
    Parts parts = new Parts();
    try {
      Json.MAPPER.writeValue(parts, body);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return parts.written;
  }

  private static final class Parts extends OutputStream {
    private ByteString written = ByteString.emptyByteString();

    @Override
    public void write(int one) {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int count) {
      written = written.concat(ByteString.fromArray(bytes, from, count));
    }
  }

  /** Serializes the value to UTF-8 JSON. */
  public static byte[] bytes(Object body) {
    try {
      return Json.MAPPER.writeValueAsBytes(body);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
