package io.signalbox.agents.session;

import static io.signalbox.agents.session.SessionFixtures.agent;
import static io.signalbox.agents.session.SessionFixtures.call;
import static io.signalbox.agents.session.SessionFixtures.converse;
import static io.signalbox.agents.session.SessionFixtures.done;
import static io.signalbox.agents.session.SessionFixtures.json;
import static io.signalbox.agents.session.SessionFixtures.text;
import static io.signalbox.agents.session.SessionFixtures.wants;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.model.provider.PromptMessage;
import io.signalbox.agents.session.ContextWindow.LearnedLimit;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.ContextCompaction;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionView;
import io.signalbox.protocol.conversation.Remark;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import java.io.NotSerializableException;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A session stays within its window, and survives the overflows that a provider reports. */
class CompactionPlannerTest {
  private static final AgentDefinition AGENT =
      agent(100, Optional.empty(), Optional.empty()).with("openai/m", Optional.empty());
  private static final String RESULT = "{'rows':'" + "row ".repeat(2_000) + "'}";

  private final SessionSimulator session = new SessionSimulator();
  private int summaries;

  private static ModelAnswer overflow(String detail) {
    return new ModelAnswer.Failed(400, detail).withCode(ErrorCode.CONTEXT_LENGTH_EXCEEDED);
  }

  private AgentExchange exchange() {
    return session.state().active().orElseThrow();
  }

  private ModelRequest prompt() {
    return SessionFixtures.prompt(
        session.state(), exchange(), ConversationContext.EMPTY, Optional.empty());
  }

  private boolean summarises() {
    return exchange().purpose(exchange().asked()).isPresent();
  }

  private void answer(ModelAnswer answer) {
    session.model(exchange().key(), exchange().asked(), answer);
  }

  /** Answers the summary calls that are due, and then the call for the reply. */
  private void reply(ModelAnswer answer) {
    while (summarises()) {
      answer(text("summary " + ++summaries));
    }
    answer(answer);
  }

  private void callTool(String result) {
    reply(wants(call("read", "{}")));
    session.tool(exchange().key(), exchange().pending().getFirst().id(), done(result));
  }

  private void turns(int count, boolean withTool) {
    for (int i = 0; i < count; i++) {
      session.converse(converse("k" + session.state().history().turns(), AGENT));
      if (withTool) {
        callTool(RESULT);
      }
      reply(text("word ".repeat(400)));
    }
  }

  @Test
  void oldResultsAreTrimmedBeforeAnyTurnIsSummarised() {
    turns(45, true);

    assertThat(summaries).isZero();
    assertThat(session.state().memory()).hasSize(45);
    assertThat(session.state().memory().getFirst().tokens()).isLessThan(800);
    assertThat(session.state().memory().getLast().tokens()).isGreaterThan(2_500);
  }

  @Test
  void aStepReusesTheTextsOfEarlierResults() {
    session.converse(converse("k", AGENT));
    callTool(RESULT);
    String first = ((PromptMessage.Tool) prompt().messages().get(2)).text();
    callTool(RESULT);

    assertThat(((PromptMessage.Tool) prompt().messages().get(2)).text()).isSameAs(first);
  }

  @Test
  void aCachedResultGoesWithTheStateOfItsSession() {
    session.converse(converse("k", AGENT));
    callTool(RESULT);
    var text = new WeakReference<>(((PromptMessage.Tool) prompt().messages().get(2)).text());
    System.gc();
    assertThat(text.refersTo(null)).isFalse();

    session.restart();
    System.gc();
    assertThat(text.refersTo(null)).isTrue();
  }

  /** A restart creates the state anew, so nothing that was cached for it is found. */
  @Test
  void cachedResultsFollowEveryCompaction() {
    session.converse(converse("k", AGENT));
    for (int limit : List.of(40_000, 8_000, 2_000)) {
      IntStream.range(0, 15).forEach(_ -> callTool(RESULT));
      prompt();
      answer(overflow("prompt is too long: 90000 tokens > %d maximum".formatted(limit)));
      List<PromptMessage> cached = prompt().messages();

      session.restart();
      assertThat(prompt().messages()).isEqualTo(cached);
    }
  }

