package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.runtime.storage.Sql;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * People, services and end users use the same names for sessions, jobs and memories on one gateway.
 */
class ContentOwnersJourney {

  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway("");

  private static final String AGENT = "/v1/agents/clerk";
  private static final String CHAT = AGENT + "/sessions/chat";
  private static final String LOG = AGENT + "/sessions/log";
  private static final String RELAY = "/v1/agents/relay/sessions/s";

  private final Client admin = GATEWAY.client();
  private final Client ann = admin.keyFor("user:ann", "");
  private final Client bob = admin.keyFor("user:bob", "");
  private final Client lea = admin.keyFor("user:lea", "");
  private final Client shop = admin.keyFor("service:blue/shop", "");

  ContentOwnersJourney() throws Exception {}

  @Test
  void contentStaysWithItsOwnerBeforeAndAfterSeparation() throws Exception {
    admin
        .put(
            AGENT,
            "{model: scripted/x, memory: [person], record: person, script: [{reply: noted}]}")
        .expect(201);
    admin
        .put(
            "/v1/agents/scribe",
            "{model: scripted/x, memory: [agent], record: agent, script: [{reply: noted}]}")
        .expect(201);
    admin.deploy(
        "ask",
        "do: [{a: {call: agent, with: {agent: clerk, session: case, message: '${ .text }'}}}]");
    admin.deploy(
        "sign", "do: [{a: {call: approval, with: {title: '${ .text }', approvers: '${ .to }'}}}]");
    callersNeverShareASession();
    definitionsReachOnlyTheSessionOfTheRunsOwner();
    endUsersAreKeptApartAndCanBeDeleted();
    ann.put("/jobs/old", "{}").expect(200);
    rowsOfAnEarlierVersionGetTheirOwners();

    admin.put("/v1/teams/red", "{members: ['user:ann'], leads: ['user:lea']}").expect(201);
    admin.put("/v1/teams/blue", "{members: ['user:bob']}").expect(201);
    for (String it :
        List.of(
            "agent/clerk",
            "agent/relay",
            "agent/scribe",
            "workflow/journey/ask",
            "workflow/journey/sign")) {
      admin.put("/v1/owners/" + it, "{shared: true}").expect(200);
    }
    admin.put("/v1/access-settings", "{separation: teams}").expect(200);
    Eventually.get("separation", () -> bob.get(CHAT + "?owner=user:ann").status(), it -> it == 404);
    sessionsContinueForTheirOwnersOnly();
    say(lea, RELAY, "alder");
    assertThat(read(lea, LOG)).contains("alder").doesNotContain("birch", "cedar");
    runsAreReadByTheirOwnersAndListedForLeads();
    jobsOfDifferentOwnersMayShareAName();
    aSharedMemoryScopeHasACopyForEachOwner();
    anApproverSeesOnlyTheRequest();
  }

  private void callersNeverShareASession() throws Exception {
    say(ann, CHAT, "oak");
    say(bob, CHAT, "elm");
    assertThat(read(ann, CHAT)).contains("oak").doesNotContain("elm");
    assertThat(read(bob, CHAT)).contains("elm").doesNotContain("oak");
    assertThat(read(lea, CHAT)).as("a reader without a session of this name").contains("oak");
    assertThat(read(admin, CHAT + "?owner=user:bob")).contains("elm");
  }

  private void definitionsReachOnlyTheSessionOfTheRunsOwner() throws Exception {
    admin.deploy(
        "join",
        "do: [{a: {call: agent, with: {agent: clerk, session: '${ .name }', message: '${ .text }'}}}]");
    ann.completed(ann.start("join", "input: {name: chat, text: rowan}"));
    bob.completed(bob.start("join", "input: {name: chat, text: hazel}"));
    assertThat(read(ann, CHAT)).contains("oak", "rowan").doesNotContain("hazel");
    assertThat(read(bob, CHAT)).contains("elm", "hazel").doesNotContain("oak");

    ann.completed(ann.start("join", "input: {name: board, text: rowan}"));
    bob.completed(bob.start("join", "input: {name: board, text: hazel}"));
    assertThat(read(ann, AGENT + "/sessions/board"))
        .as("a session that only workflows use")
        .contains("rowan", "hazel");

    admin
        .put(
            "/v1/agents/relay",
            "{model: scripted/x, messages: [clerk], messageSessions: {clerk: log}, script: [{tool: message.tell, arguments: {to: clerk, message: '{{message}}'}}, {tool: message.ask, arguments: {to: clerk, message: again}}, {reply: told}]}")
        .expect(201);
    say(ann, RELAY, "birch");
    say(bob, RELAY, "cedar");
    say(ann, RELAY, "maple");
    assertThat(read(ann, LOG)).contains("birch", "maple").doesNotContain("cedar");
    assertThat(read(bob, LOG)).contains("cedar", "again").doesNotContain("birch");
  }

