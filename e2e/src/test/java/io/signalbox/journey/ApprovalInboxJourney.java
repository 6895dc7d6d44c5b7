package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The order, counts, search and history of an approver's own list. */
class ApprovalInboxJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway("");

  private final Client admin = GATEWAY.client();

  @Test
  void theInboxIsOrderedPagedCountedAndSearched() throws Exception {
    Client olga = admin.keyFor("user:olga", "officer");
    String ask =
        "do: [{ask: {call: approval, with: {title: '${ .title }', details: {note: '${ .note }'}, onReject: fail, %s}}}]";
    admin.deploy("plain", ask.formatted("approvers: ['role:officer']"));
    admin.deploy("urgent", ask.formatted("approvers: ['role:officer'], expires: PT1H"));
    admin.deploy("barred", ask.formatted("approvers: ['role:officer'], neverBy: ['user:olga']"));
    List<String> ids = new ArrayList<>();
    for (String title : List.of("a", "b", "c", "d", "e")) {
      String note = title.equals("e") ? "100% Zürich" : "Bern";
      ids.add(
          admin.approvalOf(
              admin.start("plain", "input: {title: %s, note: '%s'}".formatted(title, note))));
    }
    admin.approvalOf(admin.start("barred", "input: {title: hidden, note: Zürich}"));
    admin.approvalOf(admin.start("urgent", "input: {title: soon, note: Bern}"));

    JsonNode first = await(olga, "mine=true&count=true&limit=3", "soon", "a", "b");
    assertThat(first.path("total").asInt()).isEqualTo(6);
    assertThat(first.path("totalIsExact").asBoolean()).isTrue();
    // The cursor still leads on after its own request was decided.
    decide(olga, ids.get(3), "reject");
    decide(olga, ids.get(1), "approve");
    JsonNode last =
        await(olga, "mine=true&limit=2&cursor=" + first.path("nextCursor").asText(), "c", "e");
    assertThat(last.has("nextCursor") || last.has("total")).isFalse();

    assertThat(
            await(olga, "mine=true&count=true&limit=1&q=Z%C3%9CRICH+0%25", "e")
                .path("total")
                .asInt())
        .isOne();
    await(olga, "mine=true&q=bern+z%C3%BCrich");
    await(olga, "mine=true&q=note");

    JsonNode latest = await(olga, "decidedByMe=true&limit=1", "b");
    JsonNode earlier =
        await(olga, "decidedByMe=true&q=bern&cursor=" + latest.path("nextCursor").asText(), "d");
    assertThat(earlier.at("/items/0/myVote/decision").asText()).isEqualTo("reject");
    await(admin.keyFor("user:otto", "officer"), "decidedByMe=true");

    for (String query :
        List.of(
            "q=a",
            "count=true",
            "mine=true&decidedByMe=true",
            "decidedByMe=true&status=open",
            "mine=true&q=" + "x".repeat(201))) {
      olga.get("/v1/approvals?" + query).problem(422);
    }
  }

  @Test
  void aVoteStaysInTheHistoryWhenTheCallAsksAgain() throws Exception {
    admin
        .put(
            "/v1/tools/pay",
            "{kind: http, description: Pays, risk: write, approvers: ['role:risk', 'role:finance'], config: {method: post, url: 'https://shop.example/pay'}}")
        .expect(201);
    admin
        .put(
            "/v1/policies/pay",
            "rules: [{effect: ask, tools: [pay], approvers: ['role:risk', 'role:chief']}]")
        .expect(201);
    Client rita = admin.keyFor("user:rita", "risk");
    String id =
        admin
            .post("/v1/tools/pay/call", "{arguments: {}}")
            .expect(202)
            .json()
            .path("approvalId")
            .asText();
    decide(rita, id, "approve");

    // On a busy node, the vote and the second request are in different batches.
    JsonNode item =
        Eventually.get(
            "the second request",
            () -> await(rita, "decidedByMe=true", "Call pay").at("/items/0"),
            it -> it.path("request").asInt() == 2);
    assertThat(item.path("decisions")).isEmpty();
    assertThat(item.at("/myVote/decision").asText()).isEqualTo("approve");
  }

  @Test
  void anApproverIsWarnedOnlyOfAKeyThatWasValidWhenTheRunBegan() throws Exception {
    admin.deploy(
        "sign",
        "do: [{ask: {call: approval, with: {title: Sign, approvers: ['role:signer'], onReject: fail}}}]");
    Client sam = admin.keyFor("user:sam", "signer");
    revoke(issue());
    JsonNode used = issue();
    String path =
        "/v1/approvals/"
            + admin.approvalOf(admin.as(used.path("secret").asText()).start("sign", ""));
    await(sam, "mine=true", "Sign");
    revoke(issue());
    assertThat(sam.get(path).expect(200).json().has("requesterKeyRevokedAt")).isFalse();

    revoke(used);
    assertThat(sam.get(path).expect(200).json().has("requesterKeyRevokedAt")).isTrue();
    assertThat(
            admin
                .keyFor("user:kim", "member")
                .get(path)
                .expect(200)
                .json()
                .has("requesterKeyRevokedAt"))
        .isFalse();
  }

  @Test
  void anApproverListsAndRevokesOnlyTheGrantsThatItHasGiven() throws Exception {
    try (RecordingService model =
        RecordingService.open().on("/v1", _ -> StubOpenAiModel.calls("push", "{to: main}"))) {
      admin
          .put("/v1/providers/coder", "{kind: openai, baseUrl: '%s/v1'}".formatted(model.url()))
          .expect(201);
      admin
          .put(
              "/v1/policies/push",
              "rules: [{effect: ask, localTools: [push], approvers: ['role:keeper']}]")
          .expect(201);
      admin
          .put("/v1/grants/other", "{tool: t, arguments: {}, until: '2099-01-01T00:00:00Z'}")
          .expect(201);
      Client kay = admin.keyFor("user:kay", "keeper");
      var reply =
          new FutureTask<>(
              () ->
                  admin.post(
                      "/v1/chat/completions",
                      "{model: coder/m, messages: [{role: user, content: Go}]}"));
      Thread.startVirtualThread(reply);
      String id =
          Eventually.get(
              "the call is held",
              () -> kay.get("/v1/approvals?mine=true").json().at("/items/0/id").asText(),
              it -> !it.isEmpty());
      kay.post("/v1/approvals/" + id + "/decisions", "{decision: approve, repeats: true}")
          .expect(200);
      reply.get().expect(200);

      JsonNode own = kay.get("/v1/me/grants?limit=1").expect(200).json();
      assertThat(own.findValuesAsText("tool")).containsExactly("repeat:push");
      assertThat(own.has("nextCursor")).isFalse();
      String name = own.at("/items/0/name").asText();
      admin.keyFor("user:ken", "keeper").send("DELETE", "/v1/me/grants/" + name, "").problem(404);
      kay.send("DELETE", "/v1/me/grants/other", "").problem(404);
      kay.send("DELETE", "/v1/me/grants/" + name, "").expect(204);
      assertThat(admin.get("/v1/grants").json().findValuesAsText("name")).containsExactly("other");
    }
  }

  @Test
  void oneApprovalAddsAFolderToItsOwnThread() throws Exception {
    String edit = "{file_path: /home/ada/billing/a.txt}";
    try (RecordingService model =
        RecordingService.open().on("/v1", _ -> StubOpenAiModel.calls("Edit", edit))) {
      admin.put("/v1/providers/editor", "{kind: openai, baseUrl: '%s/v1'}".formatted(model.url()));
      String rule =
          "{effect: ask, localTools: [Edit], when: edit.outside, approvers: ['role:owner']}";
      admin.put("/v1/policies/outside", "rules: [%s]".formatted(rule)).expect(201);
      Client kai = admin.keyFor("user:kai", "owner");

      FutureTask<Client.Reply> first = askInThread("one", "Go");
      String id = awaitApproval(kai, "");
      String decisions = "/v1/approvals/" + id + "/decisions";
      assertThat(
              kai.post(decisions, "{decision: approve, folder: /home/ada}").problem(422).toString())
          .contains("these: /home/ada/billing");
      kai.post(decisions, "{decision: reject, folder: /home/ada/billing}").problem(422);
      JsonNode decided =
          kai.post(decisions, "{decision: approve, folder: /home/ada/billing/}").expect(200).json();
      assertThat(decided.path("decisions").toString()).contains("folder /home/ada/billing ");
      assertThat(kai.get("/v1/me/grants").json().toString()).contains("folder /home/ada/billing ");
      assertThat(first.get().json().toString()).contains("a.txt");
      assertThat(askInThread("one", "Go on").get().json().toString()).contains("a.txt");

      FutureTask<Client.Reply> other = askInThread("two", "Go");
      kai.post(decisions.replace(id, awaitApproval(kai, id)), "{decision: reject}").expect(200);
      assertThat(other.get().json().toString()).doesNotContain("a.txt");
      String grant = kai.get("/v1/me/grants").json().at("/items/0/name").asText();
      kai.send("DELETE", "/v1/me/grants/" + grant, "").expect(204);
    }
  }

  private FutureTask<Client.Reply> askInThread(String thread, String text) throws Exception {
    String body =
        Client.yaml(
                "{model: editor/m, messages: [{role: system, content: 'Working directory: /home/ada/shop'}, {role: user, content: %s}]}"
                    .formatted(text))
            .toString();
    String[] headers = {"Content-Type", "application/json", "Signalbox-Thread", thread};
    var reply = new FutureTask<>(() -> admin.send("POST", "/v1/chat/completions", body, headers));
    Thread.startVirtualThread(reply);
    return reply;
  }

  private static String awaitApproval(Client approver, String earlier) throws Exception {
    String open = "/v1/approvals?mine=true&status=open";
    return Eventually.get(
        "the call is held",
        () -> approver.get(open).json().at("/items/0/id").asText(),
        it -> !it.isEmpty() && !it.equals(earlier));
  }

  private JsonNode issue() throws Exception {
    return admin.post("/v1/keys", "{principal: 'user:kim', roles: [member]}").expect(201).json();
  }

  private void revoke(JsonNode key) throws Exception {
    admin.send("DELETE", "/v1/keys/" + key.path("id").asText(), "").expect(204);
  }

  private static void decide(Client by, String id, String decision) throws Exception {
    by.post("/v1/approvals/" + id + "/decisions", "{decision: " + decision + "}").expect(200);
  }

  private static JsonNode await(Client by, String query, String... titles) throws Exception {
    return Eventually.get(
        query + " lists " + List.of(titles),
        () -> by.get("/v1/approvals?" + query).expect(200).json(),
        it ->
            it.path("items")
                .valueStream()
                .map(item -> item.path("title").asText())
                .toList()
                .equals(List.of(titles)));
  }
}
