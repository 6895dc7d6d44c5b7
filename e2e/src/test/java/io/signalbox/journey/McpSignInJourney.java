package io.signalbox.journey;

import static io.signalbox.journey.OAuthTestClient.assertDeclined;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jwt.JWTClaimsSet;
import io.signalbox.journey.Client.Reply;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.storage.Sql;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the gateway as the authorization server of its MCP endpoints. */
@Tag("long")
class McpSignInJourney {
  private static final LocalIssuer ISSUER = LocalIssuer.open();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          """
          signalbox.agents.tools.egress.loopback = refused
          signalbox.http.mcp.advertise-client-documents = true
          signalbox.runtime.tokens.issuers = [{
            issuer = "%s", tenant = default, audiences = [signalbox]
            roles { claim = "/realm/groups", map { staff = member } }
            sign-in { client = console, label = Acme }
          }]
          """
              .formatted(ISSUER.name()));

  private final Client admin = GATEWAY.client();
  private final Client anybody = admin.as("");
  private final String base = admin.gateway().toString();
  private final OAuthTestClient client;

  McpSignInJourney() throws Exception {
    client = OAuthTestClient.register(anybody, "none");
  }

  @AfterAll
  static void close() {
    ISSUER.close();
  }

  @Test
  void theChallengeLeadsToTheGatewayAsAuthorizationServer() throws Exception {
    assertThat(anybody.post("/mcp", "{}").header("WWW-Authenticate")).endsWith("scope=\"mcp\"");
    JsonNode resource = anybody.get("/.well-known/oauth-protected-resource/mcp/crm").json();
    assertThat(resource.path("resource").asText()).isEqualTo(base + "/mcp/crm");
    assertThat(resource.at("/authorization_servers/0").asText()).isEqualTo(base);
    JsonNode server =
        anybody
            .get("/.well-known/oauth-authorization-server/gw", "X-Forwarded-Prefix", "/gw")
            .json();
    assertThat(server.path("issuer").asText()).isEqualTo(base + "/gw");
    assertThat(server.path("client_id_metadata_document_supported").asBoolean()).isTrue();
  }

  @Test
  void anInvalidRequestIsNeverRedirected() throws Exception {
    client.authorize("redirect_uri", "http://127.0.0.1:7/other").problem(400);
    client.authorize("code_challenge", "").problem(400);
    client.authorize("code_challenge_method", "plain").problem(400);
    client.authorize("response_type", "token").problem(400);
    client.authorize("client_id", "unknown").problem(400);
    for (String resource :
        List.of(base + "/v1", base + "/mcp/../v1", "urn:x", ISSUER.name() + "/mcp")) {
      client.authorize("resource", resource).problem(400);
    }
    for (String body : List.of("", "null", "[]", "{\"redirect_uris\": [null]}", "[".repeat(9999))) {
      anybody.send("POST", "/oauth/register", body).expect(400);
      anybody.send("POST", "/oauth/token", body).expect(400);
    }
  }

  @Test
  void onlyThePersonAtTheConsoleCanConsent() throws Exception {
    String session = session("ada");
    String request = request();
    admin.post(request, "{}").problem(409);
    anybody.post(request, "{}", "Cookie", session, "Sec-Fetch-Site", "cross-site").problem(403);
    assertThat(allow(request, session, "eve").problem(401).toString()).contains("Another person");
  }

  @Test
  void theEgressRulesApplyToAClientsDocument() throws Exception {
    String document = ISSUER.name().replace("http:", "https:") + "/client.json";
    assertThat(
            anybody
                .get(request("client_id", document), "Cookie", session("ada"))
                .problem(422)
                .toString())
        .contains("egress: nothing was sent");
  }

  @Test
  void aCodeServesOnlyItsOwnRequestAndOnlyOnce() throws Exception {
    String code = code("bob");
    assertDeclined(client.redeem(code, "code_verifier", "x".repeat(43)));
    assertDeclined(client.redeem(code, "code_verifier", ""));
    assertDeclined(client.redeem(code, "redirect_uri", "http://127.0.0.1:8/callback"));
    assertDeclined(client.redeem(code, "resource", base + "/mcp/crm"));
    assertDeclined(OAuthTestClient.register(anybody, "none").redeem(code));
    JsonNode tokens = client.redeem(code).expect(200).json();
    initialize(tokens).expect(200);
    assertDeclined(client.redeem(code));
    initialize(tokens).expect(401);
  }

  @Test
  void aGrantBeginsAndEndsOnlyTogetherWithItsAuditEntry() throws Exception {
    String code = code("zoe");
    redeemWithoutAuditLog(code);
    JsonNode tokens = client.redeem(code).expect(200).json();
    redeemWithoutAuditLog(code);
    initialize(tokens).expect(200);
    assertDeclined(client.redeem(code));
    for (String action : List.of("client.authorize", "client.revoke")) {
      Eventually.get(
          action,
          () ->
              admin.get("/v1/audit?action=" + action).expect(200).json().findValuesAsText("actor"),
          it -> it.contains("user:zoe"));
    }
  }

  private void redeemWithoutAuditLog(String code) throws Exception {
    try (Connection connection = JournalChainReader.open(GATEWAY.database())) {
      Sql.execute(
          connection, "alter table audit_outbox add constraint broken check (false) not valid");
      try {
        client.redeem(code).expect(503);
      } finally {
        Sql.execute(connection, "alter table audit_outbox drop constraint broken");
      }
    }
  }

  @Test
  void aCodeCannotPassForARefreshToken() throws Exception {
    String code = code("bob");
    assertDeclined(client.refresh(Json.object().put("refresh_token", code)));
    assertDeclined(
        client.refresh(Json.object().put("refresh_token", code.replace("sbc_", "sbr_"))));
  }

  @Test
  void aTokenServesOnlyItsEndpoint() throws Exception {
    holder(signIn("cy")).post("/v1/me/keys", "{name: more}").problem(401);
    JsonNode narrow = client.redeem(code("cy", "resource", base + "/mcp/crm?search=true")).json();
    assertThat(initialize(narrow).problem(401).path("rule").asText()).isEqualTo("token:audience");
    String widened = narrow.path("access_token").asText().replaceFirst(".{8}$", "");
    assertThat(anybody.as(widened).post("/mcp", "{}").problem(401).toString()).contains("unknown");
  }

  @Test
  void aRefreshFollowsTheProviderAndRotatesBothTokens() throws Exception {
    JsonNode first = signIn("di");
    ISSUER.answerTokenRequests(_ -> Said.json(503, "{}"));
    client.refresh(first).expect(503);
    ISSUER.answerTokenRequests(_ -> Said.json(401, "{\"error\": \"invalid_client\"}"));
    client.refresh(first).expect(503);
    issuerAnswers("first", "second", ISSUER.claims("di", "staff"));
    JsonNode second = client.refresh(first).expect(200).json();
    initialize(first).expect(200);
    issuerAnswers("second", "third", ISSUER.claims("di"));
    JsonNode third = client.refresh(second).expect(200).json();
    initialize(third).expect(403);
    assertDeclined(client.refresh(first));
    initialize(third).expect(401);
  }

  @Test
  void overlappingRefreshesAskTheProviderOnce() throws Exception {
    JsonNode tokens = signIn("ed");
    CompletableFuture<Boolean> asked = new CompletableFuture<>();
    CompletableFuture<Said> answer = new CompletableFuture<>();
    ISSUER.answerTokenRequests(_ -> asked.complete(true) ? answer.join() : Said.json(200, "{}"));
    FutureTask<Reply> first = new FutureTask<>(() -> client.refresh(tokens));
    Thread.startVirtualThread(first);
    Blocking.await(asked);
    FutureTask<Reply> second = new FutureTask<>(() -> client.refresh(tokens));
    Thread.startVirtualThread(second);
    int before = ISSUER.service().received("/token").size();
    answer.complete(Said.json(200, "{}"));
    JsonNode renewed = first.get().expect(200).json();
    for (Reply other : List.of(second.get(), client.refresh(tokens))) {
      initialize(other.expect(200).json()).expect(200);
      assertThat(other.json().get("refresh_token")).isEqualTo(renewed.get("refresh_token"));
    }
    assertThat(ISSUER.service().received("/token")).hasSize(before);

    String age = "update client_grant set rotated_at = rotated_at - interval '10 seconds'";
    GATEWAY.database().database().callBlocking(it -> Sql.update(it, age));
    assertDeclined(client.refresh(tokens));
    initialize(renewed).expect(401);
  }

  @Test
  void anExpiredTokenServesOnlyTheRequestsThatAreOpen() throws Exception {
    JsonNode tokens = signIn("flo");
    CompletableFuture<Long> stream = listen(tokens);
    String expire = "update client_token set expires_at = now()";
    GATEWAY.database().database().callBlocking(it -> Sql.update(it, expire));
    Eventually.get("it has expired", () -> initialize(tokens).status(), it -> it == 401);
    // The end of a later stream shows that the open requests have been checked again.
    CompletableFuture<Long> later = listen(signIn("fred"));
    admin.post("/v1/revocations", "principal: user:fred").expect(201);
    Blocking.await(later);
    assertThat(stream).isNotDone();
    admin.post("/v1/revocations", "token: " + tokens.get("access_token")).expect(201);
    Blocking.await(stream);
  }

  private CompletableFuture<Long> listen(JsonNode tokens) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create(base + "/mcp"))
            .header("Accept", "text/event-stream")
            .header("Authorization", "Bearer " + tokens.path("access_token").asText())
            .header("Mcp-Session-Id", initialize(tokens).header("Mcp-Session-Id"));
    var response = HttpClient.newHttpClient().send(request.build(), BodyHandlers.ofLines());
    assertThat(response.statusCode()).isEqualTo(200);
    return Blocking.runOnVirtualThread(response.body()::count);
  }

  @ParameterizedTest
  @ValueSource(strings = {"provider", "logout", "offboarding", "principal", "token", "client"})
  void everyKindOfRevocationEndsAGrant(String kind) throws Exception {
    JsonNode tokens = signIn(kind);
    switch (kind) {
      case "provider" -> {
        ISSUER.exchange(_ -> Optional.empty());
        assertDeclined(client.refresh(tokens));
      }
      case "logout" -> {
        var events = Map.of("http://schemas.openid.net/event/backchannel-logout", Map.of());
        String token =
            ISSUER.token(ISSUER.claims(kind).audience("console").claim("events", events).build());
        anybody.send("POST", "/v1/session/logout", "logout_token=" + token).expect(200);
      }
      case "offboarding" -> {
        admin.send("DELETE", "/v1/people/user:offboarding", "").expect(200);
        admin.post("/v1/people/user:offboarding/enable", "{}").expect(200);
      }
      case "principal" -> admin.post("/v1/revocations", "principal: user:principal").expect(201);
      case "token" ->
          admin.post("/v1/revocations", "token: " + tokens.get("access_token")).expect(201);
      default ->
          client.post("revoke", Map.of("token", tokens.path("refresh_token").asText())).expect(200);
    }
    initialize(tokens).expect(401);
    assertDeclined(client.refresh(tokens));
  }

  @Test
  void onlyItsPersonSeesAClientAndSignsItOut() throws Exception {
    JsonNode tokens = signIn("gus");
    Client gus = anybody.as(ISSUER.token("gus", "staff"));
    String path = "/v1/me/clients/" + gus.get("/v1/me/clients").json().at("/items/0/id").asText();
    assertThat(admin.get("/v1/me/clients").expect(200).json().path("items")).isEmpty();
    admin.send("DELETE", path, "").problem(404);
    gus.send("DELETE", path, "").expect(204);
    initialize(tokens).expect(401);
  }

  @Test
  void anAssertionServesItsClientOnce() throws Exception {
    OAuthTestClient app = OAuthTestClient.register(anybody, "client_secret_post");
    for (String claim : List.of("aud", "client_id", "resource")) {
      assertDeclined(app.present(ISSUER.idJag(assertion(app).claim(claim, "other"))));
    }
    assertDeclined(app.present(ISSUER.token(assertion(app).build())));
    client.present(ISSUER.idJag(assertion(client))).expect(400);
    String valid = ISSUER.idJag(assertion(app));
    app.present(valid, "client_secret", "wrong").expect(401);
    app.present(valid, "client_secret", "").expect(401);
    initialize(app.present(valid).expect(200).json()).expect(200);
    assertDeclined(app.present(valid));
  }

  private JWTClaimsSet.Builder assertion(OAuthTestClient app) {
    return ISSUER
        .claims("hal", "staff")
        .audience(base)
        .jwtID("1")
        .claim("client_id", app.id())
        .claim("resource", base + "/mcp");
  }

  private JsonNode signIn(String person) throws Exception {
    return client.redeem(code(person)).expect(200).json();
  }

  private String code(String person, String... more) throws Exception {
    String location = allow(request(more), session(person), person).expect(303).header("Location");
    assertThat(location).startsWith(OAuthTestClient.REDIRECT + "?");
    Map<String, String> response = LocalIssuer.form(URI.create(location).getRawQuery());
    assertThat(response).containsEntry("state", "a b&c").containsEntry("iss", base);
    return response.getOrDefault("code", "");
  }

  private String request(String... more) throws Exception {
    String page = client.authorize(more).expect(303).header("Location");
    return page.replace("/authorize", "/v1/me/authorization");
  }

  private Reply allow(String request, String session, String person) throws Exception {
    Reply sent = anybody.post(request, "{}", "Cookie", session, "Origin", base).expect(200);
    return visitIssuer(sent.json().path("location").asText(), sent, person);
  }

  private String session(String person) throws Exception {
    Reply sent = anybody.get("/v1/session/start?issuer=" + ISSUER.name());
    return cookies(visitIssuer(sent.header("Location"), sent, person).expect(303));
  }

  private Reply visitIssuer(String location, Reply sent, String person) throws Exception {
    Map<String, String> query = LocalIssuer.form(URI.create(location).getRawQuery());
    issuerAnswers(
        "first", "first", ISSUER.claims(person, "staff").claim("nonce", query.get("nonce")));
    return anybody.get(
        "/v1/session/return?code=first&state=" + query.get("state"), "Cookie", cookies(sent));
  }

  private static void issuerAnswers(String expected, String next, JWTClaimsSet.Builder claims)
      throws JOSEException {
    String token = ISSUER.token(claims.audience("console").build());
    String body = Json.object().put("id_token", token).put("refresh_token", next).toString();
    ISSUER.answerTokenRequests(form -> Said.json(form.containsValue(expected) ? 200 : 500, body));
  }

  private static String cookies(Reply reply) {
    return String.join(
        "; ",
        reply.response().headers().allValues("Set-Cookie").stream()
            .map(it -> it.split(";", 2)[0])
            .toList());
  }

  private Client holder(JsonNode tokens) {
    return anybody.as(tokens.path("access_token").asText());
  }

  private Reply initialize(JsonNode tokens) throws Exception {
    return holder(tokens).post("/mcp", "{jsonrpc: '2.0', id: 1, method: initialize}");
  }
}
