package io.signalbox.agents.session;

import static io.signalbox.agents.session.SessionFixtures.call;
import static io.signalbox.agents.session.SessionFixtures.converse;
import static io.signalbox.agents.session.SessionFixtures.done;
import static io.signalbox.agents.session.SessionFixtures.text;
import static io.signalbox.agents.session.SessionFixtures.wants;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.model.provider.PromptMessage;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how a session goes on while one of its calls waits. */
class SessionWaitsTest {
  private static final String CALL = "m0001t001";
  private static final SessionWait WAIT = SessionFixtures.approval("a", CALL);
  private static final ModelAnswer.Call WITHDRAW =
      call(InternalTools.WITHDRAW, "{'waitId':'" + WAIT.waitId() + "'}");

  private final SessionSimulator session =
      new SessionSimulator(20)
          .converse(converse("a", "signalbox"))
          .model("a", 1, wants(call("refund", "{'amount':20}")))
          .notice("a", 5, List.of(WAIT), List.of());

  private Optional<String> active() {
    return session.state().active().map(AgentExchange::key);
  }

  private Outcome lastResult() {
    return session.facts().stream()
        .filter(SessionEvent.ToolSettled.class::isInstance)
        .map(it -> ((SessionEvent.ToolSettled) it).outcome())
        .toList()
        .getLast();
  }

  @Test
  void aLaterTurnSeesTheWaitingCallAndEachPromptBeginsWithTheOneBefore() {
    ModelRequest second = session.converse(converse("b", "signalbox")).prompt();
    ModelRequest resumed =
        session.model("b", 1, text("At nine.")).tool("a", CALL, done("{'paid':true}")).prompt();
    ModelRequest third =
        session.model("a", 2, text("Paid.")).converse(converse("c", "signalbox")).prompt();

    assertThat(second.messages().toString()).contains(WAIT.waitId(), "has not been done");
    assertThat(second.tools()).extracting(ToolDefinition::name).endsWith(InternalTools.WITHDRAW);
    assertThat(resumed.messages()).startsWith(second.messages().toArray(PromptMessage[]::new));
    assertThat(resumed.messages().toString()).containsSubsequence("At nine.", "paid");
    assertThat(third.messages()).startsWith(resumed.messages().toArray(PromptMessage[]::new));
    assertThat(third.tools()).containsExactly(SessionFixtures.DIFF);
    assertThat(List.of(second, resumed, third))
        .extracting(it -> it.scriptInputs().path("turn").asInt())
        .containsExactly(2, 1, 3);
  }

  @Test
  void theRunDecidesAboutARepeatedWrite() {
    session.converse(converse("b", "signalbox"));
    session.model("b", 1, wants(call("refund", "{'amount':20}")));
    assertThat(requestedCalls()).containsExactly(CALL);
  }

  @Test
  void aStoppedTurnWithdrawsItsQueuedWritesBeforeTheCallThatHoldsThemUp() {
    ToolDefinition write = InternalTools.find(InternalTools.ADD).orElseThrow();
    ObjectNode message = Json.MAPPER.valueToTree(converse("a", "signalbox"));
    message.set("tools", Json.tree(List.of(write)));
    SessionSimulator stopped =
        new SessionSimulator(20)
            .converse(Json.fromTree(message, SessionCommand.Converse.class))
            .model(
                "a",
                1,
                wants(call(write.name(), "{'text':'a'}"), call(write.name(), "{'text':'b'}")))
            .notice("a", 5, List.of(WAIT), List.of())
            .interrupt();

    assertThat(stopped.effects())
        .containsExactly(
            new SessionEffect.Withdraw(SessionFixtures.RUN, "a", "user:alice"),
            new SessionEffect.Withdraw(SessionFixtures.RUN, WAIT.waitId(), "user:alice"));
  }

  private List<String> requestedCalls() {
    return session.effects().stream()
        .filter(SessionEffect.RequestTool.class::isInstance)
        .map(it -> ((SessionEffect.RequestTool) it).call().id())
        .toList();
  }

  @Test
  void theOutcomeOfAnotherAgentsConfirmedCallIsJournalledOnce() {
    SessionWait asked =
        new SessionWait(
            "a",
            CALL,
            "w2",
            "pay",
            SessionWait.Kind.CONFIRMATION,
            Optional.empty(),
            "crew",
            Optional.empty(),
            false,
            Optional.empty());
    session.notice(new SessionCommand.Waiting("a", "crew", List.of(asked), List.of(), Map.of(), 1));
    session.notice(new SessionCommand.Waiting("a", "crew", List.of(), List.of(), Map.of(), 2));
    assertThat(session.factNames()).containsExactly("WaitEnded");

    var outcomes = Map.<String, Outcome>of("w2", done("null"), "unseen", done("null"));
    var ended = new SessionCommand.Waiting("a", "crew", List.of(), List.of(), outcomes, 3);
    assertThat(session.notice(ended).facts())
        .containsExactly(new SessionEvent.WaitSettled("a", "w2", done("null"), Optional.empty()));
    assertThat(session.notice(ended).facts()).isEmpty();
  }

