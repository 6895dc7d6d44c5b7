package io.signalbox.http;

import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.Uri;

/**
 * Finds the endpoint for a request. It fails with 404 if no pattern matches, and with 405 if only
 * the method differs.
 */
final class Router {
  private final List<Line> lines;
  private final Function<HttpRequest, Optional<Endpoint>> otherwise;

  private record Line(Endpoint endpoint, List<String> segments) {}

  /** The matched endpoint and the values of its path parameters. */
  record Match(Endpoint endpoint, Map<String, String> path) {
    Match {
      path = Map.copyOf(path);
    }
  }

  /** Creates a router for the endpoints. {@code otherwise} is consulted if no pattern matches. */
  Router(List<Endpoint> endpoints, Function<HttpRequest, Optional<Endpoint>> otherwise) {
    this.lines = endpoints.stream().map(e -> new Line(e, e.segments())).toList();
    this.otherwise = otherwise;
  }

  Match find(HttpRequest request) {
    List<String> segments = segments(request);
    String method = request.method().value();
    TreeSet<String> allowed = new TreeSet<>();
    for (Line line : lines) {
      Optional<Map<String, String>> path = fit(line.segments(), segments);
      if (path.isPresent()) {
        if (line.endpoint().method().equals(method)) {
          return new Match(line.endpoint(), path.get());
        }
        allowed.add(line.endpoint().method());
      }
    }
    if (allowed.isEmpty()) {
      return otherwise
          .apply(request)
          .map(endpoint -> new Match(endpoint, Map.of()))
          .orElseThrow(
              () ->
                  Problem.notFound("No endpoint exists at this path.")
                      .withCode(ErrorCode.ENDPOINT_NOT_FOUND));
    }
    String methods = String.join(", ", allowed);
    throw Problem.of(
            405,
            "method-not-allowed",
            "Method not allowed",
            "This path allows only these methods: " + methods + ".")
        .header("Allow", methods);
  }

  /**
   * Splits the path before decoding it and keeps empty segments, so a path with an extra slash
   * matches nothing.
   */
  private static List<String> segments(HttpRequest request) {
    List<String> segments = new ArrayList<>();
    String current = "";
    Uri.Path rest = request.getUri().asScala().path();
    rest = rest.startsWithSlash() ? rest.tail() : rest;
    while (!rest.isEmpty()) {
      if (rest.startsWithSlash()) {
        segments.add(current);
        current = "";
      } else {
        current = rest.head().toString();
      }
      rest = rest.tail();
    }
    // A2A clients treat the address as a base URL and post to it with a trailing slash.
    if (!current.isEmpty() || segments.isEmpty() || !segments.getFirst().equals("a2a")) {
      segments.add(current);
    }
    return segments;
  }

  private static Optional<Map<String, String>> fit(List<String> pattern, List<String> segments) {
    if (pattern.size() != segments.size()) {
      return Optional.empty();
    }
    Map<String, String> path = new HashMap<>();
    for (int i = 0; i < pattern.size(); i++) {
      String wanted = pattern.get(i);
      String is = segments.get(i);
      if (wanted.startsWith("{") && !is.isEmpty() && is.indexOf(0) < 0) {
        path.put(wanted.substring(1, wanted.length() - 1), is);
      } else if (!wanted.equals(is)) {
        return Optional.empty();
      }
    }
    return Optional.of(path);
  }
}
