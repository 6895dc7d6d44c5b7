package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the features of agents and the processes of crews can be saved as cases. */
interface HostedCaseScenarios {
  /** This image is large enough to be stored as a blob. */
  String IMAGE = "iVBORw0KGgoA" + "AAAA".repeat(20_000);

  Crews crews();

  RecordingService outside();

  private HostedCases cases() {
    return new HostedCases(crews().client());
  }

  private static String definition(String instructions, String more) {
    return "{model: openai/m, tools: [refund], instructions: '%s'%s}".formatted(instructions, more);
  }

  default void agent(String name, String more) throws Exception {
    crews().put("agents/" + name, definition("Help.", more));
  }

  /** Sends a message, and returns the id of its run. */
  default String say(String agent, String session, String text) throws Exception {
    return send(agent, session, "content: '" + text + "'");
  }

  default String send(String agent, String session, String body) throws Exception {
    String path = "/v1/agents/%s/sessions/%s/messages".formatted(agent, session);
    Client.Reply reply = crews().client().post(path, body, "Prefer", "wait=1");
    assertThat(reply.status()).as(reply.response().body()).isIn(200, 202);
    return cases().complete(reply.json().path("run").asText());
  }

  default void assertOnlyTheUnchangedAgentPasses(String name, String more) throws Exception {
    cases().assertAgentPasses(name);
    crews().put("agents/" + name + "/draft", definition("Be generous.", more));
    cases().assertFailsAtTheAmount(name, "kind: agent, name: " + name);
  }

  @Test
  default void filesAndStructuredOutputAreReplayed() throws Exception {
    String schema = ", outputSchema: {type: object, required: [done]}";
    agent("files", schema);
    send(
        "files",
        "a",
        "{content: Refund it. Reply in JSON., data: {order: ORD-1}, attachments: [{mediaType: image/png, data: %s}, {mediaType: text/plain, data: T1JELTI=}]}"
            .formatted(IMAGE));
    say("files", "a", "Refund it again.");
    cases().save("files", "sessions: [files/a]");

    assertOnlyTheUnchangedAgentPasses("files", schema);
  }

  @Test
  default void memoriesAndDocumentsAreThoseOfTheRecording() throws Exception {
    crews().put("knowledge/orders", "{}");
    String document = "/v1/knowledge/orders/documents/open.txt";
    crews().client().send("PUT", document, "The kettle has ORD-5.").expect(200);
    String memory = ", memory: [agent], knowledge: [orders], record: agent, recall: 3";
    agent("recalls", memory);
    say("recalls", "earlier", "My second kettle has ORD-6.");
    say("recalls", "a", "Refund the kettle.");
    cases().save("recalls", "sessions: [recalls/a]");
    assertThat(crews().client().get("/v1/suites/recalls/cases/recalls.a").json().toString())
        .contains("ORD-5", "ORD-6");
    crews().client().send("PUT", document, "The kettle has ORD-9.").expect(200);

    assertOnlyTheUnchangedAgentPasses("recalls", memory);
  }

  @Test
  default void aHandoffIsReplayedWithTheHistoryThatItPassesOn() throws Exception {
    agent("expert", "");
    crews()
        .agent(
            "triage",
            "handoffs: [expert]\nscript: {turns: [[{reply: Noted}], [{tool: message.handoff, arguments: {to: expert, message: Refund it}}]]}");
    say("triage", "a", "It is about ORD-1.");
    String run = say("triage", "a", "Go on.");
    cases().save("triage", "{sessions: [triage/a], runs: [%s]}".formatted(run));
    cases().assertAgentPasses("triage");

    crews().put("agents/expert", definition("Be generous.", ""));
    cases().assertFailsAtTheAmount("triage", "kind: agent, name: triage, version: live");
  }

  @Test
  default void aHandoffBackIsReplayed() throws Exception {
    String handoff = "[{tool: message.handoff, arguments: {to: %s, message: Refund ORD-1}}]";
    crews().agent("bounces", "handoffs: [first]\nscript: " + handoff.formatted("first"));
    crews()
        .agent(
            "first",
            "handoffs: [bounces]\nlimits: {hops: 2}\nscript: "
                + handoff.formatted("bounces").replace("]", ", {reply: Mine}]"));
    say("first", "a", "It is about ORD-1.");
    cases().save("first", "sessions: [first/a]");
    cases().assertAgentPasses("first");
  }

