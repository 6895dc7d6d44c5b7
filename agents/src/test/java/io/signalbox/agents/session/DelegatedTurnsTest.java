package io.signalbox.agents.session;

import static io.signalbox.agents.session.SessionFixtures.call;
import static io.signalbox.agents.session.SessionFixtures.done;
import static io.signalbox.agents.session.SessionFixtures.json;
import static io.signalbox.agents.session.SessionFixtures.text;
import static io.signalbox.agents.session.SessionFixtures.wants;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.session.PromptBuilder.CrewChatInput;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentReplyText;
import io.signalbox.protocol.agent.ChatContext;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.blob.BlobExternalizer;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.InternalTools;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests the turns of a chat that other agents work on, and what later turns are told of them. */
class DelegatedTurnsTest {
  private static final String FIRST = "m0001t001";
  private static final String SECOND = "m0001t002";
  private static final ModelAnswer.Call REFUND = call("refund", "{'amount':20}");
  private static final ModelAnswer.Call HANDOFF = handoff("Refund it.");
  private static final SessionWait WAIT = heldRefund("a");
  private static final ModelAnswer.Call WITHDRAW =
      call(InternalTools.WITHDRAW, "{'waitId':'" + WAIT.waitId() + "'}");

  private final SessionSimulator session = new SessionSimulator(20).converse(message("a"));

  private static ModelAnswer.Call handoff(String note) {
    return call(InternalTools.HANDOFF, "{'to':'billing','message':'" + note + "'}");
  }

  private static SessionWait heldRefund(String key) {
    ObjectNode wait = (ObjectNode) Json.tree(SessionFixtures.approval(key, FIRST));
    wait.set("arguments", json("{'amount':20}"));
    return Json.fromTree(wait, SessionWait.class);
  }

  private static SessionCommand.Converse message(String key) {
    return message(key, _ -> {});
  }

  private static SessionCommand.Converse message(String key, Consumer<ObjectNode> change) {
    ObjectNode message = (ObjectNode) Json.tree(SessionFixtures.converse(key, "signalbox"));
    message.withArrayProperty("tools").add(Json.tree(InternalTools.find(InternalTools.HANDOFF)));
    message.withObjectProperty("origin").put("date", "2026-01-02");
    change.accept(message);
    return Json.fromTree(message, SessionCommand.Converse.class);
  }

  private static SessionCommand.Converse interrupting(String key) {
    return message(key, it -> it.set("brief", json("{'whenBusy':'interrupt'}")));
  }

  private SessionSimulator holdFirst(ModelAnswer.Call... calls) {
    return session.model("a", 1, wants(calls)).notice("a", 5, List.of(WAIT), List.of());
  }

  private String lastMessage() {
    return session.prompt().messages().getLast().toString();
  }

  private void assertEndedWithoutFurtherCalls() {
    assertThat(session.effects()).noneMatch(SessionEffect.RequestTool.class::isInstance);
    assertThat(((Outcome.Failed) session.told()).errorCode()).isEqualTo(ErrorCode.INTERRUPTED);
  }

  @Test
  void aCallThatHasNotStartedIsNotMadeAfterAStop() {
    session.model("a", 1, wants(call("lookup", "{}"), HANDOFF)).interrupt();
    assertThat(session.state().busy()).isTrue();

    session.tool("a", FIRST, done("{}"));
    assertEndedWithoutFurtherCalls();
  }

  @Test
  void aCallBehindAWaitIsNotMadeAfterAnInterruptingMessage() {
    holdFirst(REFUND, HANDOFF)
        .converse(interrupting("b"))
        .tool("a", FIRST, SessionFixtures.WITHDRAWN);
    assertEndedWithoutFurtherCalls();
  }

  @Test
  void aStopDoesNotWaitForTheAgentThatWasHandedTheTurn() {
    session.model("a", 1, wants(HANDOFF)).interrupt();
    assertEndedWithoutFurtherCalls();
  }

  @Test
  void whatThatAgentHoldsIsWithdrawnBeforeItIsStopped() {
    holdFirst(HANDOFF).converse(interrupting("b"));
    assertThat(session.effects()).singleElement().isInstanceOf(SessionEffect.Withdraw.class);

    session.notice("a", 6, List.of(), List.of(WAIT.subject()));
    assertEndedWithoutFurtherCalls();
  }

  @Test
  void anInterruptingMessageIsStoredAsEarlierVersionsKnowIt() {
    session.converse(interrupting("b")).model("a", 1, wants(REFUND));

    assertThat(session.facts())
        .contains(
            new SessionEvent.Replied(
                "a",
                new Outcome.Failed(
                    "runtime", 409, "a newer message has interrupted this one", Optional.empty())));
    assertEndedWithoutFurtherCalls();
  }

