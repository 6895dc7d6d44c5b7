package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.runtime.storage.Sql;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that hooks take each sender's deliveries once, and say why they refuse one. */
class HookSendersJourney {
  private static final String SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          """
          signalbox.runtime.events.trim-interval = 200ms
          signalbox.http.hooks.set { type = bearer, secret = token-of-the-settings }
          """
              + LiveGateway.masterKey());

  private static final String BODY_ONLY =
      "header: X-S, prefix: 'sha256=', id: '{X-Id}', type: 'shop.{X-Topic}'";

  private final Client admin = GATEWAY.client();

  private void putHook(String name, String fields, String secret) throws Exception {
    admin.put("/v1/secrets/" + name, "{value: '%s'}".formatted(secret)).expect(201);
    admin.put("/v1/hooks/" + name, "{secret: %s, %s}".formatted(name, fields)).expect(201);
  }

  private Client.Reply deliver(String hook, String body, String... headers) throws Exception {
    List<String> all = new ArrayList<>(List.of("Content-Type", "application/json"));
    all.addAll(List.of(headers));
    return admin.as("").send("POST", "/v1/hooks/" + hook, body, all.toArray(String[]::new));
  }

  private Client.Reply deliver(String hook, JsonNode signed, String suffix) throws Exception {
    List<String> headers = new ArrayList<>();
    signed
        .at("/headers/" + hook)
        .forEachEntry((name, value) -> headers.addAll(List.of(name, value.asText())));
    return deliver(hook, signed.path("body").asText() + suffix, headers.toArray(String[]::new));
  }

  private static boolean isFresh(Client.Reply reply) throws Exception {
    return reply.expect(202).json().required("fresh").asBoolean();
  }

  private JsonNode lastRefusal(String hook) throws Exception {
    return admin.get("/v1/hooks/" + hook).expect(200).json().path("lastRefusal");
  }

  private static int execute(String sql) throws Exception {
    return GATEWAY.database().database().callBlocking(it -> Sql.update(it, sql));
  }

  private static long query(String sql) throws Exception {
    return GATEWAY
        .database()
        .database()
        .callBlocking(it -> Sql.single(it, sql, row -> row.getLong("n")));
  }

  @Test
  void eachPresetAcceptsItsSendersDeliveryButNoChangedOrOldOne() throws Exception {
    var types =
        Map.of(
            "github", "com.github.paid.create",
            "slack", "com.slack.paid",
            "standard", "paid",
            "svix", "paid",
            "stripe", "com.stripe.paid",
            "jira", "com.jira.paid",
            "linear", "com.linear.paid.create",
            "gitlab", "com.gitlab.paid");
    for (String hook : types.keySet()) {
      putHook(hook, "type: " + hook, SECRET);
    }
    JsonNode signed =
        ReferenceLibraries.ask(Json.object().put("what", "deliveries").put("secret", SECRET));
    assertThat(signed.has("why")).as(signed.toString()).isFalse();
    for (String hook : types.keySet()) {
      assertThat(deliver(hook, signed.at("/ok/recent"), " ").problem(401).toString())
          .contains("signature_invalid");
      if (!Set.of("github", "jira").contains(hook)) {
        assertThat(deliver(hook, signed.at("/ok/old"), "").problem(401).toString())
            .contains("signature_expired");
      }
      int status = Set.of("slack", "linear").contains(hook) ? 200 : 202;
      JsonNode receipt = deliver(hook, signed.at("/ok/recent"), "").expect(status).json();
      // Slack's answer has no receipt if the event is not stored in time.
      if (!hook.equals("slack")) {
        assertThat(receipt.path("type").asText()).isEqualTo(types.get(hook));
        assertThat(receipt.path("id").asText()).isEqualTo(hook.equals("stripe") ? "é1" : "d1");
        assertThat(receipt.path("fresh").asBoolean()).isTrue();
        assertThat(deliver(hook, signed.at("/ok/recent"), "").json().required("fresh").asBoolean())
            .isFalse();
      }
    }
  }

  @Test
  void aTokenAdmitsADeliveryAndOnlyAnIdMakesItADuplicate() throws Exception {
    putHook("lab", "type: gitlab", "lab-token");
    putHook("cron", "type: bearer, scheme: {id: '{/n}', type: 'cron.{/job}'}", "cron-token");
    deliver("lab", "{}", "X-Gitlab-Token", "lab-toke").problem(401);
    deliver("cron", "{}", "Authorization", "Bearer lab-token").problem(401);
    deliver("cron", "{}").problem(401);
    for (boolean fresh : List.of(true, false)) {
      assertThat(
              isFresh(deliver("lab", "{}", "X-Gitlab-Token", "lab-token", "Idempotency-Key", "1")))
          .isEqualTo(fresh);
      var numbered =
          deliver("cron", "{\"n\": 7, \"job\": \"a\"}", "Authorization", "Bearer cron-token");
      assertThat(isFresh(numbered)).isEqualTo(fresh);
      assertThat(numbered.json().path("type").asText()).isEqualTo("cron.a");
      assertThat(isFresh(deliver("cron", "{}", "Authorization", "Bearer cron-token"))).isTrue();
    }
  }

  @Test
  void aReplayUnderAnotherIdIsADuplicateAndCannotTakeThatId() throws Exception {
    putHook("tickets", "type: jira, scheme: {key: whsec, prefix: 'sha256='}", "journey-secret");
    putHook("strict", "type: github, scheme: {uniqueSignature: true}", "journey-secret");
    for (String hook : List.of("tickets", "strict")) {
      assertThat(isFresh(deliverSigned(hook, "a", "[1]"))).isTrue();
      assertThat(isFresh(deliverSigned(hook, "b", "[1]"))).isFalse();
      assertThat(isFresh(deliverSigned(hook, "b", "[2]"))).isTrue();
      assertThat(isFresh(deliverSigned(hook, "b", "[3]"))).as("a retry with a new time").isFalse();
      assertThat(isFresh(deliverSigned(hook, "c", "[3]"))).as("its replay").isFalse();
    }
  }

  @Test
  void anEventWithAnEarlierBodyIsADeadLetterThatStartsItsRunOnceWhenItIsResent() throws Exception {
    putHook("shop", "type: custom, scheme: {%s}".formatted(BODY_ONLY), "journey-secret");
    admin
        .send(
            "POST",
            "/v1/workflows",
            """
            document: {dsl: '1.0.0', namespace: shop, name: paid, version: '1.0.0'}
            schedule: {on: {one: {with: {type: shop.paid}}}}
            do: [{note: {set: {seen: true}}}]
            """,
            "Content-Type",
            "application/yaml")
        .expect(201);
    assertThat(isFresh(deliverTopic("shop", "1", "created"))).isTrue();
    assertThat(deliverTopic("shop", "1", "created").json().has("deadLetter")).isFalse();
    String letter =
        deliverTopic("shop", "2", "paid").expect(202).json().required("deadLetter").asText();
    assertThat(deliverTopic("shop", "2", "paid").json().path("deadLetter").asText())
        .isEqualTo(letter);
    assertThat(admin.get("/v1/dead-letters").json().path("items"))
        .filteredOn(it -> it.at("/body/source").asText().endsWith(":shop"))
        .singleElement()
        .asString()
        .contains(letter, "shop.paid", "may be a replay", "\"kind\":\"event\"");
    String runs =
        "select count(*) as n from delivery where kind = 'start' and source like '%:shop'";
    assertThat(query(runs)).isZero();

    admin.post("/v1/dead-letters/" + letter + "/resend", "{}").expect(202);
    admin.post("/v1/dead-letters/" + letter + "/resend", "{}").problem(404);
    Eventually.get(
        "the run",
        () -> admin.get("/v1/runs?namespace=shop&status=completed").json().path("items").size(),
        it -> it == 1);
    JsonNode retry = deliverTopic("shop", "2", "paid").json();
    assertThat(retry.has("deadLetter") || retry.path("fresh").asBoolean()).isFalse();
    assertThat(query(runs)).isOne();
  }

  @Test
  void replaysAreKeptUpToALimitAndNeverDisplaceTheEventThatHasTheirId() throws Exception {
    putHook("flood", "type: jira", "journey-secret");
    deliverSigned("flood", "a", "[1]").expect(202);
    String letter = deliverSigned("flood", "b", "[1]").json().required("deadLetter").asText();
    assertThat(isFresh(deliverSigned("flood", "b", "[2]"))).isTrue();
    admin.post("/v1/dead-letters/" + letter + "/resend", "{}").problem(409);
    assertThat(
            execute(
                """
        insert into dead_letter (tenant, id, kind, attempts, reason, run, target, source, event_id, body)
        select tenant, 'copy' || n, kind, 0, reason, run, target, source, n, body
          from dead_letter, generate_series(1, 999) n where id = '%s'
        """
                    .formatted(letter)))
        .isEqualTo(999);
    deliverSigned("flood", "c", "[1]").problem(409);
    assertThat(lastRefusal("flood").toString()).contains("dead letters");
    assertThat(isFresh(deliverSigned("flood", "c", "[3]"))).isTrue();
    execute("delete from dead_letter where source like '%:flood'");
  }

  @Test
  void aSchemeThatTakesEqualBodiesForReplaysGetsAWarningUntilItSaysSo() throws Exception {
    admin.put("/v1/secrets/equal", "{value: journey-secret}").expect(201);
    Map<String, String> warnings =
        Map.of(
            BODY_ONLY,
            "becomes a dead letter",
            "header: X-S",
            "is dropped",
            "header: X-S, id: '{/id}'",
            "",
            "header: X-S, id: '{X-Id}', signed: '{X-Id}.{body}'",
            "",
            BODY_ONLY + ", uniqueSignature: true",
            "",
            BODY_ONLY + ", uniqueSignature: false",
            "");
    for (var it : warnings.entrySet()) {
      String hook = "{type: custom, secret: equal, scheme: {%s}}".formatted(it.getKey());
      JsonNode saved = admin.put("/v1/hooks/equal", hook).json();
      assertThat(saved.path("name").asText()).isEqualTo("equal");
      assertThat(saved.path("warnings").isEmpty()).as(hook).isEqualTo(it.getValue().isEmpty());
      assertThat(saved.path("warnings").toString()).contains(it.getValue());
    }
    admin.put(
        "/v1/hooks/equal",
        "{type: custom, secret: equal, scheme: {%s, uniqueSignature: false}}".formatted(BODY_ONLY));
    assertThat(isFresh(deliverTopic("equal", "1", "created"))).isTrue();
    assertThat(isFresh(deliverTopic("equal", "2", "shipped"))).isTrue();
  }

  @Test
  void withoutAnIdOnlyAnotherTypeMakesAnEqualBodyADeadLetter() throws Exception {
    String scheme = "header: X-S, prefix: 'sha256=', type: 'plain.{X-Topic}'";
    putHook("plain", "type: custom, scheme: {" + scheme + "}", "journey-secret");
    assertThat(isFresh(deliverTopic("plain", "1", "created"))).isTrue();
    assertThat(deliverTopic("plain", "2", "created").json().has("deadLetter")).isFalse();
    String letter = deliverTopic("plain", "3", "paid").json().required("deadLetter").asText();
    admin.post("/v1/dead-letters/" + letter + "/resend", "{}").expect(202);
  }

  private Client.Reply deliverTopic(String hook, String id, String topic) throws Exception {
    String body = "{\"order\": 1001}";
    return deliver(hook, body, "X-S", GitHubWebhookSigner.sign(body), "X-Id", id, "X-Topic", topic);
  }

  private Client.Reply deliverSigned(String hook, String id, String body) throws Exception {
    String signature = GitHubWebhookSigner.sign(body);
    return deliver(
        hook,
        body,
        "X-Hub-Signature",
        signature,
        "X-Atlassian-Webhook-Identifier",
        id,
        "X-Hub-Signature-256",
        signature,
        "X-GitHub-Delivery",
        id,
        "X-GitHub-Event",
        "push");
  }

  @Test
  void aDeliveryIsRememberedForThirtyDays() throws Exception {
    putHook("slow", "type: jira", "journey-secret");
    String forget = "delete from inbox where source = 'urn:signalbox:hook:slow'";
    execute("delete from hook_delivery");
    assertThat(isFresh(deliverSigned("slow", "old", "[1]"))).isTrue();
    execute("update hook_delivery set received_at = received_at - interval '2 days'");
    assertThat(isFresh(deliverSigned("slow", "recent", "[2]"))).isTrue();
    execute("update hook_delivery set received_at = received_at - interval '29 days'");
    assertThat(execute(forget)).isEqualTo(2);
    Eventually.get(
        "the cleanup", () -> query("select count(*) as n from hook_delivery"), it -> it == 2);
    assertThat(isFresh(deliverSigned("slow", "recent", "[2]"))).isFalse();
    assertThat(isFresh(deliverSigned("slow", "old", "[1]"))).isTrue();
  }

  @Test
  void aHookShowsItsLastRefusalWithoutQuotingTheRequest() throws Exception {
    putHook("picky", "type: bearer", "picky-token");
    assertThat(lastRefusal("picky").isMissingNode()).isTrue();
    deliver("picky", "{}").problem(401);
    assertThat(lastRefusal("picky").toString()).contains("no header Authorization");
    deliver("picky", "{}", "Authorization", "Bearer guessed").problem(401);
    assertThat(lastRefusal("picky").toString())
        .contains("not valid")
        .doesNotContain("guessed", "picky-token");
    deliver("picky", "private", "Authorization", "Bearer picky-token").problem(400);
    assertThat(lastRefusal("picky").toString())
        .contains("cannot be read")
        .doesNotContain("private");
    admin.put("/v1/hooks/picky", admin.get("/v1/hooks/picky").json().toString()).expect(200);
    deliver("set", "{}").problem(401);
    assertThat(lastRefusal("set").path("code").asText()).isEqualTo("signature_invalid");
  }

  @Test
  void aCustomHookRefusesADeliveryWithoutItsId() throws Exception {
    putHook(
        "own", "type: custom, scheme: {header: X-Token, signed: '', id: '{/event/id}'}", "token");
    deliver("own", "{\"id\": 1}", "X-Token", "token").problem(400);
    assertThat(lastRefusal("own").toString()).contains("ID cannot be read");
    assertThat(isFresh(deliver("own", "{\"event\": {\"id\": 1}}", "X-Token", "token"))).isTrue();
  }

  @Test
  void onlyTheConfidentialFieldsOfASecretNeedFourCharacters() throws Exception {
    String login = "{value: {grant: client_credentials, scope: api, secret: %s}}";
    admin.put("/v1/secrets/login", login.formatted("abc")).problem(422);
    admin.put("/v1/secrets/login", login.formatted("abcd")).expect(201);
  }

  @Test
  void aFloodOfRefusalsIsStoredAtMostOnceASecond() throws Exception {
    putHook("flooded", "type: stripe", "whsec_not_base64!");
    execute(
        """
        create table refusal_write (code text);
        create function count_refusal() returns trigger language plpgsql as
          $$ begin insert into refusal_write values (new.code); return null; end $$;
        create trigger counted after insert or update on hook_refusal
          for each row when (new.hook = 'flooded') execute function count_refusal()
        """);
    long start = System.nanoTime();
    for (int i = 0; i < 50; i++) {
      deliver("flooded", "{}").problem(401);
    }
    deliver("flooded", "{}", "Stripe-Signature", "t=1,v1=0").problem(401);
    String last = "select count(*) as n from refusal_write where code = 'signature_expired'";
    Eventually.get("the refusal that other nodes read", () -> query(last), it -> it == 1);
    assertThat(query("select count(*) as n from refusal_write"))
        .isLessThanOrEqualTo(Duration.ofNanos(System.nanoTime() - start).toSeconds() + 1);
  }

  @Test
  void aPublicKeyIsNoSecretAndASchemeIsCheckedWhenItIsStored() throws Exception {
    putHook("keyed", "type: bearer", "shared");
    admin.put("/v1/secrets/keyed", "{value: whpk_AAAA}").expect(201);
    deliver("keyed", "{}", "Authorization", "Bearer whpk_AAAA").problem(503);
    assertThat(admin.get("/v1/hooks/keyed").json().path("notice").asText()).contains("public key");
    assertThat(
            admin.put("/v1/hooks/other", "{type: standard, secret: keyed}").problem(409).toString())
        .contains("public key");
    assertThat(admin.put("/v1/hooks/other", "{type: custom, secret: none}").problem(422).toString())
        .contains("/scheme/header");
  }
}
