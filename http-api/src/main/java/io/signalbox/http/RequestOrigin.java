package io.signalbox.http;

import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * The origin of a browser request, used for CSRF protection. A browser attaches cookies regardless
 * of which page made the request, so a cookie authorizes a change only if the request is
 * same-origin.
 */
enum RequestOrigin {
  OURS,
  ANOTHER,
  /**
   * The request has no origin headers. Browsers released after 2020 always send them on a
   * state-changing request.
   */
  UNTOLD;

  private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");

  static RequestOrigin of(HttpRequest request) {
    Optional<String> fetchSite = request.getHeader("Sec-Fetch-Site").map(HttpHeader::value);
    if (fetchSite.isPresent()) {
      return fetchSite.get().equals("same-origin") ? OURS : ANOTHER;
    }
    var origin = request.getHeader("Origin").map(HttpHeader::value);
    return origin
        .map(it -> isSameHost(it, ConsoleSessionCookie.host(request)) ? OURS : ANOTHER)
        .orElse(UNTOLD);
  }

  /** Rejects a state-changing request that is not same-origin. */
  static void requireSameOrigin(HttpRequest request) {
    if (!SAFE_METHODS.contains(request.method().value()) && of(request) != OURS) {
      throw crossSiteProblem();
    }
  }

  static ProblemException crossSiteProblem() {
    String detail =
        "A session cookie authorizes only changes that the console itself requests (see Origin"
            + " and Sec-Fetch-Site). Other clients must send an API key as \"Authorization:"
            + " Bearer ...\".";
    return ProblemException.of(403, "cross-site", detail).withCode(ErrorCode.CROSS_SITE_REQUEST);
  }

  private static boolean isSameHost(String origin, String host) {
    try {
      return !host.isEmpty() && host.equalsIgnoreCase(URI.create(origin).getRawAuthority());
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }
}