  @Test
  void whatAnotherAgentSaysAfterAWithdrawalReachesTheUser() {
    holdFirst(HANDOFF).converse(message("b")).model("b", 1, wants(WITHDRAW));
    session.notice("a", 6, List.of(), List.of(WAIT.subject())).model("b", 2, text("Withdrawn."));

    session.tool("a", FIRST, done("{'message':'I gave you a voucher.'}"));
    assertThat(session.facts().getLast())
        .isInstanceOfSatisfying(
            SessionEvent.Concluded.class,
            it -> assertThat(it.result().path("message").asText()).contains("voucher"));
  }

  @Test
  void aTurnWithACallThatWasMadeRepliesAfterAWithdrawal() {
    holdFirst(REFUND, call("cancel", "{}")).tool("a", SECOND, done("{}"));
    session.converse(message("b")).model("b", 1, wants(WITHDRAW));
    session.tool("a", FIRST, SessionFixtures.WITHDRAWN).model("b", 2, text("Withdrawn."));

    assertThat(session.effects()).contains(new SessionEffect.CallModel("a", 2));
  }

  private static SessionEvent.WaitSettled payment(Outcome outcome, boolean own) {
    var call =
        new SessionEvent.ActionCall("pay", json("{'trip':'Paris'}"), Optional.empty(), own, false);
    return new SessionEvent.WaitSettled("a", "w0123456789abcdef", outcome, Optional.of(call));
  }

  private static SessionCommand.Converse editing(String key, String dropped) {
    return message(
        key,
        it -> it.withObject("/brief/chat").putArray("replaces").add(ChatContext.turnId(dropped)));
  }

  @Test
  void theNextTurnIsToldOfAPaymentWhoseOutcomeCameAfterAStop() {
    var sent = payment(new Outcome.Unknown("It was sent."), false);
    session.model("a", 1, wants(HANDOFF)).loaded(sent).interrupt().converse(message("b"));
    assertThat(session.prompt().toString()).contains("Paris", "unknown whether");

    session.loaded(payment(done("{'receipt':'R-7'}"), false)).restart();
    assertThat(session.loaded(sent).facts()).isEmpty();
    assertThat(session.prompt().toString()).contains("Paris", "R-7");
  }

  @Test
  @SuppressWarnings("NullAway") // The loader does not answer the reader.
  void aReaderOfARewoundChatLoadsTheOutcomeThatADroppedTurnLacked() {
    SessionState past = session.model("a", 1, text("Hello.")).state();
    var unknown = payment(new Outcome.Unknown("It was sent."), false);
    var sent =
        new SessionEvent.WaitSettled("b", unknown.waitId(), unknown.outcome(), unknown.action());
    session
        .converse(message("b"))
        .model("b", 1, wants(call(InternalTools.ASK, "{'to':'billing'}")));
    session.loaded(sent).tool("b", FIRST, done("{}")).model("b", 2, text("It is not confirmed."));
    var read = new SessionCommand.Listen(null);
    assertThat(new ChatActionLoader(session.state()).precedes(read)).as("before").isTrue();

    session.rewind(past).restart();
    assertThat(new ChatActionLoader(session.state()).precedes(read)).as("after").isTrue();
    assertThat(session.converse(message("c")).prompt().toString()).doesNotContain("Paris");

    session.loaded(new SessionEvent.WaitSettled("b", sent.waitId(), done("{}"), sent.action()));
    assertThat(session.factNames()).contains("WaitSettled");
    assertThat(new ChatActionLoader(session.state()).precedes(read)).as("settled").isFalse();
  }

  @Test
  void aPaymentThatAReplyHasFollowedDoesNotChangeThePrompt() {
    session.model("a", 1, wants(call(InternalTools.ASK, "{'to':'billing'}")));
    session.loaded(payment(done("{}"), false)).tool("a", FIRST, done("{'message':'Paid.'}"));
    session.model("a", 2, text("Paid.")).converse(message("b"));

    assertThat(session.prompt().toString()).doesNotContain("Paris");
  }

  @Test
  void theCallerOfAnAgentThatPaidAndFailedIsNotToldThatNothingWasDone() {
    session.model("a", 1, wants(call(InternalTools.ASK, "{'to':'billing'}")));
    session.loaded(payment(done("{}"), false));
    session.tool("a", FIRST, SessionStepPlanner.failed("communication", 502, "No model"));

    assertThat(session.prompt().toString())
        .contains("Paris", "No model. Any calls", "not undone")
        .doesNotContain("not carried out");
  }

  @Test
  void onlyARefusalThatPrecedesTheOtherAgentSaysThatNothingWasDone() {
    WorkflowError error = WorkflowError.standard("authorization", 403, "Not allowed", "No", "");
    Function<String, String> told =
        rule ->
            SessionText.describe(
                InternalTools.ASK,
                new Outcome.Failed(
                    "authorization",
                    403,
                    "No",
                    Optional.empty(),
                    Optional.of(error.withRule(rule))));

    assertThat(told.apply("agent-messages")).contains("not carried out").doesNotContain("undone");
    assertThat(told.apply("guardrail:output")).contains("not undone");
  }

