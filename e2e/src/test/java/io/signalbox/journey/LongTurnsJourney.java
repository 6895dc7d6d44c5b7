package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.runtime.storage.Sql;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the limits of a turn of many steps, and what a session of many turns stores. */
class LongTurnsJourney {
  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway(MODEL.settings());
  private final Client client = GATEWAY.client();
  private final Crews crews = new Crews(client);

  @AfterAll
  static void close() {
    MODEL.outside().close();
  }

  @Test
  void aHandoffAfterMoreThanAHundredStepsShowsTheLastOfThem() throws Exception {
    crews.put("agents/writer", "model: openai/m");
    crews.put(
        "agents/scout",
        "{model: openai/m, tools: [echo], handoffs: [writer], limits: {modelCalls: 1000}}");
    AtomicInteger steps = new AtomicInteger();
    MODEL.answers(
        it ->
            it.body().contains("You are writer")
                ? StubOpenAiModel.says("Written")
                : steps.incrementAndGet() <= 105
                    ? StubOpenAiModel.calls("echo", "{page: p%d}".formatted(steps.get()))
                    : StubOpenAiModel.calls("message_handoff", "{to: writer, message: Yours}"));
    crews.send("long", "scout", "s", "Read");
    client.completed("long");
    assertThat(MODEL.lastPrompt()).contains("You are writer", "p105");
  }

  @Test
  void theLimitOnToolCallsGrowsOnlyForAnAgentWithMoreThanAHundredModelCalls() throws Exception {
    assertThat(refusalsOf210Calls(100))
        .isEqualTo(Collections.nCopies(10, "tool-calls-per-message"));
    assertThat(refusalsOf210Calls(105)).isEmpty();
  }

  private List<String> refusalsOf210Calls(int modelCalls) throws Exception {
    String name = "busy" + modelCalls;
    crews.put(
        "agents/" + name,
        "{model: openai/m, tools: [echo], limits: {modelCalls: %d}}".formatted(modelCalls));
    String calls =
        String.join(",", Collections.nCopies(30, "{function: {name: echo, arguments: '{}'}}"));
    AtomicInteger steps = new AtomicInteger();
    MODEL.answers(
        _ ->
            steps.incrementAndGet() <= 7
                ? StubOpenAiModel.message("{tool_calls: [%s]}".formatted(calls))
                : StubOpenAiModel.says("Done"));
    crews.send(name, name, "s", "Go");
    client.completed(name);
    return crews.refusals(name);
  }

  @Test
  void aDefinitionIsStoredOnceAndEveryMessageIsReadWithItsOwn() throws Exception {
    MODEL.answers(_ -> StubOpenAiModel.says("fine"));
    for (String instructions : List.of("Be terse", "Be terse", "Be kind", "Be kind", "Be kind")) {
      crews.put(
          "agents/clerk",
          "{model: openai/m, tools: [echo], instructions: %s}".formatted(instructions));
      crews.reply("clerk", "s", "Hello");
      assertThat(MODEL.lastPrompt()).contains(instructions);
    }
    assertThat(rowsWith("Be terse")).isEqualTo(1);
    assertThat(rowsWith("Be kind")).isEqualTo(1);
    assertThat(exportedDefinitions(0))
        .containsExactly(
            "Be terse echo", "Be terse echo", "Be kind echo", "Be kind echo", "Be kind echo");
    assertThat(exportedDefinitions(6)).containsExactly("Be kind echo", "Be kind echo");

    try (var connection = JournalChainReader.open(GATEWAY.database())) {
      Sql.update(
          connection,
          "delete from event_journal where persistence_id = 'session|default|clerk|s' and sequence_number = 5");
    }
    assertThat(
            client.get("/v1/agents/clerk/sessions/s/export?cursor=6").expect(409).json().toString())
        .contains("entity_unreadable", "lacks row 5");
  }

  private static long rowsWith(String text) throws Exception {
    return new ErasureScenarios(GATEWAY)
        .count(
            "event_journal where persistence_id like 'session|default|clerk|%%' and position('%s' in event_payload) > 0"
                .formatted(text));
  }

  private List<String> exportedDefinitions(int afterRow) throws Exception {
    return crews
        .items("agents/clerk/sessions/s/export?cursor=" + afterRow)
        .valueStream()
        .filter(it -> it.path("fact").asText().equals("messageReceived"))
        .map(it -> it.at("/agent/instructions").asText() + " " + it.at("/tools/0").asText())
        .toList();
  }
}
