package io.signalbox.journey;

import static io.signalbox.journey.Crews.is;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;

/** Scenarios for the messages and the event feed of a session. */
record SessionFeedScenarios(Client client, Crews crews, StubOpenAiModel model) {
  private static final String STREAM = "text/event-stream";

  SessionFeedScenarios(Client client, StubOpenAiModel model) {
    this(client, new Crews(client), model);
  }

  private static String path(String agent, String rest) {
    return "/v1/agents/" + agent + "/sessions/s/" + rest;
  }

  private static JsonNode untilReply(Client reader, String agent, String query) throws Exception {
    return Eventually.get(
        "the reply",
        () -> reader.get(path(agent, "events?" + query)).json().path("items"),
        it -> it.findValuesAsText("type").contains("reply"));
  }

  private static List<String> texts(JsonNode events, String type) {
    return events
        .valueStream()
        .filter(it -> it.path("type").asText().equals(type))
        .map(it -> it.path("text").asText())
        .toList();
  }

  private Client page(String target) throws Exception {
    return client.as(
        client
            .post("/v1/" + target + "/tokens", "{onBehalfOf: ada}")
            .json()
            .path("token")
            .asText());
  }

  void theFilesOfHiddenResultsStayHidden() throws Exception {
    String file = "U0VDUkVU";
    crews.agent(
        "filer",
        "tools: [echo]\nscript: [{tool: echo, arguments: {attachments: [{mediaType: text/plain, data: %s}]}}, {reply: Done.}]"
            .formatted(file));
    crews.put("crews/filers", "{process: swarm, members: [filer]}");
    for (String target : List.of("agents/filer", "crews/filers")) {
      String messages = "/v1/" + target + "/sessions/s/messages";
      is(client.post(messages, "content: Hi").json().at("/reply/attachments/0/data"), file);
      is(page(target).post(messages, "content: Hi").json().path("reply"), "{message: Done.}");
    }
  }

  void aCrewsSessionIsMaskedAndFoundByItsOwner() throws Exception {
    String token = "ghp_" + "R8mK2vQ9xL4nT7wY1cB6dF3hJ5pZ0sAuE8gN";
    crews.agent("greeter", "script: [{reply: Hello.}]");
    crews.put("crews/greeters", "{process: swarm, members: [greeter]}");
    crews.put("teams/shop", "{members: ['service:chat']}");
    JsonNode key =
        client.post("/v1/keys", "{principal: 'service:chat', roles: [admin]}").expect(201).json();
    String session = "/v1/crews/greeters/sessions/s";
    client
        .as(key.path("secret").asText())
        .post(session + "/messages", "{content: 'Use %s', onBehalfOf: ada}".formatted(token))
        .expect(200);
    String query = "?onBehalfOf=ada&owner=" + key.path("principal").asText();
    assertThat(client.get(session + query).expect(200).json().toString())
        .contains("Use ")
        .doesNotContain(token);
  }

  void aMessageIdMakesResendingHarmless() throws Exception {
    crews.put("agents/once", "{model: openai/m}");
    String messages = path("once", "messages");
    JsonNode sent = client.post(messages + "?async=true", "{content: Hi, messageId: m1}").json();
    JsonNode events = untilReply(client, "once", "cursor=" + sent.path("cursor").asText());
    is(events.at("/0/messageId"), "m1");
    assertThat(events.valueStream().map(it -> it.path("key"))).containsOnly(sent.path("key"));

    String now = client.get(path("once", "events?cursor=now")).json().path("nextCursor").asText();
    assertThat(client.post(messages + "?async=true", "{content: Hi, messageId: m1}").json())
        .isEqualTo(sent);
    is(client.post(messages, "{content: Hi, messageId: m1}").json().at("/reply/message"), "fine");
    client.post(messages, "{content: Bye, messageId: m1}").problem(409);
    is(client.get(path("once", "events?cursor=" + now)).json().path("items"), "[]");

    Set<JsonNode> turns = new HashSet<>();
    for (int i = 0; i < 2; i++) {
      turns.add(
          client
              .post(
                  "/v1/agents/once/sessions/t/messages?async=true",
                  "{content: Hi}",
                  "Idempotency-Key",
                  "once")
              .expect(202)
              .json());
    }
    assertThat(turns).hasSize(1);

    String large = "long ".repeat(40_000) + "end";
    client.post(messages, "{content: '" + large + "', messageId: m2}");
    client.post(messages, "{content: '" + large + "', messageId: m2}").json();
    assertThat(texts(untilReply(client, "once", "cursor=" + now), "message"))
        .containsExactly(large);
  }

