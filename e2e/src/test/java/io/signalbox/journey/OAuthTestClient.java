package io.signalbox.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** The requests of a registered MCP client. Further parameters replace the usual ones. */
record OAuthTestClient(Client gateway, JsonNode registration) {
  static final String REDIRECT = "http://127.0.0.1:7/callback";

  // The example of RFC 7636, appendix B.
  private static final String VERIFIER = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
  private static final String CHALLENGE = "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM";

  static OAuthTestClient register(Client gateway, String method) throws Exception {
    String metadata =
        "{client_name: Editor, redirect_uris: ['%s'], token_endpoint_auth_method: %s}"
            .formatted(REDIRECT, method);
    return new OAuthTestClient(
        gateway, gateway.post("/oauth/register", metadata).expect(201).json());
  }

  static void assertDeclined(Client.Reply reply) throws IOException {
    assertThat(reply.expect(400).json().path("error").asText()).isEqualTo("invalid_grant");
  }

  String id() {
    return registration.path("client_id").asText();
  }

  Client.Reply authorize(String... more) throws Exception {
    var usual =
        Map.of(
            "response_type",
            "code",
            "redirect_uri",
            REDIRECT,
            "state",
            "a b&c",
            "code_challenge",
            CHALLENGE,
            "code_challenge_method",
            "S256");
    return gateway.get("/oauth/authorize?" + encode(usual, more));
  }

  Client.Reply redeem(String code, String... more) throws Exception {
    return post(
        "token",
        Map.of("grant_type", "authorization_code", "code", code, "code_verifier", VERIFIER),
        more);
  }

  Client.Reply refresh(JsonNode tokens) throws Exception {
    return post(
        "token",
        Map.of(
            "grant_type", "refresh_token", "refresh_token", tokens.path("refresh_token").asText()));
  }

  Client.Reply present(String assertion, String... more) throws Exception {
    return post(
        "token",
        Map.of(
            "grant_type",
            "urn:ietf:params:oauth:grant-type:jwt-bearer",
            "assertion",
            assertion,
            "client_secret",
            registration.path("client_secret").asText()),
        more);
  }

  Client.Reply post(String endpoint, Map<String, String> form, String... more) throws Exception {
    return gateway.send(
        "POST",
        "/oauth/" + endpoint,
        encode(form, more),
        "Content-Type",
        "application/x-www-form-urlencoded");
  }

  private String encode(Map<String, String> usual, String... more) {
    Map<String, String> all = new HashMap<>(usual);
    all.put("client_id", id());
    for (int i = 0; i < more.length; i += 2) {
      all.put(more[i], more[i + 1]);
    }
    return all.entrySet().stream()
        .filter(it -> !it.getValue().isEmpty())
        .map(it -> it.getKey() + "=" + URLEncoder.encode(it.getValue(), UTF_8))
        .collect(Collectors.joining("&"));
  }
}
