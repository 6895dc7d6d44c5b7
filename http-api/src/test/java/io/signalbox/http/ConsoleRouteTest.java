package io.signalbox.http;

import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.PathPrefix;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResponseRenderer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.junit.jupiter.api.Test;

/** What browsers get, and what programs go on to get, with a console of three files. */
class ConsoleRouteTest {
  private static final String BROWSER = "text/html,application/xhtml+xml,*/*;q=0.8";
  private static final ConsoleRoute CONSOLE = new ConsoleRoute(ConsoleAssets.load("/a-console"));
  private static final RequestRouter ROUTER = router(CONSOLE);

  private static RequestRouter router(ConsoleRoute console) {
    List<HttpEndpoint> all = new ArrayList<>(new SiteRoutes(() -> "", true, console).endpoints());
    all.add(
        HttpEndpoint.getAsync("/v1/runs/{id}", _ -> completedStage(ApiResponse.noContent()))
            .requires("run:read", OwnerRule.RUN_READ));
    return new RequestRouter(all, console::find);
  }

  private static HttpResponse get(RequestRouter router, String path, String... headers) {
    HttpRequest request = HttpRequest.GET("http://127.0.0.1:7420" + path);
    for (int i = 0; i < headers.length; i += 2) {
      request = request.addHeader(RawHeader.create(headers[i], headers[i + 1]));
    }
    ApiCall call = router.find(request);
    return ResponseRenderer.render(
        call.endpoint().handler().handle(call).toCompletableFuture().join());
  }

  private static HttpResponse get(String path, String... headers) {
    return get(ROUTER, path, headers);
  }

  private static byte[] bytes(HttpResponse response) {
    return ((HttpEntity.Strict) response.entity()).getData().toArrayUnsafe();
  }

  private static String text(HttpResponse response) {
    return new String(bytes(response), StandardCharsets.UTF_8);
  }

  private static String header(HttpResponse response, String name) {
    return response.getHeader(name).map(HttpHeader::value).orElse("");
  }

  @Test
  void aBrowserGetsThePageAtEveryAddressThatTheConsoleGives() {
    for (String path : new String[] {"/", "/runs/01K8-7F3K", "/approvals/A-1?theme=dark"}) {
      HttpResponse page = get(path, "Accept", BROWSER);
      assertThat(text(page)).as(path).contains("The console");
      assertThat(page.entity().getContentType().toString()).startsWith("text/html");
      assertThat(header(page, "Cache-Control")).isEqualTo("no-cache");
    }
  }

  @Test
  void aNonBrowserClientStillGetsTheApiResponse() {
    for (String accept : new String[] {"*/*", "application/json"}) {
      assertThat(text(get("/", "Accept", accept)))
          .contains("/openapi.json", "Authorization: Bearer KEY");
      assertThatThrownBy(() -> get("/runs/01K8-7F3K", "Accept", accept))
          .isInstanceOf(ProblemException.class)
          .hasMessage("No endpoint exists at this path.");
    }
  }

  @Test
  void anUnknownApiPathDoesNotReturnTheConsole() {
    for (String path : new String[] {"/v1/nothing", "/health/none", "/assets/index-old.js"}) {
      assertThatThrownBy(() -> get(path, "Accept", BROWSER))
          .as(path)
          .isInstanceOf(ProblemException.class);
    }
    assertThat(
            TestHttpServer.routes().stream()
                .map(endpoint -> endpoint.segments().getFirst())
                .filter(first -> !first.isEmpty()))
        .isSubsetOf(PathPrefix.API_SEGMENTS);
  }

  @Test
  void theContentSecurityPolicyAllowsOnlyOwnResourcesAndNoFraming() {
    for (String path : new String[] {"/", "/assets/index-abc.js", "/logo.svg"}) {
      HttpResponse response = get(path, "Accept", BROWSER);
      assertThat(header(response, "Content-Security-Policy"))
          .isEqualTo(
              "default-src 'none'; script-src 'self'; style-src 'self'; font-src 'self';"
                  + " img-src 'self' data:; connect-src 'self'; frame-ancestors 'none';"
                  + " base-uri 'none'; form-action 'self'");
      assertThat(header(response, "X-Content-Type-Options")).isEqualTo("nosniff");
      assertThat(header(response, "Referrer-Policy")).isEqualTo("same-origin");
    }
  }

  @Test
  void hashedAssetsAreCompressedAndCachedForAYear() throws IOException {
    HttpResponse script = get("/assets/index-abc.js", "Accept-Encoding", "gzip, br");
    assertThat(header(script, "Cache-Control")).contains("max-age=31536000", "immutable");
    assertThat(script.entity().getContentType().toString()).startsWith("text/javascript");
    assertThat(header(script, "Content-Encoding")).isEqualTo("gzip");
    byte[] plain = bytes(get("/assets/index-abc.js"));
    assertThat(new GZIPInputStream(new ByteArrayInputStream(bytes(script))).readAllBytes())
        .isEqualTo(plain)
        .hasSizeGreaterThan(bytes(script).length);
  }

  @Test
  void aPageThatHasNotChangedIsNotSentAgain() {
    HttpResponse first = get("/", "Accept", BROWSER);
    HttpResponse again = get("/", "Accept", BROWSER, "If-None-Match", header(first, "ETag"));
    assertThat(again.status().intValue()).isEqualTo(304);
    assertThat(bytes(again)).isEmpty();
    assertThat(get("/", "Accept", BROWSER, "If-None-Match", "\"other\"").status().intValue())
        .isEqualTo(200);
  }

  @Test
  void withoutAConsoleTheFrontPageSaysWhy() {
    RequestRouter bare = router(new ConsoleRoute(ConsoleAssets.empty()));
    assertThat(text(get(bare, "/", "Accept", BROWSER))).contains("Node.js 26");
    assertThatThrownBy(() -> get(bare, "/runs/1", "Accept", BROWSER))
        .isInstanceOf(ProblemException.class);
  }
}
