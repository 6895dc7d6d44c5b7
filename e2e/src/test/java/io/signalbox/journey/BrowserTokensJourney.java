package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.testing.TestTime;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A shop's backend hands out browser tokens, and its customers chat with them. */
class BrowserTokensJourney {
  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();
  private static final int RATE = 60;

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          MODEL.settings()
              + "\nsignalbox.http.open-metrics = false\nsignalbox.http.browser { max-open-requests = 2, requests-per-minute = %d }"
                  .formatted(RATE));

  private static final String SHOP = "https://shop.example";
  private static final String AGENT = "/v1/agents/clerk";
  private static final String CHAT = AGENT + "/sessions/chat";
  private static final String HELLO = "{content: hello}";
  private static final String ALLOW_ORIGIN = "Access-Control-Allow-Origin";
  private static final Pattern FOR_BROWSERS =
      Pattern.compile(
          "(GET|POST) /v1/(agents|crews)/\\{name}/((chat|ag-ui)(/.*)?"
              + "|sessions|sessions/\\{session}/(events|messages|interrupt|waits/.*))");

  private final Client admin = GATEWAY.client();
  private final Client backend = admin.keyFor("service:shop/web", "");

  BrowserTokensJourney() throws Exception {}

  @BeforeAll
  static void defineAgents() throws Exception {
    Client admin = GATEWAY.client();
    String scripted = "{model: scripted/x, script: [{reply: '%s'}], browser: {origins: ['%s']}}";
    admin.put(AGENT, scripted.formatted("Hi", SHOP)).expect(201);
    admin
        .put("/v1/agents/other", scripted.formatted("Hi {{data.name}}", "https://other.example"))
        .expect(201);
  }

  @AfterAll
  static void closeModel() {
    MODEL.outside().close();
  }

  static Client customer(Client key, String target, String body) throws Exception {
    return key.as(key.post(target + "/tokens", body).expect(201).json().path("token").asText());
  }

  private Client customer(String name) throws Exception {
    return customer(backend, AGENT, "{onBehalfOf: " + name + "}");
  }

  @Test
  void everyRouteButTheChatOfItsAgentRefusesAnAdministratorsToken() throws Exception {
    int walked = 0;
    Client token = admin;
    for (var path : admin.get("/openapi.json").json().path("paths").properties()) {
      for (var operation : path.getValue().properties()) {
        if (!operation.getValue().has("responses")) {
          continue;
        }
        if (walked++ % (RATE / 2) == 0) {
          token = customer(admin, AGENT, "{onBehalfOf: walker-" + walked + "}");
        }
        String method = operation.getKey().toUpperCase(Locale.ROOT);
        String route = method + " " + path.getKey();
        boolean isOwnChat = FOR_BROWSERS.matcher(route).matches() && route.contains("/agents/");
        String target = path.getKey().replaceAll("\\{[^}]+}", isOwnChat ? "other" : "clerk");
        Client.Reply reply = token.send(method, target, "");
        JsonNode security = operation.getValue().path("security");
        if (security.isArray() && security.isEmpty()) {
          assertThat(reply.status())
              .as("%s, which needs no credential", route)
              .isEqualTo(admin.as("").send(method, target, "").status());
        } else {
          assertThat(reply.status()).as(route).isEqualTo(403);
          assertThat(reply.response().body()).as(route).contains("only for a chat with the agent");
        }
      }
    }
    assertThat(walked).isGreaterThan(200);
    admin
        .as("")
        .post("/v1/session", "{key: " + token.key() + "}", "Origin", admin.gateway().toString())
        .expect(401);
  }

  @Test
  void aTokenCannotChangeItsEndUserOrItsData() throws Exception {
    Client kim = customer("kim");
    Client named = customer(backend, "/v1/agents/other", "{onBehalfOf: kim, data: {name: Kim}}");
    kim.post(CHAT + "/messages", HELLO).expect(200);
    backend.post(CHAT + "/messages", "{content: zqjo, onBehalfOf: jo}").expect(200);

    assertThat(
            named
                .post("/v1/agents/other/sessions/s/messages", HELLO)
                .expect(200)
                .json()
                .at("/reply/message")
                .asText())
        .isEqualTo("Hi Kim");
    assertThat(backend.get(CHAT + "?onBehalfOf=kim").expect(200).response().body())
        .contains("hello");
    assertThat(kim.get(CHAT + "/events").expect(200).response().body())
        .contains("hello")
        .doesNotContain("zqjo");
    kim.get(CHAT + "/events?onBehalfOf=jo").expect(422);
    kim.get(CHAT + "/events", "Signalbox-On-Behalf-Of", "jo").expect(422);
    kim.post(CHAT + "/messages", "{content: hello, onBehalfOf: jo}").expect(422);
    kim.get(CHAT + "/events?owner=user:admin").expect(403);
    kim.get(CHAT + "/events", "Signalbox-Team", "shop").expect(403);
    kim.post(CHAT + "/messages", "{content: hello, data: {name: Jo}}").expect(403);
    kim.post(
            CHAT + "/messages",
            "{content: hello, attachments: [{mediaType: image/png, url: 'https://127.0.0.1:1/a.png'}]}")
        .expect(403);
    kim.as("").get(CHAT + "/events", "Cookie", "signalbox-session=" + kim.key()).expect(401);
  }

  @Test
  void onlyTheAgentsOriginsMayUseAToken() throws Exception {
    Client ada = customer("ada");
    String messages = CHAT + "/messages";

    Client.Reply allowed = preflight(messages, SHOP).expect(204);
    assertThat(allowed.header(ALLOW_ORIGIN)).isEqualTo(SHOP);
    assertThat(allowed.header("Access-Control-Allow-Headers")).contains("authorization");
    assertThat(allowed.response().headers().map())
        .doesNotContainKey("access-control-allow-credentials");
    assertThat(ada.post(messages, HELLO, "Origin", SHOP).expect(200).header(ALLOW_ORIGIN))
        .isEqualTo(SHOP);
    assertThat(ada.post(messages, "{}", "Origin", SHOP).expect(422).header(ALLOW_ORIGIN))
        .isEqualTo(SHOP);
    for (String origin : List.of("https://other.example", SHOP + ":8443", SHOP + ".test", "null")) {
      assertUnreadable(preflight(messages, origin).expect(403));
      Client.Reply refused = ada.post(messages, "{content: zqforeign}", "Origin", origin);
      assertThat(refused.problem(403).path("code").asText()).isEqualTo("origin_not_allowed");
      assertUnreadable(refused);
    }
    assertThat(ada.get(CHAT + "/events").response().body()).doesNotContain("zqforeign");
    admin
        .put(
            "/v1/crews/pair",
            "{process: round-robin, members: [clerk], maxTurns: 1, browser: {origins: ['%s']}}"
                .formatted(SHOP))
        .expect(201);
    preflight("/v1/crews/pair/chat", SHOP).expect(204);
    preflight("/v1/crews/pair/chat", "https://other.example").expect(403);
    customer(backend, "/v1/crews/pair", "{onBehalfOf: ada}")
        .post("/v1/crews/pair/sessions/s/messages", HELLO, "Origin", SHOP)
        .expect(200);
    assertUnreadable(preflight(AGENT + "/tokens", SHOP).expect(405));
    assertUnreadable(backend.post(messages, HELLO, "Origin", SHOP).expect(200));
    for (String origin :
        List.of("*", "null", SHOP + "/", "https://*.example", "shop.example", SHOP + ":443")) {
      admin
          .put(
              "/v1/agents/bad", "{model: scripted/x, browser: {origins: ['%s']}}".formatted(origin))
          .expect(422);
    }
  }

  private Client.Reply preflight(String path, String origin) throws Exception {
    return admin
        .as("")
        .send(
            "OPTIONS",
            path,
            "",
            "Origin",
            origin,
            "Access-Control-Request-Method",
            "POST",
            "Access-Control-Request-Headers",
            "authorization,content-type");
  }

  private static void assertUnreadable(Client.Reply reply) {
    assertThat(reply.response().headers().firstValue(ALLOW_ORIGIN)).isEmpty();
  }

  @Test
  void aTokenEndsWithItsLifetimeItsKeyItsPermissionAndItsOwner() throws Exception {
    Client brief = customer(backend, AGENT, "{onBehalfOf: eve, expiresIn: 1}");
    Instant soon = Instant.now().plusSeconds(300);
    JsonNode key =
        admin
            .post("/v1/keys", "{principal: 'service:shop/old', expires: '%s'}".formatted(soon))
            .expect(201)
            .json();
    Client old = admin.as(key.path("secret").asText());
    JsonNode issued =
        old.post(AGENT + "/tokens", "{onBehalfOf: eve, expiresIn: 3600}").expect(201).json();
    assertThat(Instant.parse(issued.path("expiresAt").asText())).isBeforeOrEqualTo(soon);
    admin.put("/v1/roles/chatter", "{permissions: ['agent:clerk:message']}").expect(201);
    Client narrow = admin.keyFor("user:nat", "chatter");
    narrow.post("/v1/agents/other/tokens", "{onBehalfOf: eve}").expect(403);
    Client ofNarrow = customer(narrow, AGENT, "{onBehalfOf: eve}");
    Client ofLeaver = customer(admin.keyFor("user:lee", ""), AGENT, "{onBehalfOf: eve}");
    Client ofOld = admin.as(issued.path("token").asText());
    for (Client it : List.of(ofOld, ofNarrow, ofLeaver)) {
      it.post(CHAT + "/messages", HELLO).expect(200);
      it.get(CHAT + "/events").expect(200);
    }

    admin.send("DELETE", "/v1/keys/" + key.path("id").asText(), "").expect(204);
    admin.put("/v1/roles/chatter", "{permissions: ['agent:other:message']}").expect(201);
    admin.send("DELETE", "/v1/people/user:lee", "").expect(200);

    ofOld.get(CHAT + "/events").expect(401);
    ofLeaver.get(CHAT + "/events").expect(401);
    Eventually.get("the refusal", () -> ofNarrow.get(CHAT + "/events").status(), it -> it == 403);
    Client.Reply expired =
        Eventually.get(
            "the expiry",
            () -> brief.get(CHAT + "/events", "Origin", SHOP),
            it -> it.status() == 401);
    assertThat(expired.header(ALLOW_ORIGIN)).isEqualTo(SHOP);
  }

  @Test
  void aPolicyForAdministratorsDoesNotApplyToAnAdministratorsToken() throws Exception {
    String agent = "/v1/agents/echoer";
    admin
        .put(
            "/v1/policies/admins",
            "{rules: [{id: only, effect: deny, tools: [echo], when: '!(\"admin\" in principal.roles)', reason: zqrule}]}")
        .expect(201);
    admin
        .put(
            agent,
            "{model: scripted/x, tools: [echo], script: [{tool: echo, arguments: {a: zqechoed}}, {reply: done}], browser: {results: [echo]}}")
        .expect(201);
    Client token = customer(admin, agent, "{onBehalfOf: kim}");

    admin.post(agent + "/sessions/direct/messages", "{content: go, onBehalfOf: kim}").expect(200);
    token.post(agent + "/sessions/page/messages", "{content: go}").expect(200);

    assertThat(admin.get(agent + "/sessions/direct/export?onBehalfOf=kim").json().toString())
        .contains("\"result\":{\"a\":\"zqechoed\"}");
    assertThat(admin.get(agent + "/sessions/page/export?onBehalfOf=kim").json().toString())
        .contains("policy_denied")
        .doesNotContain("zqrule");
  }

  @Test
  void aTokenIsAuditedAndNeverStored() throws Exception {
    Callable<String> issue =
        () ->
            backend
                .post(AGENT + "/tokens", "{onBehalfOf: zqaudited}", "Idempotency-Key", "once")
                .expect(201)
                .json()
                .path("token")
                .asText();
    String token = issue.call();

    assertThat(issue.call()).startsWith("sbb_").isNotEqualTo(token);
    String trail =
        Eventually.get(
            "the audit entry",
            () ->
                admin
                    .get("/v1/audit?action=browser-token.create&limit=200")
                    .expect(200)
                    .response()
                    .body(),
            it -> it.contains("zqaudited"));
    assertThat(trail).doesNotContain("sbb_");
    backend.post(AGENT + "/tokens", "{}").expect(422);
    backend.post(AGENT + "/tokens", "{onBehalfOf: kim, expiresIn: 86401}").expect(422);
    backend.post("/v1/agents/missing/tokens", "{onBehalfOf: kim}").expect(404);
  }

  @Test
  void anErrorTellsATokenNothingAboutTheGateway() throws Exception {
    admin.put("/v1/agents/broken", "{model: openai/m}").expect(201);
    MODEL.answers(
        _ -> RecordingService.Said.json(400, "{\"error\": {\"message\": \"zqinternal\"}}"));
    String messages = "/v1/agents/broken/sessions/s/messages";

    Client.Reply told = backend.post(messages, HELLO);
    Client.Reply concealed =
        customer(backend, "/v1/agents/broken", "{onBehalfOf: kim}").post(messages, HELLO);

    assertThat(told.json().toString()).contains("zqinternal", "\"run\"");
    assertThat(concealed.problem(told.status()).toString()).doesNotContain("zqinternal", "\"run\"");
  }

  @Test
  void oneEndUserCannotTakeAllStreamsOrRequests() throws Exception {
    Client greedy = customer("greedy");
    greedy.post(CHAT + "/messages", HELLO).expect(200);
    List<InputStream> streams = new ArrayList<>();
    HttpClient http = HttpClient.newHttpClient();
    try {
      HttpRequest follow =
          HttpRequest.newBuilder(URI.create(admin.gateway() + CHAT + "/events"))
              .timeout(TestTime.scale(Duration.ofSeconds(60)))
              .headers("Authorization", "Bearer " + greedy.key(), "Accept", "text/event-stream")
              .build();
      for (int i = 0; i < 2; i++) {
        streams.add(http.send(follow, HttpResponse.BodyHandlers.ofInputStream()).body());
        assertThat(streams.getLast().read()).isPositive();
      }
      Client again = customer("greedy");
      again.get(CHAT + "/events").expect(503);
      for (int i = 0; i < RATE; i++) {
        again.get(CHAT + "/events");
      }
      assertThat(again.get(CHAT + "/events").expect(429).header("Retry-After")).isEqualTo("60");
      customer("modest").post(CHAT + "/messages", HELLO).expect(200);
    } finally {
      http.shutdownNow();
    }
  }

  @Test
  void twoCustomersWhoChatAtOnceNeverSeeEachOthersWordsOrMemories() throws Exception {
    new TwoCustomersScenario(admin, MODEL).run();
  }
}
