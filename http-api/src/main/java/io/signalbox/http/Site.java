package io.signalbox.http;

import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.ErrorCode;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Where a browser's request comes from. A cookie travels with whatever page makes the browser ask,
 * so it counts for a change only if the page is ours.
 */
enum Site {
  OURS,
  ANOTHER,
  /** No browser that is any newer than 2020 says nothing when it changes something. */
  UNTOLD;

  private static final Set<String> LOOKING = Set.of("GET", "HEAD", "OPTIONS");

  static Site of(HttpRequest request) {
    Optional<String> fetched = request.getHeader("Sec-Fetch-Site").map(HttpHeader::value);
    if (fetched.isPresent()) {
      return fetched.get().equals("same-origin") ? OURS : ANOTHER;
    }
    return request
        .getHeader("Origin")
        .map(HttpHeader::value)
        .map(it -> isUs(it, SessionCookie.host(request)) ? OURS : ANOTHER)
        .orElse(UNTOLD);
  }

  /** Refuses what would change something in the name of a cookie's holder without their doing. */
  static void requireOurs(HttpRequest request) {
    if (!LOOKING.contains(request.method().value()) && of(request) != OURS) {
      throw another();
    }
  }

  static Problem another() {
    return Problem.of(
            403,
            "cross-site",
            "Not from here",
            "a session counts for changes that the console itself asks for (Origin, Sec-Fetch-Site);"
                + " anything else sends a key as Authorization: Bearer ...")
        .withCode(ErrorCode.CROSS_SITE_REQUEST);
  }

  private static boolean isUs(String origin, String host) {
    try {
      return !host.isEmpty() && host.equalsIgnoreCase(URI.create(origin).getRawAuthority());
    } catch (IllegalArgumentException none) {
      return false;
    }
  }
}
