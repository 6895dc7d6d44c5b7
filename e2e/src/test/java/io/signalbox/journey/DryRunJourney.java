package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a dry run executes a definition with stubs and stores nothing. */
class DryRunJourney implements ApiDocumentScenarios {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway();

  private static final String REFUND =
      """
      - look: {call: http, with: {method: get, endpoint: 'http://127.0.0.1:1/orders'}}
      - ask:
          call: approval
          with: {title: '${ "Pay \\(.total)?" }', approvers: ['role:boss'], quorum: 2, expires: P3D}
      - rest: {wait: {days: 30}}
      - tell: {set: {verdict: '${ .decision }'}}
      """;

  private final Client client = GATEWAY.client();

  private Client.Reply attempt(String tasks, String standIns) throws Exception {
    ObjectNode body =
        Json.object()
            .put(
                "definition",
                "document: {dsl: '1.0.3', namespace: journey, name: tried, version: '1.0.0'}\ndo:\n"
                    + tasks);
    return client.post("/v1/workflows/try", body.set("standIns", Client.yaml(standIns)).toString());
  }

  private JsonNode tried(String tasks, String standIns) throws Exception {
    return attempt(tasks, standIns).expect(200).json();
  }

  @Override
  public LiveGateway gateway() {
    return GATEWAY;
  }

  @Test
  void aDryRunStopsAtAMissingStandInAndShowsTheRequest() throws Exception {
    JsonNode told = tried(REFUND, "[{task: look, result: {total: 40}}]");
    assertThat(told.path("status").asText()).isEqualTo("waiting");
    assertThat(told.path("asked").findValuesAsText("answered")).containsExactly("true", "false");
    assertThat(told.at("/asked/1/what").asText()).isEqualTo("Pay 40?");
    client.get("/v1/runs/trial").expect(404);
    client.get("/v1/workflows/journey/tried").expect(404);
  }

  @ParameterizedTest
  @CsvSource({"approve, approve", "reject, reject", "nobody, expire"})
  void approvalsFollowTheirStandInsAndWaitsAreSkipped(String decision, String verdict)
      throws Exception {
    JsonNode told =
        tried(
            REFUND,
            "[{task: /do/0/look, result: {}}, {task: ask, decision: %s}]".formatted(decision));
    assertThat(told.at("/output/verdict").asText()).isEqualTo(verdict);
  }

  @Test
  void aCallCanBeMadeToFail() throws Exception {
    assertThat(tried(REFUND, "[{task: look, status: 404}]").at("/error/status").asInt())
        .isEqualTo(404);
  }

  @Test
  void eventsAgentsAndOtherWorkflowsHaveStandInsToo() throws Exception {
    client.put("/v1/agents/clerk", "{model: scripted/x, script: [{reply: real}]}").expect(201);
    JsonNode told =
        tried(
            """
            - say: {emit: {event: {with: {source: 'https://shop.test', type: asked}}}}
            - hear: {listen: {to: {one: {with: {type: paid}}}}}
            - ask: {call: agent, with: {agent: clerk, message: '${ .[0].text }'}}
            - other: {run: {workflow: {namespace: journey, name: other, version: '1.0.0'}}}
            """,
            "[{task: hear, events: [{type: paid, data: {text: Hello}}]}, {task: ask, result: {}}, {task: other, result: 7}]");
    assertThat(told.at("/asked/1/with/message").asText()).isEqualTo("Hello");
    assertThat(told.path("output").asInt()).isEqualTo(7);
  }

  @Test
  void anEmptyListOfEventsReachesTheTimeout() throws Exception {
    String waits = "- hear: {listen: {to: {one: {with: {type: paid}}}}, timeout: {after: P1D}}";

    assertThat(tried(waits, "[{task: hear, events: []}]").at("/error/status").asInt())
        .isEqualTo(408);
    assertThat(tried(waits, "[]").has("error")).isFalse();
  }

  @Test
  void policiesApplyAsInARealRun() throws Exception {
    client
        .put("/v1/policies/house", "{rules: [{id: never, effect: deny, tools: [echo]}]}")
        .expect(201);
    assertThat(
            tried("- say: {call: tool, with: {tool: echo}}", "[{task: say, result: 1}]")
                .at("/error/rule")
                .asText())
        .contains("house");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"set: {a: 1}", "wait: {days: 1}", "set: {a: '${ .a // (\"y\" * 1000000) }'}"})
  void anEndlessRunIsStopped(String task) throws Exception {
    JsonNode told = tried("- again: {%s, then: again}".formatted(task), "[]");
    assertThat(told.path("cut").asBoolean()).isTrue();
    assertThat(told.toString().length()).isLessThan(12_000_000);
  }

  @Test
  void errorsInStandInsNameTheirLocation() throws Exception {
    assertThat(
            attempt(REFUND, "[{task: a, decision: perhaps}, {task: a, events: [{}]}]")
                .problem(422)
                .findValuesAsText("pointer"))
        .containsExactlyInAnyOrder("/standIns/0/decision", "/standIns/1/events");
  }
}
