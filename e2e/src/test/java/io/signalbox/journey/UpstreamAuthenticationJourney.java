package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.nimbusds.jose.jwk.RSAKey;
import io.signalbox.boot.TestDatabase;
import io.signalbox.journey.Client.Reply;
import io.signalbox.journey.RevokingCertificateAuthority.Issued;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.tls.PemParser;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code authentication} and {@code tls}. Trust in a private CA needs its own process. */
@Tag("long")
class UpstreamAuthenticationJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  private static RevokingCertificateAuthority authority;
  private static Issued signer;
  private static StandInMutualTlsService service;
  private static ServerProcess gateway;
  private static Client admin;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    authority = RevokingCertificateAuthority.in(folder.resolve("ca"));
    signer = authority.issueWithRsaKey("signer", "dns:signer");
    service = new StandInMutualTlsService(authority, signer.shown());
    Path settings =
        Files.writeString(
            folder.resolve("settings.conf"),
            LiveGateway.masterKey() + "signalbox.http.ask-timeout = " + LiveGateway.ASK_TIMEOUT);
    gateway =
        ServerProcess.start(
            TestDataFolders.make("upstreams"),
            Map.of("SIGNALBOX_OUTBOUND_CA_FILE", authority.certificate().toString()),
            "--port",
            "0",
            "--db-url",
            LiveGateway.address(DATABASE),
            "--config",
            settings.toString());
    admin = gateway.ready();
  }

  @AfterAll
  static void stop() throws IOException {
    gateway.close();
    service.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "a2a", "openapi", "mcp", "provider", "guardrail", "workflow"})
  void eachUpstreamRenewsItsTokenAndFollowsItsSecrets(String kind) throws Exception {
    storeClient(kind, "/token", Map.of("secret", "right-secret"));
    store(kind + "-tls", pem(authority.issue(kind, "dns:client")));
    Callable<Reply> call = define(kind);

    assertServed(call, kind);
    int tokens = service.holdersByToken.size();
    assertServed(call, kind);
    assertThat(service.holdersByToken).hasSize(tokens);
    service.holdersByToken.clear();
    assertServed(call, kind);
    store(kind + "-tls", pem(authority.issue("rotated", "dns:client")));
    assertServed(call, "rotated");

    storeClient(kind, "/token", Map.of("secret", "wrong-secret"));
    assertThat(assertServed(call))
        .doesNotContain("wrong-secret", "outcome_unknown")
        .containsAnyOf("invalid_client", "judge");
    storeClient(kind, "/token", Map.of("secret", "right-secret"));
    store(kind + "-tls", pem(signer), "https://localhost");
    assertThat(assertServed(call)).containsAnyOf("may be sent only to", "judge");
    // An MCP server does not prevent a deletion.
    if (!kind.equals("mcp")) {
      admin.send("DELETE", "/v1/secrets/" + kind + "-tls", "").expect(409);
    }
  }

  private static Callable<Reply> define(String kind) throws Exception {
    String access = "authentication: {oauth2: {use: %s}}, tls: {use: %<s-tls}".formatted(kind);
    return switch (kind) {
      case "provider" -> {
        put("providers/own", "{kind: openai, baseUrl: 'URL/v1', " + access + "}");
        assertThat(admin.post("/v1/providers/own/test", "{}").response().body())
            .contains("1 model");
        yield () -> chat("own");
      }
      case "openapi" -> {
        put(
            "openapi-services/shop",
            "{baseUrl: 'URL', operations: [order], document: {openapi: 3.0.3, info: {title: t, version: '1'}, paths: {/orders: {post: {operationId: order, responses: {'200': {description: d}}}}}}, "
                + access
                + "}");
        yield () -> call("shop.order");
      }
      case "mcp" -> {
        put("mcp-servers/crm", "{transport: http, url: 'URL/mcp', " + access + "}");
        Eventually.get(
            "the tool is listed", () -> admin.get("/v1/tools/crm.order"), it -> it.status() == 200);
        yield () -> call("crm.order");
      }
      case "guardrail" -> {
        put(
            "tools/guarded",
            "{kind: http, description: d, risk: read, config: {url: 'URL/holder'}}");
        put(
            "guardrails/own",
            "{tools: [guarded], checks: [{detector: judge, url: 'URL/judge', timeout: PT30S, 'on': [arguments], action: block, "
                + access
                + "}]}");
        yield () -> call("guarded");
      }

      case "workflow" -> {
        admin.deploy(
            "own",
            "use: {secrets: [workflow, workflow-tls]}\ndo: [{send: {call: http, with: {method: post, endpoint: {uri: '%s/orders', %s}}}}]"
                .formatted(service.url(), access));
        yield () ->
            admin.get("/v1/runs/" + admin.ended(admin.start("own", "")).path("id").asText());
      }
      default -> {
        put(
            "tools/" + kind,
            "{kind: %s, description: d, risk: write, config: {method: POST, url: 'URL%s', %s}}"
                .formatted(kind, kind.equals("http") ? "/orders" : "", access));
        yield () -> call(kind);
      }
    };
  }

  @Test
  void aWebhookChannelGetsATokenAndACertificate() throws Exception {
    store("signing", "a-signing-secret");
    store("hook-tls", pem(signer));
    storeClient("hook", "/token", Map.of("secret", "right-secret"));
    put(
        "channels/own",
        "{kind: webhook, config: {url: 'URL/hook', secret: signing, authentication: {oauth2: {use: hook}}, tls: {use: hook-tls}}}");
    put(
        "tools/held",
        "{kind: http, description: d, risk: write, approvers: [role:admin], approval: {notify: [own]}, config: {url: 'URL/holder'}}");
    service.served.clear();
    call("held").expect(202);
    Eventually.get("the hook is called", () -> service.served, List.of("signer")::equals);
  }

  @Test
  void aProviderAnswersADigestChallenge() throws Exception {
    store("login", "{\"username\": \"clerk\", \"password\": \"a-password\"}");
    put(
        "providers/digest",
        "{kind: openai, baseUrl: 'URL/digest', authentication: {digest: {use: login}}}");
    assertServed(() -> chat("digest"), "nobody");
  }

  @Test
  void aCertificateFollowsOnlyRedirectsWithinItsOrigin() throws Exception {
    store("moving", pem(signer));
    for (var it : Map.of("signer", "127.0.0.1", "nobody", "localhost").entrySet()) {
      admin.deploy(
          it.getKey(),
          "use: {secrets: [moving]}\ndo: [{get: {call: http, with: {method: get, redirect: true, endpoint: {uri: '%s/redirect?%s/holder', tls: {use: moving}}}}}]"
              .formatted(service.url(), service.url().replace("127.0.0.1", it.getValue())));
      assertThat(admin.ended(admin.start(it.getKey(), "")).at("/output/holder").asText())
          .isEqualTo(it.getKey());
    }
  }

  @Test
  void pemFilesWorkAsTheyAreSavedOrAreRefusedByCause() throws Exception {
    store("pem", "not a certificate");
    put("tools/pem", tool("url: 'URL/holder', tls: {use: pem}"));
    var intermediate = authority.intermediate("team");
    Issued leaf = intermediate.issue("leaf", "dns:leaf");
    String chain =
        Files.readString(intermediate.certificate()) + Files.readString(leaf.certificate());
    String certificate = Files.readString(signer.certificate());
    Map<String, String> expected =
        Map.of(
            "\ufeffBag Attributes\r\n" + pem(signer).replace("\n", "\r\n"),
            "signer",
            pem(signer).replace("\n", "\\n"),
            "signer",
            Json.object()
                .put("tls.crt", certificate)
                .put("tls.key", traditionalKey(signer))
                .toString(),
            "signer",
            (traditionalKey(leaf) + chain).replace("\n", ""),
            "leaf",
            certificate,
            "holds no private key",
            traditionalKey(leaf),
            "holds no certificate",
            chain + traditionalKey(authority.issue("other", "dns:other")),
            "no key that matches",
            pem(signer).replace("PRIVATE", "ENCRYPTED PRIVATE"),
            "an encrypted key",
            pem(authority.issueExpired("old", "dns:old")),
            "expired at");
    for (var it : expected.entrySet()) {
      store("pem", it.getKey());
      assertThat(call("pem").response().body()).contains(it.getValue());
    }
  }

  @Test
  void anAssertionHasTheAudienceAndKeyThatItsIssuerWants() throws Exception {
    store("signed", "not a client");
    put("tools/signed", tool("url: 'URL/orders', authentication: {oauth2: {use: signed}}"));
    String key = traditionalKey(signer);
    var jwk =
        new RSAKey.Builder((RSAPublicKey) signer.shown().getPublicKey())
            .privateKey(PemParser.readKey(key))
            .keyID("second")
            .build();
    String entra = "/tenant/oauth2/v2.0/token";
    String okta = "/oauth2/default/v1/token";

    assertThat(
            isAccepted(
                entra, Map.of("key", key, "certificate", Files.readString(signer.certificate()))))
        .isTrue();
    assertThat(isAccepted(entra, Map.of("key", key))).isFalse();
    assertThat(isAccepted(okta, Map.of("key", key, "kid", "second"))).isTrue();
    assertThat(isAccepted(okta, Map.of("key", key))).isFalse();
    assertThat(isAccepted(okta, Map.of("key", jwk.toJSONObject()))).isTrue();
    assertThat(isAccepted("/token", Map.of("key", key, "audience", "another"))).isFalse();
    assertThat(isAccepted("/token", Map.of("key", key))).isTrue();
  }

  @Test
  void aPersonsConnectionPresentsTheCertificateToItsIssuer() throws Exception {
    store("personal-tls", pem(signer));
    store(
        "personal",
        "{\"id\": \"gateway\", \"secret\": \"right-secret\", \"authentication\": \"client_secret_post\"}");
    put(
        "tools/personal",
        tool(
            "url: 'URL/orders', tls: {use: personal-tls}, authentication: {user: {method: exchange, provider: {issuer: 'URL', authorizationUrl: 'URL/a', tokenUrl: 'URL/token', client: {use: personal}}}}"));
    assertThat(
            admin
                .put("/v1/me/connections/personal", "token: of-the-person")
                .response()
                .statusCode())
        .isLessThan(300);
    assertServed(() -> call("personal"), "signer");
    service.holdersByToken.clear();
    assertServed(() -> call("personal"), "signer");
  }

  @ParameterizedTest
  @ValueSource(strings = {"tls: {use: kept}", "authentication: {bearer: {use: kept}}"})
  void aSecretNeedsPermissionAndAFixedOrigin(String access) throws Exception {
    store("kept", pem(signer), "https://localhost");
    String definition = tool("url: '" + service.url() + "/holder', " + access);
    admin.keyFor("user:eve", "member").put("/v1/tools/taken", definition).expect(403);
    admin.put("/v1/tools/kept", tool("url: 'https://{host}/', " + access)).expect(422);
    admin.put("/v1/tools/kept", definition.replace("use:", "name:")).expect(422);
    admin.put("/v1/tools/kept", tool("url: 'http://localhost/', tls: {use: kept}")).expect(422);
    put("tools/kept", definition);
    assertThat(call("kept").response().body()).contains("may be sent only to");
  }

  private static boolean isAccepted(String endpoint, Map<String, ?> client) throws Exception {
    storeClient("signed", endpoint, client);
    return call("signed").response().body().contains("choices");
  }

  /** Checks whose requests the call caused, and returns its response. */
  private static String assertServed(Callable<Reply> call, String... holders) throws Exception {
    service.served.clear();
    String response = call.call().response().body();
    assertThat(service.served).as(response).containsExactly(holders);
    assertThat(response).doesNotContain("Bearer token-");
    return response;
  }

  private static Reply call(String tool) throws Exception {
    String arguments = tool.equals("shop.order") ? "{}" : "{message: m" + UUID.randomUUID() + "}";
    return admin.post("/v1/tools/" + tool + "/call", "arguments: " + arguments);
  }

  private static Reply chat(String provider) throws Exception {
    return admin.post(
        "/v1/chat/completions",
        "{model: " + provider + "/m, messages: [{role: user, content: Hi}]}");
  }

  private static String tool(String config) {
    return "{kind: http, description: d, risk: read, config: {" + config + "}}";
  }

  /** Also sends the stored form back, as a form or an exported file does. */
  private static void put(String path, String yaml) throws Exception {
    var saved = admin.put("/v1/" + path, yaml.replace("URL", service.url())).response();
    assertThat(saved.statusCode()).as(saved.body()).isLessThan(300);
    admin.put("/v1/" + path, admin.get("/v1/" + path).response().body()).expect(200);
  }

  private static void storeClient(String name, String endpoint, Map<String, ?> fields)
      throws Exception {
    ObjectNode secret =
        Json.object().put("authority", service.url()).put("grant", "client_credentials");
    secret.putObject("endpoints").put("token", endpoint);
    ObjectNode client = secret.putObject("client").put("id", "gateway");
    fields.forEach((field, value) -> client.set(field, Json.tree(value)));
    if (client.has("key")) {
      client.put("authentication", "private_key_jwt");
    }
    store(name, secret.toString());
  }

  private static void store(String name, String value, String... origins) throws Exception {
    String body = Json.tree(Map.of("value", value, "origins", origins)).toString();
    var saved =
        admin
            .send("PUT", "/v1/secrets/" + name, body, "Content-Type", "application/json")
            .response();
    assertThat(saved.statusCode()).as(saved.body()).isLessThan(300);
  }

  private static String pem(Issued issued) throws IOException {
    return Files.readString(issued.certificate()) + Files.readString(issued.key());
  }

  /** Returns the key in PKCS #1 or SEC 1. */
  private static String traditionalKey(Issued issued) throws IOException {
    var text = new StringWriter();
    try (var writer = new JcaPEMWriter(text)) {
      writer.writeObject(PemParser.readKey(Files.readString(issued.key())));
    }
    return text.toString();
  }
}
