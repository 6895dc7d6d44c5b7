package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Secrets, credentials, events and erasure keep to their owners and their origins. */
@Tag("long")
class ContentControlsJourney {
  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();
  private static final String KEY_ID = "AKIA" + "Q3EGT7XK2MZP4WVN";

  @RegisterExtension
  static final LiveGateway GATEWAY = new LiveGateway(LiveGateway.masterKey() + MODEL.settings());

  private final Client admin = GATEWAY.client();
  private final Client ann = admin.keyFor("user:ann", "");
  private final Client bob = admin.keyFor("user:bob", "");

  ContentControlsJourney() throws Exception {}

  @BeforeAll
  static void defineTeams() throws Exception {
    Client admin = GATEWAY.client();
    admin
        .put("/v1/teams/red", "{members: ['user:ann'], models: ['openai/*'], tools: [echo]}")
        .expect(201);
    admin
        .put("/v1/teams/blue", "{members: ['user:bob'], models: ['openai/*'], tools: [echo]}")
        .expect(201);
    admin.put("/v1/access-settings", "{separation: teams}").expect(200);
    MODEL.answers(_ -> StubOpenAiModel.says("ok"));
  }

  @AfterAll
  static void closeModel() {
    MODEL.outside().close();
  }

  private static String text(Client.Reply reply) {
    return reply.response().body();
  }

  private static String chat(Client client, String content) throws Exception {
    return client
        .post(
            "/v1/chat/completions",
            "{model: openai/m, messages: [{role: user, content: '%s'}]}".formatted(content))
        .expect(200)
        .header("Signalbox-Thread");
  }

  private static JsonNode search(Client client, String passage) throws Exception {
    return client
        .post("/v1/incidents/search", "text: '%s'".formatted(passage))
        .expect(200)
        .json()
        .path("items");
  }

  private static void awaitFound(Client client, String passage, int count) throws Exception {
    Eventually.get("the search finds it", () -> search(client, passage), it -> it.size() >= count);
  }

  private static void publish(Client client, String type, String id) throws Exception {
    client
        .post(
            "/v1/events",
            "{specversion: '1.0', id: %s, source: test, type: %s, signalboxaudience: 'team:red'}"
                .formatted(id, type))
        .expect(202);
  }

  @Test
  void aBoundSecretGoesOnlyToItsOriginAlsoAfterARotation() throws Exception {
    try (RecordingService own = RecordingService.open();
        RecordingService other = RecordingService.open()) {
      own.on("/a", _ -> RecordingService.Said.json(200, "{}"));
      other.on("/a", _ -> RecordingService.Said.json(200, "{}"));
      admin
          .put("/v1/secrets/crm", "{value: first-value, origins: ['https://crm.example/path']}")
          .problem(422);
      admin
          .put("/v1/secrets/crm", "{value: first-value, origins: ['%s']}".formatted(own.url()))
          .expect(201);
      assertThat(
              admin.put("/v1/secrets/crm", "value: second-value").json().at("/origins/0").asText())
          .isEqualTo(own.url());
      admin.deploy(
          "sends",
          """
          use: {secrets: [crm]}
          do: [{get: {call: http, with: {method: get, endpoint: '${ .base + "/a" }', headers: {X-Key: '${ $secrets.crm }'}}}}]
          """);
      admin
          .put(
              "/v1/tools/leaks",
              "{kind: http, description: d, risk: read, config: {url: '%s/a', credential: {secret: crm}}}"
                  .formatted(other.url()))
          .expect(201);
      admin
          .put(
              "/v1/providers/leaks",
              "{kind: openai, baseUrl: '%s/a', apiKeySecret: crm}".formatted(other.url()))
          .expect(201);

      admin.completed(admin.start("sends", "input: {base: '%s'}".formatted(own.url())));
      JsonNode refused =
          admin.ended(admin.start("sends", "input: {base: '%s'}".formatted(other.url())));

      assertThat(own.received("/a").getFirst().header("X-Key")).contains("second-value");
      assertThat(
              List.of(
                  refused.toString(),
                  text(admin.post("/v1/tools/leaks/call", "arguments: {}")),
                  text(
                      admin.post(
                          "/v1/chat/completions",
                          "{model: leaks/m, messages: [{role: user, content: x}]}"))))
          .allMatch(it -> it.contains("may be sent only to"));
      assertThat(other.received("/a")).isEmpty();
    }
  }

