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

/** Answers that come piece by piece. */
public final class Events {
  private Events() {}

  /** A Server-Sent Event without a name. */
  public static String data(Object data) {
    return "data: " + data + "\n\n";
  }

  /**
   * Server-Sent Events.
   *
   * @param next gives the next piece of text, or none at the end; it may wait, on a virtual thread,
   *     and is not asked once the reader has gone
   */
  public static Answer.Other stream(Supplier<Optional<String>> next) {
    return of(MediaTypes.TEXT_EVENT_STREAM.toContentType(), next);
  }

  /** The same of any type. */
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