  private void endUsersAreKeptApartAndCanBeDeleted() throws Exception {
    shop.post(CHAT + "/messages", "{content: fig, onBehalfOf: kim@example.com}").expect(200);
    shop.post(CHAT + "/messages", "{content: yew, onBehalfOf: 'Jo: B~'}").expect(200);
    shop.post(
            "/v1/runs?wait=PT30S",
            "{workflow: {namespace: journey, name: ask}, input: {text: ash}, onBehalfOf: kim@example.com}")
        .expect(201);
    shop.post(CHAT + "/messages?onBehalfOf=kim", "{content: fig}").expect(422);
    String kim = "?onBehalfOf=kim@example.com";
    assertThat(read(shop, CHAT + kim)).contains("fig").doesNotContain("yew", "oak");
    assertThat(shop.get(CHAT, "Signalbox-On-Behalf-Of", "Jo: B~").response().body())
        .contains("yew");
    assertThat(awaitText(shop, "/v1/memory/person" + kim, "fig", "ash")).doesNotContain("yew");
    awaitText(shop, AGENT + "/sessions" + kim, "case");
    assertThat(values(shop, AGENT + "/sessions" + kim, "session")).containsExactly("case", "chat");
    assertThat(values(shop, "/v1/memory" + kim, "scope"))
        .containsExactly("person::kim@example.com@service:blue");
    bob.get("/v1/memory/person::kim@example.com@service:blue").expect(403);
    shop.send("DELETE", CHAT + kim, "").expect(204);
    shop.send("DELETE", "/v1/memory/person" + kim, "").expect(200);
    shop.get(CHAT + kim).expect(404);
    assertThat(read(shop, "/v1/memory/person" + kim)).doesNotContain("fig");
  }

  private void rowsOfAnEarlierVersionGetTheirOwners() throws Exception {
    ann.completed(ann.start("ask", "id: early\ninput: {text: fir}"));
    String fork =
        bob.post("/v1/runs/early/fork", "{atSeq: 1}").expect(201).json().path("id").asText();
    bob.completed(fork);
    awaitText(admin, "/v1/runs", fork);
    var _ =
        GATEWAY
            .database()
            .database()
            .callBlocking(
                connection ->
                    Sql.update(connection, "update run_view set owner = null, owner_team = null"));
    JsonNode runs =
        Eventually.get(
            "owners are assigned",
            () -> admin.get("/v1/runs").expect(200).json().path("items"),
            it -> !it.toString().contains("administrators"));
    assertThat(
            runs.valueStream()
                .map(it -> it.path("id").asText() + " " + it.at("/owner/principal").asText()))
        .contains("early user:ann", fork + " user:bob");
  }

  private void sessionsContinueForTheirOwnersOnly() throws Exception {
    say(ann, CHAT, "pine");
    assertThat(read(ann, CHAT + "/export")).contains("oak", "pine");
    lea.get(CHAT).expect(404);
    assertThat(read(lea, CHAT + "/events")).doesNotContain("oak");
    bob.post(CHAT + "/fork?owner=user:ann", "{session: copy}").expect(404);
    admin.post(CHAT + "/fork?owner=user:ann", "{session: copy}").expect(403);
    ann.post(CHAT + "/fork", "{session: copy}").expect(200);
    assertThat(read(admin, AGENT + "/sessions/copy?owner=user:ann")).contains("pine");
    bob.send("DELETE", CHAT + "?owner=user:ann", "").expect(404);
    assertThat(read(bob, AGENT + "/sessions")).contains("user:bob").doesNotContain("user:ann");
    bob.post(
        "/v1/runs?wait=PT30S",
        "{workflow: {namespace: signalbox, name: ask-agent}, input: {agent: clerk, session: 'copy~user:ann', message: larch, data: {}}}");
    assertThat(read(ann, AGENT + "/sessions/copy")).doesNotContain("larch");
  }

