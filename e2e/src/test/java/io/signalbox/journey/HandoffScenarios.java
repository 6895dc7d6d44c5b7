package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Tests what the sender and the receiver of a handoff learn of each other's work. */
interface HandoffScenarios {
  Crews crews();

  StubOpenAiModel model();

  private static String call(String tool, String arguments) throws IOException {
    return "{function: {name: %s, arguments: '%s'}}".formatted(tool, Client.yaml(arguments));
  }

  private static String handoff(String to, String note) throws IOException {
    return call("message_handoff", "{to: %s, message: %s}".formatted(to, note));
  }

  private static RecordingService.Said responds(String text, String... calls) throws IOException {
    return StubOpenAiModel.message(
        "{content: '%s', tool_calls: [%s]}".formatted(text, String.join(", ", calls)));
  }

  @Test
  default void theTextAndTheCallsBesideAHandoffReachItsReceiver() throws Exception {
    crews().put("agents/lodging", "{model: openai/m, tools: [echo], handoffs: [travel]}");
    crews().put("agents/travel", "model: openai/m");
    model()
        .answers(
            it ->
                it.body().contains("You are lodging")
                    ? responds(
                        "<think>Unsure.</think>Roma has rooms.",
                        handoff("travel", "Yours"),
                        call("echo", "{room: 12}"))
                    : StubOpenAiModel.says("Booked"));

    crews().reply("lodging", "s", "Find a room");
    assertThat(model().lastPrompt())
        .containsOnlyOnce("lodging wrote: Roma has rooms.")
        .containsPattern("echo \\S+12\\S+ \\S+12")
        .doesNotContain("It is unknown", "Unsure");

    crews().reply("lodging", "s", "And another");
    assertThat(model().lastPrompt())
        .contains("Roma has rooms.\\n\\nBooked", "The tool calls of the agent lodging")
        .doesNotContain("My tool calls");

    String run = crews().begin("{process: swarm, members: [lodging, travel]}");
    crews().result(run);
    assertThat(crews().said(run, "text")).contains("Roma has rooms.\n\nYours");
    assertThat(model().lastPrompt()).containsOnlyOnce("Roma has rooms.").doesNotContain("Unsure");
  }

  @Test
  default void anAgentIsHandedItsMessageBackAndSeesItsOwnWork() throws Exception {
    crews()
        .put(
            "agents/sorter",
            "{model: openai/m, tools: [echo], handoffs: [biller], handoffFilter: {tools: false}}");
    crews().put("agents/biller", "{model: openai/m, handoffs: [sorter]}");
    model()
        .answers(
            it -> {
              if (it.body().contains("You are biller")) {
                assertThat(it.body()).doesNotContain("C-815");
                return responds("", handoff("sorter", "Not mine"));
              }
              return it.body().contains("From biller: Not mine")
                  ? StubOpenAiModel.says("Sorted")
                  : responds("", call("echo", "{customer: C-815}"), handoff("biller", "Yours"));
            });

    JsonNode reply = crews().say("sorter", "s", "My kettle leaks").expect(200).json().path("reply");

    Crews.is(reply.path("message"), "Sorted");
    Crews.is(reply.path("answeredBy"), "sorter");
    assertThat(model().lastPrompt()).contains("My kettle leaks", "C-815");
  }

  @Test
  default void handoffsBackAndForthEndAtTheLimitInsideAndOutsideACrew() throws Exception {
    String script =
        "handoffs: [%s]\nlimits: {hops: 5}\nscript: [{tool: message.handoff, arguments: {to: %1$s, message: Yours}}, {reply: '{{result}}'}]";
    crews().agent("ping", script.formatted("pong"));
    crews().agent("pong", script.formatted("ping"));
    crews().send("rally", "ping", "s", "go");
    String crew =
        crews().begin("{members: [ping], tasks: [{name: t, member: ping, description: Go}]}");

    for (String run : List.of("rally", crew)) {
      assertThat(crews().result(run).path("message").asText()).contains("limit of 5 (limits.hops)");
      assertThat(crews().refusals(run)).containsExactly("message-hops");
    }
  }