  void aRepeatedFailureSaysThatItWasNotTriedAgain() throws Exception {
    crews.put("agents/poor", "{model: openai/m}");
    crews.put("budgets/poor", "{scope: 'agent:poor', limits: {tokens: 1}}");
    String message = "{content: Hi, messageId: m1}";
    JsonNode first = client.post(path("poor", "messages"), message).problem(429);
    JsonNode again = client.post(path("poor", "messages"), message).problem(429);
    assertThat(first.path("detail").asText()).doesNotContain("messageId");
    assertThat(again.path("detail").asText())
        .startsWith(first.path("detail").asText())
        .contains("not tried again");
    for (String field : List.of("type", "code", "run")) {
      assertThat(again.required(field)).isEqualTo(first.path(field));
    }
  }

  void aRefusedMessageFailsAtOnceAndCanBeSentAgain() throws Exception {
    crews.put("agents/single", "{model: openai/m, whenBusy: reject}");
    CountDownLatch free = new CountDownLatch(1);
    model.answers(
        _ -> {
          free.await();
          return StubOpenAiModel.says("fine");
        });
    String messages = path("single", "messages?async=true");
    client.post(messages, "{content: First}").json();
    String second = "{content: Second, messageId: m2}";
    is(client.post(messages, second).problem(409).path("code"), "session_busy");
    free.countDown();
    untilReply(client, "single", "");

    String freeze =
        client
            .post("/v1/freezes", "{scope: 'agent:single', reason: test}")
            .json()
            .path("id")
            .asText();
    is(client.post(messages, second).problem(503).path("code"), "frozen");
    client.send("DELETE", "/v1/freezes/" + freeze, "");
    String cursor = client.post(messages, second).json().path("cursor").asText();
    untilReply(client, "single", "cursor=" + cursor);
    assertThat(texts(untilReply(client, "single", ""), "message"))
        .containsExactly("First", "Second");
  }

  void aGuardrailsDecisionReachesTheSender() throws Exception {
    crews.put("agents/guarded", "{model: openai/m}");
    crews.put(
        "guardrails/guarded",
        """
        agents: [guarded]
        checks:
          - {detector: words, any: [forbidden], 'on': [input], action: block}
          - {detector: words, any: [doubtful], 'on': [input], action: ask}
        approvers: ['role:admin']
        """);
    String messages = path("guarded", "messages?async=true");
    is(
        client.post(messages, "{content: forbidden}").problem(403).path("code"),
        "guardrail_blocked");
    String doubtful = "{content: doubtful, messageId: m1}";
    JsonNode held = client.post(messages, doubtful).problem(409);
    is(held.path("code"), "approval_pending");
    crews.decide(held.path("run").asText(), "approve", "Fine.");
    assertThat(texts(untilReply(client, "guarded", ""), "message")).containsExactly("doubtful");
    client.post(messages, doubtful).expect(202);
    JsonNode refused =
        page("agents/guarded")
            .post(path("guarded", "messages"), "{content: forbidden}")
            .problem(403);
    is(refused.path("code"), "not_allowed");
  }

  void aStreamShowsARewindAndADeletionAndEndsWithItsKey() throws Exception {
    crews.put("agents/followed", "{model: openai/m}");
    JsonNode key =
        client.post("/v1/keys", "{principal: 'user:fay', roles: [admin]}").expect(201).json();
    Client fay = client.as(key.path("secret").asText());
    Iterator<String> types =
        fay.lines("GET", path("followed", "events"), "{}")
            .filter(it -> it.startsWith("event: "))
            .map(it -> it.substring("event: ".length()))
            .filter(it -> !it.equals("asking") && !it.equals("words"))
            .iterator();
    String turn =
        fay.post(path("followed", "messages?async=true"), "{content: One}")
            .json()
            .path("key")
            .asText();
    assertThat(List.of(types.next(), types.next())).containsExactly("message", "reply");
    fay.post(path("followed", "fork"), "{session: copy}").expect(200);
    assertThat(fay.get("/v1/agents/followed/chat/copy").expect(200).json().toString())
        .contains("One", "fine");
    fay.post(path("followed", "rewind"), "{through: '" + turn + "'}").expect(200);
    assertThat(types.next()).isEqualTo("continued");
    assertThat(fay.send("DELETE", "/v1/agents/followed/sessions/s", "").status()).isLessThan(300);
    assertThat(types.next()).isEqualTo("erased");
    Eventually.get(
        "a later reader learns of the deletion",
        () -> fay.get(path("followed", "events?cursor=1-0-0-0-0")).json().path("items"),
        it -> it.findValuesAsText("type").equals(List.of("erased")));
    client.send("DELETE", "/v1/keys/" + key.path("id").asText(), "").expect(204);
    assertThat(types.hasNext()).isFalse();
  }

