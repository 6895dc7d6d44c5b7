package io.signalbox.http;

import kamon.context.HttpPropagation;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import scala.Option;
import scala.collection.immutable.Map;
import scala.collection.immutable.Map$;

/** Gives Kamon access to the trace context headers of a request. */
record TraceHeaderReader(HttpRequest request) implements HttpPropagation.HeaderReader {
  @Override
  public Option<String> read(String header) {
    return Option.apply(request.getHeader(header).map(HttpHeader::value).orElse(null));
  }

  @Override
  public Map<String, String> readAll() {
    return Map$.MODULE$.empty();
  }
}