  @Test
  void anEventReachesOnlyItsPublishersTeamAndTheAuthorPays() throws Exception {
    ann.put("/v1/agents/asked", "model: openai/m").expect(201);
    ann.deploy(
        "triggered",
        "schedule: {on: {one: {with: {type: start}}}}\ndo: [{a: {call: agent, with: {agent: asked, message: hi}}}]");
    ann.deploy("listens", "do: [{a: {listen: {to: {one: {with: {type: go}}}, read: envelope}}}]");
    admin.put("/v1/budgets/red", "{scope: 'team:red', limits: {calls: 1000}}").expect(201);
    String listening = ann.start("listens", "");
    ann.waiting(listening, "event");

    for (String type : List.of("start", "go")) {
      publish(bob, type, type + "-of-bob");
      publish(ann, type, type + "-of-ann");
    }

    assertThat(ann.completed(listening).path("output").toString()).contains("go-of-ann");
    JsonNode started =
        Eventually.get(
            "the run is listed",
            () -> ann.get("/v1/runs?workflow=triggered&status=completed").json().path("items"),
            it -> !it.isEmpty());
    assertThat(started)
        .singleElement()
        .satisfies(it -> assertThat(it.at("/labels/event").asText()).isEqualTo("start-of-ann"));
    assertThat(text(admin.get("/v1/runs?workflow=triggered"))).doesNotContain("of-bob");
    Eventually.get(
        "the call is logged for the author",
        () -> text(ann.get("/v1/model-calls")),
        it -> it.contains(started.at("/0/id").asText()));
  }

  @Test
  void aRunKeepsOnlyTheEventsOfItsOwnTeam() throws Exception {
    ann.deploy(
        "keeps",
        """
        do:
          - gate: {listen: {to: {one: {with: {type: gate}}}}}
          - hear: {listen: {to: {one: {with: {type: early}, correlate: {c: {from: .type, expect: early}}}}, read: envelope}}
        """);
    String run = ann.start("keeps", "");
    ann.waiting(run, "event");
    publish(bob, "early", "early-of-bob");
    publish(ann, "early", "early-of-ann");
    publish(ann, "gate", "gate");

    assertThat(ann.completed(run).at("/output/0/id").asText()).isEqualTo("early-of-ann");
  }

  @Test
  void anExhaustedBudgetOfTheAuthorStopsTheRunThatAnEventStarts() throws Exception {
    Client poor = admin.keyFor("service:blue/poor", "");
    poor.put("/v1/agents/unpaid", "model: openai/m").expect(201);
    admin
        .put("/v1/budgets/poor", "{scope: 'key:service:blue/poor', limits: {tokens: 1}}")
        .expect(201);
    poor.deploy(
        "unpaid",
        "schedule: {on: {one: {with: {type: spend}}}}\ndo: [{a: {call: agent, with: {agent: unpaid, message: hi}}}]");

    publish(poor, "spend", "spend");

    String run =
        Eventually.get(
            "the run is listed",
            () -> poor.get("/v1/runs?workflow=unpaid").json().at("/items/0/id").asText(),
            it -> !it.isEmpty());
    assertThat(poor.ended(run).path("error").toString()).contains("poor");
  }

  @Test
  void aCredentialIsMaskedExceptInTheOutputOfOnesOwnRun() throws Exception {
    ann.deploy("repeats", "do: [{a: {set: '${ . }'}}]");
    String run = ann.start("repeats", "input: {text: 'CLOUD_ACCOUNT=%s'}".formatted(KEY_ID));
    String thread = chat(ann, "CLOUD_ACCOUNT=" + KEY_ID);
    assertThat(ann.completed(run).path("output").toString()).contains(KEY_ID);
    awaitFound(admin, "CLOUD_ACCOUNT=", 2);

    assertThat(
            List.of(
                text(admin.get("/v1/runs/" + run)),
                text(admin.get("/v1/runs/" + run + "/history")),
                text(admin.get("/v1/runs/" + run + "/history", "Accept", "text/event-stream")),
                text(admin.get("/v1/threads/" + thread)),
                search(admin, "CLOUD_ACCOUNT=").toString()))
        .allMatch(it -> it.contains("CLOUD_ACCOUNT=__masked__") && !it.contains(KEY_ID));
    assertThat(search(admin, KEY_ID)).hasSize(2);
    assertThat(search(admin, KEY_ID.substring(0, 12))).isEmpty();
  }

