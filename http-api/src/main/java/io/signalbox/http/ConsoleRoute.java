package io.signalbox.http;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.signalbox.http.ConsoleFiles.Packed;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Serves the console on paths that the API does not use. Client-side routes, such as the page of a
 * run or an approval, receive the index page.
 */
final class ConsoleRoute {
  /**
   * The first path segments that belong to the API. An unknown path below them returns an error
   * instead of the console.
   */
  static final Set<String> API =
      Set.of("v1", "mcp", "a2a", "jobs", "health", "metrics", "openapi.json", ".well-known");

  private static final String PATTERN = "/{console}";

  /** The prefix of files whose names change with their content. */
  private static final String LASTING = "assets/";

  private static final List<HttpHeader> STRICT =
      List.of(
          RawHeader.create(
              "Content-Security-Policy",
              "default-src 'none'; script-src 'self'; style-src 'self'; font-src 'self';"
                  + " img-src 'self' data:; connect-src 'self'; frame-ancestors 'none';"
                  + " base-uri 'none'; form-action 'self'"),
          RawHeader.create("Referrer-Policy", "same-origin"));

  private final ConsoleFiles files;

  ConsoleRoute(ConsoleFiles files) {
    this.files = files;
  }

  boolean isThere() {
    return files.find(ConsoleFiles.INDEX).isPresent();
  }

  /** Finds the console endpoint for a request that matches no API endpoint. */
  Optional<Endpoint> find(HttpRequest request) {
    if (!request.method().value().equals("GET")) {
      return Optional.empty();
    }
    String path = request.getUri().path().replaceFirst("^/", "");
    boolean isPage =
        wantsPage(request) && !path.startsWith(LASTING) && !API.contains(path.split("/", 2)[0]);
    return files
        .find(path)
        .map(file -> endpoint(file, path.startsWith(LASTING)))
        .or(() -> isPage ? page() : Optional.empty());
  }

  /** Returns the index page if the request explicitly accepts HTML, as browser requests do. */
  Optional<HttpResponse> front(HttpRequest request) {
    return files
        .find(ConsoleFiles.INDEX)
        .filter(_ -> wantsPage(request))
        .map(file -> answer(request, file, false));
  }

  private Optional<Endpoint> page() {
    return files.find(ConsoleFiles.INDEX).map(file -> endpoint(file, false));
  }

  private static Endpoint endpoint(Packed file, boolean lasting) {
    return Endpoint.get(
            PATTERN,
            call -> completedStage(new Answer.Other(answer(call.request(), file, lasting))))
        .open();
  }

  private static HttpResponse answer(HttpRequest request, Packed file, boolean lasting) {
    boolean packs = file.gzip().isPresent() && says(request, "Accept-Encoding", "gzip");
    String tag = "\"" + file.tag() + (packs ? "-gzip" : "") + "\"";
    List<HttpHeader> headers = new ArrayList<>(STRICT);
    headers.add(RawHeader.create("ETag", tag));
    headers.add(RawHeader.create("Vary", "Accept, Accept-Encoding"));
    headers.add(
        RawHeader.create(
            "Cache-Control", lasting ? "public, max-age=31536000, immutable" : "no-cache"));
    if (says(request, "If-None-Match", tag)) {
      return HttpResponse.create().withStatus(304).addHeaders(headers);
    }
    if (packs) {
      headers.add(RawHeader.create("Content-Encoding", "gzip"));
    }
    return HttpResponse.create()
        .withEntity(file.type(), packs ? file.gzip().orElseThrow() : file.plain())
        .addHeaders(headers);
  }

  private static boolean wantsPage(HttpRequest request) {
    return says(request, "Accept", "text/html");
  }

  private static boolean says(HttpRequest request, String header, String word) {
    return request
        .getHeader(header)
        .filter(it -> it.value().toLowerCase(Locale.ROOT).contains(word))
        .isPresent();
  }
}
