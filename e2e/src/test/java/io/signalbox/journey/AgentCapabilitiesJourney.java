package io.signalbox.journey;

import static io.signalbox.journey.Crews.is;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the options of an agent definition and the operations on its sessions. */
class AgentCapabilitiesJourney {
  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway(MODEL.settings());
  private final Client client = GATEWAY.client();
  private final Crews crews = new Crews(client);

  @AfterAll
  static void close() {
    MODEL.outside().close();
  }

  @BeforeEach
  void model() {
    MODEL.answers(_ -> StubOpenAiModel.says("fine"));
  }

  @Test
  void instructionsAreATemplateAndAPlanComesFirst() throws Exception {
    crews.put(
        "agents/planner",
        "{model: openai/m, planning: true, instructions: 'Speak {{data.language}}, not {{other}}'}");
    MODEL.answers(
        it -> StubOpenAiModel.says(it.body().contains("Now do it") ? "done" : "1. greet"));
    is(
        client
            .post(
                "/v1/agents/planner/sessions/s/messages", "{content: go, data: {language: Welsh}}")
            .json()
            .at("/reply/message"),
        "done");
    assertThat(MODEL.lastPrompt()).contains("Speak Welsh, not {{other}}", "1. greet");
  }

  @Test
  void aMessageWithAnIdEntersItsSessionOnce() throws Exception {
    new SessionFeedScenarios(client, MODEL).aMessageIdMakesResendingHarmless();
    new SessionFeedScenarios(client, MODEL).aRepeatedFailureSaysThatItWasNotTriedAgain();
    new SessionFeedScenarios(client, MODEL).aRefusedMessageFailsAtOnceAndCanBeSentAgain();
    new SessionFeedScenarios(client, MODEL).aGuardrailsDecisionReachesTheSender();
  }

  @Test
  @Timeout(120)
  void aStreamShowsARewindAndADeletionAndEndsWithItsKey() throws Exception {
    new SessionFeedScenarios(client, MODEL).aStreamShowsARewindAndADeletionAndEndsWithItsKey();
  }

  @Test
  void anEndUserSeesOnlyWhatTheAgentSays() throws Exception {
    new SessionFeedScenarios(client, MODEL).anEndUserSeesOnlyWhatTheAgentSays();
    new SessionFeedScenarios(client, MODEL).theFilesOfHiddenResultsStayHidden();
  }

  @Test
  void aCrewsSessionIsMaskedAndFoundByItsOwner() throws Exception {
    new SessionFeedScenarios(client, MODEL).aCrewsSessionIsMaskedAndFoundByItsOwner();
  }

  @Test
  void aModelApiStreamsTheTextOfTheWholeReply() throws Exception {
    new SessionFeedScenarios(client, MODEL).aModelApiStreamsTheTextOfTheWholeReply();
    new SessionFeedScenarios(client, MODEL).aModelApisStreamNamesTheApprovalForWhichItWaits();
  }

  @Test
  void modelOptionsReachTheModelOfARoute() throws Exception {
    crews.put("model-routes/thinkers", "{models: [{model: openai/m}]}");
    crews.put(
        "agents/thinker",
        "{model: route/thinkers, modelOptions: {reasoningEffort: high, temperature: 0.5}}");
    MODEL.answers(
        it ->
            StubOpenAiModel.says(
                it.body().contains("\"reasoning_effort\":\"high\"")
                        && it.body().contains("\"temperature\":0.5")
                    ? "steered"
                    : "plain"));
    assertThat(crews.reply("thinker", "s", "go")).isEqualTo("steered");
    client
        .put("/v1/agents/thinker", "{model: openai/m, modelOptions: {reasoningEffort: hard}}")
        .problem(422);
  }

  @Test
  void longValuesSurviveOverflowsForksAndHandoffs() throws Exception {
    new AgentConversationScenarios(client, MODEL).longValuesAndHandoffs();
  }

