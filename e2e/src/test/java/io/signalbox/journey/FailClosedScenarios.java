package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.runs.RunIds;
import io.signalbox.protocol.Sha256;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.testing.TestTime;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Checks that mistakes and removals never give a caller more than it had. */
record FailClosedScenarios(LiveGateway gateway) {
  private static final String START = "{workflow: {namespace: closed, name: wait}}";

  private Client admin() {
    return gateway.client();
  }

  private void deployWaitingWorkflow() throws Exception {
    String workflow =
        "{document: {dsl: 1.0.0, namespace: closed, name: wait, version: 1.0.0}, do: [{a: {wait: PT1H}}]}";
    assertThat(admin().post("/v1/workflows", workflow).status()).isIn(200, 201);
  }

  void rolesAndTheDefault() throws Exception {
    admin().put("/v1/roles/team-a", "{permissions: ['modle:cheap:call']}").problem(422);
    admin()
        .put("/v1/roles/team-a", "{permissions: [{namspace: a, permission: 'run:read'}]}")
        .problem(422);
    admin()
        .put("/v1/roles/team-a", "{permissions: ['model:cheap:call'], members: ['user:listed']}")
        .expect(201);
    admin().post("/v1/keys", "{principal: 'user:a', roles: [team_a]}").problem(422);
    List<Client> holders =
        List.of(admin().keyFor("user:a", "team-a"), admin().keyFor("user:listed", ""));
    admin().send("DELETE", "/v1/roles/team-a", "").expect(204);
    for (Client holder : holders) {
      assertThat(holder.get("/v1/me").json().path("permissions")).isEmpty();
    }

    Client member = admin().keyFor("user:plain", "");
    assertThat(member.get("/v1/me").json().path("memberDefault").asBoolean()).isTrue();
    member.put("/v1/access-settings", "{memberDefault: false}").problem(403);
    admin().put("/v1/access-settings", "{memberDefault: false}").expect(200);
    try {
      member.get("/v1/tools").problem(403);
      String call = "{model: m, messages: [{role: user, content: a}]}";
      assertThat(
              member
                  .post("/v1/chat/completions", call)
                  .expect(403)
                  .json()
                  .at("/error/message")
                  .asText())
          .contains("user:plain has no role that grants a permission", "model:NAME:call");
    } finally {
      admin().put("/v1/access-settings", "{memberDefault: true}").expect(200);
    }
  }

  void aDeletionThatAddsRightsNeedsConfirmation() throws Exception {
    admin().put("/v1/roles/interns", "{permissions: [], members: ['user:intern']}").expect(201);
    admin()
        .put(
            "/v1/policies/interns",
            "{rules: [{id: a, effect: deny, tools: [unused], when: \"'interns' in principal.roles\"}]}")
        .expect(201);
    admin().put("/v1/roles/member", "{permissions: ['run:read']}").expect(201);
    for (String role : List.of("member", "interns")) {
      assertThat(admin().send("DELETE", "/v1/roles/" + role, "").problem(409).toString())
          .contains(role, "confirm=true");
      admin().send("DELETE", "/v1/roles/" + role + "?confirm=true", "").expect(204);
    }
    admin().send("DELETE", "/v1/policies/interns", "").expect(204);
  }

  void toolSafeguardsAndStoredCredentials() throws Exception {
    try (RecordingService outside =
        RecordingService.open().on("/old", _ -> RecordingService.Said.json(200, "{}"))) {
      String tool =
          "{kind: http, description: d, risk: read, approvers: [%s], config: {url: '"
              + outside.url()
              + "/old', output: response, headers: {X-Api-Key: '%s'}}}";
      Client member = admin().keyFor("user:author", "");
      admin().put("/v1/tools/old", tool.formatted("", "hunter22")).problem(422);
      admin().put("/v1/tools/old", tool.formatted("'role:admin'", "{key}")).expect(201);
      member.send("DELETE", "/v1/tools/old", "").expect(204);
      assertThat(
              member
                  .put("/v1/tools/old", tool.formatted("", "{key}"))
                  .problem(403)
                  .path("rule")
                  .asText())
          .isEqualTo("permission:admin:tool:write");
      admin().put("/v1/tools/old", tool.formatted("", "{key}")).expect(201);

      gateway
          .database()
          .database()
          .callBlocking(
              connection ->
                  Sql.update(
                      connection,
                      "update resource set body = replace(body::text, '{key}', 'hunter22')::json where name = 'old'"));
      String shown = member.get("/v1/tools/old").expect(200).response().body();
      assertThat(shown).contains("__masked__").doesNotContain("hunter22");
      assertThat(member.put("/v1/tools/old", shown).expect(201).response().body())
          .doesNotContain("hunter22");
      assertThat(member.post("/v1/tools/old/call", "{}").expect(200).response().body())
          .contains("__secret.config__")
          .doesNotContain("hunter22");
    }
  }