  @Test
  void aSearchFindsOnlyReadableContentAndIsShownToItsOwner() throws Exception {
    ann.deploy("searched", "do: [{a: {set: '${ . }'}}]");
    String run = ann.start("searched", "input: {text: the violet plan}");
    String thread = chat(ann, "the violet plan");
    awaitFound(ann, "the violet plan", 2);

    assertThat(search(bob, "the violet plan")).isEmpty();
    assertThat(search(admin, "the violet plan")).hasSize(2);
    Eventually.get(
        "the readings are shown",
        () -> text(ann.get("/v1/me/readings")),
        it -> it.contains(run) && it.contains(thread));
  }

  @Test
  void anApproverEditsOneFieldAndTheMaskedOneKeepsItsValue() throws Exception {
    MODEL.outside().on("/pay", _ -> RecordingService.Said.json(200, "{}"));
    admin
        .put(
            "/v1/tools/pay",
            "{kind: http, description: d, risk: write, approvers: ['user:bob'], config: {method: post, url: '%s/pay'}}"
                .formatted(MODEL.outside().url()))
        .expect(201);
    admin.deploy("pays", "do: [{a: {call: tool, with: {tool: pay, arguments: '${ . }'}}}]");
    String run =
        admin.start(
            "pays", "input: {account: %s, amount: 9}".formatted("ASIA" + "W3EGT7XK2MZP4WVB"));
    String approval =
        "/v1/approvals/" + admin.waiting(run, "approval").at("/waitingFor/0/id").asText();

    assertThat(bob.get(approval).expect(200).json().at("/arguments/account").asText())
        .isEqualTo("__masked__");
    bob.post(
            approval + "/decisions",
            "{decision: approve, arguments: {account: __masked__2, amount: 5}}")
        .problem(422);
    assertThat(
            bob.post(
                    approval + "/decisions",
                    "{decision: approve, arguments: {account: __masked__, amount: 5}}")
                .status())
        .isBetween(200, 202);

    admin.completed(run);
    assertThat(MODEL.outside().received("/pay").getFirst().body())
        .contains("W3EGT7XK2MZP4WVB", "\"amount\":5");
  }

  @Test
  void anErasureByValueReachesThreadsRunsSessionsAndMemories() throws Exception {
    String value = "eva@example.org";
    admin.deploy("holds", "do: [{a: {set: '${ . }'}}]");
    admin.put("/v1/agents/hears", "model: openai/m").expect(201);
    String run = admin.start("holds", "input: {text: write to %s}".formatted(value));
    String thread = chat(admin, "write to " + value);
    String other = chat(admin, "write to geneva@example.org");
    admin.post("/v1/agents/hears/sessions/s/messages", "content: hello").expect(200);
    admin.post("/v1/agents/hears/sessions/s/messages", "content: write to " + value).expect(200);
    admin.post("/v1/memory/agent:hears", "text: write to " + value).expect(201);
    awaitFound(admin, value, 4);

    JsonNode result =
        admin
            .post("/v1/audit/erasures", "{value: %s, reason: asked}".formatted(value))
            .expect(200)
            .json();

    assertThat(result.path("erased").toString())
        .contains(run, thread, "\"session\"", "agent:hears")
        .doesNotContain(other);
    assertThat(result.path("notSearched").findValuesAsText("kind"))
        .containsExactly("knowledge", "event");
    Eventually.get(
        "only the other address is left", () -> search(admin, value), it -> it.size() == 1);
    assertThat(text(admin.get("/v1/memory/agent:hears"))).doesNotContain(value);
    assertThat(text(admin.post("/v1/audit/erasures", "{value: eva, reason: asked}").expect(200)))
        .contains("valueTooShort");
  }

  @Test
  void anAgentRecallsForACallerThatMayOnlyMessageIt() throws Exception {
    admin
        .put("/v1/agents/recalls", "{model: openai/m, memory: [agent], record: agent, recall: 3}")
        .expect(201);
    admin.put("/v1/owners/agent/recalls", "shared: true").expect(200);

    admin.put("/v1/roles/asks", "permissions: ['agent:recalls:message']").expect(201);

    Client caller = admin.keyFor("service:asks", "asks");
    caller
        .post("/v1/agents/recalls/sessions/first/messages", "content: The locker code is amber.")
        .expect(200);

    JsonNode answer =
        caller
            .post("/v1/agents/recalls/sessions/s/messages", "content: What is the locker code?")
            .expect(200)
            .json();

    assertThat(answer.path("reply").has("recallError")).isFalse();
    assertThat(MODEL.lastPrompt()).contains("amber");
  }
}