  @Test
  void aLaterTurnCanTellTheWaitsOfAnotherAgentApart() {
    holdFirst(HANDOFF).converse(message("b"));

    assertThat(session.prompt().toString())
        .contains("refund {\"amount\":20}: It still waits, with the waitId " + WAIT.waitId());
  }

  @Test
  void anEditWithdrawsTheWaitsOfTheTurnThatItDrops() {
    holdFirst(REFUND).converse(editing("b", "a"));
    assertThat(session.effects()).singleElement().isInstanceOf(SessionEffect.Withdraw.class);

    session.tool("a", FIRST, SessionFixtures.WITHDRAWN);
    assertEndedWithoutFurtherCalls();
    assertThat(session.prompt().messages()).hasSize(1);
  }

  @Test
  void anEditDropsATurnFromThePromptButNotItsPayment() {
    session.model("a", 1, text("Booked.")).loaded(payment(done("{'receipt':'R-7'}"), true));
    session.converse(editing("b", "a"));

    assertThat(session.prompt().toString()).contains("Paris", "R-7").doesNotContain("Booked.");
  }

  @Test
  void aLaterTurnIsToldThatAWaitHasEnded() {
    holdFirst(REFUND).converse(message("b"));
    assertThat(lastMessage()).doesNotContain("no longer waits");

    session
        .model("b", 1, wants(call("lookup", "{}")))
        .tool("a", FIRST, done("{}"))
        .tool("b", FIRST, done("{}"));
    assertThat(lastMessage()).contains("call of refund", "no longer waits", "succeeded");
  }

  @Test
  void aTurnThatGoesOnDaysLaterIsToldTheDate() {
    holdFirst(REFUND).pass(Duration.ofDays(3)).tool("a", FIRST, done("{}")).restart();

    assertThat(lastMessage()).contains("Today is Monday, 2026-01-05");
  }

  @Test
  void aNoticeThatALaterOneHasOvertakenStartsNoWait() {
    session.model("a", 1, wants(REFUND)).notice("a", 7, List.of(), List.of());

    assertThat(session.notice("a", 5, List.of(WAIT), List.of()).state().waits()).isEmpty();
  }

  @Test
  void nothingWaitsInTheHistoryOfAForkOrARewind() {
    holdFirst(REFUND).converse(message("b")).model("b", 1, text("At nine."));
    assertThat(session.state().memory().toString()).contains("still waits");

    assertThat(SessionCheckpoint.memoryWithoutWaits(session.state()).toString())
        .contains("no longer waits", "At nine.")
        .doesNotContain("still waits");
  }

  @Test
  void theEarlierTextsOfAnotherAgentSurviveAsABlob() {
    var blob = new BlobReference("d", 40_000);
    ObjectNode reply =
        Json.object().put("message", "Bye.").set(AgentReplyText.EARLIER, blob.node());
    session
        .model("a", 1, wants(HANDOFF))
        .tool("a", FIRST, new Outcome.Succeeded(reply, Usage.NONE));

    JsonNode result = ((SessionEvent.Concluded) session.facts().getLast()).result();
    assertThat(
            AgentReplyText.earlier(
                BlobExternalizer.resolve(result, Map.of(blob, json("['One.','Two.']")))))
        .containsExactly("One.", "Two.");
  }

  @Test
  void aMembersRemarkHasTheTextThatCameWithItsCallsOnlyInAChat() {
    JsonNode chatTurn = Json.tree(new MessageContext.MessageRef(SessionFixtures.SESSION, "c"));
    var inChat = message("b", it -> it.withObject("/brief/chat").set("turn", chatTurn));
    AgentExchange turn = new SessionSimulator().converse(inChat).state().active().orElseThrow();
    AgentExchange task = session.state().active().orElseThrow();
    JsonNode result = json("{'earlierText':['It has shipped.'],'message':'Anything else?'}");

    assertThat(ReplyRecorder.toRemark(SessionFixtures.SESSION, turn, result, false).text())
        .isEqualTo("It has shipped.\n\nAnything else?");
    assertThat(ReplyRecorder.toRemark(SessionFixtures.SESSION, task, result, false).text())
        .isEqualTo("Anything else?");
  }

  @Test
  void aCrewsSensitiveReplyStaysSensitiveInItsLaterTurns() {
    Consumer<ObjectNode> toCrew = it -> it.set("agent", Json.tree(CrewAgent.find("crew:desk")));
    var chat = new SessionSimulator().converse(message("a", toCrew));
    chat.model("a", 1, wants(call("crew.desk", "{}"))).tool("a", FIRST, done("{'sensitive':true}"));
    chat.model("a", 2, text("Ada earns 90.")).converse(message("b", toCrew));

    JsonNode input = CrewChatInput.of(chat.state(), chat.state().active().orElseThrow());
    assertThat(input.path(CrewAgent.SENSITIVE_TEXTS)).isEqualTo(json("['Ada earns 90.']"));
    assertThat(input.path(CrewAgent.MESSAGE).asText())
        .isEqualTo(chat.state().active().orElseThrow().received().message());
  }
}
