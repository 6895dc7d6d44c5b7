package io.signalbox.agents.session;

import static io.signalbox.agents.session.SessionFixtures.agent;
import static io.signalbox.agents.session.SessionFixtures.call;
import static io.signalbox.agents.session.SessionFixtures.converse;
import static io.signalbox.agents.session.SessionFixtures.done;
import static io.signalbox.agents.session.SessionFixtures.json;
import static io.signalbox.agents.session.SessionFixtures.text;
import static io.signalbox.agents.session.SessionFixtures.wants;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.agents.guardrail.enforcement.GuardrailRefusals;
import io.signalbox.agents.model.provider.PromptMessage;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.run.ShownContent;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A session remembers the calls of failed turns and the edits of approvers. */
class FailedTurnMemoryTest {
  private static SessionSimulator paid(AgentDefinition agent) {
    return new SessionSimulator()
        .converse(converse("k1", agent))
        .model("k1", 1, wants(call("pay", "{'amount':900}")))
        .tool("k1", "m0001t001", done("{'receipt':'R-7'}"));
  }

  private static List<PromptMessage> prompt(SessionState state) {
    return SessionFixtures.prompt(
            state, state.active().orElseThrow(), ConversationContext.EMPTY, Optional.empty())
        .messages();
  }

  private static List<PromptMessage> nextPrompt(SessionSimulator session) {
    return prompt(session.converse(converse("k2", agent())).state());
  }

  @Test
  void everyKindOfFailureKeepsTheMessageAndTheCallsAsUntrustedText() {
    var blocked = new ModelAnswer.Text("", json("{'withheld':'secret reason'}"), Usage.NONE);
    var typed = agent(5, Optional.of(json("{'type':'object'}")), Optional.empty());
    for (SessionSimulator session :
        List.of(
            paid(agent()).model("k1", 2, new ModelAnswer.Failed(502, "secret reason")),
            paid(agent(2, Optional.empty(), Optional.empty()))
                .model("k1", 2, wants(call("more", "{}"))),
            paid(agent()).model("k1", 2, blocked),
            paid(typed).model("k1", 2, text("secret")).model("k1", 3, text("secret")),
            paid(agent()).abandon("k1"))) {
      List<PromptMessage> messages = nextPrompt(session);
      assertThat(messages).hasSize(3);
      assertThat(((PromptMessage.User) messages.getFirst()).text()).startsWith("Review this");
      var remembered = (PromptMessage.Agent) messages.get(1);
      assertThat(remembered.calls()).isEmpty();
      assertThat(remembered.text())
          .containsPattern("<outside-\\w+>\npay .*900.*R-7.*\n(.*\n)?</outside-")
          .doesNotContain("secret");
      assertThat(ShownContents.of(session.state().memory().getFirst(), true))
          .anyMatch(
              it -> it.kind() == ShownContent.Kind.MESSAGE && it.value().asText().contains("R-7"));
    }
  }

  @Test
  void aCallInFlightIsRememberedAsUnknown() {
    var session = paid(agent()).model("k1", 2, wants(call("mail", "{}"))).abandon("k1");
    assertThat(nextPrompt(session).toString()).contains("mail {}: It is unknown whether");
  }

  @Test
  void aCallThatItsRunNeverRecordedIsRememberedAsNotSent() {
    var session =
        paid(agent())
            .model("k1", 2, wants(call("mail", "{}"), call("ship", "{}")))
            .abandon("k1", List.of("m0001t001", "m0002t001"));
    assertThat(nextPrompt(session).toString())
        .contains("mail {}: It is unknown whether", "ship {}: The call was not carried out");
  }

  @Test
  void blockedArgumentsAndUncheckedRepliesAreLeftOut() {
    var session =
        paid(agent())
            .model(
                "k1",
                2,
                wants(
                    call("mail", "{'text':'secret'}"),
                    call(InternalTools.HANDOFF, "{'to':'b','message':'secret'}")))
            .tool("k1", "m0002t001", GuardrailRefusals.toOutcome(Optional.empty(), "blocked"))
            .abandon("k1");
    assertThat(nextPrompt(session).toString()).contains("mail", "R-7").doesNotContain("secret");
  }

  @Test
  void aLongResultDoesNotDisplaceTheOtherCalls() {
    var session =
        new SessionSimulator()
            .converse(converse("k1", agent()))
            .model("k1", 1, wants(call("read", "{}"), call("pay", "{}")))
            .tool("k1", "m0001t001", done("'" + "x".repeat(50_000) + "'"))
            .tool("k1", "m0001t002", done("'R-7'"))
            .abandon("k1");
    assertThat(nextPrompt(session).toString()).contains("R-7").hasSizeLessThan(13_000);
  }

  @Test
  void aFailureInAnOlderJournalIsReplayedAsBefore() {
    var old = new SessionEvent.Abandoned("k1", false);
    assertThat(paid(agent()).state().after(old, SessionFixtures.NOW).memory()).isEmpty();
  }

  @Test
  void editedArgumentsAreShownNowAndInLaterTurns() {
    var session =
        new SessionSimulator()
            .converse(converse("k1", agent()))
            .model("k1", 1, wants(call("pay", "{'amount':900}")))
            .editedTool("k1", "m0001t001", done("{}"), "{'amount':137}");
    assertThat(((PromptMessage.Tool) prompt(session.state()).getLast()).text())
        .contains("approver", "137");
    assertThat(nextPrompt(session.model("k1", 2, text("Done."))).toString())
        .contains("approver", "137", "Done.");
  }
}