  @Test
  @Tag("long")
  void theSnapshotStaysBoundedForFiveThousandTurns() throws NotSerializableException {
    var snapshots = new SessionSnapshotSerializer();
    for (int i = 0; i < 50; i++) {
      turns(100, true);
      byte[] bytes = snapshots.toBinary(session.state());
      assertThat(bytes.length).isLessThan(2_000_000);
      assertThat(snapshots.fromBinary(bytes, "session-state")).isEqualTo(session.state());
    }
    assertThat(summaries).isBetween(10, 150);
  }

  @Test
  void anOverflowInAToolLoopKeepsTheModelAndTheNewestResult() {
    session.converse(converse("k", AGENT));
    IntStream.range(0, 40).forEach(_ -> callTool(RESULT));
    callTool("{'id':'NEWEST'}");

    answer(overflow("prompt is too long: 90000 tokens > 8000 maximum"));

    assertThat(prompt().agent().model()).isEqualTo("openai/m");
    assertThat(PromptTokens.of(prompt())).isLessThan(6_000);
    assertThat(prompt().messages().toString()).contains("NEWEST", "Do not repeat them");
  }

  @Test
  void anOverflowOfTheSummaryGetsASmallerSummaryAndAFailedOneLeavesExcerpts() {
    turns(30, false);
    session.converse(converse("k", AGENT));
    answer(overflow("Too long."));
    int first = PromptTokens.of(prompt());

    answer(overflow("Too long."));
    assertThat(summarises()).isTrue();
    assertThat(PromptTokens.of(prompt())).isLessThan(first / 2);

    answer(new ModelAnswer.Failed(500, "Down."));
    assertThat(summarises()).isFalse();
    assertThat(prompt().system()).contains("Asked: Review this");
    assertThat(PromptTokens.of(prompt())).isLessThan(8_000);
  }

  @Test
  void aModelThatAlwaysOverflowsFailsTheMessageAfterFewCalls() {
    turns(30, false);
    session.converse(converse("k", AGENT));
    int calls = 0;
    for (; session.state().busy() && calls < 100; calls++) {
      answer(overflow("Too long."));
    }

    assertThat(calls).isLessThanOrEqualTo(12);
    assertThat(((Outcome.Failed) session.told()).errorCode())
        .isEqualTo(ErrorCode.CONTEXT_LENGTH_EXCEEDED);
    assertThat(((Outcome.Failed) session.told()).detail()).contains("shorter message", "Too long.");
  }

  @Test
  void reasoningOfEarlierTurnsGoesOnlyToTheModelThatWroteIt() {
    session.converse(converse("k1", AGENT));
    answer(
        new ModelAnswer.ToolCalls(
            "",
            List.of(call("read", "{}")),
            json("{}"),
            Usage.NONE,
            Optional.of(json("{'signature':'SIGNED'}"))));
    session.tool("k1", "m0001t001", done("{}"));
    answer(text("Done."));

    session.converse(converse("k2", AGENT));
    assertThat(prompt().messages().toString()).contains("SIGNED");
    answer(text("Done."));

    session.converse(converse("k3", AGENT.with("anthropic/other", Optional.empty())));
    assertThat(prompt().messages().toString()).contains("m0001t001").doesNotContain("SIGNED");
  }

  @Test
  void aSnapshotOfAnEarlierVersionContinues() throws NotSerializableException {
    String stored =
        """
        {"id":"default|reviewer|s1","digest":"d","open":[],"answered":[],"transcript":[],
         "memory":[{"message":"Pay.","reply":"[failed]","calls":{"key":"k","text":"pay: R-7","sensitive":true}}],
         "usage":{"calls":1,"inputTokens":0,"outputTokens":0,"costMicros":0},"erased":false,"paused":false,
         "earlier":{"turns":9,"summary":"so far","gists":[],"leftOut":0,"pinned":[]}}
        """;
    var state =
        (SessionState)
            new SessionSnapshotSerializer()
                .fromBinary(stored.getBytes(StandardCharsets.UTF_8), "session-state");
    for (SessionEvent event :
        new SessionDecider(1)
            .converse(state, converse("k2", AGENT), SessionFixtures.NOW)
            .events()) {
      state = state.after(event, SessionFixtures.NOW);
    }

    assertThat(
            SessionFixtures.prompt(
                    state,
                    state.active().orElseThrow(),
                    ConversationContext.EMPTY,
                    Optional.empty())
                .toString())
        .contains("so far", "Pay.", "R-7");
    assertThat(
            state
                .shownHistory()
                .after(
                    new ContextCompaction(
                        0, 0, 0, ContextCompaction.CurrentTurn.UNCHANGED, Optional.empty()),
                    2_000)
                .earlier()
                .sensitive())
        .contains(true);
  }

