package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.jobs.PendingCallMarker;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.job.ModelToolCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that the model endpoints wait for a job's tool calls and supply their results. */
@Tag("long")
class JobWaitingJourney {

  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          MODEL.settings()
              + "\nsignalbox.runtime.runs { snapshot-every = 3, idle-timeout = 1s }\n");

  private final Client client = GATEWAY.client();
  private final Crews crews = new Crews(client);
  private final String name = "t" + UUID.randomUUID().toString().substring(0, 8);
  private final AtomicInteger paid = new AtomicInteger();
  private final AtomicInteger asked = new AtomicInteger();

  @AfterAll
  static void close() {
    MODEL.outside().close();
  }

  @BeforeEach
  void aToolThatNeedsApproval() throws Exception {
    returns("");
    crews.put(
        "tools/" + name,
        "{kind: http, description: d, risk: write, approvers: ['role:admin'], config: {method: post, url: '%s/%s'}}"
            .formatted(MODEL.outside().url(), name));
    wants(40);
  }

  private void returns(String more) {
    MODEL
        .outside()
        .on(
            "/" + name,
            _ ->
                RecordingService.Said.json(
                    200, "{\"receipt\":\"r" + paid.incrementAndGet() + more + "\"}"));
  }

  private void wants(Integer... amounts) {
    MODEL.answers(
        _ ->
            StubOpenAiModel.message(
                "{tool_calls: %s}"
                    .formatted(
                        Stream.of(amounts)
                            .map(
                                it ->
                                    "{id: c%d_%d, type: function, function: {name: %s, arguments: '{\"amount\": %d}'}}"
                                        .formatted(asked.incrementAndGet(), it, name, it))
                            .toList())));
  }

  private ExternalAgentSession waitingAgent() throws Exception {
    ExternalAgentSession agent = ExternalAgentSession.begin(client, name, "Pay");
    for (ModelToolCall call : agent.think()) {
      agent.saw(call, callUntilMarked(agent, call));
    }
    return agent;
  }

  /** The result has no marker if the job did not answer within the hold. */
  private static String callUntilMarked(ExternalAgentSession agent, ModelToolCall call)
      throws Exception {
    return Eventually.get(
        "the call is pending",
        () -> agent.call(call, 1),
        PendingCallMarker.TEXT.asMatchPredicate());
  }

  private String pendingText() throws Exception {
    return waitingAgent().messages().get(2).path("content").asText();
  }

  private static <T> Future<T> inBackground(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.startVirtualThread(task);
    return task;
  }

  private Client.Reply post(String path, String yaml) throws Exception {
    return client.post("/jobs/" + name + path, yaml);
  }

  @Test
  void aRequestWaitsForAllItsCallsAlsoIfOneIsRejectedOrLarge() throws Exception {
    String large = " long".repeat(60_000);
    returns(large);
    wants(40, 50);
    ExternalAgentSession agent = waitingAgent();
    Future<Client.Reply> held = inBackground(agent::ask);

    crews.decide(agent.run(), "approve", "yes");
    Eventually.get("the first is paid", paid::get, it -> it == 1);
    assertThat(held).isNotDone();
    crews.decide(agent.run(), "reject", "too much");

    held.get().expect(200);
    assertThat(MODEL.lastPrompt()).contains("r1" + large, "too much").doesNotContain("Not done");
    assertThat(agent.ask().header("Signalbox-Recalled")).isEqualTo("true");
  }

  @Test
  void everyApiGetsTheResultWholeAndStreamed() throws Exception {
    String pending = pendingText();
    Map<String, String> requests =
        Map.of(
            "/v1/chat/completions",
            "{model: m, stream: %3$s, messages: [{role: user, content: a%3$s}, {role: assistant, tool_calls: [{id: c, type: function, function: {name: %1$s, arguments: '{\"amount\":40}'}}]}, {role: tool, tool_call_id: c, content: '%2$s'}]}",
            "/v1/responses",
            "{model: m, stream: %3$s, input: [{role: user, content: b%3$s}, {type: function_call, call_id: c, name: %1$s, arguments: '{\"amount\":40}'}, {type: function_call_output, call_id: c, output: '%2$s'}]}",
            "/v1/messages",
            "{model: openai/m, stream: %3$s, max_tokens: 9, messages: [{role: user, content: c%3$s}, {role: assistant, content: [{type: tool_use, id: c, name: %1$s, input: {amount: 40}}]}, {role: user, content: [{type: tool_result, tool_use_id: c, content: '%2$s'}]}]}",
            "/v1beta/models/openai%2Fm:streamGenerateContent",
            "{contents: [{role: user, parts: [{text: d%3$s}]}, {role: model, parts: [{functionCall: {name: %1$s, args: {amount: 40}}}]}, {role: user, parts: [{functionResponse: {name: %1$s, response: {output: '%2$s'}}}]}]}");
    MODEL.answers(
        it ->
            StubOpenAiModel.says(
                it.body().contains("r1") && !it.body().contains("Not done") ? "settled" : "open"));
    List<Future<Client.Reply>> held = new ArrayList<>();
    for (boolean stream : List.of(false, true)) {
      String query = stream ? "?alt=sse" : "";
      requests.forEach(
          (path, body) ->
              held.add(
                  inBackground(() -> post(path + query, body.formatted(name, pending, stream)))));
    }
    // This request reaches its limit, by which time the others are held too.
    post(
            "/v1/messages?wait=2",
            Objects.requireNonNull(requests.get("/v1/messages")).formatted(name, pending, false))
        .expect(409);
    assertThat(held).noneMatch(Future::isDone);

    crews.decide(name + ".job", "approve", "yes");

    for (Future<Client.Reply> it : held) {
      assertThat(it.get().expect(200).response().body()).contains("settled");
    }
  }

  @Test
  void aChainOfResponsesKeepsTheResult() throws Exception {
    JsonNode first = post("/v1/responses", "{model: m, input: Pay}").expect(200).json();
    String pending =
        callUntilMarked(
            ExternalAgentSession.begin(client, name, ""),
            new ModelToolCall("", name, Json.object().put("amount", 40)));
    crews.decide(name + ".job", "approve", "yes");
    MODEL.answers(_ -> StubOpenAiModel.says("done"));

    JsonNode second =
        post(
                "/v1/responses",
                "{model: m, previous_response_id: %s, input: [{type: function_call_output, call_id: %s, output: '%s'}]}"
                    .formatted(first.get("id"), first.findValue("call_id"), pending))
            .expect(200)
            .json();
    post(
            "/v1/responses",
            "{model: m, previous_response_id: %s, input: Thanks}".formatted(second.get("id")))
        .expect(200);

    assertThat(MODEL.lastPrompt()).contains("r1", "Thanks").doesNotContain("Not done");
  }

  @Test
  void aClientThatLeavesAndSendsItsRequestAgainCausesOneModelCall() throws Exception {
    ExternalAgentSession agent = waitingAgent();
    Future<Client.Reply> abandoned = inBackground(agent::ask);
    agent
        .post("/v1/chat/completions?wait=1", "{model: m, messages: " + agent.messages() + "}")
        .expect(409);
    assertThat(abandoned.cancel(true)).isTrue();
    Future<Client.Reply> repeated = inBackground(agent::ask);

    crews.decide(agent.run(), "approve", "yes");

    repeated.get().expect(200);
    assertThat(MODEL.lastPrompt()).contains("r1").doesNotContain("Not done");
    assertThat(asked).hasValue(2);
    assertThat(paid).hasValue(1);
  }

  @Test
  void aHeldRequestEndsWithItsJob() throws Exception {
    ExternalAgentSession agent = waitingAgent();
    Future<Client.Reply> held = inBackground(agent::ask);
    agent
        .post("/v1/chat/completions?wait=1", "{model: m, messages: " + agent.messages() + "}")
        .expect(409);

    client.post("/v1/runs/" + agent.run() + "/cancel", "{}").expect(202);

    assertThat(held.get().expect(409).json().at("/error/message").asText()).contains("has ended");
    assertThat(asked).hasValue(1);
  }

  @Test
  void aMarkerIsOfNoUseInAnotherJobOrToAnotherCaller() throws Exception {
    ExternalAgentSession agent = waitingAgent();
    ExternalAgentSession other = ExternalAgentSession.begin(client, name + "b", "Pay");
    other.step(1);

    new ExternalAgentSession(client, other.job(), agent.messages(), List.of()).ask().expect(200);
    assertThat(MODEL.lastPrompt()).contains("Not done");
    new ExternalAgentSession(
            client.keyFor("service:" + name, "member"), name, agent.messages(), List.of())
        .ask()
        .expect(403);
  }

  @Test
  void theResultNamesTheArgumentsThatAnApproverChose() throws Exception {
    ExternalAgentSession agent = waitingAgent();
    client
        .post(
            "/v1/approvals/%s/decisions"
                .formatted(client.waiting(agent.run(), "approval").at("/waitingFor/0/id").asText()),
            "{decision: approve, reason: less, arguments: {amount: 25}}")
        .expect(200);

    JsonNode result = agent.rpc(name, "{amount: 40}", 30).path("result");
    agent.ask().expect(200);

    assertThat(result.path("structuredContent")).isEqualTo(Client.yaml("{receipt: r1}"));
    assertThat(result.at("/content/0/text").asText()).isEqualTo("{\"receipt\":\"r1\"}");
    assertThat(result.at("/content/1/text").asText()).endsWith("to: {\"amount\":25}");
    assertThat(MODEL.lastPrompt()).contains("r1", "An approver changed the arguments", "25");
  }
}