  private void runsAreReadByTheirOwnersAndListedForLeads() throws Exception {
    String start =
        "{workflow: {namespace: journey, name: ask}, id: r1, input: {text: teak}, labels: {wood: teak}}";
    ann.post("/v1/runs?wait=PT30S", start).expect(201);
    bob.post("/v1/runs", start).expect(409);
    bob.post("/v1/runs?wait=PT30S", start.replace("r1", "r2").replace("teak", "lime")).expect(201);
    assertThat(read(bob, AGENT + "/sessions/case")).contains("lime").doesNotContain("teak");
    for (String part : List.of("", "/history", "/trace", "/diagnosis", "/recording", "/words")) {
      bob.get("/v1/runs/r1" + part).expect(404);
      lea.get("/v1/runs/r1" + part).expect(404);
      admin.get("/v1/runs/r1" + part).expect(200);
    }
    bob.post("/v1/runs/r1/cancel", "{}").expect(404);
    admin.post("/v1/runs/r1/fork", "{}").expect(403);
    assertThat(awaitText(lea, "/v1/runs", "r1")).doesNotContain("teak", "r2");
    assertThat(values(ann, "/v1/runs?q=teak", "id")).containsExactly("r1");
    assertThat(values(lea, "/v1/runs?q=teak", "id")).isEmpty();
    assertThat(values(lea, "/v1/runs?label=wood=teak", "id")).isEmpty();
    assertThat(read(bob, "/v1/changes?after=0-0")).doesNotContain("\"r1\"");
    bob.get("/v1/summary").expect(200);
    bob.get("/v1/mailboxes").expect(200);
    bob.get("/v1/blobs/" + "0".repeat(64)).expect(404);
  }

  private void jobsOfDifferentOwnersMayShareAName() throws Exception {
    assertThat(ann.put("/jobs/old", "{}").expect(200).json().path("id").asText())
        .isEqualTo("old.job");
    bob.put("/jobs/old", "{task: beech}").expect(200);
    assertThat(read(bob, "/v1/runs/old.job")).contains("beech");
    assertThat(read(admin, "/jobs/old?owner=user:bob")).contains("beech");
    ann.get("/jobs/old?owner=user:bob").expect(404);
    shop.put("/jobs/old", "{onBehalfOf: kim}").expect(200);
    shop.put("/jobs/old", "{onBehalfOf: jo}").expect(409);
    assertThat(shop.get("/jobs/old").json().at("/owner/endUser").asText()).isEqualTo("kim");
  }

  private void aSharedMemoryScopeHasACopyForEachOwner() throws Exception {
    say(ann, "/v1/agents/scribe/sessions/s", "cedar");
    say(shop, "/v1/agents/scribe/sessions/s", "maple");
    assertThat(awaitText(ann, "/v1/memory/agent:scribe", "cedar")).doesNotContain("maple");
    awaitText(bob, "/v1/memory/agent:scribe~service:blue", "maple");
    bob.send("DELETE", "/v1/memory/agent:scribe~service:blue", "").expect(403);
    lea.get("/v1/memory/agent:scribe~user:ann").expect(404);
    lea.get("/v1/memory/person:ann").expect(404);
    assertThat(read(bob, "/v1/memory")).doesNotContain("ann");
  }

  private void anApproverSeesOnlyTheRequest() throws Exception {
    Client approver = admin.keyFor("user:pat", "approver");
    ann.start("sign", "id: s1\ninput: {text: birch, to: ['role:approver']}");
    ann.start("sign", "id: s2\ninput: {text: alder, to: []}");
    awaitText(ann, "/v1/approvals", "birch", "alder");
    assertThat(read(approver, "/v1/approvals")).contains("birch").doesNotContain("alder");
    assertThat(read(lea, "/v1/approvals")).contains("alder").doesNotContain("birch");
    assertThat(read(admin, "/v1/approvals")).contains("s1").doesNotContain("birch");
    assertThat(values(bob, "/v1/approvals", "id")).isEmpty();
    String path = "/v1/approvals/" + values(approver, "/v1/approvals", "id").getFirst();
    assertThat(read(approver, path)).contains("birch");
    bob.get(path).expect(404);
    bob.post(path + "/decisions", "{decision: approve}").expect(404);
    approver.get("/v1/runs/s1").expect(404);
    approver.post(path + "/decisions", "{decision: approve}").expect(200);
  }

  private static void say(Client client, String session, String text) throws Exception {
    client.post(session + "/messages", "{content: " + text + "}").expect(200);
  }

  private static String read(Client client, String path) throws Exception {
    return client.get(path).expect(200).response().body();
  }

  private static String awaitText(Client client, String path, String... parts) throws Exception {
    return Eventually.get(
        path, () -> read(client, path), it -> Stream.of(parts).allMatch(it::contains));
  }

  private static List<String> values(Client client, String path, String field) throws Exception {
    return client
        .get(path)
        .expect(200)
        .json()
        .path("items")
        .valueStream()
        .map(it -> it.path(field).asText())
        .toList();
  }
}
