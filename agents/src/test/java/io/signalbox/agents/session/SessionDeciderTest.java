package io.signalbox.agents.session;

import static io.signalbox.agents.session.SessionFixtures.RUN;
import static io.signalbox.agents.session.SessionFixtures.agent;
import static io.signalbox.agents.session.SessionFixtures.call;
import static io.signalbox.agents.session.SessionFixtures.converse;
import static io.signalbox.agents.session.SessionFixtures.done;
import static io.signalbox.agents.session.SessionFixtures.json;
import static io.signalbox.agents.session.SessionFixtures.text;
import static io.signalbox.agents.session.SessionFixtures.wants;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.agents.session.SessionDecider.SessionOwnerGuard;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.Usage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionDeciderTest {
  private final SessionSimulator play = new SessionSimulator();

  @Test
  void aMessageIsRecordedAndTheModelIsCalled() {
    play.converse(converse("k1", agent()));
    assertThat(play.factNames()).containsExactly("MessageReceived", "ModelAsked");
    assertThat(play.effects()).containsExactly(new SessionEffect.CallModel("k1", 1));
    assertThat(play.state().busy()).isTrue();
  }

  @Test
  void historyDoesNotCrossNamespaces() {
    play.converse(converse("k0", MessageOrigin.SYSTEM_NAMESPACE)).model("k0", 1, text("fine"));
    play.converse(converse("k1", "support")).model("k1", 1, text("fine"));
    play.converse(converse("k2", "sales"));
    assertThat(play.facts()).isEmpty();
    assertThat(((Outcome.Failed) play.told()).detail()).contains("namespace support");
    play.converse(converse("k3", "sales", "support"));
    assertThat(play.factNames()).contains("MessageReceived");
  }

  @Test
  void aReplaysSessionTakesMessagesOnlyFromThatReplay() {
    play.converse(replayed("k1", "a"));
    assertThat(play.converse(converse("k2", "support")).facts()).isEmpty();
    play.model("k1", 1, text("fine"));
    assertThat(play.converse(converse("k3", "support")).facts()).isEmpty();
    assertThat(play.converse(replayed("k4", "b")).facts()).isEmpty();
    assertThat(((Outcome.Failed) play.told()).detail()).contains("replay a");
    assertThat(play.converse(replayed("k5", "a")).factNames()).contains("MessageReceived");
  }

  @Test
  void aRealSessionTakesNoMessageFromAReplay() {
    play.converse(converse("k1", "support")).model("k1", 1, text("fine"));
    assertThat(play.converse(replayed("k2", "a")).facts()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"support, crews", "crews, support"})
  void anOwnersCrewAndWorkflowShareASessionThatIsThenClosedToOthers(String first, String second) {
    assertThat(accepts("user:alice", first)).isTrue();
    assertThat(accepts("user:dave", second)).isFalse();
    assertThat(accepts("user:alice", second)).isTrue();

    for (String namespace : List.of(first, second)) {
      assertThat(accepts("user:dave", namespace)).isFalse();
      assertThat(accepts("user:alice", namespace)).isTrue();
    }
    assertThat(accepts("user:alice", "sales")).isFalse();
    assertThat(accepts("user:alice", "crews", "sales")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"support, crews", "crews, support"})
  void aSessionOfSeveralOwnersStaysInItsNamespace(String first, String second) {
    assertThat(accepts("user:alice", first)).isTrue();
    assertThat(accepts("user:dave", first)).isTrue();

    assertThat(accepts("user:alice", second)).isFalse();
    assertThat(accepts("user:dave", second)).isFalse();
  }

  private boolean accepts(String principal, String... namespaces) {
    String key = "k" + play.state().answered().size();
    var origin =
        new MessageOrigin(
            List.of(namespaces), principal, empty(), empty(), empty(), empty(), empty());
    if (play.converse(sentFrom(key, origin)).facts().isEmpty()) {
      assertThat(((Outcome.Failed) play.told()).status()).isEqualTo(403);
      return false;
    }
    play.model(key, 1, text("fine"));
    return true;
  }

  private static SessionCommand.Converse replayed(String key, String replay) {
    var origin =
        new MessageOrigin(
            List.of("support"),
            "user:alice",
            Optional.empty(),
            Optional.empty(),
            Optional.of(new ReplayMode.ModelTarget(replay, ReplayMode.LIVE)),
            Optional.empty(),
            Optional.empty());
    return sentFrom(key, origin);
  }

  private static SessionCommand.Converse sentFrom(String key, MessageOrigin origin) {
    SessionCommand.Converse it = converse(key, agent());
    return new SessionCommand.Converse(
        it.run(),
        key,
        1,
        it.agent(),
        it.tools(),
        it.message(),
        it.data(),
        it.claimed(),
        it.vouched(),
        it.guards(),
        Optional.of(origin),
        it.brief());
  }

  @Test
  void aPrivateSessionTakesOnlyItsOwnersMessages() {
    var state = SessionState.empty(new SessionId("acme", "helper", "notes~user:carol"));
    RunId run = new RunId("acme", "r");
    for (String namespace : List.of("support", MessageOrigin.SYSTEM_NAMESPACE)) {
      assertThat(SessionOwnerGuard.isForeign(state, run, origin(namespace, "user:dave"))).isTrue();
      assertThat(SessionOwnerGuard.isForeign(state, run, origin(namespace, "user:carol")))
          .isFalse();
    }
  }

  @Test
  void onlyAWorkflowContinuesTheSessionThatAnotherOwnerBegan() {
    SessionState state = play.converse(converse("k1", "support")).state();
    RunId run = new RunId("acme", "r");
    MessageOrigin workflow = origin("support", "user:dave");
    assertThat(
            SessionOwnerGuard.isForeign(
                state, run, origin(MessageOrigin.SYSTEM_NAMESPACE, "user:dave")))
        .isTrue();
    assertThat(SessionOwnerGuard.isForeign(state, run, workflow)).isFalse();
    assertThat(
            SessionOwnerGuard.isForeign(state, new RunId("acme", state.id().session()), workflow))
        .isTrue();
  }

  private static MessageOrigin origin(String namespace, String principal) {
    return new MessageOrigin(
        List.of(namespace), principal, empty(), empty(), empty(), empty(), Optional.empty());
  }

  @Test
  void aTextIsTheReply() {
    play.converse(converse("k1", agent())).model("k1", 1, text("fine"));
    assertThat(play.factNames()).containsExactly("ModelReplied", "Replied");
    var reply = (Outcome.Succeeded) play.told();
    assertThat(reply.result().path("message").asText()).isEqualTo("fine");
    assertThat(reply.result().path("toolCalls").asInt()).isZero();
    assertThat(reply.result().path("metadata").path("scripted").asBoolean()).isTrue();
    assertThat(reply.result().has("data")).isFalse();
    assertThat(play.state().busy()).isFalse();
  }

  @Test
  void toolsAreRequestedFromTheRunAndTheModelContinuesWhenAllHaveSettled() {
    play.converse(converse("k1", agent()))
        .model("k1", 1, wants(call("a", "{}"), call("b", "{'x':1}")));
    assertThat(play.factNames()).containsExactly("ModelReplied");
    assertThat(play.effects())
        .containsExactly(
            new SessionEffect.RequestTool(
                RUN, "k1", new ModelAnswer.Call("m0001t001", "a", json("{}"))),
            new SessionEffect.RequestTool(
                RUN, "k1", new ModelAnswer.Call("m0001t002", "b", json("{'x':1}"))));
    play.tool("k1", "m0001t002", done("1"));
    assertThat(play.factNames()).containsExactly("ToolSettled");
    assertThat(play.effects()).isEmpty();
    play.tool("k1", "m0001t001", done("2"));
    assertThat(play.factNames()).containsExactly("ToolSettled", "ModelAsked");
    play.model("k1", 2, text("done"));
    var reply = (Outcome.Succeeded) play.told();
    assertThat(reply.usage()).isEqualTo(new Usage(2, 20, 4, 0));
    assertThat(reply.result().path("toolCalls").asInt()).isEqualTo(2);
  }

  @Test
  void aResponseWithoutTextOrCallsIsATextReply() {
    play.converse(converse("k1", agent())).model("k1", 1, wants());
    assertThat(play.factNames()).containsExactly("ModelReplied", "Replied");
  }

  @Test
  void nonObjectArgumentsAndExcessCallsAreAnsweredByTheSession() {
    ModelAnswer.Call[] many =
        IntStream.range(0, 34).mapToObj(_ -> call("a", "{}")).toArray(ModelAnswer.Call[]::new);
    many[0] = call("a", "'oops'");
    play.converse(converse("k1", agent())).model("k1", 1, wants(many));
    assertThat(play.factNames())
        .containsExactly("ModelReplied", "ToolSettled", "ToolSettled", "ToolSettled");
    assertThat(play.effects()).hasSize(31);
  }

  @Test
  void unknownAndDuplicateResultsAreIgnored() {
    play.model("k1", 1, text("nobody asked"));
    assertThat(play.facts()).isEmpty();
    play.converse(converse("k1", agent())).model("k1", 2, text("from the future"));
    assertThat(play.facts()).isEmpty();
    play.model("k1", 1, wants(call("a", "{}"))).tool("k1", "other", done("1"));
    assertThat(play.facts()).isEmpty();
    play.model("k1", 1, wants(call("a", "{}")));
    assertThat(play.facts()).isEmpty();
    play.tool("k2", "m0001t001", done("1"));
    assertThat(play.facts()).isEmpty();
    play.tool("k1", "m0001t001", done("1")).tool("k1", "m0001t001", done("1"));
    assertThat(play.facts()).isEmpty();
  }

  @Test
  void aRepeatedKeyIsProcessedOnceAndGetsTheSameReply() {
    play.converse(converse("k1", agent())).converse(converse("k1", agent()));
    assertThat(play.facts()).isEmpty();
    assertThat(play.effects()).isEmpty();
    play.model("k1", 1, text("fine"));
    Outcome first = play.told();
    play.converse(converse("k1", agent()));
    assertThat(play.facts()).isEmpty();
    assertThat(play.told()).isEqualTo(first);
  }

  @Test
  void messagesAreQueuedUpToTheLimit() {
    play.converse(converse("k1", agent()))
        .converse(converse("k2", agent()))
        .converse(converse("k3", agent()));
    assertThat(play.factNames()).containsExactly("MessageReceived");
    play.converse(converse("k4", agent()));
    assertThat(play.facts()).isEmpty();
    assertThat(((Outcome.Failed) play.told()).status()).isEqualTo(503);
    play.model("k1", 1, text("one"));
    assertThat(play.factNames()).containsExactly("ModelReplied", "Replied", "ModelAsked");
    assertThat(play.effects()).contains(new SessionEffect.CallModel("k2", 1));
  }

  @Test
  void theLimitOfModelCallsEndsTheMessage() {
    play.converse(converse("k1", agent(1, Optional.empty(), Optional.empty())))
        .model("k1", 1, wants(call("a", "{}")));
    assertThat(play.factNames()).containsExactly("ModelReplied", "ToolSettled", "Replied");
    assertThat(play.effects()).noneMatch(SessionEffect.RequestTool.class::isInstance);
    var failed = (Outcome.Failed) play.told();
    assertThat(failed.kind()).isEqualTo("runtime");
    assertThat(failed.detail()).contains("1 model calls (limits.modelCalls)");
  }

  @Test
  void theTextOfTheLastModelCallIsTheReplyAlthoughItRequestsATool() {
    var answer =
        new ModelAnswer.ToolCalls("So far.", List.of(call("a", "{}")), json("{}"), Usage.NONE);
    play.converse(converse("k1", agent(1, Optional.empty(), Optional.empty())))
        .model("k1", 1, answer);
    assertThat(play.effects()).noneMatch(SessionEffect.RequestTool.class::isInstance);
    var reply = ((Outcome.Succeeded) play.told()).result();
    assertThat(reply.path("message").asText()).isEqualTo("So far.");
    assertThat(reply.at("/metadata/limitReached").asBoolean()).isTrue();

    play.converse(
            converse("k2", agent(1, Optional.of(json("{'type':'object'}")), Optional.empty())))
        .model("k2", 1, answer);
    assertThat(((Outcome.Failed) play.told()).detail()).contains("1 model calls");
  }

  @Test
  void aModelThatFailsFailsTheMessage() {
    var failure = new ModelAnswer.Failed(429, "slow down", Optional.of(Duration.ofSeconds(9)));
    play.converse(converse("k1", agent())).model("k1", 1, failure);
    assertThat(play.told())
        .isEqualTo(
            new Outcome.Failed(
                "communication", 429, "slow down", Optional.of(Duration.ofSeconds(9))));
  }

  @Test
  void eachStatusOfAModelHasItsKind() {
    var kinds =
        IntStream.of(401, 403, 422, 500)
            .mapToObj(
                status ->
                    new SessionSimulator()
                        .converse(converse("k1", agent()))
                        .model("k1", 1, new ModelAnswer.Failed(status, "no"))
                        .told())
            .map(outcome -> ((Outcome.Failed) outcome).kind());
    assertThat(kinds)
        .containsExactly("authentication", "authorization", "validation", "communication");
  }

  @Test
  void aReplyThatViolatesItsSchemaIsRepairedOnce() {
    var agent =
        agent(5, Optional.of(json("{'type':'object','required':['risk']}")), Optional.empty());
    play.converse(converse("k1", agent)).model("k1", 1, text("no JSON at all"));
    assertThat(play.factNames()).containsExactly("ModelReplied", "ModelAsked");
    play.model("k1", 2, text("```json\n{\"risk\": \"high\"}\n```"));
    var reply = (Outcome.Succeeded) play.told();
    assertThat(reply.result().path("data")).isEqualTo(json("{'risk':'high'}"));
  }

  @Test
  void aReplyThatViolatesItsSchemaTwiceFailsWithTheErrors() {
    var agent =
        agent(5, Optional.of(json("{'type':'object','required':['risk']}")), Optional.empty());
    play.converse(converse("k1", agent))
        .model("k1", 1, text("{}"))
        .model("k1", 2, text("{\"risk\": high}"));
    var failed = (Outcome.Failed) play.told();
    assertThat(failed.kind()).isEqualTo("validation");
    assertThat(failed.status()).isEqualTo(422);
    assertThat(failed.detail())
        .contains(agent.name(), "not one JSON value", "line 1", "limits.repairs")
        .doesNotContain("token");
    assertThat(failed.usage().orElseThrow().inputTokens()).isEqualTo(20);
    var invalid =
        (AgentOutputValidator.Verdict.Invalid) AgentOutputValidator.validateReply(agent, "boss");
    assertThat(invalid.schemaErrors().getFirst()).contains("double quotes").doesNotContain("token");
  }

  @Test
  void anAbandonedMessageMakesWayForTheNext() {
    play.converse(converse("k1", agent())).converse(converse("k2", agent())).abandon("k1");
    assertThat(play.factNames()).containsExactly("Abandoned", "ModelAsked");
    assertThat(play.effects())
        .containsExactly(
            new SessionEffect.CancelModelCall("k1"), new SessionEffect.CallModel("k2", 1));
    play.abandon("k1");
    assertThat(play.facts()).isEmpty();
    play.converse(converse("k1", agent()));
    assertThat(((Outcome.Failed) play.told()).status()).isEqualTo(409);
  }

  @Test
  void callsInFlightAreDerivedFromTheStateAlone() {
    play.converse(converse("k1", agent()));
    assertThat(SessionEffectPlanner.inFlight(play.state()))
        .containsExactly(new SessionEffect.CallModel("k1", 1));
    play.model("k1", 1, wants(call("a", "{}")));
    assertThat(SessionEffectPlanner.inFlight(play.state())).isEqualTo(play.effects());
    play.tool("k1", "m0001t001", done("1")).model("k1", 2, text("fine"));
    assertThat(SessionEffectPlanner.inFlight(play.state())).isEmpty();
  }
}
