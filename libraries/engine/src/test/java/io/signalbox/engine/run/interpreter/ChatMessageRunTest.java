package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.run.effect.LoadedInputMessages;
import io.signalbox.engine.run.effect.RunEffectDeriver;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.ChatContext;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.blob.JsonValueWalker;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests what the run of a chat's message tells the sessions of its agents. */
class ChatMessageRunTest {
  private static final SessionId CHAT = new SessionId("default", "clerk", "s");
  private static final String INPUT =
      "{\"agent\":\"clerk\",\"session\":\"s\",\"chat\":{\"messageId\":\"m1\",\"clientTools\":[{\"name\":\"read_page\"}]}}";

  private final RunSimulator run =
      RunSimulator.whole(
              """
            document: {dsl: '1.0.3', namespace: signalbox, name: ask-agent, version: '1.0.0'}
            do:
              - ask: {call: agent, with: {agent: clerk, message: Refund it., session: s, members: [billing]}}
            """)
          .tool("refund", OnUnknownOutcome.ASK, "user:olga")
          .tool("lookup", ToolRisk.READ, OnUnknownOutcome.IDEMPOTENT, "user:olga")
          .agent("clerk", "refund", "lookup")
          .agent("billing", "refund")
          .start(INPUT);

  private static <T> List<T> commands(List<RunEffect> effects, Class<T> type) {
    return effects.stream()
        .flatMap(
            it ->
                it instanceof RunEffect.SendToSession send
                    ? Stream.of(send.command())
                    : Stream.empty())
        .filter(type::isInstance)
        .map(type::cast)
        .toList();
  }

  private void request(String tool, String arguments) {
    run.give(
        new RunInput.ToolRequested(
            CHAT, "r1-2", tool, tool, RunSimulator.json(arguments), Optional.empty()));
  }

  @Test
  void clientToolsThatAreInABlobAreLoadedBeforeTheMessageIsSent() {
    JsonNode input = RunSimulator.json(INPUT);
    JsonNode blob = new BlobReference("d", 16_000).node();
    for (JsonNode stored : List.of(blob, input.<ObjectNode>deepCopy().set("chat", blob))) {
      RunState state = JsonValueWalker.map(run.state, it -> it.equals(input) ? stored : it);

      assertThat(RunEffectDeriver.pending(RunSimulator.RUN, run.rules(), state))
          .containsExactly(new RunEffect.LoadInput(stored));
      var message =
          commands(
                  LoadedInputMessages.of(RunSimulator.RUN, run.rules(), state, input),
                  SessionCommand.Converse.class)
              .getFirst();
      assertThat(message.tools()).extracting(ToolDefinition::name).contains("read_page");
      assertThat(message.brief().flatMap(MessageContext::chat).flatMap(ChatContext::messageId))
          .contains("m1");
    }
  }

  @Test
  void aPhotoIsNotReadAsWordsOfTheSender() {
    RunSimulator photo =
        RunSimulator.whole(
                """
            document: {dsl: '1.0.3', namespace: signalbox, name: ask-agent, version: '1.0.0'}
            do:
              - ask: {call: agent, with: {agent: clerk, message: '${ .message }'}}
            """)
            .agent("clerk")
            .start(
                "{\"attachments\":[{\"mediaType\":\"image/png\",\"data\":\"%s\"}],\"message\":\"Refund this kettle.\"}"
                    .formatted("abc/".repeat(30_000)));

    assertThat(commands(photo.effects, SessionCommand.Converse.class).getFirst().vouched())
        .isEmpty();
  }

  @Test
  void aWaitNamesTheArgumentsOfItsCall() {
    request("refund", "{\"order\":\"A-1\"}");
    request("lookup", "{\"order\":\"%s\"}".formatted("x".repeat(3_000)));

    assertThat(lastNotice().waits())
        .extracting(it -> it.arguments().orElseThrow().fieldNames().next())
        .containsExactly("order", "excerpt");
  }

  @Test
  void theChatLearnsHowTheHeldCallOfAnAskedAgentHasEnded() {
    request(InternalTools.ASK, "{\"to\":\"billing\",\"message\":\"Refund it.\"}");
    String key = commands(run.effects, SessionCommand.Converse.class).getLast().key();
    SessionId billing = ((RunEffect.SendToSession) run.effects.getLast()).session();
    run.give(
        new RunInput.ToolRequested(billing, key, "c", "refund", Json.object(), Optional.empty()));
    SessionWait held = lastNotice().waits().getFirst();
    assertThat(lastNotice().outcomes()).isEmpty();

    run.give(new RunInput.Withdrawn(held.waitId(), "ann"));
    assertThat(lastNotice().outcomes().get(held.subject()))
        .isInstanceOfSatisfying(
            Outcome.Failed.class,
            it -> assertThat(it.errorCode()).isEqualTo(ErrorCode.CALL_WITHDRAWN));
  }

  private SessionCommand.Waiting lastNotice() {
    return commands(run.effects, SessionCommand.Waiting.class).stream()
        .filter(it -> it.key().equals("r1-2"))
        .toList()
        .getLast();
  }

  @Test
  void anAgentThatIsAskedKnowsTheTurnOfTheChatAndIsStoppedWithIt() {
    request(InternalTools.ASK, "{\"to\":\"billing\",\"message\":\"Refund it.\"}");
    var asked = commands(run.effects, SessionCommand.Converse.class).getLast();
    assertThat(asked.brief().flatMap(MessageContext::chat).flatMap(ChatContext::turn))
        .contains(new MessageContext.MessageRef(CHAT, "r1-2"));

    run.fail("r1-2", 1, "runtime", 409);
    assertThat(commands(run.effects, SessionCommand.Abandon.class))
        .contains(new SessionCommand.Abandon(asked.key(), Optional.of(List.of())));
  }

  @Test
  void aCancelledRunNamesTheCallsThatItHasRecorded() {
    request(InternalTools.ASK, "{\"to\":\"billing\",\"message\":\"Refund it.\"}");
    run.give(
        new RunInput.Control(
            RunCommand.Verb.CANCEL, "user:ada", Optional.empty(), Optional.empty()));
    assertThat(commands(run.effects, SessionCommand.Abandon.class))
        .filteredOn(it -> it.key().equals("r1-2"))
        .singleElement()
        .satisfies(it -> assertThat(it.recordedCalls().orElseThrow()).hasSize(1));
  }
}