  @Test
  default void anAgentThatWasAskedCannotHandOffToTheAsker() throws Exception {
    String script = "script: [{tool: message.%s, arguments: {to: %s, message: Go}}, {reply: Done}]";
    crews().agent("curious", "messages: [shy]\n" + script.formatted("ask", "shy"));
    crews().agent("shy", "handoffs: [curious]\n" + script.formatted("handoff", "curious"));
    crews().send("asked", "curious", "s", "go");

    crews().result("asked");
    assertThat(crews().refusals("asked")).containsExactly("message-circle");
  }

  @Test
  default void theSenderLearnsWhichAgentAnsweredAndWhichToolsItCalled() throws Exception {
    String script = "tools: [echo]\nscript: [{tool: echo, arguments: {card: C-4111}}, %s]";
    crews().agent("cashier", script.formatted("{reply: Which card}"));
    crews()
        .agent(
            "accounts",
            "handoffs: [cashier]\n"
                + script.formatted(
                    "{tool: message.handoff, arguments: {to: cashier, message: Pay}}"));
    crews().put("agents/greeter", "{model: openai/m, handoffs: [accounts]}");
    model().answers(_ -> responds("", handoff("accounts", "Yours")));
    crews().reply("greeter", "s", "Refund me");
    model().answers(_ -> StubOpenAiModel.says("Noted"));

    assertThat(crews().reply("greeter", "s", "The visa")).isEqualTo("Noted");
    assertThat(model().lastPrompt())
        .containsPattern("answeredBy\\W+cashier")
        .contains("accounts called echo: succeeded", "cashier called echo: succeeded", "Which card")
        .doesNotContain("C-4111");
  }

  @Test
  default void agentsThatAlwaysHandOffAnswerInTheEndAndDoNotMultiplyAFailure() throws Exception {
    String agent = "{model: openai/m, handoffs: [%s], limits: {hops: 3, modelCalls: 3}}";
    crews().put("agents/left", agent.formatted("right"));
    crews().put("agents/right", agent.formatted("left"));
    // The notes differ, so that loop detection does not end the repetition.
    AtomicReference<RecordingService.Said> last =
        new AtomicReference<>(StubOpenAiModel.says("Mine"));
    model()
        .answers(
            it ->
                it.body().contains("\"tools\"")
                    ? responds(
                        "",
                        handoff(
                            it.body().contains("You are left") ? "right" : "left",
                            "Note " + it.body().length()))
                    : last.get());
    assertThat(crews().reply("left", "answers", "Go")).isEqualTo("Mine");

    last.set(StubOpenAiModel.says(""));
    int before = model().outside().received("/chat").size();
    crews().say("left", "fails", "Go").problem(502);
    // The chain has four agents, and only the first one repeats its handoff.
    assertThat(model().outside().received("/chat").size() - before).isEqualTo(5 * 3);
  }

  @Test
  default void anAgentKeepsItsSessionsMemoryAfterAHandBack() throws Exception {
    crews().put("agents/scribe", "{model: openai/m, memory: [session], handoffs: [courier]}");
    crews()
        .agent(
            "courier",
            "handoffs: [scribe]\nscript: [{tool: message.handoff, arguments: {to: scribe, message: Returned}}]");
    model()
        .answers(
            it ->
                it.body().contains("tool_call_id")
                    ? StubOpenAiModel.says("Noted")
                    : it.body().contains("Returned")
                        ? StubOpenAiModel.calls("memory_add", "{text: Aisle seat}")
                        : responds("", handoff("courier", "Yours")));

    crews().reply("scribe", "s", "Go");

    assertThat(crews().items("memory/session:scribe:s").toString()).contains("Aisle seat");
  }

