package io.signalbox.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.http.TestHttpServer.Told;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import org.junit.jupiter.api.Test;

/** Tests a signed-in browser and cross-site requests that use its session. */
class BrowserSessionTest {
  private static final String ROLE = "{\"permissions\": [\"run:read\"]}";

  private static Told ask(String method, String path, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(TestHttpServer.BASE.resolve(path))
            .method(method, BodyPublishers.ofString(body))
            .header("Content-Type", "application/json");
    if (headers.length > 0) {
      request.headers(headers);
    }
    return TestHttpServer.send(request);
  }

  private static String cookie() {
    Told told = ask("POST", "/v1/session", "{\"key\": \"admin-key\"}");
    assertThat(told.status()).isEqualTo(204);
    return told.header("Set-Cookie").split(";", 2)[0];
  }

  @Test
  void theCookieIsHttpOnlySameSiteAndSpecificToThePort() {
    Told told = ask("POST", "/v1/session", "{\"key\": \"admin-key\"}");
    assertThat(told.header("Set-Cookie"))
        .startsWith("signalbox-session-" + TestHttpServer.BASE.getPort() + "=")
        .endsWith("; Path=/; HttpOnly; SameSite=Strict");
  }

  @Test
  void theCookieIsSecureIfTheGatewayIsReachedOverTls() {
    Told told =
        ask("POST", "/v1/session", "{\"key\": \"admin-key\"}", "X-Forwarded-Proto", "https");
    assertThat(told.header("Set-Cookie")).endsWith("; Secure");
  }

  @Test
  void anUnknownKeyStartsNoSession() {
    Told told = ask("POST", "/v1/session", "{\"key\": \"nobody's\"}");
    assertThat(told.status()).isEqualTo(401);
    assertThat(told.raw().headers().firstValue("Set-Cookie")).isEmpty();
    assertThat(ask("POST", "/v1/session", "{}").status()).isEqualTo(422);
  }

  @Test
  void theCookieIsACredentialForTheSameApi() {
    assertThat(ask("GET", "/v1/roles", "", "Cookie", "other=1; " + cookie()).status())
        .isEqualTo(200);
    assertThat(ask("GET", "/v1/roles", "").status()).isEqualTo(401);
    assertThat(ask("GET", "/v1/roles", "", "Cookie", cookie() + "x").status()).isEqualTo(401);
  }

  @Test
  void aCookieAllowsChangesOnlyFromTheSameOrigin() {
    String cookie = cookie();
    String ours = TestHttpServer.BASE.toString();
    assertThat(put(cookie, "Sec-Fetch-Site", "same-origin")).isLessThan(300);
    assertThat(put(cookie, "Origin", ours)).isLessThan(300);
    // another port of this machine is the same site to a browser, though not to us
    assertThat(put(cookie, "Sec-Fetch-Site", "same-site")).isEqualTo(403);
    assertThat(put(cookie, "Sec-Fetch-Site", "cross-site")).isEqualTo(403);
    assertThat(put(cookie, "Origin", "http://127.0.0.1:1")).isEqualTo(403);
    assertThat(put(cookie, "Origin", "null")).isEqualTo(403);
    assertThat(put(cookie, "X-Nothing", "said")).isEqualTo(403);
  }

  private static int put(String cookie, String name, String value) {
    return ask("PUT", "/v1/roles/desk", ROLE, "Cookie", cookie, name, value).status();
  }

  @Test
  void aRequestWithAKeyNeedsNoOrigin() {
    assertThat(ask("PUT", "/v1/roles/desk", ROLE, "Authorization", "Bearer admin-key").status())
        .isLessThan(300);
  }

  @Test
  void crossSiteSignInAndSignOutAreRefused() {
    String[] foreign = {"Origin", "http://evil.example", "Cookie", cookie()};
    assertThat(ask("POST", "/v1/session", "{\"key\": \"admin-key\"}", foreign).status())
        .isEqualTo(403);
    assertThat(ask("DELETE", "/v1/session", "", foreign).status()).isEqualTo(403);
  }

  @Test
  void signingOutClearsTheCookie() {
    Told told =
        ask("DELETE", "/v1/session", "", "Cookie", cookie(), "Sec-Fetch-Site", "same-origin");
    assertThat(told.status()).isEqualTo(204);
    assertThat(told.header("Set-Cookie")).contains("=;").endsWith("Max-Age=0");
    assertThat(ask("DELETE", "/v1/session", "").status()).isEqualTo(204);
  }
}
