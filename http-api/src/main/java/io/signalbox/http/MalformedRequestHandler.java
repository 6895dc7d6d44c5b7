package io.signalbox.http;

import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResponseRenderer;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.http.ParsingErrorHandler;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.ErrorInfo;
import org.apache.pekko.http.scaladsl.model.StatusCode;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;

/** Responds to malformed HTTP requests with a problem document, like any other error. */
public final class MalformedRequestHandler extends ParsingErrorHandler {
  @Override
  public HttpResponse handle(
      StatusCode status, ErrorInfo error, LoggingAdapter log, ServerSettings settings) {
    ProblemException problem =
        ProblemException.of(status.intValue(), "unreadable", error.summary());
    return ResponseRenderer.render(problem.toResponse("/"));
  }
}