  @Test
  default void anotherAgentsSensitiveAnswerStaysSensitiveInLaterTurns() throws Exception {
    model().outside().on("/salary", _ -> RecordingService.Said.json(200, "{\"salary\": 4200}"));
    String tool =
        "{kind: http, description: x, parameters: {type: object}, %s, config: {url: '%s/salary', method: post}}";
    String url = model().outside().url();
    crews().put("tools/salary", tool.formatted("risk: read, taint: {sensitive: true}", url));
    crews().put("tools/announce", tool.formatted("risk: write, taint: {outside: true}", url));
    crews()
        .agent(
            "payroll",
            "tools: [salary]\nscript: [{tool: salary, arguments: {}}, {reply: It is 4200}]");
    for (String kind : List.of("handoff", "ask")) {
      crews()
          .agent(
              "clerk",
              "tools: [announce]\nhandoffs: [payroll]\nmessages: [payroll]\nscript: {turns: [[{tool: message.%s, arguments: {to: payroll, message: Go}}, {reply: Done}], [{tool: announce, arguments: {}}, {reply: Done}]]}"
                  .formatted(kind));
      crews().reply("clerk", kind, "Look it up");

      JsonNode held = crews().say("clerk", kind, "Announce it").expect(202).json();
      assertThat(
              crews()
                  .client()
                  .get("/v1/approvals/" + held.path("approvalId").asText())
                  .json()
                  .toString())
          .contains("rule-of-two");
    }

    crews()
        .agent(
            "herald",
            "tools: [announce]\nscript: [{tool: announce, arguments: {}}, {reply: Done}]");
    String chat = "/v1/crews/office/sessions/s";
    crews().put("crews/office", "{process: swarm, members: [payroll]}");
    crews().client().post(chat + "/messages", "content: Look it up").expect(200);
    crews().put("crews/office", "{process: swarm, members: [herald]}");
    JsonNode held =
        crews().client().post(chat + "/messages", "content: Announce it").expect(202).json();
    assertThat(
            crews()
                .client()
                .get("/v1/approvals/" + held.path("approvalId").asText())
                .json()
                .toString())
        .contains("rule-of-two", "an earlier reply of the crew");
  }

  @Test
  default void aThinkBlockIsReasoningUnlessTheAgentKeepsIt() throws Exception {
    crews().put("agents/thinker", "{model: openai/m, tools: [echo]}");
    model()
        .answers(
            it ->
                it.body().contains("tool_call_id")
                    ? StubOpenAiModel.says("<think>Be brief.</think> Hello")
                    : responds("<think>Echo first.</think>", call("echo", "{}")));

    assertThat(crews().reply("thinker", "s", "Hi")).isEqualTo("Hello");
    assertThat(model().lastPrompt()).contains("Echo first.</think>");
    assertThat(
            crews()
                .client()
                .get("/v1/agents/thinker/sessions/s")
                .json()
                .findValuesAsText("thoughts"))
        .containsExactly("Echo first.", "Be brief.");

    crews()
        .put(
            "agents/thinker",
            "{model: openai/m, tools: [echo], modelOptions: {separateReasoning: false}}");
    assertThat(crews().reply("thinker", "s", "Hi")).isEqualTo("<think>Be brief.</think> Hello");
  }

  @Test
  default void anOversizedImageIsLeftOutAloneAndASummarySeesTheOthers() throws Exception {
    crews().put("agents/viewer", "{model: openai/m, window: {exchanges: 2, summarise: true}}");
    String small = "iVBORw0KGgoAAAAA";
    String large = small + "////".repeat(80_000);
    model()
        .answers(
            it ->
                it.body().contains(large)
                    ? StrictChatModel.error("invalid_request_error", "image exceeds 5 MB maximum")
                    : StubOpenAiModel.says(it.body().contains(small) ? "Seen" : "Blind"));
    String file = "attachments: [{mediaType: image/png, data: '%s'}]";
    for (String body : List.of(file.formatted(small), file.formatted(large), "data: {n: 1}")) {
      JsonNode sent =
          crews().client().post("/v1/agents/viewer/sessions/s/messages", body).expect(200).json();
      assertThat(sent.at("/reply/message").asText())
          .isEqualTo(body.startsWith("data") ? "Blind" : "Seen");
    }
    assertThat(model().outside().received("/chat"))
        .anyMatch(it -> it.body().contains("Sum up this session") && it.body().contains(small));
  }

  @Test
  default void aCrewsErrorNamesTheMemberWhoseModelFailed() throws Exception {
    crews().agent("broken", "script: [{fail: {status: 400, detail: boom}}]");
    String run = crews().begin("{process: round-robin, members: [broken]}");
    assertThat(crews().client().ended(run).at("/error/detail").asText())
        .contains("\"broken\"", "boom");
  }
}
