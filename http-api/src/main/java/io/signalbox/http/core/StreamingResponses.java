package io.signalbox.http.core;

import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Builds responses that are sent in chunks. */
public final class StreamingResponses {
  /** The comment that keeps an idle stream of Server-Sent Events open. */
  public static final ByteString HEARTBEAT = ByteString.fromString(": still here\n\n");

  private StreamingResponses() {}

  /** Formats an unnamed Server-Sent Event. */
  public static String sseData(Object data) {
    return "data: " + data + "\n\n";
  }

  /**
   * Streams Server-Sent Events.
   *
   * @param next returns the next chunk of text, or empty at the end; it runs on a virtual thread,
   *     may block, and is not called after the client disconnects
   */
  public static ApiResponse.RawResponse sse(Supplier<Optional<String>> next) {
    return chunked(MediaTypes.TEXT_EVENT_STREAM.toContentType(), next);
  }

  /** Streams Server-Sent Events from a source of bytes. */
  public static ApiResponse.RawResponse sse(Source<ByteString, ?> events) {
    return chunked(MediaTypes.TEXT_EVENT_STREAM.toContentType(), events);
  }

  /** Sends Server-Sent Events that are already complete. */
  public static ApiResponse.RawResponse sse(ByteString events) {
    return new ApiResponse.RawResponse(
        HttpResponse.create().withEntity(MediaTypes.TEXT_EVENT_STREAM.toContentType(), events));
  }

  /** Streams a JSON document, as {@link #sse(Supplier)} does. */
  public static ApiResponse.RawResponse json(Supplier<Optional<String>> next) {
    return chunked(MediaTypes.APPLICATION_JSON.toContentType(), next);
  }

  /** Streams chunks of any content type from a supplier, as {@link #sse(Supplier)} does. */
  public static ApiResponse.RawResponse chunked(ContentType type, Supplier<Optional<String>> next) {
    var polled = Source.repeat(next).mapAsync(1, Blocking::runOnVirtualThread);
    var chunks = polled.takeWhile(Optional::isPresent);
    return chunked(type, chunks.map(it -> ByteString.fromString(it.orElseThrow())));
  }

  /** Streams chunks of any content type from a source of bytes. */
  public static ApiResponse.RawResponse chunked(ContentType type, Source<ByteString, ?> chunks) {
    return new ApiResponse.RawResponse(
        HttpResponse.create().withEntity(HttpEntities.createChunked(type, chunks)));
  }
}