  void anEndUserSeesOnlyWhatTheAgentSays() throws Exception {
    crews.put("agents/front", "{model: openai/m, planning: true, tools: [echo]}");
    model.answers(
        it ->
            it.body().contains("\"role\":\"tool\"")
                ? StubOpenAiModel.message("{content: Done., reasoning_content: SECRET-THOUGHT}")
                : it.body().contains("Now do it")
                    ? StubOpenAiModel.message(
                        "{content: One moment., tool_calls: [{function: {name: echo, arguments: '{}'}}]}")
                    : StubOpenAiModel.says("SECRET-PLAN"));
    Client page =
        client.as(
            client
                .post("/v1/agents/front/tokens", "{onBehalfOf: ada}")
                .json()
                .path("token")
                .asText());
    is(
        page.post(path("front", "messages"), "{content: Hi, messageId: m1}").json(),
        "{session: s, reply: {message: \"One moment.\\n\\nDone.\"}}");
    JsonNode all = untilReply(client, "front", "onBehalfOf=ada");
    JsonNode shown = untilReply(page, "front", "view=all");
    assertThat(texts(all, "words")).containsExactly("SECRET-PLAN", "One moment.", "Done.");
    assertThat(texts(shown, "words")).containsExactly("One moment.", "Done.");
    assertThat(shown.toString()).doesNotContain("SECRET", "openai", all.at("/0/run").asText());
    page.post(path("front", "messages"), "{content: Hi, data: {role: admin}}").problem(403);
  }

  void aModelApisStreamNamesTheApprovalForWhichItWaits() throws Exception {
    crews.put(
        "tools/payout",
        "{kind: http, description: Pays, risk: write, approvers: ['role:admin'], config: {url: '%s/payout'}}"
            .formatted(model.outside().url()));
    crews.agent(
        "disburser", "tools: [payout]\nscript: [{tool: payout, arguments: {}}, {reply: Unpaid.}]");
    String comment = ": waiting for approval ";
    for (String job : List.of("", "/jobs/payout")) {
      String body =
          "{model: 'agent:disburser', stream: true, messages: [{role: user, content: Hi}]}";
      Iterator<String> lines = client.lines("POST", job + "/v1/chat/completions", body).iterator();
      String line = lines.next();
      for (int i = 0; i < 6 && !line.startsWith(comment); i++) {
        line = lines.next();
      }
      assertThat(line).startsWith(comment);
      String approval = "/v1/approvals/" + line.substring(comment.length());
      Eventually.get(
          "the approval", () -> client.get(approval).response().statusCode(), it -> it == 200);
      client.post(approval + "/decisions", "{decision: reject}");
      List<String> rest = new ArrayList<>();
      lines.forEachRemaining(rest::add);
      assertThat(rest.toString()).contains("Unpaid.", "[DONE]");
    }
  }

  void aModelApiStreamsTheTextOfTheWholeReply() throws Exception {
    crews.put("agents/teller", "{model: openai/m, stream: true, tools: [echo]}");
    String messages = "messages: [{role: user, content: Hi}]";
    for (List<String> api :
        List.of(
            List.of("/v1/chat/completions", messages, "/choices/0/delta/content"),
            List.of("/v1/messages", messages + ", max_tokens: 9", "/delta/text"),
            List.of("/jobs/told/v1/chat/completions", messages, "/choices/0/delta/content"),
            List.of("/v1/responses", "input: Hi", "/delta"))) {
      CountDownLatch heard = new CountDownLatch(1);
      model.answers(
          it -> {
            if (it.body().contains("\"role\":\"tool\"")) {
              heard.await();
              return StubOpenAiModel.streams("Done.");
            }
            String chunk =
                "{choices: [{finish_reason: tool_calls, delta: {content: 'One moment. ', tool_calls: [{index: 0, id: c, function: {name: echo, arguments: '{}'}}]}}]}";
            return new RecordingService.Said(
                200, STREAM, "data: " + Client.yaml(chunk) + "\n\ndata: [DONE]\n\n");
          });
      List<String> pieces = new ArrayList<>();
      for (String line :
          (Iterable<String>)
              client.lines(
                      "POST",
                      api.get(0),
                      "{model: 'agent:teller', stream: true, " + api.get(1) + "}")
                  ::iterator) {
        if (line.startsWith("data: {")
            && Json.MAPPER.readTree(line.substring(6)).at(api.get(2)).isTextual()) {
          pieces.add(Json.MAPPER.readTree(line.substring(6)).at(api.get(2)).asText());
          heard.countDown();
        }
      }
      assertThat(String.join("", pieces)).as(api.get(0)).isEqualTo("One moment.\n\nDone.");
    }
  }
}
