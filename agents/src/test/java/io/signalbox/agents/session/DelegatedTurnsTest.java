package io.signalbox.agents.session;

import static io.signalbox.agents.session.SessionFixtures.call;
import static io.signalbox.agents.session.SessionFixtures.done;
import static io.signalbox.agents.session.SessionFixtures.json;
import static io.signalbox.agents.session.SessionFixtures.text;
import static io.signalbox.agents.session.SessionFixtures.wants;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentReplyText;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.blob.BlobExternalizer;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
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
    wait.put("digest", SessionWait.digestOf("refund", json("{'amount':20.0}")));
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

  @Test
  void aWriteThatAnotherAgentHoldsIsNotRequestedByALaterTurn() {
    holdFirst(HANDOFF).converse(message("b")).model("b", 1, wants(REFUND));

    assertThat(lastMessage()).contains("already waits", WAIT.waitId());
  }

  @Test
  void anAgentThatWorksForALaterTurnDoesNotRequestAWriteThatTheChatHolds() {
    var answer = wants(REFUND, call("refund", "{'amount':21}"));
    assertThat(RepeatedWrites.mark(answer, "a", List.of(WAIT))).isSameAs(answer);

    session.model("a", 1, RepeatedWrites.mark(answer, "b", List.of(WAIT)));
    assertThat(session.effects())
        .singleElement()
        .isInstanceOfSatisfying(
            SessionEffect.RequestTool.class, it -> assertThat(it.call().id()).isEqualTo(SECOND));
    session.tool("a", SECOND, done("{}"));
    assertThat(session.prompt().messages().toString()).contains("already waits");
  }

  @Test
  void aRepeatedWriteThatWasHeldAnywayIsWithdrawnEvenIfTheFirstWasJustApproved() {
    holdFirst(HANDOFF).converse(message("b")).model("b", 1, wants(handoff("Any news?")));
    SessionWait again = heldRefund("b");
    var withdrawal =
        new SessionEffect.Withdraw(
            SessionFixtures.RUN, again.waitId(), RunCommand.Withdraw.AS_REPEATED);

    assertThat(session.notice("b", 5, List.of(again), List.of()).effects())
        .containsExactly(withdrawal);
    session.notice("a", 6, List.of(), List.of());
    assertThat(session.notice("b", 5, List.of(again), List.of()).effects())
        .containsExactly(withdrawal);
    assertThat(session.state().waits()).isEmpty();
  }

  @Test
  void otherAgentsLearnOfAWriteThatWasMadeWhileItsTurnIsOpen() {
    holdFirst(REFUND).converse(message("b")).tool("a", FIRST, done("{}"));

    assertThat(session.state().waits()).isEmpty();
    assertThat(RepeatedWrites.requested(session.state())).containsExactly(WAIT);
  }

  @Test
  void aWithdrawnWriteCanBeRequestedAgain() {
    holdFirst(HANDOFF).converse(message("b")).model("b", 1, wants(handoff("Start again.")));
    session.notice("a", 6, List.of(), List.of(WAIT.subject()));
    assertThat(RepeatedWrites.requested(session.state())).isEmpty();

    session.notice("b", 5, List.of(heldRefund("b")), List.of());
    assertThat(session.state().waits()).containsExactly(heldRefund("b"));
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
