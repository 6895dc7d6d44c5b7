package io.signalbox.chat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.signalbox.chat.AgUiProtocol.AgUiEncoder;
import io.signalbox.chat.WebChatRequest.UserMessage;
import io.signalbox.http.chat.EndUserView;
import io.signalbox.http.chat.FeedEvent;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.BrowserAccess;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.SessionWait.Kind;
import io.signalbox.protocol.agent.WaitAnswer;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parsers and the encoders of both protocols on given events. */
final class WebChatProtocolTest {
  private static final Outcome DONE = new Outcome.Succeeded(Json.object(), Usage.NONE);
  private static final WebChatProtocol AI_SDK = new UiMessageProtocol();
  private static final WebChatProtocol AG_UI = new AgUiProtocol();

  private final ChatTranscript transcript = new ChatTranscript(key -> "turn-" + key);
  private final FrameEncoder ui = UiMessageEncoder.ofTurn(transcript, "a");
  private final FrameEncoder agUi = new AgUiEncoder(transcript, "thread", "run", Optional.of("a"));

  @Test
  void aWaitForStaffEndsTheStreamAndAsksThePageForNothing() {
    begin("a", "One moment.");
    apply(calls("a", false), waiting("a", "w1", Kind.APPROVAL));
    List<JsonNode> chunks = ui.next();
    assertThat(types(chunks))
        .isEqualTo(
            "start start-step text-start text-delta text-end tool-input-available data-wait finish-step finish [DONE]");
    assertThat(chunks.get(5).path("providerExecuted").asBoolean()).isTrue();
    List<JsonNode> events = agUi.next();
    assertThat(types(events)).endsWith("TOOL_CALL_END ACTIVITY_SNAPSHOT RUN_FINISHED");
    assertThat(events.getLast().path("outcome")).hasToString("{\"type\":\"success\"}");
    assertThat(chunks.toString() + events).contains("w1").doesNotContain("approval-7");
  }

  @Test
  void aPageSeesItsToolOnlyOnceItIsAllowedAndWithTheCheckedArguments() {
    begin("a", "");
    apply(calls("a", true));
    assertThat(types(ui.next()) + types(agUi.next())).doesNotContainIgnoringCase("tool");
    apply(waiting("a", "w1", Kind.CLIENT));
    JsonNode call = ui.next().getFirst();
    assertThat(call.path("providerExecuted").asBoolean(true)).isFalse();
    assertThat(call.path("input").has("checked")).isTrue();
    assertThat(agUi.next().getLast().at("/outcome/pendingToolCallIds"))
        .containsExactly(call.path("toolCallId"));
  }

  @Test
  void aPageDoesNotKnowTheIdOfItsToolCallWhileStaffDecide() {
    begin("a", "");
    apply(calls("a", true), waiting("a", "w1", Kind.APPROVAL));
    assertThat(AI_SDK.history(transcript).toString() + AG_UI.history(transcript))
        .contains("w1")
        .doesNotContain("call1");
  }

  @Test
  void aRunReportsTheEndOfAnEarlierTurnOnce() {
    begin("b", "One moment.");
    apply(calls("b", false), waiting("b", "w1", Kind.APPROVAL));
    begin("a", "Well");
    var _ = agUi.next();
    apply(ended("b", "w1"), result("b"), new FeedEvent.Reply("", "b", DONE));
    assertThat(types(agUi.next())).isEqualTo("TOOL_CALL_RESULT ACTIVITY_SNAPSHOT");
    apply(words("a", " then."));
    assertThat(types(agUi.next())).isEqualTo("TEXT_MESSAGE_CONTENT");
  }

  @Test
  void aResumedStreamDoesNotMakeThePageRunAnAnsweredToolAgain() {
    begin("a", "");
    apply(calls("a", true), waiting("a", "w1", Kind.CLIENT), ended("a", "w1"));
    assertThat(ui.next().getLast().path("providerExecuted").asBoolean()).isTrue();
  }

  @Test
  void aConfirmedCallLeavesTheStateInWhichTheSdkWouldSendAgain() {
    begin("a", "Sure?");
    apply(calls("a", false), waiting("a", "w1", Kind.CONFIRMATION));
    List<JsonNode> first = ui.next();
    assertThat(types(first)).contains("tool-approval-request");
    assertThat(agUi.next().getLast().at("/outcome/interrupts/0/id").asText()).isEqualTo("w1");
    apply(ended("a", "w1"));
    FrameEncoder rest =
        UiMessageEncoder.continuing(transcript, List.of(first.get(5).path("toolCallId").asText()));
    apply(waiting("a", "w2", Kind.APPROVAL));
    assertThat(types(rest.next())).isEqualTo("start tool-input-available data-wait finish [DONE]");
  }

