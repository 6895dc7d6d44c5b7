package io.signalbox.http;

import io.signalbox.http.core.PathPrefix;
import io.signalbox.http.homecluster.HomeClusterProxy;
import io.signalbox.http.oauth.AuthorizationServerRoutes;
import io.signalbox.http.oauth.McpResourceMetadata;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the path prefix from a request before routing and adds it to the response's Location.
 * Every path is served both with and without the prefix, so a proxy may strip it or pass it on.
 *
 * @param configured the path of the public URL, which takes precedence over a proxy's header
 */
record PathPrefixFilter(Optional<String> configured) {
  private static final Logger LOG = LoggerFactory.getLogger(PathPrefixFilter.class);

  static PathPrefixFilter forPublicUrl(Optional<String> publicUrl) {
    String path = publicUrl.map(it -> URI.create(it).getRawPath()).orElse("");
    Optional<String> prefix = PathPrefix.parse(path);
    if (prefix.isEmpty() && !path.isEmpty()) {
      LOG.warn(
          "The path {} of signalbox.runtime.notifications.public-url is not used as a path prefix."
              + " Use only letters, digits and the characters - . _ ~, and do not begin with one of"
              + " the gateway's own paths, such as /v1, /mcp or /assets.",
          path);
    }
    return new PathPrefixFilter(prefix);
  }

  CompletionStage<HttpResponse> handle(
      HttpRequest request, Function<HttpRequest, CompletionStage<HttpResponse>> next) {
    Optional<String> found = findPrefix(request);
    if (found.isEmpty()) {
      return next.apply(request);
    }
    String prefix = found.get();
    return next.apply(PathPrefix.attach(strip(request, prefix), prefix))
        .thenApply(response -> prefixLocation(response, prefix));
  }

  private Optional<String> findPrefix(HttpRequest request) {
    // The client of a request from another cluster knows only that cluster's prefix.
    return configured.isPresent() && request.getHeader(HomeClusterProxy.FORWARDED_HEADER).isEmpty()
        ? configured
        : request.getHeader(PathPrefix.HEADER).map(HttpHeader::value).flatMap(PathPrefix::parse);
  }

  private static HttpRequest strip(HttpRequest request, String prefix) {
    Uri uri = request.getUri();
    String original = uri.path();
    // The prefix occurs twice if a client appends a link from a response to its base URL.
    String path = withoutPrefix(withoutPrefix(original, prefix), prefix);
    // RFC 9728 and RFC 8414 put a path, including the prefix, after the well-known name.
    for (String name : List.of(McpResourceMetadata.PATH, AuthorizationServerRoutes.METADATA_PATH)) {
      if (path.startsWith(name + prefix)) {
        path = name + withoutPrefix(path.substring(name.length()), prefix);
      }
    }
    return path.equals(original) ? request : request.withUri(uri.path(path));
  }

  private static String withoutPrefix(String path, String prefix) {
    if (path.equals(prefix)) {
      return "/";
    }
    return path.startsWith(prefix + "/") ? path.substring(prefix.length()) : path;
  }

  /** A Location that another cluster returned may have the prefix already. */
  private static HttpResponse prefixLocation(HttpResponse response, String prefix) {
    String path = response.getHeader("Location").map(HttpHeader::value).orElse("");
    if (!path.startsWith("/") || path.startsWith("//") || path.startsWith(prefix + "/")) {
      return response;
    }
    return response.removeHeader("Location").addHeader(RawHeader.create("Location", prefix + path));
  }
}