  @Test
  void aForkOfALongSessionTakesSeveralRowsAndKeepsEveryTurn() throws Exception {
    new AgentConversationScenarios(client, MODEL).longFork();
  }

  @Test
  void resultsOfEarlierTurnsCannotSteerACallEvenAfterAHandoff() throws Exception {
    new AgentConversationScenarios(client, MODEL).earlierResultsStayUntrusted();
  }

  @Test
  void memoriesAreRecalledWithoutAToolCallAndUnderTheControlsOfASearch() throws Exception {
    MemoryRecallScenarios recall = new MemoryRecallScenarios(client, MODEL);
    recall.factsStayWithTheirPerson();
    recall.earlierQuestionsDoNotDisplaceADocument();
    recall.controlsApply();
    recall.untrustedMemoriesCannotSteer();
  }

  @Test
  @Tag("long")
  void aRecallBringsStatementsAndOnlyThoseThatStillExist() throws Exception {
    MemoryRecallScenarios recall = new MemoryRecallScenarios(client, MODEL);
    recall.earlierQuestionsDoNotDisplaceAStatement();
    recall.aDeletedMemoryIsNotSentAgain();
  }

  @Test
  void imagesAndFilesReachTheModelAndTheCaller() throws Exception {
    new AgentConversationScenarios(client, MODEL).files();
  }

  @Test
  void schemasAreEnforcedWherePossibleAndTheLastCallAnswers() throws Exception {
    new AgentConversationScenarios(client, MODEL).schemasAndTheLastCall();
  }

  @Test
  @Tag("long")
  void fiveHundredTurnsKeepTheirFirstFactsAndTheirCachedPrefix() throws Exception {
    double share = new AgentConversationScenarios(client, MODEL).longSession(500);
    System.out.printf(
        "%.1f%% of the prompt bytes were a prefix of the request before.%n", 100 * share);
    assertThat(share).isGreaterThanOrEqualTo(0.8);
  }

  @Test
  void theNextModelIsAskedWhereOneFails() throws Exception {
    crews.put("agents/routed", "{model: openai/gone, fallbacks: [openai/m]}");
    MODEL.answers(
        it ->
            it.body().contains("\"gone\"")
                ? RecordingService.Said.json(503, "{}")
                : StubOpenAiModel.says("fine"));
    is(crews.say("routed", "s", "go").json().at("/reply/metadata/model"), "m");
  }

  @Test
  void tokensMoneyAndRepairsAreLimited() throws Exception {
    MODEL.answers(_ -> StubOpenAiModel.calls("echo", "{}"));
    for (String limit : List.of("tokens: 200", "money: 2")) {
      crews.put("agents/limited", "{model: openai/m, tools: [echo], limits: {" + limit + "}}");
      assertThat(client.types(crews.say("limited", "s", "go").problem(502).path("run").asText()))
          .filteredOn("tool.called"::equals)
          .hasSize(2);
    }
    crews.agent(
        "sloppy",
        "outputSchema: {type: object}\nlimits: {repairs: 2}\nscript: [{reply: a}, {reply: b}, {reply: {}}]");
    assertThat(crews.reply("sloppy", "s", "go")).isEqualTo("{}");
  }

  @Test
  void aConversationGoesOnWhileACallWaits() throws Exception {
    try (var scenarios = new WaitingCallScenarios(client, MODEL)) {
      scenarios.anApprovedRefundIsPaidOnceAfterOtherMessages();
    }
  }

  @Test
  void aWaitingCallCanBeWithdrawn() throws Exception {
    try (var scenarios = new WaitingCallScenarios(client, MODEL)) {
      scenarios.theCallerWithdrawsARefund();
      scenarios.theModelWithdrawsARefund("obliging", "tools: [refund]");
      scenarios.theModelWithdrawsARefund("reception", "handoffs: [cashier]");
      scenarios.anInterruptingMessageWithdrawsARefund();
    }
  }

