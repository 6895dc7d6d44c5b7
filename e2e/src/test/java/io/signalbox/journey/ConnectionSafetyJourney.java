package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.runtime.storage.Sql;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a connection serves only its holder, and survives faults that are not its own. */
@Tag("long")
class ConnectionSafetyJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway(LiveGateway.masterKey());
  private static final AtomicInteger TESTS = new AtomicInteger();

  private final String name = "service" + TESTS.incrementAndGet();
  private final String own = "/v1/me/connections/" + name;
  private final StandInAccountServer upstream = new StandInAccountServer();
  private final Client admin = GATEWAY.client();
  private final Client ann = admin.keyFor("user:" + name, "admin");

  ConnectionSafetyJourney() throws Exception {}

  @AfterEach
  void close() {
    upstream.close();
  }

  @Test
  void onlyItsOwnerMigratesARunToStepsThatCouldUseTheAccount() throws Exception {
    putTool(name, "method: assertion").expect(201);
    String pause = "{pause: {wait: PT1H}}";
    deploy(1, pause);
    String run = ann.start(name, "");
    deploy(2, pause + ", " + step("echo"));
    deploy(3, pause + ", " + step(name));
    deploy(4, pause + ", " + step("${ .tool }"));

    String migrate = "/v1/runs/" + run + "/migrate";
    admin.post(migrate, "workflowVersion: 2.0.0").expect(200);
    admin.post(migrate, "workflowVersion: 3.0.0").problem(403);
    admin.post(migrate, "workflowVersion: 4.0.0").problem(403);
    ann.post(migrate, "workflowVersion: 3.0.0").expect(200);
  }

  @Test
  void onlyItsOwnerReplaysARunWithLiveReads() throws Exception {
    admin.put("/v1/access-settings", "{memberDefault: true, separation: teams}").expect(200);
    putTool(name, "method: oauth").expect(201);

    deploy(1, "{begin: {set: {a: 1}}}");
    admin.put("/v1/teams/red", "{leads: ['user:admin']}").expect(201);
    Client bot = admin.keyFor("service:red/bot", "admin");
    upstream.connect(bot, name, "bot");
    String run = bot.start(name, "");
    bot.completed(run);
    deploy(2, step(name));

    String replay = "/v1/runs/" + run + "/replay";
    admin.post(replay, "{}").expect(201);
    admin.post(replay, "liveReads: true").problem(403);
    String live = bot.post(replay, "liveReads: true").expect(201).json().path("id").asText();
    assertThat(bot.completed(live).findPath("text").asText()).startsWith("bot with");
  }

  @Test
  void anEndUserCannotChangeTheSharedConnection() throws Exception {
    putTool(name, "method: oauth").expect(201);
    ann.put(own + "?onBehalfOf=alice", "token: of-alice").problem(422);
    ann.get("/connect/" + name, "Signalbox-On-Behalf-Of", "alice").problem(422);
    ann.send("DELETE", own + "?onBehalfOf=alice", "").problem(422);
  }

  @Test
  void aLoanDoesNotMoveToAnotherAccountOrAddress() throws Exception {
    putTool(name, "method: oauth").expect(201);
    upstream.connect(ann, name, "test");
    lend();
    upstream.connect(ann, name, "test");
    assertThat(loans()).hasSize(1);
    upstream.connect(ann, name, "main");
    assertThat(loans()).isEmpty();

    ann.put(own, "token: first").expect(200);
    lend();
    call().expect(202);
    upstream.accessTokens.put("second", "test");
    ann.put(own, "token: second").expect(200);
    assertThat(loans()).hasSize(1);
    ann.put(own, "token: third").expect(200);
    assertThat(loans()).isEmpty();

    lend();
    call().expect(202);
    putTool(name, "method: token");
    ann.put(own, "token: fourth").expect(200);
    assertThat(loans()).isEmpty();
  }

  @Test
  void oneRejectedCallDoesNotStopTheOthers() throws Exception {
    putTool(name, "method: token").expect(201);
    upstream.accessTokens.put("personal", "ann");
    ann.put(own, "token: personal").expect(200);
    rejectOneCall();

    putTool(name, "method: oauth");
    upstream.connect(ann, name, "ann");
    rejectOneCall();
  }

  @Test
  void aRegistrationIsReplacedOnlyIfTheIssuerHasLostIt() throws Exception {
    putTool(name, "method: oauth").expect(201);
    upstream.connect(ann, name, "ann");
    upstream.connect(admin, name, "root");
    upstream.accessTokens.clear();
    upstream.grants.clear();
    admin.post("/v1/tools/" + name + "/call", "arguments: {}").expect(202);
    admin.get("/connect/" + name).expect(303);
    assertThat(upstream.http.received("/register")).hasSize(1);

    upstream.http.on("/token", _ -> Said.json(401, "{\"error\": \"invalid_client\"}"));
    upstream.http.on("/register", _ -> Said.json(201, "{\"client_id\": \"second\"}"));
    call().expect(202);
    assertThat(ann.get("/connect/" + name).expect(303).header("Location"))
        .contains("client_id=second");
  }

  @Test
  void aLenderSeesThatABorrowersRunWaits() throws Exception {
    putTool(name, "method: token").expect(201);
    ann.put(own, "token: wrong").expect(200);
    lend();
    Client bot = admin.keyFor("service:bot", "admin");
    bot.post("/v1/tools/" + name + "/call", "arguments: {}").expect(202);

    Eventually.get("the run is counted", () -> waitingRuns(ann), it -> it == 1);
    assertThat(waitingRuns(admin)).isZero();
  }

  private int waitingRuns(Client person) throws Exception {
    JsonNode items = person.get("/v1/me/connections").expect(200).json().path("items");
    return items
        .valueStream()
        .filter(it -> it.path("server").asText().equals(name))
        .mapToInt(it -> it.path("waitingRuns").asInt())
        .sum();
  }

  @Test
  void aReplacedTokenHasNoLastUse() throws Exception {
    putTool(name, "method: token").expect(201);
    upstream.accessTokens.put("first", "ann");
    ann.put(own, "token: first").expect(200);
    call().expect(200);
    assertThat(connection().has("lastUsedAt")).isTrue();
    ann.put(own, "token: second").expect(200);
    assertThat(connection().has("lastUsedAt")).isFalse();
  }

  @Test
  void offboardingListsConnectionsAndLoans() throws Exception {
    putTool(name, "method: token").expect(201);
    ann.put(own, "token: first").expect(200);
    lend();
    String person = "/v1/people/user:" + name;
    for (Client.Reply reply : List.of(admin.get(person), admin.send("DELETE", person, ""))) {
      JsonNode owned = reply.expect(200).json().path("owned");
      assertThat(owned.path("connections").findValuesAsText("name")).containsExactly(name);
      assertThat(owned.path("loans").findValuesAsText("name"))
          .containsExactly(name + " to service:bot");
    }
  }

  @Test
  void thePageForAStoppedServiceHasARemedyAndALink() throws Exception {
    putTool(name, "method: oauth").expect(201);
    upstream.close();
    assertThat(ann.get("/connect/" + name, "Accept", "text/html").expect(409).response().body())
        .contains("check that the service is running", "href=\"../connections\"");
  }

  private void rejectOneCall() throws Exception {
    upstream.http.on("/api", _ -> Said.json(401, "{}"));
    String waiting = call().expect(202).header("Location");
    assertThat(connection().path("state").asText()).isEqualTo("expired");
    assertThat(connection().path("rejected").asBoolean()).isTrue();
    upstream.http.on("/api", upstream::serve);
    call().expect(200);
    assertThat(connection().path("state").asText()).isEqualTo("connected");
    assertThat(connection().path("rejected").asBoolean()).isFalse();
    assertThat(ann.post(waiting + "/cancel", "{}").status()).isLessThan(300);
  }

  @Test
  void aRefreshSuitsIssuersThatDemandOrRefuseScopesAndItsRefusalIsShown() throws Exception {
    putTool(name, "method: oauth, scopes: [orders]").expect(201);
    upstream.connect(ann, name, "ann");
    Said refusal = Said.json(400, "{\"error\": \"invalid_request\"}");
    upstream.accessTokens.clear();
    upstream.http.on("/token", _ -> refusal);
    assertThat(call().response().body()).contains("invalid_request");
    assertThat(connection().path("state").asText()).isEqualTo("expired");
    assertThat(ann.get("/v1/me/connections").json().findValuesAsText("renewalError"))
        .singleElement()
        .asString()
        .contains("invalid_request");

    for (boolean demands : new boolean[] {true, false}) {
      upstream.accessTokens.clear();
      upstream.http.on(
          "/token",
          it -> it.body().contains("scope=orders") == demands ? upstream.issueToken(it) : refusal);
      call().expect(200);
      assertThat(connection().path("state").asText()).isEqualTo("connected");
    }

    upstream.accessTokens.clear();
    upstream.http.on("/token", _ -> Said.json(503, "{}"));
    assertThat(call().response().body()).contains("answered 503");
    assertThat(connection().has("renewalError")).isFalse();
  }

  @Test
  void aRefusedExchangeKeepsTheConnection() throws Exception {
    admin.put("/v1/secrets/app", "value: '{\"id\": \"gateway\"}'").expect(201);
    putTool(
            name,
            "method: exchange, provider: {issuer: '%s', client: {use: app}}"
                .formatted(upstream.url()))
        .expect(201);
    upstream.connect(ann, name, "ann");
    upstream.accessTokens.clear();
    upstream.http.on(
        "/token",
        it ->
            it.body().contains("subject_token")
                ? Said.json(400, "{\"error\": \"invalid_scope\"}")
                : upstream.issueToken(it));
    assertThat(call().response().body()).contains("invalid_scope");

    upstream.http.on("/token", upstream::issueToken);
    call().expect(200);
  }

  @Test
  void aRotatedTokenOutlivesAFailedWrite() throws Exception {
    putTool(name, "method: oauth").expect(201);
    upstream.connect(ann, name, "ann");
    upstream.accessTokens.clear();
    String failTwice =
        """
        create sequence writes;
        alter table connection_secret add check (principal <> 'user:%s' or nextval('writes') > 2) not valid
        """
            .formatted(name);
    GATEWAY.database().database().callBlocking(it -> Sql.update(it, failTwice));

    call().expect(200);
    assertThat(upstream.refreshes()).isEqualTo(1);
  }

  @Test
  void anIssuerNeedsS256AndHttps() throws Exception {
    putTool(name, "method: oauth, issuer: 'http://issuer.invalid'").problem(422);
    putTool(name, "method: oauth, issuer: '%s'".formatted(upstream.url())).expect(201);

    assertThat(refusalOf("code_challenge_methods_supported: [plain]")).contains("S256");
    assertThat(refusalOf("token_endpoint: 'http://issuer.invalid'")).contains("must use https");
  }

  private String refusalOf(String field) throws Exception {
    JsonNode metadata = Client.yaml("{issuer: '%s', %s}".formatted(upstream.url(), field));
    upstream.http.on(
        "/.well-known/oauth-authorization-server", _ -> Said.json(200, metadata.toString()));
    return ann.get("/connect/" + name).problem(409).toString();
  }

  @Test
  void aCodeThatReturnsForAnotherServerIsNotRedeemed() throws Exception {
    putTool(name, "method: oauth").expect(201);
    putTool("honest", "method: oauth").expect(201);
    upstream.authorize(ann, "/connect/honest", "ann");
    String back = upstream.authorize(ann, "/connect/" + name, "ann");

    ann.get(back.replace(name + "?", "honest?")).problem(403);

    assertThat(upstream.http.received("/token")).isEmpty();
    assertThat(upstream.http.received("/register")).hasSize(2);
    assertThat(ann.get("/v1/connections/client/honest").json().at("/redirect_uris/0").asText())
        .endsWith("/return/honest");
  }

  private Client.Reply putTool(String tool, String user) throws Exception {
    return admin.put(
        "/v1/tools/" + tool,
        "{kind: http, description: d, risk: read, config: {url: '%s/api', authentication: {user: {%s}}}}"
            .formatted(upstream.url(), user));
  }

  private void deploy(int version, String steps) throws Exception {
    admin
        .post(
            "/v1/workflows",
            "{document: {dsl: 1.0.3, namespace: journey, name: %s, version: %d.0.0}, do: [%s]}"
                .formatted(name, version, steps))
        .expect(201);
  }

  private static String step(String tool) {
    return "{use: {call: tool, with: {tool: '%s', arguments: {}}}}".formatted(tool);
  }

  private Client.Reply call() throws Exception {
    return ann.post("/v1/tools/" + name + "/call", "arguments: {}");
  }

  private void lend() throws Exception {
    ann.post(
            own + "/grants",
            "{agent: 'service:bot', tools: [%s], until: '2999-01-01T00:00:00Z'}".formatted(name))
        .expect(201);
  }

  private JsonNode loans() throws Exception {
    return ann.get(own + "/grants").expect(200).json().path("items");
  }

  private JsonNode connection() throws Exception {
    return admin.get("/v1/connections?principal=user:" + name).json().at("/items/0");
  }
}
