package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Members, a lead and an administrator define tools and workflows with the company's credentials.
 */
class CredentialPermissionJourney {
  private static final RecordingService SHOP = openShop();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          LiveGateway.masterKey()
              + """

          signalbox.agents.tools {
            credentials.shop { origin = "%1$s", value = "Bearer made-up-shop" }
            credentials.old { origin = "%1$s", value = "Bearer made-up-old" }
            secrets.values { CRM_KEY = made-up-crm, mail = made-up-mail, early = made-up-early, every = made-up-every, up = made-up-up }
          }
          signalbox.agents.guardrails.credentials.judge = made-up-judge
          signalbox.http.hooks.github { type = github, secret = it-is-no-secret-in-the-sandbox }
          """
                  .formatted(SHOP.url()));

  private final Client admin = GATEWAY.client();
  private final Client ann = admin.keyFor("user:ann", "");
  private final Client lea = admin.keyFor("user:lea", "");

  CredentialPermissionJourney() throws Exception {}

  private static RecordingService openShop() {
    try {
      return RecordingService.open().on("/", _ -> RecordingService.Said.json(200, "{}"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @BeforeAll
  static void defineTeam() throws Exception {
    GATEWAY
        .client()
        .put("/v1/teams/red", "{members: ['user:ann'], leads: ['user:lea']}")
        .expect(201);
  }

  @AfterAll
  static void closeShop() {
    SHOP.close();
  }

  @Test
  void aToolNeedsThePermissionForEveryKindOfCredential() throws Exception {
    for (String definition :
        List.of(
            tool("/kinds", "shop"),
            tool("/kinds", "not-defined-yet"),
            tool("/kinds", "{secret: mail}"),
            tool("/kinds", "shop").replace("kind: http", "kind: a2a"),
            "{kind: sql, description: d, risk: read, config: {datasource: books, query: select 1}}")) {
      assertThat(text(ann.put("/v1/tools/kinds", definition).expect(403)))
          .contains("admin:secret:");
    }
    Client permitted = permit("kim", "admin:secret:shop:use");
    permitted.put("/v1/tools/kinds", tool("/kinds", "shop")).expect(201);
    call(ann, "kinds").expect(200);
    assertThat(SHOP.received("/kinds").toString()).contains("made-up-shop");
    ann.put("/v1/tools/kinds", tool("/elsewhere", "shop")).expect(403);
  }

  @Test
  void theAuthorOfAGuardrailNeedsThePermissionForItsCredential() throws Exception {
    Client author = permit("gil", "admin:guardrail:write");
    for (String credential : List.of("judge", "mail")) {
      String guardrail =
          "{tools: [none], checks: [{detector: judge, url: '%s', credential: %s, 'on': [result], action: flag}]}"
              .formatted(SHOP.url(), credential);
      assertThat(text(author.put("/v1/guardrails/g", guardrail).expect(403)))
          .contains("admin:secret:" + credential);
      admin.put("/v1/guardrails/g", guardrail).expect(201);
    }
  }

  @Test
  void aWorkflowSendsASecretOfTheSettingsOnlyWhileItsAuthorMay() throws Exception {
    ann.post("/v1/workflows", workflow("mails", "mail")).expect(403);
    assertThat(text(ann.post("/v1/workflows/check", workflow("mails", "mail"))))
        .contains("admin:secret:mail:use");
    permit("max", "admin:secret:mail:use")
        .post("/v1/workflows", workflow("mails", "mail"))
        .expect(201);
    ann.completed(ann.start("mails", ""));

    permit("max", "admin:secret:other:use");
    assertThat(errorOf("mails", "")).contains("admin:secret:mail:use");
    assertThat(SHOP.received("/mails")).hasSize(1);
  }

  @Test
  void aComputedEndpointCannotNameAnUndeclaredSecret() throws Exception {
    String steps = "do: [{send: {call: http, with: {method: post, endpoint: '${ .to }'}}}]";
    String input =
        "input: {to: {uri: '%s/computed', authentication: {bearer: {use: mail}}}}"
            .formatted(SHOP.url());
    admin.deploy("undeclared", steps);
    assertThat(errorOf("undeclared", input)).contains("use.secrets");
    assertThat(SHOP.received("/computed")).isEmpty();

    admin.deploy("declared", "use: {secrets: [mail]}\n" + steps);
    admin.completed(admin.start("declared", input));
    assertThat(SHOP.received("/computed").toString()).contains("made-up-mail");
  }

  @Test
  void aReservationStopsOtherToolsAndWorkflowsUnderEverySpelling() throws Exception {
    admin.put("/v1/tools/crm.write", tool("/named", "{secret: crm-key}")).expect(201);
    admin.put("/v1/tools/twin", tool("/twin", "{secret: CRM_KEY}")).expect(201);
    admin.post("/v1/workflows", workflow("direct", "Crm_Key")).expect(201);
    admin.put("/v1/reservations/crm-key", "{tools: []}").expect(422);
    lea.put("/v1/reservations/crm-key", "{tools: [twin]}").expect(403);
    assertThat(text(admin.put("/v1/reservations/crm-key", "{tools: ['crm.*']}").expect(201)))
        .contains("tool twin", "journey/direct@1.0.0")
        .doesNotContain("crm.write");

    call(ann, "crm.write").expect(200);
    assertThat(text(call(admin, "twin").expect(403))).contains("is reserved");
    assertThat(errorOf("direct", "")).contains("is reserved");
    admin.put("/v1/tools/third", tool("/twin", "{secret: crm.key}")).expect(201);
    assertThat(text(call(admin, "third").expect(403))).contains("is reserved");
    admin.post("/v1/workflows", workflow("another", "crm_key")).expect(403);
    admin.get("/v1/workflows/journey/another").expect(404);
    assertThat(SHOP.received("/twin")).isEmpty();
    assertThat(SHOP.received("/direct")).isEmpty();

    admin.send("DELETE", "/v1/reservations/crm-key", "").expect(204);
    call(admin, "twin").expect(200);
    admin.completed(admin.start("direct", ""));
  }

  @Test
  void aMemberCannotAvoidTheApproversOfALeadsTool() throws Exception {
    String secret = "{secret: team-red--pay}";
    lea.put("/v1/secrets/team-red--pay", "{value: made-up-pay}").expect(201);
    lea.put("/v1/tools/red.pay", tool("/pay", secret) + "\napprovers: ['user:lea']").expect(201);
    assertThat(text(ann.put("/v1/tools/red.second", tool("/pay", secret)).expect(403)))
        .contains("same call");
    ann.put("/v1/tools/red.note", tool("/note", secret)).expect(201);

    ann.put("/v1/reservations/team-red--pay", "{tools: ['*']}").expect(403);
    lea.put("/v1/reservations/team-red--pay", "{tools: ['red.*']}").expect(201);
    ann.put("/v1/tools/red.second", tool("/pay?again", secret)).expect(403);
    ann.put("/v1/tools/red.note", tool("/pay?again", secret)).expect(403);
    ann.post("/v1/workflows", workflow("pay", "team-red--pay")).expect(403);
    ann.send("DELETE", "/v1/reservations/team-red--pay", "").expect(403);
    lea.put("/v1/tools/red.note", tool("/notes", secret)).expect(201);
    call(ann, "red.note").expect(200);
    lea.send("DELETE", "/v1/reservations/team-red--pay", "").expect(204);
  }

  @Test
  void definitionsOfAnEarlierReleaseKeepRunningAndAreListedUntilTheyAreRemedied() throws Exception {
    Client eve = permit("eve", "admin:secret:*:use");
    eve.post("/v1/workflows", workflow("early", "early")).expect(201);
    eve.put("/v1/tools/early", tool("/old", "old")).expect(201);
    assertThat(unsafeStates(admin)).doesNotContain("early");
    String asReleased =
        "update resource set author = case kind when 'workflow' then (author::jsonb - 'secretsChecked')::json end where name = 'early'";
    GATEWAY.database().database().callBlocking(it -> Sql.update(it, asReleased));
    permit("eve", "admin:secret:other:use");

    eve.completed(eve.start("early", ""));
    call(eve, "early").expect(200);
    eve.post("/v1/workflows", workflow("early", "early")).expect(200);
    eve.put("/v1/tools/early", tool("/old", "old")).expect(200);
    assertThat(unsafeStates(admin)).contains("early uses old", "journey/early@1.0.0 uses early");

    admin.put("/v1/tools/early", tool("/old", "old")).expect(200);
    permit("eve", "admin:secret:early:use");
    assertThat(unsafeStates(admin)).doesNotContain("early");
  }

  @Test
  void fieldsThatAnEarlierReleaseIgnoredTakeEffectOnlyWithAPermittedAuthor() throws Exception {
    Client ida = admin.keyFor("user:ida", "");
    admin.put("/v1/secrets/dormant", "{value: {token: made-up-dormant}}").expect(201);
    String definition = "{kind: http, description: d, risk: read, config: {url: '%s/dormant', %s}}";
    String bearer = definition.formatted(SHOP.url(), "authentication: {bearer: {use: dormant}}");
    admin.put("/v1/tools/dormant", bearer).expect(201);
    admin.put("/v1/tools/dormant-tls", definition.formatted(SHOP.url(), "method: get")).expect(201);
    for (String asReleased :
        List.of(
            "update resource set author = null where name = 'dormant'",
            "update resource set body = jsonb_set(body::jsonb, '{config,tls}', '{\"use\": \"dormant\"}')::json where name = 'dormant-tls'",
            "update catalog_version set version = version + 1")) {
      GATEWAY.database().database().callBlocking(it -> Sql.update(it, asReleased));
    }

    ida.put("/v1/tools/dormant", bearer).expect(200);
    call(ida, "dormant").expect(200);
    call(ida, "dormant-tls").expect(200);
    assertThat(SHOP.received("/dormant")).hasSize(2).asString().doesNotContain("made-up-dormant");

    admin.put("/v1/tools/dormant", bearer).expect(200);
    call(ida, "dormant").expect(200);
    assertThat(SHOP.received("/dormant")).asString().contains("Bearer made-up-dormant");
  }

  @Test
  void everyOtherKindNeedsThePermissionAndIsListedWhileItsAuthorIsUnknown() throws Exception {
    Map<String, String> kinds =
        Map.of(
            "provider", "{kind: openai, baseUrl: '%s', apiKeySecret: every}",
            "model-route", "{models: [{model: every/m, secretHeaders: {X-Key: every}}]}",
            "channel", "{kind: webhook, config: {url: '%s', secret: every}}",
            "guardrail",
                "{tools: [none], checks: [{detector: judge, url: '%s', credential: every, 'on': [result], action: flag}]}",
            "mcp-server", "{transport: http, url: '%s/none', secrets: {X-Key: every}}",
            "openapi-service", service("every"));
    for (String kind : kinds.keySet()) {
      String path = "/v1/" + kind + "s/every";
      String definition = kinds.get(kind).formatted(SHOP.url());
      Client author = permit(kind, "admin:" + kind + ":write");
      assertThat(text(author.put(path, definition).expect(403))).contains("admin:secret:every");
      admin.put(path, definition).expect(kind.equals("mcp-server") ? 200 : 201);
      assertThat(unsafeStates(admin)).doesNotContain("uses every");

      String asReleased =
          kind.equals("mcp-server")
              ? "update mcp_server set author = null where name = 'every'"
              : "update resource set author = null where name = 'every' and kind = '" + kind + "'";
      GATEWAY.database().database().callBlocking(it -> Sql.update(it, asReleased));
      assertThat(unsafeStates(admin)).contains(kind + " every uses every");
      admin.put(path, definition).expect(200);
      assertThat(unsafeStates(admin)).doesNotContain("uses every");
    }
    assertThat(text(admin.put("/v1/reservations/every", "{tools: [none]}").expect(201)))
        .contains("provider every still connects");
  }

  @Test
  void aReservationStopsTheToolsOfServersAndServices() throws Exception {
    SHOP.on("/mcp", it -> McpClient.answerAsServer(it.body(), "{type: object}"));
    McpClient.federate(
        admin,
        "up",
        "{transport: http, url: '%s/mcp', authentication: {bearer: {use: up}}}"
            .formatted(SHOP.url()));
    admin.put("/v1/openapi-services/api", service("up")).expect(201);

    admin.put("/v1/reservations/up", "{tools: [up.pay]}").expect(201);
    call(admin, "up.pay").expect(200);
    assertThat(text(call(admin, "api.pay").expect(403))).contains("is reserved");
    admin.put("/v1/reservations/up", "{tools: [api.pay]}").expect(201);
    call(admin, "api.pay").expect(200);
    assertThat(text(call(admin, "up.pay").expect(403))).contains("is reserved");

    Client author = permit("sam", "admin:openapi-service:write", "admin:secret:up:use");
    assertThat(text(author.put("/v1/openapi-services/api", service("up")).expect(403)))
        .contains("is reserved");
  }

  @Test
  void administratorsSeeTheTenantsStatesAndOnlyOperatorsThoseOfTheNode() throws Exception {
    ann.get("/v1/unsafe-states").expect(403);
    assertThat(unsafeStates(admin.keyFor("user:ada", "admin")))
        .contains("teams_not_separated")
        .doesNotContain("sample_secret");
    admin.put("/v1/access-settings", "{separation: teams}").expect(200);
    String separated = unsafeStates(admin);
    admin.put("/v1/access-settings", "{separation: 'off'}").expect(200);
    assertThat(separated)
        .contains("signalbox.http.hooks.github.secret")
        .doesNotContain("teams_not_separated", "database_unencrypted", "it-is-no-secret");
  }

  @Test
  void aCallThatWaitedIsNotSentWithACredentialThatWasReservedMeanwhile() throws Exception {
    admin.put("/v1/secrets/late", "{value: made-up-late}").expect(201);
    admin.post("/v1/workflows", workflow("late", "late")).expect(201);
    admin
        .put(
            "/v1/policies/late",
            "{rules: [{effect: ask, tools: ['call:http'], when: \"arguments.path == '/late'\", approvers: ['user:lea']}]}")
        .expect(201);
    String run = ann.start("late", "");
    String approval = admin.waiting(run, "approval").at("/waitingFor/0/id").asText();
    admin.put("/v1/reservations/late", "{tools: [other]}").expect(201);
    lea.post("/v1/approvals/" + approval + "/decisions", "{decision: approve}").expect(200);
    assertThat(admin.ended(run).path("error").toString()).contains("is reserved");
    assertThat(SHOP.received("/late")).isEmpty();
  }

  private Client permit(String person, String... permissions) throws Exception {
    admin
        .put(
            "/v1/roles/" + person,
            "{permissions: ['*', '%s']}".formatted(String.join("', '", permissions)))
        .expect(201);
    return admin.keyFor("user:" + person, person);
  }

  private String errorOf(String workflow, String more) throws Exception {
    return admin.ended(admin.start(workflow, more)).path("error").toString();
  }

  private static String unsafeStates(Client reader) throws Exception {
    return text(reader.get("/v1/unsafe-states").expect(200));
  }

  private static Client.Reply call(Client caller, String tool) throws Exception {
    return caller.post("/v1/tools/" + tool + "/call", "{arguments: {}}");
  }

  private static String tool(String path, String credential) {
    return "kind: http\ndescription: d\nrisk: write\nconfig: {method: post, url: '%s', credential: %s}"
        .formatted(SHOP.url() + path, credential);
  }

  private static String service(String secret) {
    return """
        operations: [pay]
        secret: %s
        scheme: bearer
        document:
          openapi: 3.1.0
          info: {title: Shop, version: '1'}
          servers: [{url: '%s'}]
          paths: {/imported: {post: {operationId: pay}}}
        """
        .formatted(secret, SHOP.url());
  }

  private static String workflow(String name, String secret) {
    return """
        document: {dsl: 1.0.3, namespace: journey, name: %1$s, version: 1.0.0}
        use: {secrets: [%2$s]}
        do:
          - send:
              call: http
              with: {method: post, endpoint: '%3$s/%1$s', headers: {X-Key: '${ $secrets["%2$s"] }'}}
        """
        .formatted(name, secret, SHOP.url());
  }

  private static String text(Client.Reply reply) {
    return reply.response().body();
  }
}
