package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;

/**
 * Checks the compensations and tasks of format 13, in its dump and on a database of release 0.7.
 */
record Format13Scenarios(Client client, StubOpenAiModel model) {
  private static final String UPGRADE = "/v1/cluster/upgrade";

  /** Completes the work that {@code e2e/record-release} has left. */
  void continueRecordedWork() throws Exception {
    theWriteInFlightIsUndoneOnceItIsResolved();
    theFailedCompensationIsContinued();
    theTasksRunInTheirOrder();
  }

  private void theTasksRunInTheirOrder() throws Exception {
    for (String name : List.of("first", "second")) {
      JsonNode task =
          Eventually.get(
              "a worker gets the task " + name,
              () -> client.post("/v1/task-claims", "{entryPoints: [answer]}").json().path("task"),
              JsonNode::isObject);
      assertThat(task.path("input").asText()).isEqualTo(name);
      client
          .post("/v1/task-leases/" + task.at("/lease/id").asText(), "{report: returned}")
          .expect(200);
    }
  }

  /** Makes a call that needs two requests, and returns the address of its approval. */
  private String askTwice() throws Exception {
    client
        .put(
            "/v1/tools/twice",
            "{kind: http, description: Asks., risk: write, approvers: ['role:first'], config: {method: post, url: '%s/twice'}}"
                .formatted(model.outside().url()))
        .expect(201);
    client
        .put(
            "/v1/policies/twice",
            "rules: [{effect: ask, tools: [twice], approvers: ['role:second']}]")
        .expect(201);
    return "/v1/approvals/"
        + client
            .post("/v1/tools/twice/call", "{arguments: {}}")
            .expect(202)
            .json()
            .path("approvalId")
            .asText();
  }

  private void theWriteInFlightIsUndoneOnceItIsResolved() throws Exception {
    Eventually.get(
        "the lease of the charge ends",
        Duration.ofMinutes(2),
        () -> client.run("interrupted").path("status").asText(),
        "waiting"::equals);
    assertThat(sent("I-1")).isEmpty();
    client
        .post(
            "/v1/runs/interrupted/resolve",
            "{task: /do/0/charge, outcome: succeeded, result: {id: late}, reason: seen}")
        .expect(202);
    // The dump is a copy, and the run was cancelled before its release, so a person must decide.
    String undo =
        Eventually.get(
            "the compensation waits",
            () -> client.run("interrupted").at("/waitingFor/0/task").asText(),
            it -> it.contains("compensate"));
    assertThat(sent("I-1")).isEmpty();
    String retry = "{task: '%s', outcome: retry, reason: unsent}".formatted(undo);
    client.post("/v1/runs/interrupted/resolve", retry).expect(202);
    assertThat(client.ended("interrupted").path("status").asText()).isEqualTo("cancelled");
    assertThat(sent("I-1")).singleElement().asString().contains("late", "70");
    JournalChainReader.isWhole(StoredDataJourney.DATABASE, "interrupted");
  }

  /** The release has made the charge and the refund, and the booking of the refund has failed. */
  private void theFailedCompensationIsContinued() throws Exception {
    client.post("/v1/runs/unfinished/retry", "{}").expect(202);
    assertThat(client.ended("unfinished").at("/compensation/failed")).isEmpty();
    assertThat(sent("U-1")).singleElement().asString().contains("booked", "80");
  }

  /** Checks that the retry of a failed compensation waits until the upgrade is finalized. */
  void finalizeUpgrade() throws Exception {
    model.outside().on("/undo", _ -> RecordingService.Said.json(429, "{}"));
    client
        .put(
            "/v1/tools/undo",
            "{kind: http, description: Undoes., risk: write, config: {method: post, url: '%s/undo', body: arguments}}"
                .formatted(model.outside().url()))
        .expect(201);
    client.deploy(
        "saga",
        """
        do:
          - charge:
              call: tool
              with: {tool: charge, arguments: {order: S-1}}
              metadata: {signalbox: {compensate: [{back: {call: tool, with: {tool: undo, arguments: '${ $compensated.sentArguments }'}}}]}}
          - stop: {raise: {error: {type: 'https://example.com/full', status: 409}}}
        """);
    String run = client.start("saga", "id: saga");
    assertThat(client.ended(run).at("/compensation/failed")).hasSize(1);
    String retry = "/v1/runs/" + run + "/retry";
    assertThat(client.post(retry, "{}").expect(409).json().path("code").asText())
        .isEqualTo("upgrade_not_finalized");
    String asks = "rules: [{effect: ask, tools: [undo], approvers: ['role:admin'], %s}]";
    client.put("/v1/policies/terms", asks.formatted("approval: {quorum: 2}")).problem(409);
    client.put("/v1/policies/terms", asks.formatted("binds: []")).problem(409);
    client.put("/v1/taint-rules/terms", "approval: {quorum: 2}").problem(409);
    client.put("/v1/teams/terms", "notify: [ops]").problem(409);
    client.put("/v1/agents/hasty", "{model: scripted/x, backgroundMessages: true}").problem(409);
    client.put("/v1/taint-rules/lists", "{agents: [hasty], ownLists: true}").problem(409);
    client.put("/v1/crews/stays", "{process: swarm, stayWithMember: true}").problem(409);
    client.deploy("yearly", "schedule: {cron: '0 0 1 1 *'}\ndo: [{a: {set: {b: 1}}}]");
    String pause = "/v1/schedules/journey/yearly/pause";
    assertThat(client.post(pause, "{}").expect(409).json().path("code").asText())
        .isEqualTo("upgrade_not_finalized");
    String approval = askTwice();
    assertThat(client.get(approval).json().has("request")).isFalse();

    assertThat(client.post(UPGRADE + "/finalize", "{}").expect(200).json().path("level").asInt())
        .isEqualTo(13);
    client.post(pause, "{}").expect(200);
    // The request without a number counts as the first, so a repeated vote misses the second.
    client.post(approval + "/decisions", "{decision: approve, request: 1}").expect(200);
    client.post(approval + "/decisions", "{decision: approve, request: 1}").problem(409);
    client.post(approval + "/decisions", "{decision: reject, request: 2}").expect(200);
    model.outside().on("/undo", _ -> RecordingService.Said.json(200, "{}"));
    client.post(retry, "{}").expect(202);
    assertThat(client.ended(run).at("/compensation/failed")).isEmpty();
    assertThat(model.outside().received("/undo"))
        .hasSize(2)
        .allMatch(it -> it.body().contains("S-1"));
    assertThat(sent("S-1")).hasSize(1);
  }

  private List<String> sent(String order) {
    return model.outside().received("/shop").stream()
        .map(RecordingService.Received::body)
        .filter(it -> it.contains(order))
        .toList();
  }
}
