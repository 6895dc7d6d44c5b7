package io.signalbox.http.wire;

import io.signalbox.protocol.Patiently;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Builds responses that are sent in chunks. */
public final class Events {
  private Events() {}

  /** Formats an unnamed Server-Sent Event. */
  public static String data(Object data) {
    return "data: " + data + "\n\n";
  }

  /**
   * Streams Server-Sent Events.
   *
   * @param next returns the next chunk of text, or empty at the end; it runs on a virtual thread,
   *     may block, and is not called after the client disconnects
   */
  public static Answer.Other stream(Supplier<Optional<String>> next) {
    return of(MediaTypes.TEXT_EVENT_STREAM.toContentType(), next);
  }

  /** Streams chunks of any content type in the same way. */
  public static Answer.Other of(ContentType type, Supplier<Optional<String>> next) {
    return new Answer.Other(
        HttpResponse.create()
            .withEntity(
                HttpEntities.createChunked(
                    type,
                    Source.repeat(next)
                        .mapAsync(1, Patiently::run)
                        .takeWhile(Optional::isPresent)
                        .map(it -> ByteString.fromString(it.orElseThrow())))));
  }
}
