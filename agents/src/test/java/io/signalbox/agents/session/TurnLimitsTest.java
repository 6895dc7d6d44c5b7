package io.signalbox.agents.session;

import static io.signalbox.agents.session.SessionFixtures.agent;
import static io.signalbox.agents.session.SessionFixtures.call;
import static io.signalbox.agents.session.SessionFixtures.converse;
import static io.signalbox.agents.session.SessionFixtures.done;
import static io.signalbox.agents.session.SessionFixtures.json;
import static io.signalbox.agents.session.SessionFixtures.text;
import static io.signalbox.agents.session.SessionFixtures.wants;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.run.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TurnLimitsTest {
  private final SessionSimulator play = new SessionSimulator();

  @Test
  void aReplyThatTheLimitForcesIsMarkedAndIsNotRepaired() {
    var agent = agent(2, Optional.of(json("{'type':'object'}")), Optional.empty());
    play.converse(converse("k1", agent)).model("k1", 1, text("{}"));
    assertThat(((Outcome.Succeeded) play.told()).result().findValue("limitReached")).isNull();

    play.converse(converse("k2", agent)).model("k2", 1, wants(call("a", "{}")));
    play.tool("k2", "m0001t001", SessionFixtures.done("{}")).model("k2", 2, text("{}"));
    var reply = ((Outcome.Succeeded) play.told()).result();
    assertThat(reply.at("/metadata/limitReached").asBoolean()).isTrue();

    play.converse(converse("k3", agent)).model("k3", 1, wants(call("a", "{}")));
    play.tool("k3", "m0001t001", SessionFixtures.done("{}")).model("k3", 2, text("One."));
    assertThat(((Outcome.Failed) play.told()).detail()).contains("raise its limits.modelCalls");
  }

  @Test
  void aToolCallThatIsWrittenAsTextAtTheLimitIsNoReply() {
    var agent = agent(2, Optional.empty(), Optional.empty());
    String markup = "<tool_call>{}</tool_call>";
    List<Outcome> outcomes = new ArrayList<>();
    for (String last : List.of(markup, "One so far. " + markup, "Write `<tool_call>` first.")) {
      String key = "k" + outcomes.size();
      play.converse(converse(key, agent)).model(key, 1, wants(call("a", "{}")));
      outcomes.add(play.tool(key, "m0001t001", done("{}")).model(key, 2, text(last)).told());
    }
    assertThat(((Outcome.Failed) outcomes.getFirst()).detail()).contains("limits.modelCalls");
    assertThat(outcomes.subList(1, 3))
        .extracting(it -> ((Outcome.Succeeded) it).result().path("message").asText())
        .containsExactly("One so far.", "Write `<tool_call>` first.");
  }
}
