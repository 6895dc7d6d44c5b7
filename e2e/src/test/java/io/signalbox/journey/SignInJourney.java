package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests sign-in at an issuer on loopback, and attempts to sign in as another user. */
class SignInJourney {
  private static final LocalIssuer ISSUER = LocalIssuer.open();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          """
          signalbox.runtime.tokens {
            issuer {
              audiences = [signalbox]
              roles { claim = "/realm/groups", map { ops = admin } }
              sign-in { client = console, secret = "s:cret", label = "Sign in with Acme" }
            }
            issuers = [{ issuer = "%s", tenant = acme }]
          }
          """
              .formatted(ISSUER.name()));

  private final Client anybody = GATEWAY.client().as("");

  /** A browser on its way: what it was sent with, and what it keeps. */
  private record Way(Map<String, String> asked, String cookie) {
    String asks(String name) {
      return asked.getOrDefault(name, "");
    }
  }

  @AfterAll
  static void close() {
    ISSUER.close();
  }

  private Way begin() throws Exception {
    return begin("");
  }

  private Way begin(String query) throws Exception {
    JsonNode way = anybody.get("/v1/session/ways").expect(200).json().at("/oidc/0");
    assertThat(way.path("label").asText()).isEqualTo("Sign in with Acme");
    Client.Reply sent = anybody.get(way.path("start").asText() + query).expect(303);
    URI there = URI.create(sent.header("Location"));
    assertThat(there.toString()).startsWith(ISSUER.name() + "/authorize?");
    assertThat(sent.header("Set-Cookie")).contains("HttpOnly", "SameSite=Lax");
    return new Way(LocalIssuer.form(there.getRawQuery()), cookie(sent.header("Set-Cookie")));
  }

  private static String cookie(String set) {
    return set.split(";", 2)[0];
  }

  /** The issuer gives this person's token for the code, to whoever proves to have asked for it. */
  private static void knows(Way way, String nonce, String person) {
    ISSUER.exchange(
        form -> {
          String basic =
              Base64.getEncoder()
                  .encodeToString("console:s%3Acret".getBytes(StandardCharsets.UTF_8));
          boolean fits =
              form.getOrDefault("authorization", "").equals("Basic " + basic)
                  && form.getOrDefault("code", "").equals("code-of-" + person)
                  && form.getOrDefault("redirect_uri", "").equals(way.asks("redirect_uri"))
                  && way.asks("code_challenge")
                      .equals(challenge(form.getOrDefault("code_verifier", "")));
          return fits ? Optional.of(token(person, nonce)) : Optional.empty();
        });
  }

  private static String token(String person, String nonce) {
    try {
      return ISSUER.token(
          ISSUER.claims(person, "ops").audience("console").claim("nonce", nonce).build());
    } catch (JOSEException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String challenge(String verifier) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(verifier.getBytes(StandardCharsets.UTF_8));
      return Base64.getUrlEncoder().withoutPadding().encodeToString(digest);
    } catch (java.security.NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private Client.Reply comeBack(String state, String person, String cookie) throws Exception {
    return anybody.get(
        "/v1/session/return?state=" + state + "&code=code-of-" + person, "Cookie", cookie);
  }

  @Test
  void aSignInAuthenticatesTheSubjectOfTheIssuersToken() throws Exception {
    Way way = begin();
    knows(way, way.asks("nonce"), "ada");
    Client.Reply back = comeBack(way.asks("state"), "ada", way.cookie()).expect(303);
    assertThat(back.header("Location")).isEqualTo("/");
    List<String> cookies = back.response().headers().allValues("Set-Cookie");
    String session =
        cookies.stream().filter(it -> it.startsWith("signalbox-session")).findFirst().orElseThrow();
    assertThat(session).contains("HttpOnly", "SameSite=Strict");
    JsonNode me = anybody.get("/v1/me", "Cookie", cookie(session)).expect(200).json();
    assertThat(me.path("principal").asText()).isEqualTo("user:ada");
    assertThat(me.path("tenant").asText()).isEqualTo("acme");

    String ops = ISSUER.token("olga", "ops");
    anybody.as(ops).post("/v1/revocations", "{principal: 'user:ada'}").expect(201);
    anybody.get("/v1/me", "Cookie", cookie(session)).problem(401);
  }

  @Test
  void theStateOfAnotherBrowserOrSignInIsRefused() throws Exception {
    Way way = begin();
    Way other = begin();
    knows(way, way.asks("nonce"), "eve");
    String state = way.asks("state");
    comeBack(state, "eve", "x=y").problem(401);
    comeBack(state, "eve", "signalbox-way=" + state + ".a.b.***").problem(401);
    comeBack(state, "eve", other.cookie()).problem(401);
    comeBack("guessed", "eve", way.cookie()).problem(401);
    anybody.get("/v1/session/return?error=access_denied&state=" + state).problem(401);
    knows(way, other.asks("nonce"), "eve");
    assertThat(comeBack(state, "eve", way.cookie()).problem(401).path("rule").asText())
        .isEqualTo("token:nonce");
  }

  @Test
  void aFailedSignInShowsTheIssuersOwnReason() throws Exception {
    Way way = begin();
    knows(way, way.asks("nonce"), "ada");
    assertThat(
            comeBack(way.asks("state"), "other", way.cookie()).problem(401).path("detail").asText())
        .contains("invalid_grant: The code has expired.");
    String refused = "/v1/session/return?error=access_denied&error_description=Not+assigned";
    assertThat(anybody.get(refused).problem(401).path("detail").asText())
        .contains("access_denied: Not assigned");
  }

  @Test
  void aSignInReturnsToTheRequestedPageOfThisSiteOnly() throws Exception {
    Map<String, String> pages =
        Map.of(
            "%2Flogin%3Fcode%3DB",
            "/login?code=B", "%2F%2Fexample.com", "/", "%2F%5Cexample.com", "/");
    for (Map.Entry<String, String> page : pages.entrySet()) {
      Way way = begin("&to=" + page.getKey());
      knows(way, way.asks("nonce"), "bob");
      assertThat(comeBack(way.asks("state"), "bob", way.cookie()).expect(303).header("Location"))
          .isEqualTo(page.getValue());
    }
  }

  @Test
  void aLogoutAtTheIssuerEndsOnlyThatPersonsSessions() throws Exception {
    String leaver = sessionOf("cy");
    String colleague = sessionOf("di");
    Map<String, Object> events =
        Map.of("http://schemas.openid.net/event/backchannel-logout", Map.of());

    logOut(token("cy", "an ID token")).problem(400);
    logOut(ISSUER.token(ISSUER.claims("cy").claim("events", events).build())).problem(400);
    anybody.get("/v1/me", "Cookie", leaver).expect(200);

    logOut(ISSUER.token(ISSUER.claims("cy").audience("console").claim("events", events).build()))
        .expect(200);
    Eventually.get(
        "the session has ended",
        () -> anybody.get("/v1/me", "Cookie", leaver).status(),
        it -> it == 401);
    anybody.get("/v1/me", "Cookie", colleague).expect(200);
  }

  private String sessionOf(String person) throws Exception {
    Way way = begin();
    knows(way, way.asks("nonce"), person);
    return comeBack(way.asks("state"), person, way.cookie())
        .expect(303)
        .response()
        .headers()
        .allValues("Set-Cookie")
        .stream()
        .map(SignInJourney::cookie)
        .collect(Collectors.joining("; "));
  }

  private Client.Reply logOut(String token) throws Exception {
    return anybody.send(
        "POST",
        "/v1/session/logout",
        "logout_token=" + token,
        "Content-Type",
        "application/x-www-form-urlencoded");
  }
}