  @Test
  void theLongRemarksOfAConversationShareItsTokens() {
    List<Remark> remarks =
        IntStream.range(0, 6)
            .mapToObj(i -> Remark.say("k" + i, "a", Optional.empty(), "x".repeat(60_000), ""))
            .toList();

    assertThat(ConversationContextLoader.fit(remarks, 60_000))
        .hasSize(6)
        .allSatisfy(it -> assertThat(it.text().length()).isGreaterThan(30_000));
  }

  @Test
  void anImageOfAnMcpResultIsShownAsAnImage() {
    String image = "iVBORw0K" + "QUJD".repeat(30_000);
    session.converse(converse("k", AGENT));
    callTool(
        "{'content':[{'type':'image','mimeType':'image/png','data':'"
            + image
            + "'},{'type':'text','text':'Checkout'}]}");

    var result = (PromptMessage.Tool) prompt().messages().getLast();
    assertThat(result.text()).contains("Checkout").hasSizeLessThan(500);
    assertThat(result.attachments())
        .extracting(Attachment::data)
        .containsExactly(Optional.of(image));
  }

  @Test
  void aLearnedLimitEndsWithTimeAnotherModelOrAnotherWindow() {
    turns(30, false);
    session.converse(converse("k", AGENT));
    answer(overflow("prompt is too long: 20000 tokens > 8000 maximum"));
    reply(text("Done."));
    Instant soon = SessionFixtures.NOW.plusSeconds(60);
    ObjectNode wider = Json.MAPPER.valueToTree(AGENT);
    wider.set("window", json("{'exchanges':1000,'summarise':true,'pin':false,'tokens':200000}"));

    assertThat(nextLimit(AGENT, soon)).isLessThan(8_000);
    assertThat(nextLimit(AGENT, soon.plus(LearnedLimit.LIFETIME))).isEqualTo(100_000);
    assertThat(nextLimit(AGENT.with("openai/large", Optional.empty()), soon)).isEqualTo(100_000);
    assertThat(nextLimit(Json.MAPPER.convertValue(wider, AgentDefinition.class), soon))
        .isEqualTo(200_000);
  }

  private int nextLimit(AgentDefinition agent, Instant at) {
    SessionState state = session.state();
    for (SessionEvent it :
        new SessionDecider(1).converse(state, converse("next", agent), at).events()) {
      state = state.after(it, at);
    }
    return ContextWindow.limit(state, state.active().orElseThrow());
  }

  @Test
  void aLongCheckpointIsDividedIntoPartsThatRestoreItInOrder() {
    turns(30, true);
    SessionState source = session.state();
    JsonNode held = json("{'guarded':{'verdict':'held'}}");
    var transcript =
        List.of(new SessionView.Entry(SessionFixtures.NOW, "agent", "x", Optional.empty(), held));
    SessionEvent[] parts =
        SessionCheckpoint.toEvents(
            Json.tree(
                new SessionCheckpoint(
                    source.memory(),
                    source.history(),
                    transcript,
                    source.home(),
                    Optional.empty())),
            new MessageContext.MessageRef(source.id(), ""),
            "user:ada");

    assertThat(parts).hasSizeGreaterThan(2);
    SessionState rewound = source;
    for (SessionEvent part : parts) {
      assertThat(Json.tree(part).toString())
          .contains("held")
          .hasSizeLessThan(SessionCheckpoint.MAX_PART_BYTES + 2_000);
      rewound = rewound.after(part, SessionFixtures.NOW);
    }
    assertThat(rewound.shownHistory()).isEqualTo(source.shownHistory());
  }

  @Test
  void aRefusalDoesNotReplaceTheSummary() {
    String summary = "The order is A-17. ".repeat(20).strip();
    turns(12, false);
    session.converse(converse("first", AGENT));
    answer(overflow("Too long."));
    answer(text(summary));
    reply(text("Done."));

    for (String refusal : List.of("Das geht leider nicht.", "I'm sorry, but I can't. ".repeat(9))) {
      session.converse(converse("k" + session.state().history().turns(), AGENT));
      while (!summarises()) {
        answer(text("word ".repeat(400)));
        session.converse(converse("k" + session.state().history().turns(), AGENT));
      }
      answer(text(refusal));
      assertThat(session.state().history().summary()).isEqualTo(summary);
      reply(text("Done."));
    }
  }
}