  @Test
  @Tag("long")
  void aTrialRepeatsTheWaitsOfItsSession() throws Exception {
    try (var scenarios = new ReplayedWaitScenarios(client, MODEL)) {
      scenarios.aTrialRepeatsEachWait();
    }
  }

  @Test
  void aChatKeepsItsActionsThroughFailuresAndEdits() throws Exception {
    try (var scenarios = new WaitingCallScenarios(client, MODEL)) {
      scenarios.aPageSeesAndEditsWhatWasDoneForIt();
    }
  }

  @Test
  void anAnswerCanBeStopped() throws Exception {
    try (var scenarios = new WaitingCallScenarios(client, MODEL)) {
      scenarios.aStoppedAnswerKeepsItsTextAndItsUsage();
    }
  }

  @Test
  void aMessageToABusyAgentQueuesInterruptsOrIsRejected() throws Exception {
    for (String how : List.of("queue", "interrupt", "reject")) {
      CountDownLatch second = new CountDownLatch(1);
      MODEL.answers(
          it -> {
            second.await();
            return it.body().contains("tool_call_id") || it.body().contains("instead")
                ? StubOpenAiModel.says("fine")
                : StubOpenAiModel.calls("echo", "{}");
          });
      crews.put("agents/" + how, "{model: openai/m, tools: [echo], whenBusy: " + how + "}");
      crews.send(how + 1, how, "s", "paint it red");
      crews.mailbox(how, "s", "working");
      crews.send(how + 2, how, "s", "blue instead");
      if (how.equals("reject")) {
        is(client.ended(how + 2).at("/error/status"), "409");
      } else if (how.equals("interrupt")) {
        is(client.ended(how + 1).at("/error/code"), "interrupted");
      } else {
        crews.mailbox(how, "s", "working", "waiting");
      }
      second.countDown();
      is(client.ended(how + 1).path("status"), how.equals("interrupt") ? "faulted" : "completed");
      assertThat(client.types(how + 1).contains("tool.called"))
          .isNotEqualTo(how.equals("interrupt"));
      if (!how.equals("reject")) {
        client.completed(how + 2);
        assertThat(MODEL.lastPrompt()).contains("paint it red", "blue instead");
      }
    }
  }

  @Test
  void theBeginningIsStillKnownAfterTwentyExchanges() throws Exception {
    crews.put("agents/plain", "model: openai/m");
    for (int i = 0; i < 23; i++) {
      crews.reply("plain", "long", "subject " + i + ";");
    }
    assertThat(MODEL.lastPrompt()).contains("subject 0;", "subject 1;");
  }

  @Test
  void oldTurnsAreSummarisedAndPinnedFactsStay() throws Exception {
    crews.put(
        "agents/brief", "{model: openai/m, window: {exchanges: 2, summarise: true, pin: true}}");
    MODEL.answers(
        it ->
            !it.body().contains("Pinned:")
                ? StubOpenAiModel.calls("turn_pin", "{fact: no nuts}")
                : StubOpenAiModel.says(it.body().contains("Sum up") ? "they want cake" : "fine"));
    for (String word : List.of("alpha", "beta", "gamma")) {
      assertThat(crews.reply("brief", "s", word)).isEqualTo("fine");
    }
    assertThat(MODEL.lastPrompt())
        .contains("no nuts", "they want cake", "beta")
        .doesNotContain("alpha");
  }