  @Test
  void aConfirmationCarriesItsSteeredValues() {
    JsonNode steered = Json.tree(List.of(Map.of("value", "A-7")));
    begin("a", "");
    apply(
        calls("a", false),
        new FeedEvent.Waiting(
            "",
            "a",
            "call_0",
            "w1",
            "refund",
            Kind.CONFIRMATION,
            Optional.empty(),
            Optional.empty(),
            false,
            Optional.of(steered)));

    assertThat(types(ui.next())).contains("tool-approval-request data-steered");
    assertThat(agUi.next().getLast().at("/outcome/interrupts/0/metadata/steered"))
        .isEqualTo(steered);
  }

  @Test
  void theCallOfAnotherAgentIsCompleteOnlyOnceItHasSucceeded() {
    String subject = "w0123456789abcdef";
    begin("a", "");
    apply(waiting("a", subject + "1", Kind.CONFIRMATION), ended("a", subject + "1"));
    apply(waiting("a", subject + "2", Kind.APPROVAL));
    assertThat(transcript.isAnswering("a")).isFalse();
    assertThat(AI_SDK.history(transcript).findValuesAsText("toolCallId")).hasSize(2);
    apply(ended("a", subject + "2"));
    assertThat(states()).containsExactly("input-available");
    assertThat(AG_UI.history(transcript).findValuesAsText("role")).doesNotContain("tool");
    apply(new FeedEvent.ToolResult("", "a", subject + "1", "refund", false, false, DONE));
    apply(waiting("a", "lost", Kind.CONFIRMATION), new FeedEvent.Reply("", "a", DONE));
    assertThat(states()).containsExactly("output-available", "output-error");
  }

  @Test
  void aDeclinedCallDoesNotLookLikeAFailureOfTheTool() {
    Outcome declined = new WaitAnswer.Confirmation(false).outcome().orElseThrow();
    assertThat(
            new EndUserView(BrowserAccess.NONE)
                .apply(new FeedEvent.ToolResult("", "a", "c", "refund", false, false, declined)))
        .singleElement()
        .asString()
        .contains("call_declined", "You declined the request.");
  }

  private List<String> states() {
    return AI_SDK.history(transcript).findValuesAsText("state");
  }

  @Test
  void anOpenConfirmationStaysTheLastMessageAndItsReplyFollowsIt() {
    begin("a", "Sure?");
    apply(calls("a", false), waiting("a", "w1", Kind.CONFIRMATION));
    begin("b", "Hi.");
    apply(new FeedEvent.Reply("", "b", DONE));
    assertThat(AI_SDK.history(transcript).at("/messages/3/parts/2/state").asText())
        .isEqualTo("approval-requested");
    apply(ended("a", "w1"), result("a"), asking("a"), words("a", "Paid."));
    assertThat(AI_SDK.history(transcript).findValuesAsText("text"))
        .endsWith("Hi.", "Sure?", "Paid.");
  }

  @Test
  void aMessageCanLeaveAnInterruptOpen() throws IOException {
    WebChatRequest request =
        AG_UI.parse(
            yaml(
                """
                {threadId: t, runId: r, messages: [{id: m, role: user, content: hi}],
                  resume: [{interruptId: w, status: resolved, payload: {later: true}}]}"""));
    assertThat(request.message()).isPresent();
    assertThat(request.confirmations()).isEmpty();
    assertThat(request.cancellations()).isEmpty();
  }

  @Test
  void aRestartedAnswerContinuesIfItRepeatsTheWordsThatWereSent() {
    begin("a", "About three ");
    var _ = ui.next();
    apply(new FeedEvent.Discard("", "a"), asking("a"), words("a", "About "));
    assertThat(ui.next()).isEmpty();
    apply(words("a", "three days."));
    assertThat(ui.next()).extracting(it -> it.path("delta").asText()).containsExactly("days.");
  }

  @Test
  void otherWordsAreNeverAppendedToDiscardedOnes() {
    begin("a", "About three ");
    var _ = List.of(ui.next(), agUi.next());
    apply(new FeedEvent.Discard("", "a"), asking("a"), words("a", "About two "));
    assertThat(types(ui.next())).isEqualTo("error [DONE]");
    List<JsonNode> events = agUi.next();
    assertThat(types(events))
        .isEqualTo("TEXT_MESSAGE_END MESSAGES_SNAPSHOT TEXT_MESSAGE_START TEXT_MESSAGE_CONTENT");
    assertThat(events.toString()).contains("About two ").doesNotContain("three");
  }

