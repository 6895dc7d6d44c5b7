package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.RecordingService.Said;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks that an action that needs approval runs only after the right person approves, and runs
 * once.
 */
@Tag("smoke")
class ApprovalJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway();

  private final Client admin = GATEWAY.client();

  private static String decisions(String approval) {
    return "/v1/approvals/" + approval + "/decisions";
  }

  private static String approval(JsonNode run) {
    return run.at("/waitingFor/0/id").asText();
  }

  @Test
  void onlyAnApproverWhoIsNotTheRequesterDecidesAndOnlyOnce() throws Exception {
    Client requester = admin.keyFor("user:rita", "officer");
    Client stranger = admin.keyFor("user:stan", "clerk");
    Client officer = admin.keyFor("user:olga", "officer");
    admin.deploy(
        "signed",
        "do: [{sign: {call: approval, with: {title: Sign this, approvers: ['role:officer']}}}]");
    String run = requester.start("signed", "");
    String id = approval(requester.waiting(run, "approval"));
    requester.post(decisions(id), "{decision: approve}").problem(403);
    stranger.post(decisions(id), "{decision: approve}").problem(403);
    officer.post(decisions(id), "{decision: perhaps}").problem(422);
    Eventually.get(
        "the list of open approvals has it",
        () -> officer.get("/v1/approvals?status=open").expect(200).json(),
        page -> page.path("items").findValuesAsText("id").contains(id));
    JsonNode decided =
        officer.post(decisions(id), "{decision: approve, reason: fine}").expect(200).json();
    assertThat(decided.path("status").asText()).isEqualTo("approved");
    JsonNode output = requester.completed(run).path("output");
    assertThat(output.path("decision").asText()).isEqualTo("approve");
    assertThat(output.path("by").asText()).isEqualTo("user:olga");
    officer.post(decisions(id), "{decision: reject}").problem(409);
    officer.post(decisions(id + "0"), "{decision: reject}").problem(404);
    String about = "approval:" + id;
    AuditLogReader.audited(GATEWAY.database(), about, "user:rita", "approval-four-eyes");
    AuditLogReader.audited(GATEWAY.database(), about, "user:stan", "approval-approvers");
    AuditLogReader.audited(GATEWAY.database(), about, "user:olga", "approval-409");
    AuditLogReader.audited(GATEWAY.database(), about + "0", "user:olga", "approval-404");
  }

  @Test
  void aToolThatNeedsApprovalTakesEffectOnceAfterItIsApproved() throws Exception {
    try (RecordingService outside =
        RecordingService.open().on("/delete", _ -> Said.json(200, "{\"deleted\":3}"))) {
      tool("cleaner", outside);
      Client caller = admin.keyFor("user:cole", "clerk");
      Client officer = admin.keyFor("user:otto", "officer");
      JsonNode held =
          caller.post("/v1/tools/cleaner/call", "{arguments: {files: 3}}").expect(202).json();
      String id = held.path("approvalId").asText();
      assertThat(outside.received("/delete")).isEmpty();
      caller.post(decisions(id), "{decision: approve}").problem(403);
      officer.post(decisions(id), "{decision: approve}").expect(200);
      JsonNode run = admin.completed(held.path("run").asText());
      assertThat(run.toString()).contains("\"deleted\":3");
      assertThat(outside.received("/delete")).hasSize(1);
      assertThat(outside.received("/delete").getFirst().body()).isEqualTo("{\"files\":3}");
      officer.post(decisions(id), "{decision: approve}").problem(409);
      assertThat(outside.received("/delete")).hasSize(1);
    }
  }

  @Test
  void aToolThatWasNotApprovedHasNoEffect() throws Exception {
    try (RecordingService outside =
        RecordingService.open().on("/delete", _ -> Said.json(200, "{}"))) {
      tool("shredder", outside);
      Client officer = admin.keyFor("user:ossi", "officer");
      JsonNode held = admin.post("/v1/tools/shredder/call", "{arguments: {}}").expect(202).json();
      officer
          .post(decisions(held.path("approvalId").asText()), "{decision: reject, reason: too much}")
          .expect(200);
      JsonNode run = admin.ended(held.path("run").asText());
      assertThat(run.path("status").asText()).isEqualTo("faulted");
      assertThat(run.at("/error/status").asInt()).isEqualTo(403);
      assertThat(outside.received("/delete")).isEmpty();
    }
  }

  @Test
  void aSuccessorFindsTheRequestInTheInboxAndDecidesIt() throws Exception {
    try (RecordingService outside =
        RecordingService.open().on("/delete", _ -> Said.json(200, "{}"))) {
      tool("sweeper", outside);
      Client leaver = admin.keyFor("user:lea", "officer");
      Client successor = admin.keyFor("user:sue", "clerk");
      JsonNode held = admin.post("/v1/tools/sweeper/call", "{arguments: {}}").expect(202).json();
      String id = held.path("approvalId").asText();
      awaitInInbox(leaver, id);
      admin.put(
          "/v1/tools/sweeper",
          "{kind: http, description: Deletes files, risk: destructive, approvers: ['user:sue'], config: {method: post, url: '%s/delete'}}"
              .formatted(outside.url()));

      awaitInInbox(successor, id);
      leaver.post(decisions(id), "{decision: approve}").problem(403);
      successor.post(decisions(id), "{decision: approve}").expect(200);
      admin.completed(held.path("run").asText());
      assertThat(outside.received("/delete")).hasSize(1);
    }
  }

  @Test
  void aRunBehindAnotherRunsApprovalNamesItInItsDiagnosis() throws Exception {
    try (RecordingService outside = RecordingService.open()) {
      tool("eraser", outside);
      admin
          .put(
              "/v1/agents/desk",
              "{model: scripted/x, tools: [eraser], script: [{tool: eraser, arguments: {}}, {reply: Done.}]}")
          .expect(201);
      admin.deploy(
          "shared",
          "do: [{ask: {call: agent, with: {agent: desk, message: Erase., session: one}}}]");
      String first = admin.start("shared", "");
      String id = approval(admin.waiting(first, "approval"));
      String second = admin.start("shared", "");

      Eventually.get(
          "the diagnosis names the approval",
          () -> admin.get("/v1/runs/" + second + "/diagnosis").expect(200).json(),
          it -> it.at("/causes/0/why").asText().endsWith("which waits for approval " + id));
      assertThat(admin.get("/v1/runs/" + first + "/diagnosis").expect(200).json().toString())
          .doesNotContain("is busy");
    }
  }

  private static void awaitInInbox(Client approver, String id) throws Exception {
    Eventually.get(
        "the inbox has the request",
        () -> approver.get("/v1/approvals?mine=true").expect(200).json(),
        page -> page.path("items").findValuesAsText("id").contains(id));
  }

  private void tool(String name, RecordingService outside) throws Exception {
    admin
        .put(
            "/v1/tools/" + name,
            """
            kind: http
            description: Deletes files
            risk: destructive
            approvers: ['role:officer']
            config: {method: post, url: '%s/delete'}
            """
                .formatted(outside.url()))
        .expect(201);
  }
}