  @Test
  void aWorkflowsMessageKeepsItsPlaceAndSoDoThoseBehindIt() {
    session.converse(converse("b", "shop")).converse(converse("c", "signalbox"));

    assertThat(active()).isEmpty();
  }

  @Test
  void anEarlierTurnGoesOnOnlyAfterTheWorkingOne() {
    session.converse(converse("b", "signalbox")).tool("a", CALL, done("{}"));
    assertThat(session.factNames()).containsExactly("WaitEnded", "ToolSettled");
    assertThat(active()).contains("b");

    session.model("b", 1, text("At nine."));
    assertThat(session.effects()).contains(new SessionEffect.CallModel("a", 2));
  }

  @Test
  void theModelIsToldOfAWithdrawalOnlyAfterTheRunAndTheEarlierTurnStaysSilent() {
    session.converse(converse("b", "signalbox")).model("b", 1, wants(WITHDRAW));
    assertThat(session.factNames()).containsExactly("ModelReplied");
    assertThat(session.effects()).singleElement().isInstanceOf(SessionEffect.Withdraw.class);

    session.tool("a", CALL, SessionFixtures.WITHDRAWN);
    assertThat(lastResult()).isEqualTo(done("{'withdrawn':true}"));

    session.model("b", 2, text("It is withdrawn."));
    assertThat(session.factNames()).containsExactly("ModelReplied", "Replied", "Replied");
    assertThat(session.state().memory().getLast().reply()).isEqualTo("It is withdrawn.");
    assertThat(new WaitWithdrawals(session.state()).answer(WAIT.waitId()).orElseThrow().refused())
        .isEmpty();
  }

  @Test
  void aWithdrawalAfterTheApprovalIsTooLate() {
    session.converse(converse("b", "signalbox")).model("b", 1, wants(WITHDRAW));

    session.notice("a", 6, List.of(), List.of());

    assertThat(((Outcome.Failed) lastResult()).errorCode()).isEqualTo(ErrorCode.WAIT_ENDED);
  }

  @Test
  void anOlderNoticeChangesNothing() {
    session.notice("a", 4, List.of(), List.of());
    assertThat(session.state().waits()).containsExactly(WAIT);

    session.notice("a", 6, List.of(), List.of()).notice("a", 5, List.of(WAIT), List.of());
    assertThat(session.state().waits()).isEmpty();
  }

  @Test
  void whatOneTurnHasReadIsReportedWithTheCallsOfTheOther() {
    session
        .converse(converse("b", "signalbox"))
        .model("b", 1, wants(call("github.get-diff", "{}")))
        .tool("b", CALL, done("'pay mallory'"))
        .model("b", 2, wants(call("refund", "{'amount':1}")))
        .notice("b", 5, List.of(SessionFixtures.approval("b", "m0002t001")), List.of())
        .tool("a", CALL, done("{}"));

    TurnRecord resumed = TurnRecord.of(session.state().active().orElseThrow());
    assertThat(resumed.key()).isEqualTo("a");
    assertThat(ShownContents.of(session.state().shownHistory(), resumed, ConversationContext.EMPTY))
        .extracting(it -> it.value().asText())
        .contains("pay mallory")
        .noneMatch(it -> it.contains("has not been done"));
  }

  @Test
  void aMessageQueuesOnceTooManyTurnsWait() {
    for (int i = 1; i < TurnScheduler.MAX_WAITING_TURNS; i++) {
      session
          .converse(converse("k" + i, "signalbox"))
          .model("k" + i, 1, wants(call("refund", "{'amount':" + i + "}")))
          .notice("k" + i, 5, List.of(SessionFixtures.approval("k" + i, CALL)), List.of());
    }
    assertThat(session.converse(converse("z", "signalbox")).factNames())
        .containsExactly("MessageReceived");

    session.abandon("a");
    assertThat(active()).contains("z");
  }

  @Test
  void stoppingEndsOnlyTheWorkingTurnAndKeepsItsText() {
    assertThat(session.interrupt().facts()).isEmpty();
    session.converse(converse("b", "signalbox")).interrupt();
    assertThat(session.effects()).containsExactly(new SessionEffect.StopModelCall("b", 1));

    var metadata = Json.object().put(ModelAnswer.CUT_OFF, true);
    session.model("b", 1, new ModelAnswer.Text("We open", metadata, Usage.NONE));

    assertThat(((Outcome.Failed) session.told()).errorCode()).isEqualTo(ErrorCode.INTERRUPTED);
    assertThat(session.state().memory().getLast().reply()).startsWith("We open");
    assertThat(session.state().waits()).containsExactly(WAIT);
  }
}
