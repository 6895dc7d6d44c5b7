package io.signalbox.http;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.signalbox.http.ConsoleAssets.Asset;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.PathPrefix;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Serves the console on paths that the API does not use. Client-side routes, such as the page of a
 * run or an approval, receive the index page.
 */
record ConsoleRoute(ConsoleAssets files) {

  private static final String PATTERN = "/{console}";

  /** The prefix of files whose names change with their content. */
  private static final String IMMUTABLE_PREFIX = "assets/";

  private static final List<HttpHeader> SECURITY_HEADERS =
      List.of(
          RawHeader.create(
              "Content-Security-Policy",
              "default-src 'none'; script-src 'self'; style-src 'self'; font-src 'self';"
                  + " img-src 'self' data:; connect-src 'self'; frame-ancestors 'none';"
                  + " base-uri 'none'; form-action 'self'"),
          RawHeader.create("Referrer-Policy", "same-origin"));

  boolean isAvailable() {
    return files.find(ConsoleAssets.INDEX).isPresent();
  }

  /** Finds the console endpoint for a request that matches no API endpoint. */
  Optional<HttpEndpoint> find(HttpRequest request) {
    if (!request.method().value().equals("GET")) {
      return Optional.empty();
    }
    String path = request.getUri().path().replaceFirst("^/", "");
    boolean isPage =
        acceptsHtml(request)
            && !path.startsWith(IMMUTABLE_PREFIX)
            && !PathPrefix.API_SEGMENTS.contains(path.split("/", 2)[0]);
    var asset = files.find(path).map(file -> endpoint(file, path.startsWith(IMMUTABLE_PREFIX)));
    return asset.or(() -> isPage ? indexEndpoint() : Optional.empty());
  }

  /** Returns the index page if the request explicitly accepts HTML, as browser requests do. */
  Optional<HttpResponse> indexForBrowser(HttpRequest request) {
    Optional<Asset> index = files.find(ConsoleAssets.INDEX).filter(_ -> acceptsHtml(request));
    return index.map(file -> respond(request, file, false));
  }

  private Optional<HttpEndpoint> indexEndpoint() {
    return files.find(ConsoleAssets.INDEX).map(file -> endpoint(file, false));
  }

  private static HttpEndpoint endpoint(Asset file, boolean immutable) {
    HttpEndpoint.Handler handler =
        call ->
            completedStage(new ApiResponse.RawResponse(respond(call.request(), file, immutable)));
    return HttpEndpoint.getAsync(PATTERN, handler).unauthenticated();
  }

  private static HttpResponse respond(HttpRequest request, Asset asset, boolean immutable) {
    Asset file = asset.under(PathPrefix.of(request));
    boolean useGzip = file.gzip().isPresent() && headerContains(request, "Accept-Encoding", "gzip");
    String etag = "\"" + file.etag() + (useGzip ? "-gzip" : "") + "\"";
    List<HttpHeader> headers = new ArrayList<>(SECURITY_HEADERS);
    headers.add(RawHeader.create("ETag", etag));
    headers.add(RawHeader.create("Vary", "Accept, Accept-Encoding"));
    headers.add(
        RawHeader.create(
            "Cache-Control", immutable ? "public, max-age=31536000, immutable" : "no-cache"));
    if (headerContains(request, "If-None-Match", etag)) {
      return HttpResponse.create().withStatus(304).addHeaders(headers);
    }
    if (useGzip) {
      headers.add(RawHeader.create("Content-Encoding", "gzip"));
    }
    return HttpResponse.create()
        .withEntity(file.contentType(), useGzip ? file.gzip().orElseThrow() : file.plain())
        .addHeaders(headers);
  }

  private static boolean acceptsHtml(HttpRequest request) {
    return headerContains(request, "Accept", "text/html");
  }

  private static boolean headerContains(HttpRequest request, String header, String token) {
    Optional<HttpHeader> sent = request.getHeader(header);
    return sent.filter(it -> it.value().toLowerCase(Locale.ROOT).contains(token)).isPresent();
  }
}