  void idempotencyAndReservedLabels() throws Exception {
    deployWaitingWorkflow();
    Client ada = admin().keyFor("user:ada", "");
    Client bob = admin().keyFor("user:bob", "");
    String hash = Sha256.hexOfLines("POST", "/v1/runs", Sha256.hex(Client.yaml(START).toString()));
    String earlier = RunIds.derive(Sha256.hexOfLines("once", hash));
    ada.post("/v1/runs", "{id: " + earlier + ", workflow: {namespace: closed, name: wait}}")
        .expect(201);

    String bobs = startOnce(bob).json().path("id").asText();
    assertThat(bobs).isNotEmpty().isNotEqualTo(earlier);
    assertThat(startOnce(ada).json().path("id").asText()).isEqualTo(earlier);
    assertThat(startOnce(admin().keyFor("user:bob", "")).json().path("id").asText())
        .isEqualTo(bobs);
    JsonNode narrow =
        admin().post("/v1/keys", "{principal: 'user:bob', scopes: ['run:start']}").json();
    startOnce(bob.as(narrow.path("secret").asText())).problem(403);

    bob.post(
            "/v1/runs",
            "{workflow: {namespace: closed, name: wait}, labels: {mcp.owner: 'user:ada'}}")
        .problem(422);
  }

  private static Client.Reply startOnce(Client client) throws Exception {
    return client.post("/v1/runs", START, "Idempotency-Key", "once");
  }

  void aForkIsNotATaskOfAnotherCaller() throws Exception {
    admin().put("/v1/agents/forked", "{model: scripted/x, script: [{reply: hello}]}").expect(201);
    String task =
        admin()
            .post(
                "/a2a/forked",
                "{jsonrpc: '2.0', id: 1, method: SendMessage, params: {message: {messageId: '1', role: ROLE_USER, parts: [{text: hi}]}}}")
            .json()
            .at("/result/task/id")
            .asText();
    assertThat(admin().run(task).path("labels").has("a2a.owner")).isTrue();
    String fork =
        admin()
            .post("/v1/runs/" + task + "/fork", "{atSeq: 1}")
            .expect(201)
            .json()
            .path("id")
            .asText();
    assertThat(admin().run(fork).path("labels")).isEmpty();
    assertThat(admin().types(fork)).isNotEmpty();
  }

  void lostAccessEndsStreamsAndWaits() throws Exception {
    deployWaitingWorkflow();
    admin()
        .put("/v1/roles/waiter", "{bindings: [{namespace: closed, permissions: ['run:*']}]}")
        .expect(201);
    Client waiter = admin().keyFor("user:waiter", "waiter");
    JsonNode key = admin().post("/v1/keys", "{principal: 'user:follower'}").json();
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    try {
      CompletableFuture<Long> revoked = follow(http, key.path("secret").asText());
      CompletableFuture<Long> kept = follow(http, admin().keyFor("user:stays", "").key());
      FutureTask<Client.Reply> waiting =
          new FutureTask<>(
              () ->
                  waiter.post(
                      "/v1/runs?wait=PT50S",
                      "{id: awaited, workflow: {namespace: closed, name: wait}}"));
      Thread.ofVirtual().start(waiting);
      Eventually.get(
          "the run has started", () -> admin().get("/v1/runs/awaited"), it -> it.status() == 200);

      admin().send("DELETE", "/v1/keys/" + key.path("id").asText(), "").expect(204);
      admin().send("DELETE", "/v1/roles/waiter", "").expect(204);

      assertThat(revoked).succeedsWithin(TestTime.scale(Duration.ofSeconds(20)));
      waiting.get(TestTime.scale(20), TimeUnit.SECONDS).problem(403);
      assertThat(kept).isNotDone();
    } finally {
      http.shutdownNow();
    }
  }

  /** Opens the stream of changes, and returns a future that completes when it ends. */
  private CompletableFuture<Long> follow(HttpClient http, String key) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(admin().gateway() + "/v1/changes"))
            .header("Authorization", "Bearer " + key)
            .header("Accept", "text/event-stream")
            .build();
    HttpResponse<Stream<String>> response = http.send(request, HttpResponse.BodyHandlers.ofLines());
    assertThat(response.statusCode()).isEqualTo(200);
    return CompletableFuture.supplyAsync(() -> response.body().count(), Thread::startVirtualThread);
  }
}