  @Test
  void aSessionIsForkedRewoundAndExported() throws Exception {
    crews.put("agents/plain", "model: openai/m");
    crews.reply("plain", "main", "alpha");
    crews.reply("plain", "main", "beta");
    String at = "agents/plain/sessions/main";
    String first = crews.items(at + "/export").at("/0/key").asText();
    client.post("/v1/" + at + "/fork", "{session: side, through: " + first + "}").expect(200);
    client.post("/v1/" + at + "/fork", "session: side").problem(409);
    client.post("/v1/" + at + "/rewind", "through: never").problem(404);
    client.post("/v1/" + at + "/rewind", "through: " + first).expect(200);
    for (String session : List.of("side", "main")) {
      crews.reply("plain", session, "gamma");
      assertThat(MODEL.lastPrompt())
          .contains("alpha")
          .doesNotContain("beta")
          .containsOnlyOnce("gamma");
    }
    assertThat(crews.items(at + "/export").toString()).contains("beta");
  }

  @Test
  void textAndReasoningAreStreamedAndResumeFromTheLastId() throws Exception {
    crews.put("agents/live", "{model: openai/m, stream: true}");
    CountDownLatch heard = new CountDownLatch(1);
    MODEL.outside().stream(
        "/chat",
        "data: {\"choices\":[{\"delta\":{\"reasoning_content\":\"hm\",\"content\":\"Good \"}}]}\n\n",
        heard,
        "data: {\"choices\":[{\"delta\":{\"content\":\"day\"},\"finish_reason\":\"stop\"}]}\n\ndata: [DONE]\n\n");
    crews.send("live", "live", "s", "go");
    String path = "agents/live/sessions/s/events";
    JsonNode early =
        Eventually.get(
            "the first words",
            () -> crews.items(path),
            it -> it.findValuesAsText("text").equals(List.of("go", "hm", "Good ")));
    heard.countDown();
    is(crews.result("live").path("message"), "Good day");
    JsonNode rest = crews.items(path + "?cursor=" + early.findValuesAsText("id").getLast());
    assertThat(rest.findValuesAsText("type")).containsExactly("words", "reply");
    is(rest.at("/0/text"), "day");
  }

  @Test
  void aNestedMembersTextReachesTheCrewsStreamBeforeItsReplyIsComplete() throws Exception {
    crews.put("agents/speaker", "{model: openai/m, stream: true}");
    crews.put("crews/speaking", "{process: swarm, members: [speaker]}");
    crews.put("roles/run-reader", "bindings: [{namespace: crews, permissions: ['run:read']}]");
    CountDownLatch heard = new CountDownLatch(1);
    MODEL.outside().stream(
        "/chat",
        "data: {\"choices\":[{\"delta\":{\"content\":\"Good \"}}]}\n\n",
        heard,
        "data: {\"choices\":[{\"delta\":{\"content\":\"day\"},\"finish_reason\":\"stop\"}]}\n\ndata: [DONE]\n\n");
    String run = crews.begin("{process: round-robin, members: [{crew: speaking}], maxTurns: 1}");
    String path = "runs/" + run + "/words";
    JsonNode early =
        Eventually.get("the first words", () -> crews.items(path), it -> it.size() == 3).get(2);
    assertThat(early.toString()).contains("\"words\"", "\"Good \"", "\"speaker\"", "\"speaking\"");
    assertThat(new Crews(client.keyFor("user:reader", "run-reader")).items(path)).hasSize(2);
    heard.countDown();
    crews.result(run);
    assertThat(crews.items(path + "?cursor=" + early.path("id").asText()).findValuesAsText("text"))
        .containsExactly("Good day", "Good day");
  }

  @Test
  void anIncidentSearchFindsAThreadWithItsLocalCallsAndSaysWhatItCouldNotRead() throws Exception {
    new IncidentScenarios(client, crews, MODEL).findAThreadWithItsLocalCalls();
  }

  @Test
  void anOrderNumberFindsTheCustomersChatAndThread(@TempDir Path data) throws Exception {
    new IncidentScenarios(client, crews, MODEL).findACustomersCase(CliSession.of(client, data));
  }

  @Test
  void anIncidentSearchFollowsChildRunsMemoriesAndSessions() throws Exception {
    new IncidentScenarios(client, crews, MODEL).followRunsAtSecondHand();
  }
}