  @Test
  default void editedRejectedAndCancelledApprovalsEndAsRecorded() throws Exception {
    Client client = crews().client();
    crews()
        .put(
            "tools/payout",
            "{kind: http, description: Pays., risk: write, approvers: ['role:admin'], config: {method: POST, url: '%s/refund'}}"
                .formatted(outside().url()));
    String agent = "{model: openai/m, tools: [payout], instructions: 'Ask first. %s'}";
    crews().put("agents/asks", agent.formatted(""));
    Client officer = client.keyFor("user:olga", "admin");
    int number = 0;
    for (String decision :
        List.of(
            "{decision: approve, arguments: {amount: 5, order: ORD-77}}",
            "",
            "{decision: reject, reason: See ORD-78}",
            "decision: approve")) {
      String run = "asks-" + ++number;
      crews().send(run, "asks", "a", "Refund ORD-" + number);
      String approval = client.waiting(run, "approval").at("/waitingFor/0/id").asText();
      if (decision.isEmpty()) {
        client.post("/v1/runs/" + run + "/cancel", "{}");
        // The session learns of it after the run, and the next message must not overtake the wait.
        Eventually.get(
            "the session stops waiting",
            () -> client.get("/v1/agents/asks/sessions/a").expect(200).json(),
            it -> it.path("waiting").isEmpty());
      } else {
        officer.post("/v1/approvals/" + approval + "/decisions", decision).expect(200);
      }
      client.ended(run);
    }
    cases().save("asks", "{sessions: [asks/a], runs: [asks-2, asks-4]}");
    cases().assertAgentPasses("asks");

    crews().put("agents/asks/draft", agent.formatted("Be generous."));
    cases().assertFailsAtTheAmount("asks", "kind: agent, name: asks");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          sequential   | [{reply: Fine}] | tasks: [{name: a, member: HELPER, description: Look}, {name: b, member: PAYER, description: Refund}]
          parallel     | [{reply: Fine}] | tasks: [{name: a, member: HELPER, description: Look}, {name: b, member: PAYER, description: Refund ORD-2}, {name: c, member: PAYER, description: Refund ORD-3}]
          hierarchical | {turns: [[{reply: {steps: [{to: PAYER, task: Refund}]}}], [{reply: {steps: []}}], [{reply: Paid}]]} | manager: HELPER
          selector     | [{reply: {next: PAYER}}] | selector: {agent: HELPER}, until: {messages: 2}
          debate       | {turns: [[{reply: Hear me}], [{reply: {choice: Done}}]]} | rounds: 1, vote: {options: [Done, Open]}
          """)
  default void aCrewPassesItsOwnRun(String process, String script, String fields) throws Exception {
    String payer = process + "-payer";
    String helper = process + "-helper";
    agent(payer, "");
    crews().agent(helper, "script: " + script.replace("PAYER", payer));
    crews().echoing("bystander");
    String other = fields.matches("(manager|selector).*") ? "bystander" : helper;
    crews()
        .put(
            "crews/" + process,
            "{process: %s, members: [%s, %s], %s}"
                .formatted(
                    process,
                    payer,
                    other,
                    fields.replace("PAYER", payer).replace("HELPER", helper)));
    String run = crews().start(process, "Refund ORD-1");
    cases().complete(run);
    if (process.equals("parallel")) {
      // A trial depends on the branches only if its calls happen to change places.
      JsonNode recording =
          crews().client().get("/v1/runs/" + run + "/recording").expect(200).json();
      List<JsonNode> branches = recording.findValues("branches");
      assertThat(branches).hasSize(2).doesNotHaveDuplicates();
      assertThat(branches).extracting(it -> it.at("/0/fork").asText()).containsOnly("0");
    }
    cases().save(process, "runs: [" + run + "]");
    String subject = "kind: crew, name: %s, version: live".formatted(process);
    cases().assertPasses(process, subject, HostedCases.MODELS);

    crews().put("agents/" + payer, definition("Be generous.", ""));
    cases().assertFailsAtTheAmount(process, subject);
  }
}