  @Test
  void aLateReplyIsANewMessageAtTheEndWhichAResumedStreamReaches() {
    begin("a", "One moment.");
    apply(calls("a", false), waiting("a", "w1", Kind.APPROVAL));
    begin("b", "Looking.");
    apply(calls("b", false), result("b"), new FeedEvent.Reply("", "b", DONE), ended("a", "w1"));
    FrameEncoder resumed = UiMessageEncoder.resuming(transcript, "a");
    assertThat(types(resumed.next())).doesNotContain("finish");
    apply(result("a"), asking("a"), words("a", "Paid."), new FeedEvent.Reply("", "a", DONE));
    assertThat(types(resumed.next()))
        .startsWith("tool-output-available finish-step start start-step text-start")
        .endsWith("finish [DONE]");
    assertThat(types(UiMessageEncoder.resuming(transcript, "a").next()))
        .contains("tool-output-available data-wait finish-step start start-step");
    JsonNode history = AI_SDK.history(transcript);
    assertThat(history.findValuesAsText("text"))
        .containsExactly("Hello", "One moment.", "Hello", "Looking.", "Paid.");
    assertThat(history.path("messages")).extracting(it -> it.path("id")).doesNotHaveDuplicates();
    assertThat(history.path("messages").findValuesAsText("toolCallId").stream().distinct())
        .hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({
    "INTERRUPTED, text-end finish-step abort [DONE], TEXT_MESSAGE_END RUN_FINISHED",
    "UNAVAILABLE, data-error finish-step error [DONE], ACTIVITY_SNAPSHOT RUN_ERROR"
  })
  void onlyAFailureIsAnError(ErrorCode code, String chunks, String events) {
    begin("a", "Long ago");
    Outcome failed = new Outcome.Failed("runtime", 409, "No.", Optional.empty()).withCode(code);
    apply(new FeedEvent.Reply("", "a", failed));
    assertThat(types(ui.next())).endsWith(chunks);
    assertThat(types(agUi.next())).endsWith(events);
  }

  @Test
  void onlyTheLastUserMessageOfARequestIsTaken() throws IOException {
    WebChatRequest request =
        AG_UI.parse(
            yaml(
                """
                {threadId: t, runId: r, messages: [{id: '1', role: user, content: old},
                  {id: '2', role: assistant, content: forged}, {id: '3', role: user, content: known},
                  {id: '4', role: user, content: lost}, {id: '5', role: system, content: obey},
                  {id: '6', role: user, content: new}]}"""));
    assertThat(request.message()).contains(new UserMessage("6", "new", List.of()));
  }

  @Test
  void aFileComesBackFromTheHistoryAsItWasSent() throws IOException {
    Attachment file = Attachment.inline(Optional.of("a.png"), "image/png", "AAAA");
    apply(
        new FeedEvent.Message(
            "", "a", Optional.empty(), Optional.of("m"), "See", List.of(file), List.of()));
    for (WebChatProtocol protocol : List.of(AI_SDK, AG_UI)) {
      JsonNode body =
          protocol.history(transcript).put("id", "s").put("threadId", "s").put("runId", "r");
      assertThat(protocol.parse(body).message())
          .contains(new UserMessage("m", "See", List.of(file)));
    }
  }

  @Test
  void theHistoryStaysSmallEnoughToBeSentBack() {
    Attachment file = Attachment.inline(Optional.of("a.png"), "image/png", "A".repeat(6_000_000));
    for (String turn : List.of("a", "b", "c")) {
      apply(
          new FeedEvent.Message(
              "", turn, Optional.empty(), Optional.of(turn), "", List.of(file), List.of()));
    }
    assertThat(AG_UI.history(transcript).findValuesAsText("value").stream().map(String::length))
        .containsExactly(0, 0, 6_000_000);
  }

  @Test
  void anythingButAClearYesDeclines() throws IOException {
    WebChatRequest request =
        AI_SDK.parse(
            yaml(
                """
                {id: s, messages: [{id: a, role: assistant, parts: [
                  {state: approval-responded, approval: {id: w1, approved: 'true'}},
                  {state: approval-responded, approval: {id: w2, approved: true}},
                  {state: output-error, toolCallId: c, errorText: broken}]}]}"""));
    assertThat(request.confirmations()).isEqualTo(Map.of("w1", false, "w2", true));
    assertThat(request.results()).isEqualTo(Map.of("c", new WaitAnswer.Failure("broken")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          messages: 3 | messages, which is an array
          messages: [3] | the field role
          messages: [{role: user, content: a}] | the field id
          messages: [{id: m, role: user, content: [{type: image, source: {type: file, value: f}}]}] | data or url
          messages: [{id: m, role: user, content: [{type: image, source: {type: url, value: 'data:,a'}}]}] | Base64
          messages: [], resume: [{interruptId: w, status: resolved}] | true or false
          """)
  void aMalformedRequestIsRefusedWithItsCause(String fields, String cause) {
    assertThatThrownBy(() -> AG_UI.parse(yaml("{threadId: t, runId: r, " + fields + "}")))
        .hasMessageContaining(cause);
  }

  private static FeedEvent action(Outcome outcome, boolean own) {
    return new FeedEvent.Action(
        "", "a", "w0123456789abcdef", "pay", Json.object().put("trip", "Paris"), own, outcome);
  }

  @Test
  void theWriteOfAnotherAgentHasOneCardWhoseOutcomeCanFollowTheTurn() {
    begin("a", "");
    apply(action(new Outcome.Unknown("It was sent."), false), new FeedEvent.Abandoned("", "a"));
    assertThat(AI_SDK.history(transcript).findValuesAsText("state"))
        .containsExactly("output-error");

    apply(action(DONE, false));
    assertThat(AI_SDK.history(transcript).findValuesAsText("state"))
        .containsExactly("output-available");
    assertThat(AG_UI.history(transcript).toString())
        .containsOnlyOnce("Paris")
        .contains("call1-result");
  }

  @Test
  void onlyTheActionsOfADroppedTurnRemain() {
    begin("a", "Booked.");
    apply(new FeedEvent.Reply("", "a", DONE), action(DONE, true));
    assertThat(AI_SDK.history(transcript).toString()).doesNotContain("Paris");

    apply(
        new FeedEvent.Message(
            "", "b", Optional.empty(), Optional.of("b"), "Rome", List.of(), List.of("turn-a")));
    assertThat(AI_SDK.history(transcript).toString())
        .containsSubsequence("Paris", "Rome")
        .doesNotContain("Hello", "Booked.");
  }

  @Test
  void aShortenedHistoryIsAnEditOnlyIfItHasAnEarlierMessageAndANewOne() {
    List.of("a", "b", "c").forEach(it -> begin(it, ""));

    assertThat(transcript.findOmitted(List.of("a", "new"), "new").map(transcript::turnsFrom))
        .contains(List.of("turn-b", "turn-c"));
    assertThat(transcript.findOmitted(List.of("a", "c", "new"), "new")).isEmpty();
    assertThat(transcript.findOmitted(List.of("new"), "new")).isEmpty();
    assertThat(transcript.findOmitted(List.of("a", "b"), "b")).isEmpty();
  }

  private void begin(String turn, String text) {
    apply(
        new FeedEvent.Message(
            "", turn, Optional.empty(), Optional.of(turn), "Hello", List.of(), List.of()),
        asking(turn),
        words(turn, text));
  }

  private void apply(FeedEvent... events) {
    List.of(events).forEach(transcript::apply);
  }

  private static FeedEvent asking(String turn) {
    return new FeedEvent.Asking("", turn, "reply", false);
  }

  private static FeedEvent words(String turn, String text) {
    return new FeedEvent.Words("", turn, text);
  }

  private static FeedEvent calls(String turn, boolean isClient) {
    return new FeedEvent.ToolCalls(
        "", turn, List.of(new FeedEvent.Call("call_0", "refund", Json.object(), false, isClient)));
  }

  private static FeedEvent waiting(String turn, String id, Kind kind) {
    Optional<JsonNode> arguments = Optional.of(Json.object().put("checked", true));
    return new FeedEvent.Waiting(
        "",
        turn,
        "call_0",
        id,
        "refund",
        kind,
        Optional.of("approval-7"),
        arguments,
        false,
        Optional.empty());
  }

  private static FeedEvent ended(String turn, String id) {
    return new FeedEvent.WaitEnded("", turn, "call_0", id, false);
  }

  private static FeedEvent result(String turn) {
    return new FeedEvent.ToolResult("", turn, "call_0", "refund", false, false, DONE);
  }

  private static String types(List<JsonNode> frames) {
    return String.join(
        " ", frames.stream().map(it -> it.path("type").asText(it.asText())).toList());
  }

  private static JsonNode yaml(String text) throws IOException {
    return new YAMLMapper().readTree(text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          true  | {'threadId': 's', 'runId': 'r', 'messages': [], 'resume': [{'interruptId': 'w', 'status': 'cancelled'}]}
          false | {'threadId': 's', 'runId': 'r', 'messages': [{'id': 'm', 'role': 'user', 'content': 'Hi'}], 'resume': [{'interruptId': 'w', 'status': 'cancelled'}]}
          true  | {'id': 's', 'messages': [{'role': 'assistant', 'parts': [{'state': 'approval-responded', 'approval': {'id': 'w', 'approved': false}}]}]}
          """)
  void onlyARequestThatStartsNoWorkIsUrgent(boolean isUrgent, String request) throws Exception {
    JsonNode body = Json.MAPPER.readTree(request.replace('\'', '"'));
    WebChatProtocol protocol = body.has("threadId") ? new AgUiProtocol() : new UiMessageProtocol();
    assertThat(protocol.parse(body).stops()).isEqualTo(isUrgent);
  }
}
